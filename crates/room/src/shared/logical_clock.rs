//! The clock that an application reads: a hybrid logical clock (Kulkarni and others, *Logical Physical Clocks*, 2014).
//!
//! The room's own clock is that of the present host, so it falls when a page follows a younger host. An application
//! puts timestamps on its writes, and a write with a lower one would be ignored. So this clock only moves forwards:
//! to the room's clock, and to the timestamp that comes with each change of another page.

use core::sync::atomic::{AtomicU64, Ordering::Relaxed};
use core::time::Duration;

use seesaw_protocol::time::{Instant, Offset, RoomTime};

use crate::limits::LATEST_TIME;

#[derive(Debug, Default)]
pub(super) struct LogicalClock {
    /// Converts the page's local time to this clock.
    offset: Offset,
    /// The highest timestamp so far, in microseconds. It is atomic so that `read` can update it through `&self`.
    highest_micros: AtomicU64,
}

impl LogicalClock {
    /// Returns a new timestamp, which is above all earlier ones even if no time has passed.
    pub(super) fn read(&self, now: Instant) -> RoomTime {
        let timestamp =
            self.offset.to_room(now).as_micros().max(self.highest_micros.load(Relaxed) + 1);
        self.highest_micros.store(timestamp, Relaxed);
        RoomTime::from_micros(timestamp)
    }

    /// An upper bound of all timestamps so far. Unlike [`read`](Self::read), this does not advance the clock.
    pub(super) fn upper_bound(&self, now: Instant) -> RoomTime {
        self.offset.to_room(now).max(RoomTime::from_micros(self.highest_micros.load(Relaxed)))
    }

    /// Advances the clock to a timestamp from another clock, if that is ahead. Returns the size of the jump.
    pub(super) fn observe(&mut self, now: Instant, timestamp: RoomTime) -> Duration {
        // A dishonest peer can send any value, so keep it well within the range of `Offset`.
        let timestamp = timestamp.min(LATEST_TIME);
        let jump = timestamp.saturating_since(self.offset.to_room(now));
        if !jump.is_zero() {
            self.offset = Offset::between(now, timestamp);
        }
        self.highest_micros.fetch_max(timestamp.as_micros(), Relaxed);
        jump
    }
}
