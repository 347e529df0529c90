//! The delay before a failed store is retried. Each attempt opens the database and checks all of it, which takes about
//! 2 µs per counter. Without a delay, a server with a full disk would do little else.

use std::time::{Duration, Instant};

/// The pause lasts one second per this many counters, so retries use about 1% of a core.
const COUNTERS_PER_SECOND: usize = 5_000;

/// The pause ends early once the free disk space has grown by this many bytes.
const MORE_SPACE: u64 = 1024 * 1024;

/// The pause after a failed commit.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pause {
    end: Instant,
    /// The free bytes of the disk at the failure.
    space: u64,
}

impl Pause {
    pub(super) fn begin(now: Instant, counters: usize, space: u64) -> Self {
        Self { end: now + Duration::from_secs((counters / COUNTERS_PER_SECOND) as u64), space }
    }

    pub(super) fn is_over(self, now: Instant, space: u64) -> bool {
        now >= self.end || space.saturating_sub(self.space) >= MORE_SPACE
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_store_rests_until_there_is_space_or_its_time_has_passed() {
        let now = Instant::now();
        let pause = Pause::begin(now, 100_000, 4_096);
        let after = |seconds, space| pause.is_over(now + Duration::from_secs(seconds), space);
        assert!(!after(19, 8_192));
        assert!(after(20, 0));
        assert!(after(0, 2 * MORE_SPACE));
        assert!(Pause::begin(now, 100, 0).is_over(now, 0), "a small store is cheap to try");
    }
}
