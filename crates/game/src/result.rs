//! The result of a match: the only place where rounds are scored. Pages, awards, challenges and reports read it, and
//! score nothing themselves.
//!
//! The result is a pure function of the proved counts and the stage, so every page computes the same one. A count that
//! arrives late may still change it.
//!
//! ```
//! use game::result::MatchResult;
//! use game::rules::Tally;
//! use game::settings::Settings;
//! use game::stage::RoundId;
//! use seesaw_protocol::id::PlayerId;
//!
//! let [a, b] = [1, 2].map(PlayerId::from_random);
//! let tallies = [(a, Tally { positive: 2, negative: 4 }), (b, Tally { positive: 5, negative: 4 })];
//! let round = (RoundId { match_no: 1, round_no: 1 }, tallies.into_iter().collect());
//! let result = MatchResult::new(Settings::default(), &[], [round]);
//! assert_eq!(result.winners, [b]);
//! assert_eq!(result.standing(b).points, 7);
//! ```

mod round;
#[cfg(test)]
mod tests;

use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::plain_bytes;

use crate::commitment::SealHash;
use crate::rules::{self, Standing, Tally, TeamScore};
use crate::settings::Settings;
use crate::stage::{RoundId, StageRecord};
use crate::state::GameState;
use crate::team::Team;
pub use round::{PlayerResult, RoundResult};

/// The rounds of a match that have a result, and what they add up to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MatchResult {
    /// The rounds, in order. A round during which the host ended the match is not among them.
    pub rounds: Vec<RoundResult>,
    /// Everybody who played one of these rounds, in the order of their ids.
    pub standings: Vec<PlayerStanding>,
    /// The teams, in the order of [`Team::ALL`]; `None` in a match without teams.
    pub teams: Option<[TeamResult; 2]>,
    /// The players who have won the match, or would if it ended now: those with the most points, or all members of the
    /// winning team. Several may share the win, and nobody wins without a score.
    pub winners: Vec<PlayerId>,
}

/// A player's result in a match.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlayerStanding {
    /// The player.
    pub id: PlayerId,
    /// The sums of the player's rounds.
    pub standing: Standing,
    /// The place from 1, by [`rules::match_ranks`].
    pub place: u32,
}

/// A team's result in a round or in a match.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TeamResult {
    /// The sum of its players' scores.
    pub balanced: u64,
    /// The team's score: its players' scores per head, in millionths. In a match, each round counts as often as its
    /// [weight](RoundResult::weight) says.
    pub per_head: u64,
    /// Whether no team has more per head. Both teams win a tie, and a team without a score never wins.
    pub has_won: bool,
}

impl MatchResult {
    /// Scores these rounds, which are in order. Each has a tally for all its players, also for those who did not press.
    #[must_use]
    pub fn new(
        settings: Settings,
        teams: &[(PlayerId, Team)],
        rounds: impl IntoIterator<Item = (RoundId, LiteMap<PlayerId, Tally>)>,
    ) -> Self {
        let mut scored = Vec::new();
        for (id, tallies) in rounds {
            scored.push(RoundResult::new(settings, teams, id, &tallies, &scored));
        }
        Self::sum_up(settings, teams, scored)
    }

    /// The result at the state's current stage.
    #[must_use]
    pub fn of(state: &GameState) -> Self {
        state.stage().map(|record| Self::at(state, record)).unwrap_or_default()
    }

    /// The result as it is once the match is at this stage.
    pub(crate) fn at(state: &GameState, record: &StageRecord) -> Self {
        let mut teams = record.teams.clone();
        teams.retain(|&(player, _)| state.is_scored(player));
        let rounds = state.rounds().filter(|&round| record.has_result(round));
        let rounds = rounds.map(|round| (round, final_tallies(state, record, round)));
        Self::new(record.settings, &teams, rounds)
    }

    /// A round, if it has a result.
    #[must_use]
    pub fn round(&self, id: RoundId) -> Option<&RoundResult> {
        self.rounds.iter().find(|round| round.id == id)
    }

    /// A player who has played in the match.
    #[must_use]
    pub fn player(&self, id: PlayerId) -> Option<&PlayerStanding> {
        let index = self.standings.binary_search_by_key(&id, |player| player.id).ok()?;
        self.standings.get(index)
    }

    /// The sums of a player's rounds; zero for a player who has played none.
    #[must_use]
    pub fn standing(&self, id: PlayerId) -> Standing {
        self.player(id).map(|player| player.standing).unwrap_or_default()
    }

    /// A player's points after each round.
    pub fn points_after_each_round(&self, id: PlayerId) -> impl Iterator<Item = u64> {
        self.rounds.iter().scan(0_u64, move |total, round| {
            *total = total.saturating_add(round.player(id).map_or(0, |player| player.points));
            Some(*total)
        })
    }

    /// Whether `player` waits in a round with a [late start](crate::party::late_start) that follows these rounds.
    /// `players` are those of that round, and may repeat.
    ///
    /// The player with the highest total score waits, and between teams the team that leads. On a tie nobody waits.
    /// Points play no part: to hold back a slower player who leads would hand the match to the fastest.
    #[must_use]
    pub fn starts_late(
        &self,
        player: PlayerId,
        players: impl IntoIterator<Item = PlayerId>,
    ) -> bool {
        if let Some(teams) = self.teams {
            let is_tied = teams.iter().all(|team| team.has_won);
            return !is_tied && self.winners.contains(&player);
        }
        let total_score = self.standing(player).balanced;
        let mut others = players.into_iter().filter(|&other| other != player);
        total_score > 0 && others.all(|other| self.standing(other).balanced < total_score)
    }

    /// The teams' scores per head; zero in a match without teams.
    #[must_use]
    pub fn per_head(&self) -> [u64; 2] {
        self.teams.unwrap_or_default().map(|team| team.per_head)
    }

    /// The presses of all players.
    #[must_use]
    pub fn presses(&self) -> u64 {
        self.standings.iter().map(|player| player.standing.presses).fold(0, u64::saturating_add)
    }

    /// The presses beyond the total that the host has announced with the stage `record`.
    pub(crate) fn late_presses(&self, record: &StageRecord) -> u64 {
        self.presses().saturating_sub(record.presses)
    }

    /// The hash by which a verdict names this result. It covers each round and the winners, because different counts or
    /// teams can have equal sums. `last_round` tells a round without presses from the one before it. Saved sessions hold
    /// the hash, so it must not change.
    pub(crate) fn scores_hash(&self, last_round: Option<RoundId>) -> SealHash {
        let rounds: Vec<_> = self.rounds.iter().filter_map(RoundResult::scores_hash).collect();
        SealHash::of_scores(&plain_bytes(&(last_round, rounds, &self.winners, self.per_head())))
    }

    fn sum_up(settings: Settings, members: &[(PlayerId, Team)], rounds: Vec<RoundResult>) -> Self {
        let mut sums = LiteMap::<PlayerId, Standing>::new();
        for player in rounds.iter().flat_map(|round| &round.players) {
            sums.entry(player.id).or_default().add(player.tally, player.points);
        }
        let places = rules::match_ranks(&sums.values().copied().collect::<Vec<_>>());
        let with_place = |((&id, &standing), place)| PlayerStanding { id, standing, place };
        let standings = sums.iter().zip(places).map(with_place).collect();

        let teams = settings.teams().then(|| {
            let scores: Vec<_> = rounds.iter().map(|it| (it.team_scores(), it.weight)).collect();
            TeamResult::of_both(&scores)
        });
        let winners = match teams {
            Some(teams) => members_of_winners(teams, members.iter().copied()),
            None => rules::leaders(&sums),
        };
        Self { rounds, standings, teams, winners }
    }
}

impl TeamResult {
    /// The results of both teams from their scores in some rounds, each with the weight of its round.
    fn of_both(rounds: &[([TeamScore; 2], u64)]) -> [Self; 2] {
        let per_head = [0, 1].map(|team| {
            rules::per_head(rounds.iter().map(|&(scores, weight)| TeamScore {
                heads: scores[team].heads,
                balanced: scores[team].balanced.saturating_mul(weight),
            }))
        });
        let have_won = rules::teams_won(per_head);
        [0, 1].map(|team| {
            let scores = rounds.iter().map(|(scores, _)| scores[team].balanced);
            let balanced = scores.fold(0, u64::saturating_add);
            Self { balanced, per_head: per_head[team], has_won: have_won[team] }
        })
    }
}

/// Those of `members` whose team has won.
fn members_of_winners(
    teams: [TeamResult; 2],
    members: impl Iterator<Item = (PlayerId, Team)>,
) -> Vec<PlayerId> {
    let winners = members.filter(|&(_, team)| teams[team as usize].has_won);
    winners.map(|(player, _)| player).collect()
}

/// The tallies of all players of a round that is over, also of those who did not press.
///
/// Such a player lowers the score of its team, so between teams the stage says who they are. Without teams they change
/// no score, and their seals show that they played.
pub(crate) fn final_tallies(
    state: &GameState,
    record: &StageRecord,
    round: RoundId,
) -> LiteMap<PlayerId, Tally> {
    let others: Vec<PlayerId> = if record.settings.teams() {
        record.idle_in(round.round_no).collect()
    } else {
        state.sealed(round).collect()
    };
    let mut tallies = state.tallies(round);
    for player in others {
        if !tallies.contains_key(&player) && state.is_scored(player) {
            tallies.insert(player, Tally::default());
        }
    }
    tallies
}
