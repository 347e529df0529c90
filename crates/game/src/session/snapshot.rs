//! Builds the [`Snapshot`] of a session from the state of its owners, without changing that state.

use alloc::vec::Vec;
use core::time::Duration;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::Invitation;
use seesaw_room::{Connection, Presence};

use super::replication::Replication;
use super::rounds::{Rounds, stages};
use crate::profile::GameProfile;
use crate::result::{self, MatchResult, RoundResult};
use crate::rules::Tally;
use crate::settings::Settings;
use crate::snapshot::{Away, Phase, PlayerSnapshot, Snapshot, TeamSnapshot};
use crate::stage::{RoundId, Stage, StageRecord};
use crate::state::GameState;
use crate::team::Team;
use crate::twist::Rule;
use crate::{order, party};

/// The room and the game's owners at one instant.
pub(super) struct View<'a> {
    pub(super) room: seesaw_room::View<'a>,
    pub(super) connection: Connection,
    pub(super) replication: &'a Replication,
    pub(super) rounds: &'a Rounds,
    /// The players who are listed even while not connected.
    pub(super) away: &'a Away,
}

impl View<'_> {
    /// Builds the snapshot. While no stage is known, the fields that depend on it have their defaults.
    pub(super) fn snapshot(&self) -> Snapshot {
        let record = self.state().stage();
        let result = MatchResult::of(self.state());
        let round = record.map(|record| self.shown_round(record, &result));
        let phase = record.map_or(Phase::Unknown, |record| self.phase(record, &result));
        let teams = record.map(|record| self.teams(record)).unwrap_or_default();
        let players = self.players(&phase, round.as_ref(), &result, &teams);
        let invite_codes =
            record.map_or(*self.room.membership.codes(), |record| record.invite_codes);

        Snapshot {
            invitation: Invitation { room: self.room.identity.room, code: invite_codes.present() },
            me: self.me(),
            connection: self.connection,
            host: self.state().host_term().map(|term| term.host.player),
            settings: record.map_or_else(Settings::default, |record| record.settings),
            match_no: record.map_or(0, |record| record.round.match_no),
            round: record.map_or(0, |record| record.round.round_no),
            pot: round.as_ref().map_or(0, |round| round.outcome.pot),
            contradicted: self.contradicted_players(&phase),
            late: record.map_or(0, |record| self.late_presses(record, &result)),
            pressed: self.own_match_presses(&phase, &result),
            start: stages::start_gate(self.state(), self.presence(), self.room.role.is_host()),
            next_in: record.and_then(|record| self.pause_time_left(record)),
            awaits_host: self.rounds.awaits_host(self.state()),
            starts_late: record.is_some_and(|record| self.starts_late(record, &result, &phase)),
            wins: record.map(|record| stages::wins(record, &result)).unwrap_or_default(),
            deals_anew: record
                .is_some_and(|record| stages::deals_anew(self.state(), self.presence(), record)),
            is_cut_short: record.is_some_and(StageRecord::is_cut_short),
            admission: record.and_then(|record| record.admission),
            teams: round.and_then(|round| team_snapshots(&phase, &round, &result, &teams)),
            players,
            away: self.away.clone(),
            phase,
            result,
        }
    }

    fn state(&self) -> &GameState {
        self.replication.state()
    }

    const fn me(&self) -> PlayerId {
        self.room.identity.me.player
    }

    const fn presence(&self) -> &Presence {
        self.room.presence()
    }

    /// The players whose presses are excluded because their proofs contradict each other: those of the round that is
    /// shown, or on the podium those of the whole match.
    fn contradicted_players(&self, phase: &Phase) -> Vec<PlayerId> {
        let state = self.state();
        let shown_round = state.stage().map(|record| record.round);
        let is_shown =
            |round: &RoundId| Some(*round) == shown_round || matches!(phase, Phase::Podium { .. });
        let mut players = Vec::new();
        for replica in state.rounds().filter(is_shown).flat_map(|round| state.contradicted(round)) {
            if !players.contains(&replica.player) {
                players.push(replica.player);
            }
        }
        players
    }

    /// The number of late presses. A round's result leaves out those of which an earlier result has told.
    fn late_presses(&self, record: &StageRecord, result: &MatchResult) -> u64 {
        let mut late_by_host = result.late_presses(record);
        if record.stage == Stage::Result {
            let told = self.rounds.finality().late_presses_told_before(record.round);
            late_by_host = late_by_host.saturating_sub(told);
        }
        if !record.has_result(record.round) {
            return late_by_host;
        }
        // A dishonest host could include its own late presses in the total that it announces. So this page also checks
        // the host's count against the hash that the host sent before the reveal.
        late_by_host.max(self.rounds.late_presses(self.state(), record.round, self.me()))
    }

    /// The round that is shown. One that has no result is scored as if it ended now.
    fn shown_round(&self, record: &StageRecord, result: &MatchResult) -> RoundResult {
        if let Some(round) = result.round(record.round) {
            return round.clone();
        }
        let tallies = if record.stage.is_pause() {
            result::final_tallies(self.state(), record, record.round)
        } else {
            self.running_tallies(record)
        };
        RoundResult::new(record.settings, &record.teams, record.round, &tallies, &result.rounds)
    }

    /// The tallies of all players of the running round. They include what is not proved yet, and this player's hidden
    /// presses.
    fn running_tallies(&self, record: &StageRecord) -> LiteMap<PlayerId, Tally> {
        let own = self
            .rounds
            .writer(record.round)
            .map(|writer| (self.room.identity.me, writer.presses()));
        let mut tallies = self.replication.tallies_with_unproved(record.round, own);
        for player in self.running_players() {
            if !tallies.contains_key(&player) && self.state().is_scored(player) {
                tallies.insert(player, Tally::default());
            }
        }
        tallies
    }

    /// The players of the running round. A player can appear more than once.
    fn running_players(&self) -> impl Iterator<Item = PlayerId> {
        // After two groups have met, the roster may lack this player.
        let me = self.replication.own_span().map(|_| self.me());
        stages::running_players(self.state()).chain(me)
    }

    /// This player's presses in all rounds of the match, if it is over.
    fn own_match_presses(&self, phase: &Phase, result: &MatchResult) -> Tally {
        let mut pressed = Tally::default();
        if matches!(phase, Phase::Podium { .. }) {
            for own in result.rounds.iter().filter_map(|round| round.player(self.me())) {
                pressed.positive += own.tally.positive;
                pressed.negative += own.tally.negative;
            }
        }
        pressed
    }

    /// The time until a pause ends by itself, rounded up to whole seconds, so that a page is drawn once
    /// a second. `None` while there is nobody to play the next round with, and if the host has missed the
    /// deadline.
    fn pause_time_left(&self, record: &StageRecord) -> Option<Duration> {
        let deadline = record.next_at?;
        let is_last_result =
            record.stage == Stage::Result && record.round.round_no >= record.settings.rounds();
        // The podium follows the last result, and needs no opponents.
        let lacks_opponents =
            !is_last_result && !stages::has_opponents(self.state(), self.presence(), record);
        let now = self.room.clock.shared(self.room.now);
        let is_overdue = now > deadline + Duration::from_secs(1);
        if lacks_opponents || is_overdue {
            return None;
        }

        let left = deadline.saturating_since(now);
        let partial_second = u64::from(left.subsec_nanos() > 0);
        Some(Duration::from_secs(left.as_secs().saturating_add(partial_second)))
    }

    /// Whether this player is still waiting for its late start in this round.
    fn starts_late(&self, record: &StageRecord, result: &MatchResult, phase: &Phase) -> bool {
        let since_start = match *phase {
            Phase::Countdown { .. } => Duration::ZERO,
            Phase::Playing { left } => record.settings.round_length().saturating_sub(left),
            _ => return false,
        };
        let rule = Rule::of(self.room.identity.room, record.settings, record.round);
        since_start < party::late_start(record.settings, record.round.round_no, rule)
            && result.starts_late(self.me(), self.running_players())
    }

    /// The teams of the match. In the lobby, the teams that would be dealt now.
    fn teams(&self, record: &StageRecord) -> Vec<(PlayerId, Team)> {
        match record.stage {
            Stage::Lobby => {
                let players = stages::present_players(self.state(), self.presence());
                stages::assign_teams(self.state(), record, &players)
            }
            _ => {
                let teams = record.teams.iter().copied();
                teams.filter(|&(player, _)| self.state().is_scored(player)).collect()
            }
        }
    }

    /// Derives the phase from the stage and, in a round, from the time.
    fn phase(&self, record: &StageRecord, result: &MatchResult) -> Phase {
        match record.stage {
            Stage::Lobby => Phase::Lobby,
            Stage::Round { starts_at, .. } => {
                let now = self.room.clock.shared(self.room.now);
                // After two partitioned groups have met, this player's times can differ from those of the stage.
                let (starts_at, ends_at) = match self.replication.own_span() {
                    Some(own) => (own.starts_at, own.ends_at),
                    None => (starts_at, starts_at + record.settings.round_length()),
                };
                if now < starts_at {
                    Phase::Countdown { left: starts_at.saturating_since(now) }
                } else if now < ends_at {
                    Phase::Playing { left: ends_at.saturating_since(now) }
                } else {
                    Phase::Tally {
                        waiting_for: stages::unsealed_players(self.state(), self.presence()),
                    }
                }
            }
            Stage::Result => {
                let round = result.round(record.round);
                let winners = round.map(|round| round.outcome.winners.as_slice());
                let last = record.round.round_no >= record.settings.rounds();
                Phase::Result { winners: self.sorted_by_seat(winners.unwrap_or_default()), last }
            }
            Stage::Podium { .. } => Phase::Podium { winners: self.sorted_by_seat(&result.winners) },
        }
    }

    /// These players in order of arrival.
    fn sorted_by_seat(&self, players: &[PlayerId]) -> Vec<PlayerId> {
        let mut sorted = self.state().scored_players();
        sorted.retain(|player| players.contains(player));
        sorted
    }

    /// The players to show: those who are connected, and those who have counts or points in the
    /// match, without displays. They are in order of arrival in the lobby, and otherwise by rank,
    /// spectators last.
    fn players(
        &self,
        phase: &Phase,
        round: Option<&RoundResult>,
        result: &MatchResult,
        teams: &[(PlayerId, Team)],
    ) -> Vec<PlayerSnapshot> {
        let participants = self.participants(phase, round, result);
        let in_round = |id| round?.player(id);
        let tally_of = |id| in_round(id).map(|player| player.tally).unwrap_or_default();
        let record = self.state().stage();
        let proved_tallies =
            record.map(|record| self.state().tallies(record.round)).unwrap_or_default();
        // Without presses, an absent player still lowers the score of its team.
        let is_head = |player: &PlayerId| {
            participants.contains(player) && teams.iter().any(|(other, _)| other == player)
        };
        let is_shown = |player: &PlayerId| {
            let takes_part = self.presence().contains(*player)
                || *player == self.me()
                || self.away.players.contains(player)
                || tally_of(*player).presses() > 0
                || result.standing(*player).presses > 0
                || is_head(player);
            takes_part && !self.state().room().is_display(*player)
        };

        let snapshot = |id: PlayerId| {
            let profile = self.state().profile(id)?;
            let standing = result.standing(id);
            let tally = tally_of(id);
            let plays = participants.contains(&id);
            let place = match phase {
                Phase::Lobby | Phase::Unknown => None,
                Phase::Podium { .. } => result.player(id).map(|player| player.place),
                _ => in_round(id).filter(|_| plays).map(|player| player.place),
            };
            let positive = i64::try_from(tally.positive).unwrap_or(i64::MAX);
            let negative = i64::try_from(tally.negative).unwrap_or(i64::MAX);
            Some(PlayerSnapshot {
                id,
                name: profile.name.clone(),
                colour: profile.colour,
                host: self.state().host_term().is_some_and(|term| term.host.player == id),
                connected: self.presence().contains(id),
                is_removed: self.state().is_removed(id),
                round_trip: self.room.round_trip(id),
                participation: profile.participation,
                plays,
                team: teams.iter().find(|&&(player, _)| player == id).map(|&(_, team)| team),
                chosen_team: profile.team(),
                ready: self.rounds.is_ready(id, self.state()),
                warm_up: self.rounds.warm_ups(id),
                positive: tally.positive,
                negative: tally.negative,
                balanced: tally.balanced(),
                is_proved: id == self.me()
                    || proved_tallies.get(&id).copied().unwrap_or_default() == tally,
                is_mechanical: profile.mechanical_in().is_some()
                    && profile.mechanical_in() == record.map(|record| record.round),
                value: positive - negative,
                points: standing.points,
                total_balanced: standing.balanced,
                total_presses: standing.presses,
                rank: place.unwrap_or(0),
            })
        };

        let players = self.state().scored_players().into_iter().filter(is_shown);
        let mut players: Vec<_> = players.filter_map(snapshot).collect();
        order::sort_by_key(&mut players, |player| (player.rank == 0, player.rank));
        players
    }

    /// The players of the round that is shown: in the lobby those of the first round, and on the podium those of the
    /// match. A player can appear more than once.
    fn participants(
        &self,
        phase: &Phase,
        round: Option<&RoundResult>,
        result: &MatchResult,
    ) -> Vec<PlayerId> {
        match phase {
            Phase::Lobby | Phase::Unknown => stages::present_players(self.state(), self.presence()),
            Phase::Countdown { .. } | Phase::Playing { .. } | Phase::Tally { .. } => {
                self.running_players().collect()
            }
            Phase::Result { .. } => {
                round.iter().flat_map(|round| &round.players).map(|player| player.id).collect()
            }
            Phase::Podium { .. } => result.standings.iter().map(|player| player.id).collect(),
        }
    }
}

/// The two teams with their scores: those of the whole match on the podium, and otherwise those of the round. `None` in
/// a match without teams.
fn team_snapshots(
    phase: &Phase,
    round: &RoundResult,
    result: &MatchResult,
    members: &[(PlayerId, Team)],
) -> Option<[TeamSnapshot; 2]> {
    let of_match = result.teams?;
    let shown = if matches!(phase, Phase::Podium { .. }) { of_match } else { round.teams? };
    Some(Team::ALL.map(|team| {
        let index = team as usize;
        TeamSnapshot {
            members: members.iter().filter(|(_, other)| *other == team).count(),
            balanced: shown[index].balanced,
            per_head: shown[index].per_head,
            match_per_head: of_match[index].per_head,
            won: shown[index].has_won,
        }
    }))
}
