//! The Party rules, which a host can choose in place of the classic ones
//! ([`Settings::party`]). Like [those](crate::rules), they are pure functions.
//!
//! - Every place of a round earns a [share](shares) of the pot.
//! - The match escalates ([`RoundKind`]): after the plain rounds, the fastest player so far [starts late](late_start).
//! - The final is played for a double [pot]. It has a [traffic light](crate::twist::Lights), unless the settings give
//!   it another twist.
//!
//! A page applies the late start to its own presses, by leaving them out of its count. So counts,
//! proofs and messages are those of a classic match.
//!
//! ```
//! use game::party::{self, RoundKind};
//! use game::rules::Tally;
//! use game::settings::Settings;
//!
//! let settings = Settings::default().with_party(true);
//! let kinds = [1, 2, 3].map(|round| RoundKind::of(settings, round));
//! assert_eq!(kinds, [RoundKind::Plain, RoundKind::Chase, RoundKind::Final]);
//!
//! let tallies = [20, 40, 10].map(|count| Tally { positive: count, negative: count });
//! assert_eq!(party::shares(&tallies, 70), [20, 40, 10]);
//! ```

use alloc::vec::Vec;
use core::time::Duration;

use crate::rules::{self, Tally};
use crate::settings::Settings;
use crate::twist::{self, Rule};

/// The longest late start of a player: about the lead that a fast player gains in a round of the usual length.
const MAX_LATE_START: Duration = Duration::from_secs(3);

/// The longest late start of a team. The averages of teams differ less than the scores of players.
const MAX_LATE_START_OF_TEAM: Duration = Duration::from_secs(2);

/// From this many players on, halving would give the last places of an ordinary round the same [share](shares).
pub const CROWD: usize = 8;

/// The rules of one round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RoundKind {
    /// Everybody starts at once. All rounds of a classic match are plain.
    Plain,
    /// The fastest player so far, or the leading team, starts late.
    Chase,
    /// The last round. It has the late start of a chase, a double pot and a [twist].
    Final,
}

impl RoundKind {
    /// The kind of a round, by its number from 1. Of the rounds before the final, the first half is plain.
    #[must_use]
    pub const fn of(settings: Settings, round_no: u8) -> Self {
        if settings.is_final(round_no) {
            Self::Final
        } else if settings.party() && round_no > settings.rounds() / 2 {
            Self::Chase
        } else {
            Self::Plain
        }
    }

    /// How many times the round counts.
    #[must_use]
    pub const fn weight(self) -> u64 {
        match self {
            Self::Plain | Self::Chase => 1,
            Self::Final => 2,
        }
    }
}

/// How long the late start of a round with this `rule` is. Zero if all start at once.
/// [`MatchResult::starts_late`](crate::result::MatchResult::starts_late) says who waits.
#[must_use]
pub fn late_start(settings: Settings, round_no: u8, rule: Option<Rule>) -> Duration {
    if RoundKind::of(settings, round_no) == RoundKind::Plain {
        return Duration::ZERO;
    }
    let longest = if settings.teams() { MAX_LATE_START_OF_TEAM } else { MAX_LATE_START };
    let delay = longest.min(settings.round_length() / 5);
    // Under the arrow, nearly all of the delay comes out of one side's time, and a score takes both sides.
    if matches!(rule, Some(Rule::Arrow(_))) { delay / 2 } else { delay }
}

/// Whether a round is played for the largest pot of the match so far, its own included. A twist keeps a round's own pot
/// low, which would make the round count less than a plain one. Between teams the pot decides nothing.
#[must_use]
pub fn takes_largest_pot(settings: Settings, round_no: u8) -> bool {
    settings.is_final(round_no) || (twist::is_twisted(settings, round_no) && !settings.teams())
}

/// The points that a round is played for. `balanced` is its global balanced count, and `largest` the largest pot of
/// the rounds before it. A [twisted round](takes_largest_pot) is played for the greater of the two, with or without the
/// Party rules, and the final doubles that.
#[must_use]
pub fn pot(settings: Settings, round_no: u8, balanced: u64, largest: u64) -> u64 {
    let pot = if takes_largest_pot(settings, round_no) { balanced.max(largest) } else { balanced };
    pot.saturating_mul(RoundKind::of(settings, round_no).weight())
}

/// The place of each tally, from 1. Players without a press have no share, so they rank behind all others. By the
/// classic ranks, they would be more even than a player who has pressed only one side.
pub(crate) fn places(tallies: &[Tally]) -> Vec<u32> {
    rules::ranks_of(tallies, |tally| (tally.presses() == 0, tally.rank_key()))
}

/// The share of the pot for each tally, in their order.
///
/// Each place gets half as much as the one before it, and tied players split what their places get. Shares are
/// rounded. Whoever has pressed a key gets at least one point, and nobody else has a place.
///
/// Halving soon reaches that one point. So if [`CROWD`] players or more have pressed, each gets at least one further
/// point for every player behind it. The shares then add up to more than the pot.
#[must_use]
pub fn shares(tallies: &[Tally], pot: u64) -> Vec<u64> {
    let mut shares = halving_shares(tallies, pot);
    let ranks = rules::ranks(tallies);
    let pressed = tallies.iter().zip(&ranks).filter(|&(&tally, _)| tally != Tally::default());
    let pressed_ranks: Vec<u32> = pressed.map(|(_, &rank)| rank).collect();
    if pressed_ranks.len() >= CROWD {
        for (share, rank) in shares.iter_mut().zip(ranks).filter(|(share, _)| **share > 0) {
            let behind = pressed_ranks.iter().filter(|&&other| other > rank).count();
            *share = (*share).max(1 + behind as u64);
        }
    }
    shares
}

/// A rule by which tallies share a pot.
type SharingRule = fn(&[Tally], u64) -> Vec<u64>;

/// The sharing rule of a match: [`shares`] if its settings are [graded](Settings::graded), and otherwise plain halving.
/// The first round decides, so a match keeps one rule when it grows into a crowd.
pub(crate) fn sharing(settings: Settings) -> SharingRule {
    if settings.graded() { shares } else { halving_shares }
}

/// Shares the pot so that each place gets half as much as the one before. Unlike [`shares`], this gives no further
/// points in a crowd.
fn halving_shares(tallies: &[Tally], pot: u64) -> Vec<u64> {
    /// The places' weights sum to at most 2 to this power, so their product with any possible pot is below 2⁶⁴.
    const WEIGHT_BITS: usize = 40;

    let active_tallies: Vec<Tally> =
        tallies.iter().copied().filter(|&tally| tally != Tally::default()).collect();
    let ranks = rules::ranks(&active_tallies);

    // The total weight of `place` (counted from 0) and all later places.
    let weight_from = |place: usize| 1_u64 << WEIGHT_BITS.saturating_sub(place);
    let total_weight = weight_from(0) - weight_from(active_tallies.len());
    let mut active_shares = ranks.iter().map(|&rank| {
        // Tied players occupy consecutive places, and split the weight of those places evenly.
        let first_place = rank as usize - 1;
        let tied = ranks.iter().filter(|&&other| other == rank).count();
        let weight = weight_from(first_place) - weight_from(first_place + tied);
        let divisor = total_weight * tied as u64;
        let rounded = pot.saturating_mul(weight).saturating_add(divisor / 2) / divisor;
        rounded.max(1)
    });

    // Fill in a zero for each player who has not pressed, so that the shares line up with `tallies`.
    let share =
        |&tally| if tally == Tally::default() { 0 } else { active_shares.next().unwrap_or(0) };
    tallies.iter().map(share).collect()
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::id::RoomId;

    use super::*;
    use crate::settings::Twist;
    use crate::stage::RoundId;

    fn party(rounds: u8) -> Settings {
        Settings::default().with_party(true).with_rounds(rounds)
    }

    fn late_starts_ms(settings: Settings) -> [u128; 3] {
        [1, 2, 3].map(|round_no| {
            let rule =
                Rule::of(RoomId::from_random(1), settings, RoundId { match_no: 1, round_no });
            late_start(settings, round_no, rule).as_millis()
        })
    }

    fn shares_of(counts: &[u64], pot: u64) -> Vec<u64> {
        let tally = |&count| Tally { positive: count, negative: count };
        shares(&counts.iter().map(tally).collect::<Vec<_>>(), pot)
    }

    #[test]
    fn a_match_of_any_length_escalates_to_a_final() {
        use RoundKind::{Chase as C, Final as F, Plain as P};
        let kinds = |settings: Settings| {
            (1..=settings.rounds()).map(|round| RoundKind::of(settings, round)).collect::<Vec<_>>()
        };
        assert_eq!(kinds(party(1)), [F]);
        assert_eq!(kinds(party(2)), [P, F]);
        assert_eq!(kinds(party(4)), [P, P, C, F]);
        assert_eq!(kinds(party(9)), [P, P, P, P, C, C, C, C, F]);
        assert_eq!(kinds(Settings::default()), [P, P, P]);
    }

    #[test]
    fn a_late_start_is_a_fifth_of_the_round_and_at_most_three_seconds() {
        assert_eq!(late_starts_ms(party(3)), [0, 3_000, 3_000]);
        assert_eq!(late_starts_ms(party(3).with_round_secs(5)), [0, 1_000, 1_000]);
        assert_eq!(late_starts_ms(party(3).with_round_secs(60)), [0, 3_000, 3_000]);
        assert_eq!(late_starts_ms(Settings::default()), [0; 3]);
    }

    #[test]
    fn a_team_starts_at_most_two_seconds_late() {
        let teams = party(3).with_teams(true);
        assert_eq!(late_starts_ms(teams), [0, 2_000, 2_000]);
        assert_eq!(late_starts_ms(teams.with_round_secs(5)), [0, 1_000, 1_000]);
    }

    #[test]
    fn only_the_arrow_halves_the_late_start() {
        let with = |twist| late_starts_ms(party(3).with_twist(Some(twist)));
        assert_eq!(with(Twist::Arrow), [0, 1_500, 1_500]);
        assert_eq!(with(Twist::Beat), [0, 3_000, 3_000]);
    }

    #[test]
    fn the_final_doubles_the_largest_pot() {
        assert_eq!(pot(party(3), 3, 90, 150), 300);
        assert_eq!(pot(party(3), 3, 90, 0), 180);
        assert_eq!(pot(party(3), 2, 90, 150), 90);
    }

    #[test]
    fn shares_halve_from_place_to_place() {
        assert_eq!(shares_of(&[3, 9, 5, 7], 150), [10, 80, 20, 40]);
        assert_eq!(shares_of(&[2, 1], 100), [67, 33]);
        assert_eq!(shares_of(&[4], 4), [4]);
    }

    #[test]
    fn every_place_of_a_crowd_gets_more_than_the_next() {
        for (players, pot) in [(8, 0), (8, 400), (30, 90), (30, 1_500), (128, 20_000)] {
            let shares = shares_of(&Vec::from_iter(1..=players), pot);
            assert!(shares.is_sorted_by(|worse, better| worse < better), "{shares:?}");
        }

        let class = shares_of(&Vec::from_iter((1..=30).rev()), 1_500);
        assert_eq!(class[..8], [750, 375, 188, 94, 47, 25, 24, 23]);
        assert_eq!(class[29], 1);
    }

    #[test]
    fn a_crowd_is_those_who_pressed_and_a_tied_player_is_not_behind() {
        assert_eq!(shares_of(&[7, 6, 5, 4, 3, 2, 2, 1, 0], 0), [8, 7, 6, 5, 4, 2, 2, 1, 0]);
        assert_eq!(shares_of(&[7, 6, 5, 4, 3, 2, 1, 0], 0), [1, 1, 1, 1, 1, 1, 1, 0]);
    }

    #[test]
    fn tied_players_split_what_their_places_get() {
        assert_eq!(shares_of(&[9, 5, 5, 1], 150), [80, 30, 30, 10]);
        assert_eq!(shares_of(&[5; 3], 90), [30; 3]);
    }

    #[test]
    fn nobody_who_pressed_ends_on_zero_and_nobody_else_has_a_place() {
        assert_eq!(shares_of(&[0, 2, 0, 1], 90), [0, 60, 0, 30]);
        assert_eq!(shares(&[Tally { positive: 3, negative: 0 }], 0), [1]);
        let crowd = shares_of(&Vec::from_iter(1..=128), 8_256);
        assert_eq!(crowd[0], 1);
        assert_eq!(crowd[127], 4_128);
        assert_eq!(shares_of(&[0, 0], 0), [0, 0]);
    }
}
