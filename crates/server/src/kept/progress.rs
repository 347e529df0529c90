//! Tells the operator how far a long backup or restore has come.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use bytesize::ByteSize;
use tokio::time::Instant;

/// The time before the first line, and between two lines. A short run prints nothing.
const INTERVAL: Duration = Duration::from_secs(2);

/// Counts the bytes that one phase has processed.
#[derive(Debug)]
pub(super) struct Progress {
    verb: &'static str,
    total_bytes: u64,
    /// The bytes so far, and the time of the last line.
    done: Mutex<(u64, Instant)>,
}

impl Progress {
    pub(super) fn new(verb: &'static str, total_bytes: u64) -> Self {
        Self { verb, total_bytes, done: Mutex::new((0, Instant::now())) }
    }

    pub(super) fn add(&self, bytes: usize) {
        if let Some(line) = self.line_after(bytes) {
            crate::logs::print(&line);
        }
    }

    /// Adds `bytes`, and returns a progress line if one is due.
    fn line_after(&self, bytes: usize) -> Option<String> {
        let (done, printed) = &mut *self.done.lock().unwrap_or_else(PoisonError::into_inner);
        *done += bytes as u64;
        if printed.elapsed() < INTERVAL {
            return None;
        }
        *printed = Instant::now();
        let total = ByteSize(self.total_bytes.max(*done));
        Some(format!("{} {} of about {total}", self.verb, ByteSize(*done)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn only_a_long_run_shows_its_progress() {
        let progress = Progress::new("copied", 8 << 20);
        assert_eq!(progress.line_after(1 << 20), None);
        tokio::time::advance(INTERVAL).await;
        assert_eq!(progress.line_after(1 << 20).unwrap(), "copied 2.0 MiB of about 8.0 MiB");
        assert_eq!(progress.line_after(1 << 20), None);
    }
}
