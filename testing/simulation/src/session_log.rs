//! Collects what the sessions log, so that a replay can show each line with its tab and its simulated time.

use core::cell::RefCell;

use log::{LevelFilter, Metadata, Record};

thread_local! {
    /// The lines that have not been taken yet; `None` unless the run on this thread is a replay.
    static LINES: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

/// Switches the collection on or off for the run that begins on this thread.
pub(crate) fn begin_run(is_replay: bool) {
    LINES.set(is_replay.then(Vec::new));
    // This fails after the first replay, and in a program that has a logger of its own, which then gets the lines.
    if is_replay && log::set_logger(&Collector).is_ok() {
        log::set_max_level(LevelFilter::Debug);
    }
}

/// Takes the lines that were logged since the last call.
pub(crate) fn take() -> Vec<String> {
    LINES.with_borrow_mut(|lines| lines.as_mut().map(core::mem::take).unwrap_or_default())
}

struct Collector;

impl log::Log for Collector {
    fn enabled(&self, _: &Metadata<'_>) -> bool {
        LINES.with_borrow(Option::is_some)
    }

    fn log(&self, record: &Record<'_>) {
        LINES.with_borrow_mut(|lines| {
            if let Some(lines) = lines {
                lines.push(format!("{} {}", record.level(), record.args()));
            }
        });
    }

    fn flush(&self) {}
}
