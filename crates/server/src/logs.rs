//! The log: one line for each event on standard error, with control characters escaped. A line may contain a client's
//! input, so without escaping a client could forge lines. In systemd's journal, each line has a priority, and no time
//! because the journal adds its own.

mod queue;

use std::backtrace::{Backtrace, BacktraceStatus};
use std::io::{self, IsTerminal, Write, stderr};
use std::panic::PanicHookInfo;
use std::sync::OnceLock;

use anstream::eprintln;
use tracing::{Level, Metadata};
use tracing_subscriber::filter::{LevelFilter, Targets, filter_fn};
use tracing_subscriber::fmt::{MakeWriter, layer};
use tracing_subscriber::layer::{Layer as _, SubscriberExt as _};
use tracing_subscriber::util::SubscriberInitExt as _;

use self::queue::Queue;
use crate::system::systemd::{logs_to_journal, with_priority};

/// The lines on their way to standard error, once the log is started.
static QUEUE: OnceLock<Queue> = OnceLock::new();

/// Silences the NATS client, which logs each attempt to connect, twice a second. [`crate::nats::client`] logs the
/// important events instead. The operator's filter is applied later and can override this.
const QUIET: &str = "async_nats=off";

/// The level of the log if none is given.
pub(crate) const LEVEL: &str = "info";

/// Names that other programs have for the levels.
const OTHER_NAMES: [(&str, &str); 9] = [
    ("warning", "warn"),
    ("err", "error"),
    ("fatal", "error"),
    ("critical", "error"),
    ("notice", "info"),
    ("information", "info"),
    ("verbose", "debug"),
    ("none", "off"),
    ("silent", "off"),
];

/// The crates that write to the log. A filter item that names one of them without a level enables all its events.
const PARTS: [&str; 7] =
    ["async_nats", "axum", "broker", "hyper", "rustls", "server", "tower_http"];

/// An item of a log filter that can't be parsed.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "`{0}` is no level: expected off, error, warn, info, debug or trace, alone or as PART=LEVEL"
)]
pub(crate) struct FilterError(String);

/// Parses the levels of the log. Parts that the text does not name have the level [`LEVEL`].
pub(crate) fn filter(text: &str) -> Result<Targets, FilterError> {
    let mut filter = Targets::new();
    let items = [LEVEL, QUIET].into_iter().chain(text.split(',').map(str::trim));
    for item in items.filter(|item| !item.is_empty()) {
        let unknown = || FilterError(item.to_owned());
        let is_part = |part: &str| PARTS.contains(&part.split("::").next().unwrap_or(part));
        filter = match item.split_once('=') {
            Some((part, name)) => {
                filter.with_target(part.trim().replace('-', "_"), level(name).ok_or_else(unknown)?)
            }
            None if is_part(item) => filter.with_target(item, LevelFilter::TRACE),
            None => filter.with_default(level(item).ok_or_else(unknown)?),
        };
    }
    Ok(filter)
}

fn level(name: &str) -> Option<LevelFilter> {
    let name = name.trim();
    if name.is_empty() {
        return None;
    }
    let other = OTHER_NAMES.iter().find(|(other, _)| other.eq_ignore_ascii_case(name));
    other.map_or(name, |(_, ours)| ours).parse().ok()
}

/// Whether an event may contain a secret: the NATS client traces everything that it sends, including its login.
fn may_be_secret(event: &Metadata<'_>) -> bool {
    *event.level() == Level::TRACE && event.target().starts_with("async_nats")
}

/// Starts the log of this process. If standard error blocks, as with a pipe that nobody reads, lines are dropped and
/// the process continues.
///
/// # Panics
///
/// If the process has a log already.
pub(crate) fn start(filter: Targets) {
    let queue = QUEUE.get_or_init(|| Queue::new(stderr()));
    let lines = layer().with_writer(Writers(queue)).with_ansi(stderr().is_terminal());
    let lines = if logs_to_journal() { lines.without_time().boxed() } else { lines.boxed() };
    let no_secrets = filter_fn(|event| !may_be_secret(event));
    tracing_subscriber::registry().with(lines).with(no_secrets).with(filter).init();
}

/// Prints a line to standard error, regardless of the log level. Once the log is started, the line goes through the
/// log's queue, and so can't block the process.
pub(crate) fn print(line: &str) {
    match QUEUE.get() {
        Some(queue) => queue.push(format!("{line}\n").into_bytes()),
        None => eprintln!("{line}"),
    }
}

/// A hook for panics that reports them with [`print()`]. The default hook would wait for standard error.
pub(crate) fn print_panic(panic: &PanicHookInfo<'_>) {
    let backtrace = Backtrace::capture();
    let report = match backtrace.status() {
        BacktraceStatus::Captured => format!("{panic}\n{backtrace}"),
        _ => panic.to_string(),
    };
    print(&with_priority(Level::ERROR, report));
}

/// Waits a moment for the lines that are not written yet. Call this before the process exits.
pub(crate) fn flush() {
    if let Some(queue) = QUEUE.get() {
        queue.flush();
    }
}

/// How many lines were dropped because standard error was too slow or failed.
pub(crate) fn dropped_lines() -> u64 {
    QUEUE.get().map_or(0, Queue::dropped)
}

/// Makes a writer for each event.
struct Writers(&'static Queue);

impl MakeWriter<'_> for Writers {
    type Writer = EscapingWriter;

    fn make_writer(&self) -> EscapingWriter {
        EscapingWriter { queue: self.0, level: Level::INFO }
    }

    fn make_writer_for(&self, event: &Metadata<'_>) -> EscapingWriter {
        EscapingWriter { queue: self.0, level: *event.level() }
    }
}

/// Writes each buffer as one line. `tracing-subscriber` writes an event with one call of
/// `write_all`, ends it with a line feed, and escapes the escape character in fields itself.
struct EscapingWriter {
    queue: &'static Queue,
    level: Level,
}

impl Write for EscapingWriter {
    fn write(&mut self, event: &[u8]) -> io::Result<usize> {
        self.queue.push(with_priority(self.level, escape(event)).into_bytes());
        Ok(event.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Escapes the control characters of an event in the form `\u{a}`. The escape character, which begins a colour code,
/// and the final line feed are kept.
fn escape(event: &[u8]) -> String {
    let text = String::from_utf8_lossy(event);
    let line = text.strip_suffix('\n').unwrap_or(&text);
    let mut escaped = String::with_capacity(text.len() + 1);
    for character in line.chars() {
        if character.is_control() && character != '\u{1b}' {
            escaped.extend(character.escape_unicode());
        } else {
            escaped.push(character);
        }
    }
    escaped.push('\n');
    escaped
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_event_is_one_line() {
        let forged = b"INFO registered id=a\n2026 ERROR forged\r\x08\xc2\x85\n";
        let line = escape(forged);
        assert_eq!(line, "INFO registered id=a\\u{a}2026 ERROR forged\\u{d}\\u{8}\\u{85}\n");
    }

    #[test]
    fn no_filter_switches_the_log_off_by_accident() {
        for text in ["warning", " WARN ", "Warning,", "info, warn"] {
            assert_eq!(filter(text), filter("warn"), "{text}");
        }
        assert_eq!(filter("server = Verbose"), filter("info,server=debug"));
        assert_eq!(filter("server::nats"), filter("info,server::nats=trace"));
        assert!(filter("other=debug").unwrap().would_enable("server", &Level::INFO));
        assert!(!filter("off").unwrap().would_enable("server", &Level::ERROR));
        for text in ["inof", "true", "server=", "info server=debug,loud"] {
            assert!(filter(text).is_err(), "{text}");
        }
    }
}
