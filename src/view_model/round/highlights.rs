//! What a round shows besides its snapshot, because it follows from the earlier ones.

use game::{Phase, Snapshot};

use super::race::Race;
use super::rhythm::new_pairs;

/// The greatest `|P − N|` that keeps a streak alive, because alternating hands sometimes press one side twice.
const STREAK_LEAN: u64 = 2;

/// The streak lengths, in balanced presses, at which each level of glow begins.
const GLOWS: [u64; 3] = [10, 25, 45];

/// What a round shows besides its snapshot: how the player's own score stands out, and the race so far.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Highlights {
    /// The balanced presses since the player last leaned to one side.
    streak: u64,
    /// Whether the score is enlarged: from a balanced press until the next press that does not score.
    pub(crate) is_enlarged: bool,
    pub(crate) race: Race,
}

impl Highlights {
    /// The highlights after a new snapshot.
    #[must_use]
    pub(crate) fn after(self, before: Option<&Snapshot>, after: &Snapshot) -> Self {
        let race = self.race.after(before, after);
        let (Phase::Playing { .. }, Some(me)) = (&after.phase, after.player(after.me)) else {
            return Self { race, ..Self::default() };
        };
        let pairs = new_pairs(before, after);
        let earlier = before.and_then(|it| it.player(me.id));
        let leans = me.value.unsigned_abs() > STREAK_LEAN;
        Self {
            streak: if leans { 0 } else { self.streak.saturating_add(pairs) },
            is_enlarged: pairs > 0
                || (self.is_enlarged && earlier.is_some_and(|it| it.value == me.value)),
            race,
        }
    }

    /// The strength with which the player's streak glows, from 0 to 3.
    pub(crate) fn glow(&self) -> usize {
        GLOWS.iter().filter(|&&length| self.streak >= length).count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::round::rhythm::tests::playing;
    use crate::view_model::shared::player::tests::snapshot;

    fn play(snapshots: &[Snapshot]) -> Highlights {
        let befores = [None].into_iter().chain(snapshots.iter().map(Some));
        befores
            .zip(snapshots)
            .fold(Highlights::default(), |it, (before, after)| it.after(before, after))
    }

    #[test]
    fn the_score_is_enlarged_from_a_balanced_press_until_the_next_press() {
        let snapshots =
            [playing(900, 0, 1), playing(800, 1, 0), playing(700, 1, 0), playing(600, 1, 1)];
        let is_enlarged = [1, 2, 3, 4].map(|seen| play(&snapshots[..seen]).is_enlarged);
        assert_eq!(is_enlarged, [false, true, true, false]);
    }

    #[test]
    fn a_streak_glows_until_the_player_leans_to_one_side() {
        let glow = |snapshots: &[Snapshot]| play(snapshots).glow();
        let steady = [playing(900, 0, 0), playing(800, 9, 1), playing(700, 10, -2)];
        assert_eq!(glow(&steady[..2]), 0);
        assert_eq!(glow(&steady), 1);
        let [start, _, _] = steady.clone();
        assert_eq!(glow(&[start.clone(), playing(700, 60, 0)]), 3);
        assert_eq!(glow(&[start.clone(), playing(700, 60, 0), playing(600, 60, 3)]), 0);
        assert_eq!(glow(&[start, playing(700, 60, 0), snapshot(&[("Me", 0)])]), 0);
    }
}
