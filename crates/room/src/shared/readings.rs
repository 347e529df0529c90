//! The clock that an application reads: a hybrid logical clock (Kulkarni and others, *Logical Physical Clocks*, 2014).
//!
//! The room's own clock is that of the present host, so it falls when a page follows a younger host. An application
//! stamps its writes with readings, and a write with a lower stamp would be ignored. So this clock only moves forwards:
//! to the room's clock, and to the reading that comes with each change of another page.

use core::sync::atomic::{AtomicU64, Ordering::Relaxed};
use core::time::Duration;

use protocol::time::{Instant, Offset, RoomTime};

use crate::limits::LATEST_TIME;

#[derive(Debug, Default)]
pub(super) struct Readings {
    offset: Offset,
    /// The highest reading so far, in microseconds. It is atomic so that a borrowed session can be read.
    highest: AtomicU64,
}

impl Readings {
    /// Returns a new reading, which is above all earlier ones even if no time has passed.
    pub(super) fn read(&self, now: Instant) -> RoomTime {
        let reading = self.offset.to_game(now).as_micros().max(self.highest.load(Relaxed) + 1);
        self.highest.store(reading, Relaxed);
        RoomTime::from_micros(reading)
    }

    /// An upper bound of all readings so far. Unlike [`read`](Self::read), this does not advance the clock.
    pub(super) fn bound(&self, now: Instant) -> RoomTime {
        self.offset.to_game(now).max(RoomTime::from_micros(self.highest.load(Relaxed)))
    }

    /// Advances the clock to a reading of another clock, if that is ahead. Returns the size of the jump.
    pub(super) fn observe(&mut self, now: Instant, reading: RoomTime) -> Duration {
        let reading = reading.min(LATEST_TIME);
        let lead = reading.saturating_since(self.offset.to_game(now));
        if !lead.is_zero() {
            self.offset = Offset::between(now, reading);
        }
        self.highest.fetch_max(reading.as_micros(), Relaxed);
        lead
    }
}
