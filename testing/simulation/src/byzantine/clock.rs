//! The false time that a byzantine player tells.

use core::time::Duration;

use practice::random::Rng;
use seesaw_protocol::time::RoomTime;

/// The clock by which a byzantine player answers pings.
#[derive(Debug)]
pub(super) struct FalseClock {
    is_behind: bool,
    /// How far it is ahead or behind.
    error: Duration,
    /// By how much the error grows with each answer.
    step: Duration,
    /// How many answers are false. Later ones are true.
    left: u32,
}

impl FalseClock {
    pub(super) fn new(rng: &mut Rng) -> Self {
        let steps = [0, 10, 2_000, 3_600_000, u64::MAX].map(Duration::from_millis);
        Self {
            is_behind: rng.percent(30),
            error: Duration::ZERO,
            step: rng.pick(&steps),
            left: rng.pick(&[2, 16, u32::MAX]),
        }
    }

    /// The time in its next answer.
    pub(super) fn read(&mut self, now: RoomTime) -> RoomTime {
        let Some(left) = self.left.checked_sub(1) else { return now };
        self.left = left;
        self.error = self.error.saturating_add(self.step);
        if self.is_behind { now - self.error } else { now + self.error }
    }
}
