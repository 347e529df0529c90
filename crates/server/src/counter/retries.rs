//! The delay before a failed store is retried. Each attempt opens the database and checks all of it, which takes about
//! 2 µs per counter. Without a delay, a server with a full disk would do little else.

use std::time::{Duration, Instant};

/// The pause lasts one second per this many counters, so retries use about 1% of a core.
const COUNTERS_PER_SECOND: usize = 5_000;

/// The pause ends early once the free disk space has grown by this many bytes.
const MORE_ROOM: u64 = 1024 * 1024;

/// The pause after a failed commit.
#[derive(Clone, Copy, Debug)]
pub(super) struct Pause {
    end: Instant,
    /// The free bytes of the disk at the failure.
    room: u64,
}

impl Pause {
    pub(super) fn begin(now: Instant, counters: usize, room: u64) -> Self {
        Self { end: now + Duration::from_secs((counters / COUNTERS_PER_SECOND) as u64), room }
    }

    pub(super) fn is_over(self, now: Instant, room: u64) -> bool {
        now >= self.end || room.saturating_sub(self.room) >= MORE_ROOM
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_store_rests_until_there_is_room_or_its_time_has_passed() {
        let now = Instant::now();
        let pause = Pause::begin(now, 100_000, 4_096);
        let after = |seconds, room| pause.is_over(now + Duration::from_secs(seconds), room);
        assert_eq!([after(19, 8_192), after(20, 0), after(0, 2 * MORE_ROOM)], [false, true, true]);
        assert!(Pause::begin(now, 100, 0).is_over(now, 0), "a small store is cheap to try");
    }
}
