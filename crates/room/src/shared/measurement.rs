//! What a page knows about the time. Its [clock](super::time) holds this, and its [frames](super::frame) carry it.

use core::time::Duration;

use seesaw_protocol::time::RoomTime;
use serde::{Deserialize, Serialize};

/// What a page's time rests on, from the worst to the best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Basis {
    /// The wall clock of a device.
    Device,
    /// A wall clock, corrected by what an earlier page has measured. Its user may have set it since.
    Remembered,
    /// A measurement of the server's time.
    Measured,
}

/// The times between which the true time lies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Interval {
    pub(super) earliest: RoomTime,
    pub(super) latest: RoomTime,
}

impl Interval {
    pub(super) fn contains(self, time: RoomTime) -> bool {
        (self.earliest..=self.latest).contains(&time)
    }

    pub(super) fn middle(self) -> RoomTime {
        RoomTime::from_micros(self.earliest.as_micros().midpoint(self.latest.as_micros()))
    }

    pub(super) fn widened(self, margin: Duration) -> Self {
        Self { earliest: self.earliest - margin, latest: self.latest + margin }
    }

    pub(super) fn intersection(self, other: Self) -> Option<Self> {
        let earliest = self.earliest.max(other.earliest);
        let latest = self.latest.min(other.latest);
        (earliest <= latest).then_some(Self { earliest, latest })
    }
}
