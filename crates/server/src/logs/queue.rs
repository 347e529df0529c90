//! Hands the log's lines to a thread that writes them, so that a slow reader of the log never stops the server.
//!
//! While the reader keeps up, the logging thread waits until its line is written, so that a crash loses no line. Once a
//! write has taken too long, threads stop waiting. Lines then queue up to a limit, and further lines are dropped.

use std::collections::VecDeque;
use std::io::Write;
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use tracing::Level;

use crate::system::systemd::with_priority;

/// The maximum number of bytes that wait to be written: several thousand lines. A line that finds the queue full is
/// dropped.
const QUEUED_BYTES: usize = 1024 * 1024;

/// How long a line may take before the reader counts as slow. It is about one frame of a game.
const WRITE_TIMEOUT: Duration = Duration::from_millis(20);

/// How long the process waits for the last lines before it exits.
const FLUSH_TIMEOUT: Duration = Duration::from_millis(100);

/// The lines on their way to the reader.
pub(super) struct Queue(Arc<Shared>);

#[derive(Default)]
struct Shared {
    state: Mutex<State>,
    has_line: Condvar,
    is_drained: Condvar,
}

#[derive(Default)]
struct State {
    lines: VecDeque<Vec<u8>>,
    /// The bytes of `lines` and of the line that is being written.
    bytes: usize,
    is_reader_slow: bool,
    dropped: u64,
    /// How many of the dropped lines the log itself has not mentioned yet.
    unreported: u64,
}

impl Queue {
    /// Starts the thread that writes to `out`. It runs until the process ends.
    pub(super) fn new(mut out: impl Write + Send + 'static) -> Self {
        let shared = Arc::new(Shared::default());
        let writer = Arc::clone(&shared);
        let thread = thread::Builder::new().name("log".to_owned()).spawn(move || {
            loop {
                writer.write_next(&mut out);
            }
        });
        thread.expect("a process that starts can have a second thread");
        Self(shared)
    }

    pub(super) fn push(&self, line: Vec<u8>) {
        let mut state = self.0.state();
        if state.bytes >= QUEUED_BYTES {
            state.dropped += 1;
            state.unreported += 1;
            return;
        }
        state.bytes += line.len();
        state.lines.push_back(line);
        self.0.has_line.notify_one();
        if !state.is_reader_slow {
            self.0.wait_until_drained(state, WRITE_TIMEOUT);
        }
    }

    pub(super) fn flush(&self) {
        self.0.wait_until_drained(self.0.state(), FLUSH_TIMEOUT);
    }

    /// How many lines found the queue full, or could not be written.
    pub(super) fn dropped(&self) -> u64 {
        self.0.state().dropped
    }
}

impl Shared {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn wait_until_drained(&self, state: MutexGuard<'_, State>, timeout: Duration) {
        let waited = self.is_drained.wait_timeout_while(state, timeout, |state| state.bytes > 0);
        let (mut state, outcome) = waited.unwrap_or_else(PoisonError::into_inner);
        state.is_reader_slow |= outcome.timed_out();
    }

    /// Waits for a line and writes it. Once the queue is empty after an overflow, queues a line that says how many
    /// lines were dropped.
    fn write_next(&self, out: &mut impl Write) {
        let waited = self.has_line.wait_while(self.state(), |state| state.lines.is_empty());
        let line = waited.unwrap_or_else(PoisonError::into_inner).lines.pop_front();
        let line = line.expect("only this thread takes lines");
        let is_written = out.write_all(&line).is_ok();
        let mut state = self.state();
        state.bytes -= line.len();
        state.dropped += u64::from(!is_written);
        if state.bytes == 0 && state.unreported > 0 {
            let count = std::mem::take(&mut state.unreported);
            let report =
                format!("{count} lines of the log were dropped, because it was read too slowly\n");
            let report = with_priority(Level::WARN, report);
            state.bytes = report.len();
            state.lines.push_back(report.into_bytes());
        } else if state.bytes == 0 {
            self.is_drained.notify_all();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, pipe};

    use super::*;

    #[test]
    fn a_reader_that_returns_gets_each_line_or_is_told_that_it_was_dropped() {
        const LINES: u64 = 3_000;
        let (reader, writer) = pipe().unwrap();
        let queue = Queue::new(writer);
        for number in 0..LINES {
            queue.push(format!("{number:01000}\n").into_bytes());
        }
        let dropped = queue.dropped();
        assert!(dropped > 0);
        let mut lines = BufReader::new(reader).lines().map(Result::unwrap);
        let kept = lines.by_ref().take((LINES - dropped).try_into().unwrap());
        assert!(kept.map(|line| line.parse::<u64>().unwrap()).is_sorted());
        assert!(lines.next().unwrap().starts_with(&format!("{dropped} lines of the log")));
    }

    #[test]
    fn lines_for_a_reader_that_has_left_count_as_dropped() {
        let (reader, writer) = pipe().unwrap();
        drop(reader);
        let queue = Queue::new(writer);
        // Another test may start a program just now, which has the pipe open for a moment.
        while queue.dropped() == 0 {
            queue.push(b"a line\n".to_vec());
        }
    }
}
