//! The rules of scoring. They are pure functions of the counts, so every browser computes the same
//! winner.
//!
//! ```
//! use game::rules::{self, Tally};
//! use seesaw_protocol::id::PlayerId;
//!
//! let a = PlayerId::from_random(1);
//! let b = PlayerId::from_random(2);
//! let tallies = [(a, Tally { positive: 2, negative: 4 }), (b, Tally { positive: 5, negative: 4 })];
//! let outcome = rules::outcome_of(tallies);
//! assert_eq!(outcome.winners, [b]);
//! assert_eq!(outcome.pot, 7);
//! ```

use alloc::vec::Vec;
use core::cmp::Reverse;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;

use crate::order;
use crate::team::Team;

/// A player's presses of a round, over all its incarnations.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// → presses, P.
    pub positive: u64,
    /// ← presses, N.
    pub negative: u64,
}

impl Tally {
    /// The score, `min(P, N)`.
    #[must_use]
    pub fn balanced(self) -> u64 {
        self.positive.min(self.negative)
    }

    /// The presses of both sides, `P + N`.
    #[must_use]
    pub fn presses(self) -> u64 {
        self.positive.saturating_add(self.negative)
    }

    /// A key that orders tallies from the best: by the greater balanced count, then by the smaller
    /// `|P − N|`. Equal keys are ties.
    #[must_use]
    pub fn rank_key(self) -> (Reverse<u64>, u64) {
        (Reverse(self.balanced()), self.positive.abs_diff(self.negative))
    }
}

/// The outcome of a round.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Outcome {
    /// The winner. There are several if tied, in the order in which they were given, and none if
    /// nobody scored.
    pub winners: Vec<PlayerId>,
    /// The points that each winner gets, `min(ΣP, ΣN)`, or in a twisted round the [largest pot](crate::party::pot) so far.
    /// By the Party rules, all players share these points.
    pub pot: u64,
}

/// The outcome of a round with these tallies.
#[must_use]
pub fn outcome_of(tallies: impl IntoIterator<Item = (PlayerId, Tally)>) -> Outcome {
    let mut total = Tally::default();
    let mut best = Tally::default();
    let mut winners = Vec::new();
    for (player, tally) in tallies {
        total.positive = total.positive.saturating_add(tally.positive);
        total.negative = total.negative.saturating_add(tally.negative);
        if tally.balanced() == 0 {
            // The presses add to the pot, but a player without a score can't win it.
            continue;
        }
        if winners.is_empty() || tally.rank_key() < best.rank_key() {
            best = tally;
            winners.clear();
        }
        if tally.rank_key() == best.rank_key() {
            winners.push(player);
        }
    }
    Outcome { winners, pot: total.balanced() }
}

/// A player's result in a match.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Standing {
    /// The points.
    pub points: u64,
    /// The sum of the balanced counts of all rounds.
    pub balanced: u64,
    /// The sum of the presses of all rounds.
    pub presses: u64,
}

impl Standing {
    /// Adds one round, in which the player made this tally and earned these points.
    pub(crate) fn add(&mut self, tally: Tally, points: u64) {
        self.points = self.points.saturating_add(points);
        self.balanced = self.balanced.saturating_add(tally.balanced());
        self.presses = self.presses.saturating_add(tally.presses());
    }

    /// A key that orders standings from the best: by more points, and then as [`Tally::rank_key`] orders a round.
    fn rank_key(self) -> (Reverse<u64>, Reverse<u64>, u64) {
        let unmatched = self.presses.saturating_sub(self.balanced.saturating_mul(2));
        (Reverse(self.points), Reverse(self.balanced), unmatched)
    }
}

/// The players with the most points. Several may share the win, and nobody wins without points.
pub(crate) fn leaders(standings: &LiteMap<PlayerId, Standing>) -> Vec<PlayerId> {
    let top_points = most_points(standings.values());
    let leads =
        |&(_, standing): &(&PlayerId, &Standing)| standing.points == top_points && top_points > 0;
    standings.iter().filter(leads).map(|(&player, _)| player).collect()
}

fn most_points<'a>(standings: impl Iterator<Item = &'a Standing>) -> u64 {
    standings.map(|standing| standing.points).max().unwrap_or(0)
}

/// The ranks of tallies in a round, from 1, in the order of the tallies. Equal tallies share a rank,
/// and the next ranks stay free.
#[must_use]
pub fn ranks(tallies: &[Tally]) -> Vec<u32> {
    ranks_of(tallies, |tally| tally.rank_key())
}

/// The ranks in a match, from 1, in the order of the standings. More points come first, then the greater sum of balanced
/// counts, then fewer unmatched presses. Those who share the win share the first rank, whatever else they did.
#[must_use]
pub fn match_ranks(standings: &[Standing]) -> Vec<u32> {
    let top_points = most_points(standings.iter());
    ranks_of(standings, |&standing| {
        let has_won = standing.points == top_points && top_points > 0;
        if has_won {
            // Clearing the tie-breakers makes all winners equal.
            Standing { points: top_points, ..Standing::default() }.rank_key()
        } else {
            standing.rank_key()
        }
    })
}

/// The score of a team.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TeamScore {
    /// How many players it has.
    pub heads: u64,
    /// The sum of their balanced counts.
    pub balanced: u64,
}

/// The sum of a team's balanced counts per head in these rounds, in millionths, so that uneven teams are
/// fair. It is rounded once, at the end: tied teams have equal values, also if a score is no whole number of
/// millionths.
#[must_use]
pub fn per_head(rounds: impl IntoIterator<Item = TeamScore>) -> u64 {
    /// Keeps the arithmetic from overflowing. No real team reaches it.
    const MAX_BALANCED: u64 = 1 << 24;

    // The sum is kept as an exact fraction. A match has at most 9 rounds with 128 players each, so the denominator is
    // at most 2⁶³.
    let mut numerator = 0_u128;
    let mut denominator = 1_u128;
    for TeamScore { heads, balanced } in rounds {
        if heads > 0 {
            let balanced = u128::from(balanced.min(MAX_BALANCED));
            numerator = numerator * u128::from(heads) + balanced * denominator;
            denominator *= u128::from(heads);
        }
    }
    u64::try_from(numerator * 1_000_000 / denominator).unwrap_or(u64::MAX)
}

/// The scores of both teams in a round, in the order of [`Team::ALL`].
#[must_use]
pub fn team_scores(tallies: impl IntoIterator<Item = (Team, Tally)>) -> [TeamScore; 2] {
    let mut scores = [TeamScore::default(); 2];
    for (team, tally) in tallies {
        let score = &mut scores[team as usize];
        score.heads += 1;
        score.balanced = score.balanced.saturating_add(tally.balanced());
    }
    scores
}

/// Whether each team wins, by the teams' scores per head. Both do if they are tied, and neither
/// without a score.
#[must_use]
pub fn teams_won(per_head: [u64; 2]) -> [bool; 2] {
    let best = per_head[0].max(per_head[1]);
    per_head.map(|score| score == best && best > 0)
}

/// Deals players to two teams. Each player comes with the team that it has or chose, if any, and with its
/// strength: the sum of its balanced counts in earlier rounds. Players without a team are dealt from the
/// strongest to the weakest, each to the smaller team, and to the weaker one if both have the same size.
#[must_use]
pub fn deal(players: &[(PlayerId, Option<Team>, u64)]) -> Vec<(PlayerId, Team)> {
    // Each team's size and total strength. Comparing these pairs compares the sizes first.
    let mut team_totals = [(0, 0_u64); 2];
    let mut dealt = Vec::new();
    let mut undecided = Vec::new();
    let mut join = |player, team: Team, strength, team_totals: &mut [(u32, u64); 2]| {
        let (heads, total_strength) = &mut team_totals[team as usize];
        *heads += 1;
        *total_strength = total_strength.saturating_add(strength);
        dealt.push((player, team));
    };

    for &(player, team, strength) in players {
        if let Some(team) = team {
            join(player, team, strength, &mut team_totals);
        } else {
            undecided.push((player, strength));
        }
    }

    order::sort_by_key(&mut undecided, |&(_, strength)| Reverse(strength));
    for (player, strength) in undecided {
        let team = if team_totals[1] < team_totals[0] { Team::Right } else { Team::Left };
        join(player, team, strength, &mut team_totals);
    }
    dealt
}

/// The rank of each value: one more than the number of values with a lower key.
pub(crate) fn ranks_of<T, K: Ord + Copy>(values: &[T], key: impl Fn(&T) -> K) -> Vec<u32> {
    let mut sorted: Vec<K> = values.iter().map(&key).collect();
    order::sort_by_key(&mut sorted, |&key| key);
    let better = |own: K| sorted.partition_point(|&other| other < own);
    values.iter().map(|own| u32::try_from(1 + better(key(own))).unwrap_or(u32::MAX)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::result::MatchResult;
    use crate::settings::Settings;
    use crate::stage::RoundId;
    use alloc::vec;

    const A: PlayerId = PlayerId::from_random(1);
    const B: PlayerId = PlayerId::from_random(2);
    const C: PlayerId = PlayerId::from_random(3);

    fn tally(positive: u64, negative: u64) -> Tally {
        Tally { positive, negative }
    }

    /// The standings after rounds with the tallies of A, B and C.
    fn after(rounds: &[[(u64, u64); 3]]) -> LiteMap<PlayerId, Standing> {
        let rounds = (1..).zip(rounds).map(|(round_no, round)| {
            let tallies = [A, B, C].into_iter().zip(round.map(|(p, n)| tally(p, n)));
            (RoundId { match_no: 1, round_no }, tallies.collect())
        });
        let result = MatchResult::new(Settings::default(), &[], rounds);
        result.standings.iter().map(|player| (player.id, player.standing)).collect()
    }

    /// The teams of players with these wishes and strengths, in their order.
    fn teams(players: &[(Option<Team>, u64)]) -> Vec<Team> {
        let players = (0..).map(PlayerId::from_random).zip(players);
        let mut dealt = deal(&players.map(|(id, &(team, by))| (id, team, by)).collect::<Vec<_>>());
        dealt.sort_by_key(|(player, _)| *player);
        dealt.into_iter().map(|(_, team)| team).collect()
    }

    fn points(standings: &LiteMap<PlayerId, Standing>) -> Vec<u64> {
        standings.values().map(|standing| standing.points).collect()
    }

    #[test]
    fn the_worked_example() {
        let outcome = outcome_of([(A, tally(2, 4)), (B, tally(5, 4))]);
        assert_eq!(outcome, Outcome { winners: vec![B], pot: 7 });
        let standings = after(&[[(2, 4), (5, 4), (0, 0)]]);
        assert_eq!(standings.get(&B), Some(&Standing { points: 7, balanced: 4, presses: 9 }));
        assert_eq!(leaders(&standings), [B]);
    }

    #[test]
    fn equal_counts_go_to_the_better_balanced() {
        assert_eq!(outcome_of([(A, tally(4, 9)), (B, tally(6, 4))]).winners, [B]);
        assert_eq!(outcome_of([(A, tally(4, 5)), (B, tally(6, 4))]).winners, [A]);
    }

    #[test]
    fn tied_players_each_get_the_whole_pot() {
        let outcome = outcome_of([(A, tally(3, 4)), (B, tally(4, 3)), (C, tally(9, 1))]);
        assert_eq!(outcome, Outcome { winners: vec![A, B], pot: 8 });

        let twice = after(&[[(3, 4), (4, 3), (9, 1)]; 2]);
        assert_eq!(points(&twice), [16, 16, 0]);
        assert_eq!(leaders(&twice), [A, B]);
    }

    #[test]
    fn a_round_in_which_nobody_scored_has_no_winner() {
        let outcome = outcome_of([(A, tally(7, 0)), (B, tally(0, 5))]);
        assert_eq!(outcome, Outcome { winners: vec![], pot: 5 });
        assert!(leaders(&after(&[[(7, 0), (0, 5), (0, 0)]])).is_empty());
        assert!(leaders(&LiteMap::new()).is_empty());
        assert_eq!(outcome_of([]), Outcome::default());
    }

    #[test]
    fn equal_players_share_a_rank_and_the_next_rank_stays_free() {
        assert_eq!(ranks(&[tally(2, 2), tally(5, 5), tally(2, 2), tally(1, 9)]), [2, 1, 2, 4]);
    }

    #[test]
    fn equal_points_are_ordered_by_the_balanced_counts_and_then_by_fewer_unmatched_presses() {
        let standing = |points, balanced, presses| Standing { points, balanced, presses };
        let ranks = |standings: &[Standing]| match_ranks(standings);
        let rest = [standing(0, 9, 30), standing(0, 9, 40), standing(7, 1, 2), standing(0, 10, 20)];
        assert_eq!(ranks(&rest), [3, 4, 1, 2]);
        assert_eq!(ranks(&[standing(0, 2, 4), standing(0, 2, 4), standing(0, 1, 9)]), [1, 1, 3]);
        let shared = [standing(7, 5, 9), standing(7, 8, 20), standing(3, 9, 30)];
        assert_eq!(ranks(&shared), [1, 1, 3], "a shared win is a shared first place");
    }

    #[test]
    fn the_standings_after_one_round_never_reverse_its_order() {
        let mut random = fastrand::Rng::with_seed(1);
        for is_party in [false, true].repeat(500) {
            let tallies = [A, B, C].map(|player| (player, tally(random.u64(..5), random.u64(..5))));
            let round = (RoundId { match_no: 1, round_no: 1 }, tallies.into_iter().collect());

            let result = MatchResult::new(Settings::default().with_party(is_party), &[], [round]);

            let rows = || result.rounds[0].players.iter().zip(&result.standings);
            for (in_round, in_match) in rows() {
                let behind = rows().filter(|(other, _)| other.place > in_round.place);
                for (other_in_round, other) in behind {
                    assert!(in_round.points >= other_in_round.points, "{tallies:?}");
                    assert!(in_match.place <= other.place, "{tallies:?}");
                }
            }
        }
    }

    #[test]
    fn uneven_teams_are_compared_per_head() {
        let left = Team::Left;
        let right = Team::Right;
        let scores = team_scores([(left, tally(5, 5)), (left, tally(2, 9)), (right, tally(4, 4))]);
        assert_eq!(scores.map(|score| score.heads), [2, 1]);
        assert_eq!(scores.map(|score| score.balanced), [7, 4]);
        assert_eq!(teams_won(scores.map(|score| per_head([score]))), [false, true]);
        assert_eq!(teams_won([3, 3]), [true, true]);
        assert_eq!(teams_won(team_scores([]).map(|score| per_head([score]))), [false, false]);
    }

    #[test]
    fn teams_are_tied_after_several_rounds_if_their_sums_are_equal() {
        let sum = |rounds: [(u64, u64); 3]| {
            per_head(rounds.map(|(heads, balanced)| TeamScore { heads, balanced }))
        };
        let left = [(3, 100), (3, 101), (3, 102)];
        let right = [(3, 101), (3, 101), (3, 101)];

        assert_eq!(sum(left), 101_000_000);
        assert_eq!(sum(right), 101_000_000);
        assert_eq!(sum([(3, 1), (6, 1), (0, 0)]), 500_000, "players came and went");

        let largest = [TeamScore { heads: 128, balanced: u64::MAX }; 11];
        assert_eq!(per_head(largest), 11 * (1 << 24) * 1_000_000 / 128);
    }

    #[test]
    fn undecided_players_fill_the_smaller_team() {
        let left = Team::Left;
        let right = Team::Right;
        assert_eq!(teams(&[(None, 0); 3]), [left, right, left]);
        let chosen = (Some(left), 0);
        assert_eq!(teams(&[(None, 0), (None, 0), chosen, chosen]), [right, right, left, left]);
    }

    #[test]
    fn teams_are_dealt_to_be_about_equally_strong() {
        let left = Team::Left;
        let right = Team::Right;
        let strengths = [5, 9, 7, 6, 0].map(|strength| (None, strength));
        assert_eq!(teams(&strengths), [left, left, right, right, right]);
    }
}
