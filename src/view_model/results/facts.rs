//! The facts that a result shows besides the counts: the fastest player, the most even one, and this
//! person's best score.

use core::time::Duration;

use game::{PlayerSnapshot, Snapshot};

/// The pace that hands rarely exceed, in tenths of presses per second of both keys together. Good
/// drummers reach 20 strokes a second.
const HANDS_TENTHS: u64 = 220;

/// This person's best balanced count of rounds of one length.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Best {
    /// The balanced count.
    pub(crate) balanced: u64,
    /// Whether the last round beat an earlier best count that was above zero.
    pub(crate) new: bool,
}

impl Best {
    /// The best count after a round, from the best count before it; `None` while it is zero.
    #[must_use]
    pub(crate) fn after(before: Option<u64>, balanced: u64) -> Option<Self> {
        let best = balanced.max(before.unwrap_or(0));
        let new = before.is_some_and(|before| before > 0 && balanced > before);
        (best > 0).then_some(Self { balanced: best, new })
    }
}

/// Presses per second, in tenths.
#[must_use]
pub(crate) fn pace_tenths(player: &PlayerSnapshot, length: Duration) -> u64 {
    presses(player).saturating_mul(10) / length.as_secs().max(1)
}

/// Whether a pace, in tenths of presses per second, is more than hands usually reach. It is a hint: a
/// script at the player's keyboard can't be told from a very fast player.
#[must_use]
pub(crate) fn is_faster_than_hands(pace_tenths: u64) -> bool {
    pace_tenths > HANDS_TENTHS
}

/// How evenly a player pressed: the share of its presses that had a counterpart, in thousandths.
#[must_use]
pub(crate) fn even_permille(player: &PlayerSnapshot) -> u64 {
    player.balanced.saturating_mul(2_000) / presses(player).max(1)
}

/// The player with the most presses, whether they score or not; among equals the better ranked.
#[must_use]
pub(crate) fn fastest(snapshot: &Snapshot) -> Option<&PlayerSnapshot> {
    let pressed = snapshot.players.iter().filter(|player| presses(player) > 0);
    pressed.rev().max_by_key(|player| presses(player))
}

/// The player who pressed most evenly. `None` if that player has less than half of the best balanced count, because one
/// press on each side is even too.
#[must_use]
pub(crate) fn most_even(snapshot: &Snapshot) -> Option<&PlayerSnapshot> {
    let max_score = snapshot.players.iter().map(|player| player.balanced).max()?;
    let most_even = snapshot.players.iter().rev().max_by_key(|player| even_permille(player));
    most_even.filter(|player| player.balanced > 0 && player.balanced >= max_score.div_ceil(2))
}

/// The presses of both keys.
pub(super) fn presses(player: &PlayerSnapshot) -> u64 {
    player.positive.saturating_add(player.negative)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    /// A snapshot of players with these presses, the best first.
    fn pressed(counts: &[(u64, u64)]) -> Snapshot {
        let names = [("Ana", 0), ("Ben", 0), ("Cid", 0)];
        let mut snapshot = snapshot(&names[..counts.len()]);
        for (player, &(positive, negative)) in snapshot.players.iter_mut().zip(counts) {
            player.positive = positive;
            player.negative = negative;
            player.balanced = positive.min(negative);
        }
        snapshot
    }

    fn name(player: Option<&PlayerSnapshot>) -> Option<&str> {
        player.map(|player| player.name.as_str())
    }

    #[test]
    fn the_fastest_player_need_not_score() {
        assert_eq!(name(fastest(&pressed(&[(5, 5), (0, 11), (1, 10)]))), Some("Ben"));
        assert_eq!(name(fastest(&pressed(&[(5, 5), (0, 10)]))), Some("Ana"));
        assert_eq!(fastest(&pressed(&[(0, 0)])), None);
    }

    #[test]
    fn the_most_even_player_has_at_least_half_of_the_best_count() {
        assert_eq!(name(most_even(&pressed(&[(41, 44), (40, 41), (1, 2)]))), Some("Ben"));
        assert_eq!(
            most_even(&pressed(&[(41, 44), (40, 41), (1, 1)])),
            None,
            "Cid is more even than Ben"
        );
        assert_eq!(name(most_even(&pressed(&[(5, 5), (4, 4)]))), Some("Ana"));
        assert_eq!(most_even(&pressed(&[(9, 0)])), None);
        assert_eq!(most_even(&pressed(&[])), None);
    }

    #[test]
    fn pace_and_evenness_are_rounded_down() {
        let snapshot = pressed(&[(44, 41)]);
        assert_eq!(pace_tenths(&snapshot.players[0], Duration::from_secs(15)), 56);
        assert!(!is_faster_than_hands(HANDS_TENTHS));
        assert!(is_faster_than_hands(HANDS_TENTHS + 1));
        assert_eq!(even_permille(&snapshot.players[0]), 964);
        assert_eq!(even_permille(&pressed(&[(0, 0)]).players[0]), 0);
    }

    #[test]
    fn a_best_score_is_new_only_if_it_is_better_than_a_first_one() {
        let best = |balanced, new| Some(Best { balanced, new });
        assert_eq!(Best::after(None, 7), best(7, false));
        assert_eq!(Best::after(Some(7), 7), best(7, false));
        assert_eq!(Best::after(Some(7), 8), best(8, true));
        assert_eq!(Best::after(Some(7), 0), best(7, false));
        assert_eq!(Best::after(None, 0), None);
    }
}
