//! The result of one round.

use alloc::vec::Vec;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::plain_bytes;

use super::{TeamResult, members_of_winners};
use crate::commitment::SealHash;
use crate::party::{self, RoundKind};
use crate::rules::{self, Outcome, Tally, TeamScore};
use crate::settings::Settings;
use crate::stage::RoundId;
use crate::team::Team;

/// The result of a round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RoundResult {
    /// The round.
    pub id: RoundId,
    /// The winners and the pot. Between teams, the winners are the round's players of the winning team.
    pub outcome: Outcome,
    /// Everybody who played, also without a press, in the order of their ids.
    pub players: Vec<PlayerResult>,
    /// The teams, in the order of [`Team::ALL`]; `None` in a match without teams.
    pub teams: Option<[TeamResult; 2]>,
    /// How many times the teams' scores count in the match. The pot and the points already include this factor.
    pub weight: u64,
}

/// A player's result in a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlayerResult {
    /// The player.
    pub id: PlayerId,
    /// The team for which the player's score counts.
    pub team: Option<Team>,
    /// The player's presses.
    pub tally: Tally,
    /// The place from 1, by [`rules::ranks`]. By the Party rules, players without a press come last.
    pub place: u32,
    /// The points that the round has brought. Between teams they decide nothing.
    pub points: u64,
}

impl RoundResult {
    /// Scores a round. `earlier` are the rounds before it, on whose pots that of a twisted round depends.
    pub(crate) fn new(
        settings: Settings,
        members: &[(PlayerId, Team)],
        id: RoundId,
        tallies: &LiteMap<PlayerId, Tally>,
        earlier: &[Self],
    ) -> Self {
        let kind = RoundKind::of(settings, id.round_no);
        let mut outcome =
            rules::outcome_of(tallies.iter().map(|(&player, &tally)| (player, tally)));
        let largest_pot = earlier.iter().map(|round| round.outcome.pot).max().unwrap_or(0);
        outcome.pot = party::pot(settings, id.round_no, outcome.pot, largest_pot);

        let plain_tallies: Vec<Tally> = tallies.values().copied().collect();
        let places = if settings.party() {
            party::places(&plain_tallies)
        } else {
            rules::ranks(&plain_tallies)
        };
        let points = if settings.party() {
            party::sharing(settings)(&plain_tallies, outcome.pot)
        } else {
            let share = |player| if outcome.winners.contains(player) { outcome.pot } else { 0 };
            tallies.keys().map(share).collect()
        };

        let members = if settings.teams() { members } else { &[] };
        let mut players = Vec::with_capacity(tallies.len());
        for (index, (&id, &tally)) in tallies.iter().enumerate() {
            let team = members.iter().find(|&&(member, _)| member == id).map(|&(_, team)| team);
            let place = places[index];
            players.push(PlayerResult { id, team, tally, place, points: points[index] });
        }

        let mut round = Self { id, outcome, players, teams: None, weight: kind.weight() };
        if settings.teams() {
            let teams = TeamResult::of_both(&[(round.team_scores(), 1)]);
            let members = round.players.iter().filter_map(|it| Some((it.id, it.team?)));
            round.outcome.winners = members_of_winners(teams, members);
            round.teams = Some(teams);
        }
        round
    }

    /// A player of the round.
    #[must_use]
    pub fn player(&self, id: PlayerId) -> Option<&PlayerResult> {
        let index = self.players.binary_search_by_key(&id, |player| player.id).ok()?;
        self.players.get(index)
    }

    /// A hash that changes with any score of the round; `None` if nobody pressed. It ignores the players without a press,
    /// who may become known later and change no score by that. Saved sessions hold it, so it must not change.
    pub(crate) fn scores_hash(&self) -> Option<SealHash> {
        let pressed = self.players.iter().filter(|player| player.tally.presses() > 0);
        let players: Vec<_> =
            pressed.map(|it| (it.id, it.tally.positive, it.tally.negative, it.points)).collect();
        if players.is_empty() {
            return None;
        }
        let teams = self.teams.map(|teams| teams.map(|team| team.per_head));
        let Outcome { winners, pot } = &self.outcome;
        let scores = plain_bytes(&(self.id, winners, pot, players, teams, self.weight));
        Some(SealHash::of_scores(&scores))
    }

    pub(super) fn team_scores(&self) -> [TeamScore; 2] {
        rules::team_scores(self.players.iter().filter_map(|it| Some((it.team?, it.tally))))
    }
}
