//! The rule of a twisted round on this page's clock, for what happens between two snapshots: a press with one key, and
//! the swing of the metronome.

use core::time::Duration;

use game::stage::RoundId;
use game::twist::Rule;
use game::{Direction, Phase, Snapshot};
use seesaw_protocol::time::Instant;

use super::metronome::Swing;

/// The rule of the round that runs or is counted down. Unlike a snapshot, it is right at any instant between two frames.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RunningRule {
    rule: Rule,
    round: RoundId,
    length: Duration,
    ends_at: Instant,
}

/// What the arrow makes of a press with one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct UnderArrow {
    /// The side that the key presses.
    pub(crate) side: Direction,
    /// The round, once it has started.
    pub(crate) round: Option<RoundId>,
}

impl RunningRule {
    /// The rule of a snapshot that was taken at `now`, if it has one.
    pub(crate) fn of(snapshot: &Snapshot, now: Instant) -> Option<Self> {
        let rule = snapshot.rule()?;
        let length = snapshot.round_length();
        let ends_at = match snapshot.phase {
            Phase::Countdown { left } => now + left + length,
            Phase::Playing { left } => now + left,
            _ => return None,
        };
        Some(Self { rule, round: snapshot.round_id(), length, ends_at })
    }

    /// What one key presses at this instant, if the round has an arrow.
    pub(crate) fn under_arrow(self, at: Instant) -> Option<UnderArrow> {
        let Rule::Arrow(arrows) = self.rule else { return None };
        let since_start = self.length.checked_sub(self.ends_at.saturating_since(at));
        let side = arrows.side_of_one_key(since_start.unwrap_or_default());
        Some(UnderArrow { side, round: since_start.map(|_| self.round) })
    }

    /// Where the metronome is at this instant, if the round has a beat.
    pub(crate) fn swing(self, at: Instant) -> Option<Swing> {
        let Rule::Beat(beats) = self.rule else { return None };
        let left = self.ends_at.saturating_since(at);
        Swing::at(beats, self.length.as_secs_f64() - left.as_secs_f64())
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
        let Some(Rule::Arrow(arrows)) = snapshot.rule() else { panic!("there is no arrow") };
        let now = Instant::from_micros(7);

        let rule = RunningRule::of(&snapshot, now).unwrap();

        let under_arrow = |at| rule.under_arrow(at).unwrap();
        for turn in arrows.turns() {
            let turns_at = now + left + turn.from;
            assert_eq!(under_arrow(turns_at + GRACE / 2).side, turn.side.opposite());
            assert_eq!(under_arrow(turns_at + GRACE).side, turn.side);
        }
        assert_eq!(under_arrow(now + left / 2).round, None);
        assert_eq!(under_arrow(now + left).round, Some(snapshot.round_id()));
    }
}
