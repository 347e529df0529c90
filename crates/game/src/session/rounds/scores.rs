//! The scores of the match so far. They are a pure function of the replicated state, so every browser
//! computes the same.

use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;

use crate::party::{self, RoundKind};
use crate::rules::{self, Outcome, Standing, Tally, TeamScore};
use crate::stage::{RoundId, StageRecord};
use crate::state::GameState;

/// The scores of all rounds that have a result. A count that arrives late may still change them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Scores {
    pub(crate) outcomes: Vec<(RoundId, Outcome)>,
    pub(crate) standings: LiteMap<PlayerId, Standing>,
    /// The teams' scores in these rounds.
    pub(super) teams: Vec<[TeamScore; 2]>,
}

impl Scores {
    /// The scores at the state's current stage.
    pub(crate) fn of(state: &GameState) -> Self {
        state.stage().map(|record| Self::at(state, record)).unwrap_or_default()
    }

    /// The scores as they are once the match is at this stage.
    pub(crate) fn at(state: &GameState, record: &StageRecord) -> Self {
        let mut scores = Self::default();
        for round in state.rounds().filter(|&round| record.has_result(round)) {
            let tallies = state.tallies(round);
            let kind = RoundKind::of(record.settings, round.round_no);
            let largest_pot = scores.largest_pot(round);
            let outcome = if record.settings.party() {
                let sharing_rule = party::sharing(record.settings);
                party::score_with(sharing_rule, &mut scores.standings, &tallies, kind, largest_pot)
            } else {
                rules::score(&mut scores.standings, &tallies)
            };
            scores.outcomes.push((round, outcome));

            // The final of a Party match counts double for the teams too.
            let weigh =
                |score: TeamScore| TeamScore { balanced: score.balanced * kind.weight(), ..score };
            scores.teams.push(team_scores(state, record, round, &tallies).map(weigh));
        }
        scores
    }

    /// The pot of the stage's round, given the round's global balanced count, `min(ΣP, ΣN)`.
    pub(crate) fn pot(&self, record: &StageRecord, balanced: u64) -> u64 {
        let kind = RoundKind::of(record.settings, record.round.round_no);
        party::pot(kind, balanced, self.largest_pot(record.round))
    }

    /// The largest pot of the rounds that precede `before`, or 0 if there are none.
    fn largest_pot(&self, before: RoundId) -> u64 {
        let earlier = self.outcomes.iter().filter(|&&(round, _)| round < before);
        earlier.map(|(_, outcome)| outcome.pot).max().unwrap_or(0)
    }

    /// The sums of the teams' scores per head, in millionths.
    pub(crate) fn per_head(&self) -> [u64; 2] {
        [0, 1].map(|team| rules::per_head(self.teams.iter().map(|scores| scores[team])))
    }

    /// The players who have won the match, or would if it ended now. Between teams, they are all players of the
    /// winning one.
    pub(crate) fn leaders(&self, record: &StageRecord) -> Vec<PlayerId> {
        if !record.settings.teams() {
            return rules::leaders(&self.standings);
        }
        let won = rules::teams_won(self.per_head());
        let winners = record.teams.iter().filter(|&&(_, team)| won[team as usize]);
        winners.map(|&(player, _)| player).collect()
    }

    /// The sum of a player's balanced counts, which is used to form evenly matched teams.
    pub(crate) fn strength(&self, player: PlayerId) -> u64 {
        self.standings.get(&player).map_or(0, |standing| standing.balanced)
    }

    /// The presses of all players.
    pub(crate) fn presses(&self) -> u64 {
        self.standings.values().map(|standing| standing.presses).fold(0, u64::saturating_add)
    }
}

/// The teams' scores in one round. A player is a head of its team if it was called to the round or has presses in it.
pub(crate) fn team_scores(
    state: &GameState,
    record: &StageRecord,
    round: RoundId,
    tallies: &LiteMap<PlayerId, Tally>,
) -> [TeamScore; 2] {
    let plays = |player: PlayerId| {
        let is_in_roster = round == record.round && state.roster().contains(&player);
        let takes_part = is_in_roster
            || tallies.contains_key(&player)
            || record.idle_in(round.round_no).any(|idle| idle == player);
        takes_part && state.is_scored(player)
    };
    let players = record.teams.iter().filter(|&&(player, _)| plays(player));
    let tally = |player| tallies.get(player).copied().unwrap_or_default();
    rules::team_scores(players.map(|(player, team)| (*team, tally(player))))
}
