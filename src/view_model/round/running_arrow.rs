//! The arrow of a round on this page's clock, for a player with one key.

use core::time::Duration;

use game::twist::{Arrows, Rule};
use game::{Direction, Phase, Snapshot};
use seesaw_protocol::time::Instant;

/// The arrow of the round that runs or is counted down. Unlike a snapshot, it is right at any instant between two frames.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RunningArrow {
    arrows: Arrows,
    length: Duration,
    ends_at: Instant,
}

impl RunningArrow {
    /// The arrow of a snapshot that was taken at `now`, if it has one.
    pub(crate) fn of(snapshot: &Snapshot, now: Instant) -> Option<Self> {
        let Rule::Arrow(arrows) = snapshot.rule()? else { return None };
        let length = snapshot.round_length();
        let ends_at = match snapshot.phase {
            Phase::Countdown { left } => now + left + length,
            Phase::Playing { left } => now + left,
            _ => return None,
        };
        Some(Self { arrows, length, ends_at })
    }

    /// The side that one key presses at this instant.
    pub(crate) fn side_of_one_key(self, at: Instant) -> Direction {
        self.arrows.side_of_one_key(self.length.saturating_sub(self.ends_at.saturating_since(at)))
    }
}

#[cfg(test)]
mod tests {
    use game::settings::Twist;
    use game::twist::GRACE;

    use super::*;
    use crate::view_model::tests::snapshot;

    #[test]
    fn one_key_follows_each_turn_when_its_grace_ends_without_a_new_snapshot() {
        let left = Duration::from_secs(2);
        let mut snapshot = Snapshot { phase: Phase::Countdown { left }, round: 1, ..snapshot(&[]) };
        snapshot.settings = snapshot.settings.with_twist(Some(Twist::Arrow));
        let now = Instant::from_micros(7);

        let arrow = RunningArrow::of(&snapshot, now).unwrap();

        for turn in arrow.arrows.turns() {
            let turns_at = now + left + turn.from;
            assert_eq!(arrow.side_of_one_key(turns_at + GRACE / 2), turn.side.opposite());
            assert_eq!(arrow.side_of_one_key(turns_at + GRACE), turn.side);
        }
    }
}
