//! Shows what a command is doing: one line per step, with its time. On a terminal, the line of the
//! running step also shows the step's latest message. Without a terminal, a step prints a line when it
//! starts and when it ends. A long step also prints its latest message regularly, so that a log shows progress.
//!
//! `indicatif` draws the lines. The rest decides what is printed where.

use std::{
    cell::RefCell,
    error::Error,
    fmt,
    io::{self, IsTerminal},
    sync::{
        LazyLock,
        mpsc::{self, Receiver, RecvTimeoutError},
    },
    thread,
    time::{Duration, Instant},
};

use anstream::println;
use anyhow::Result;
use indicatif::{MultiProgress, ProgressBar, ProgressStyle};

/// Short enough for a spinner that looks alive.
const REDRAW_INTERVAL: Duration = Duration::from_millis(120);

/// How often a log gets a line about a step that goes on.
const LOG_INTERVAL: Duration = Duration::from_secs(15);

/// The length to which a step's message is truncated in the log.
const MAX_LOGGED_CHARACTERS: usize = 80;

/// The lines of the running steps on a terminal. Steps of several threads may run at once.
static PROGRESS_BARS: LazyLock<MultiProgress> = LazyLock::new(MultiProgress::new);

/// A running step.
pub struct Step {
    bar: ProgressBar,
    outcome: RefCell<String>,
    warnings: RefCell<Vec<String>>,
}

/// The error of a step that was not run, with the reason. It does not count as a failure.
#[derive(Clone, Debug)]
pub struct Skip(pub String);

/// Runs `work` as a step called `name`, and then prints its outcome, duration and warnings.
///
/// # Errors
/// Those of `work`; the step is then shown as failed, unless the error is a [`Skip`].
pub fn step<T>(name: &str, work: impl FnOnce(&Step) -> Result<T>) -> Result<T> {
    let bar = start(name);
    let step = Step { bar, outcome: RefCell::default(), warnings: RefCell::default() };
    let started = Instant::now();
    let result = thread::scope(|scope| {
        // `_running` is dropped when the work is done, which ends the logging thread.
        let (_running, ended) = mpsc::channel();
        let bar = &step.bar;
        if !io::stdout().is_terminal() {
            scope.spawn(move || log_until(&ended, name, bar));
        }
        work(&step)
    });
    step.bar.finish_and_clear();

    let mark = match &result {
        Ok(_) => "✓",
        // A skipped step gets no line with its duration. The caller receives the reason, which says more.
        Err(error) if error.is::<Skip>() => return result,
        Err(_) => "✗",
    };
    PROGRESS_BARS.suspend(|| {
        println!("{mark} {name} {}{}", seconds(started.elapsed()), step.outcome.borrow());
        for line in step.warnings.borrow().iter().flat_map(|warning| warning.lines()) {
            println!("! {line}");
        }
    });
    result
}

/// Prints the latest message of a step now and then, until the sender of `ended` is dropped.
fn log_until(ended: &Receiver<()>, name: &str, bar: &ProgressBar) {
    while ended.recv_timeout(LOG_INTERVAL) == Err(RecvTimeoutError::Timeout) {
        let message: String = bar.message().chars().take(MAX_LOGGED_CHARACTERS).collect();
        println!("… {name} {} · {message}", seconds(bar.elapsed()));
    }
}

/// Shows that a step has started: as a spinner on a terminal, and otherwise as a line, with a hidden bar.
fn start(name: &str) -> ProgressBar {
    if !io::stdout().is_terminal() {
        println!("… {name}");
        return ProgressBar::hidden();
    }
    let style = ProgressStyle::with_template("{spinner} {prefix} {elapsed} {wide_msg:.dim}")
        .expect("the template above is valid");
    let bar = PROGRESS_BARS
        .add(ProgressBar::new_spinner().with_style(style).with_prefix(name.to_owned()));
    bar.enable_steady_tick(REDRAW_INTERVAL);
    bar
}

impl Step {
    /// Says on a line of its own that a long piece of work begins.
    pub fn begin(&self, text: &str) {
        PROGRESS_BARS.suspend(|| println!("… {text}"));
    }

    /// Shows `text` until the next message.
    pub fn note(&self, text: &str) {
        self.bar.set_message(text.trim().to_owned());
    }

    /// Adds `text` to the line that is printed when the step ends.
    pub fn outcome(&self, text: &str) {
        *self.outcome.borrow_mut() += &format!(" · {text}");
    }

    /// Prints a warning when the step ends.
    pub fn warn(&self, text: String) {
        self.warnings.borrow_mut().push(text);
    }
}

impl fmt::Display for Skip {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "skipped: {}", self.0)
    }
}

impl Error for Skip {}

/// A duration as people write it: `3.4 s`, `2 min 05 s`.
pub fn seconds(duration: Duration) -> String {
    let whole = duration.as_secs();
    if whole < 60 {
        format!("{:.1} s", duration.as_secs_f64())
    } else {
        format!("{} min {:02} s", whole / 60, whole % 60)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_duration_is_formatted_as_people_write_it() {
        assert_eq!(seconds(Duration::from_millis(3_420)), "3.4 s");
        assert_eq!(seconds(Duration::from_secs(125)), "2 min 05 s");
    }

    #[test]
    fn a_step_returns_the_result_of_its_work() {
        assert_eq!(step("add", |_| Ok(1 + 1)).unwrap(), 2);
        assert!(step("fail", |_| anyhow::bail!("no") as Result<()>).is_err());
    }
}
