//! The random numbers of a round, which are the same on every page.

use core::time::Duration;

use seesaw_protocol::id::RoomId;

use crate::stage::RoundId;

/// A linear congruential generator, with the constants of Knuth's MMIX.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Dice(u64);

impl Dice {
    pub(super) fn new(game: RoomId, round: RoundId) -> Self {
        let round = u64::from(round.match_no) << 8 | u64::from(round.round_no);
        Self(u64::from_be_bytes(game.into()) ^ round << 24)
    }

    /// A number from `min` to `max`.
    pub(super) const fn between(&mut self, (min, max): (u64, u64)) -> u64 {
        self.0 =
            self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        // The low bits of such a generator are the least random.
        min + (self.0 >> 33) % (max - min + 1)
    }

    /// A duration within a range of milliseconds.
    pub(super) const fn duration(&mut self, range_ms: (u64, u64)) -> Duration {
        Duration::from_millis(self.between(range_ms))
    }
}
