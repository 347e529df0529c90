//! Stamps that order the writes to a last-writer-wins register.
//!
//! A stamp is the time, or else one microsecond more than the highest stamp that the page has seen, as with a hybrid
//! logical clock (Kulkarni and others, *Logical Physical Clocks*, 2014). The highest stamp travels with each delta and
//! each piece. It never moves [the time](super::time).

use core::sync::atomic::{AtomicU64, Ordering::Relaxed};

use seesaw_protocol::time::RoomTime;

use crate::limits::LATEST_TIME;

/// The highest stamp in microseconds. It is atomic so that the application can take a stamp while it reads the session.
#[derive(Debug, Default)]
pub(super) struct Stamps(AtomicU64);

impl Stamps {
    /// Returns a stamp above all that this page has made or seen.
    pub(super) fn next(&self, time: RoomTime) -> RoomTime {
        let stamp = time.as_micros().max(self.0.load(Relaxed) + 1);
        self.0.store(stamp, Relaxed);
        RoomTime::from_micros(stamp)
    }

    /// An upper bound of all stamps in the state.
    pub(super) fn highest(&self) -> RoomTime {
        RoomTime::from_micros(self.0.load(Relaxed))
    }

    /// Records the highest stamp of a peer or a store. A dishonest one must not use up the range.
    pub(super) fn observe(&self, stamp: RoomTime) {
        self.0.fetch_max(stamp.min(LATEST_TIME).as_micros(), Relaxed);
    }
}
