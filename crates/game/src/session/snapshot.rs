//! Builds the [`Snapshot`] of a session from the state of its owners, without changing that state.

use alloc::vec::Vec;
use core::time::Duration;

use litemap::LiteMap;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::Invitation;
use seesaw_room::{Connection, Presence};

use super::replication::Replication;
use super::rounds::scores::{self, Scores};
use super::rounds::{Rounds, stages};
use crate::profile::GameProfile;
use crate::rules::{self, Standing, Tally};
use crate::settings::Settings;
use crate::snapshot::{Away, Phase, PlayerSnapshot, Snapshot, TeamSnapshot};
use crate::stage::{RoundId, Stage, StageRecord};
use crate::state::GameState;
use crate::team::Team;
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
        let tallies = record.map(|record| self.tallies(record)).unwrap_or_default();
        let scores = Scores::of(self.state());
        let phase = record.map_or(Phase::Unknown, |record| self.phase(record, &scores));
        let teams = record.map(|record| self.teams(record)).unwrap_or_default();
        let players = self.players(&phase, &tallies, &scores.standings, &teams);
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
            pot: record.map_or(0, |record| scores.pot(record, rules::outcome_of(tallies).pot)),
            contradicted: self.contradicted_players(&phase),
            late: record.map_or(0, |record| self.late_presses(record, &scores)),
            pressed: self.own_match_presses(&phase, &scores),
            start: stages::start_gate(self.state(), self.presence(), self.room.role.is_host()),
            next_in: record.and_then(|record| self.pause_time_left(record)),
            starts_late: record.is_some_and(|record| self.starts_late(record, &scores, &phase)),
            wins: record.map(|record| stages::wins(record, &scores)).unwrap_or_default(),
            admission: record.and_then(|record| record.admission),
            teams: record.filter(|record| record.settings.teams()).map(|record| {
                self.team_snapshots(record, &players, &phase, &teams, scores.per_head())
            }),
            players,
            away: self.away.clone(),
            phase,
            outcomes: scores.outcomes,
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

    /// The number of late presses: those that the scores have beyond the total which the host announced with the stage.
    fn late_presses(&self, record: &StageRecord, scores: &Scores) -> u64 {
        let late_by_host = scores.presses().saturating_sub(record.presses);
        if !record.has_result(record.round) {
            return late_by_host;
        }
        // A dishonest host could include its own late presses in the total that it announces. So this page also checks
        // the host's count against the hash that the host sent before the reveal.
        late_by_host.max(self.rounds.late_presses(self.state(), record.round, self.me()))
    }

    /// The tallies of the round that is shown. While it runs, they include what is not proved yet, and this player's
    /// hidden presses.
    fn tallies(&self, record: &StageRecord) -> LiteMap<PlayerId, Tally> {
        if record.stage.is_pause() {
            return self.state().tallies(record.round);
        }
        let own = self
            .rounds
            .writer(record.round)
            .map(|writer| (self.room.identity.me, writer.presses()));
        self.replication.tallies_with_unproved(record.round, own)
    }

    /// This player's presses in all rounds of the match, if it is over.
    fn own_match_presses(&self, phase: &Phase, scores: &Scores) -> Tally {
        let mut pressed = Tally::default();
        if matches!(phase, Phase::Podium { .. }) {
            for (round, _) in &scores.outcomes {
                let tallies = self.state().tallies(*round);
                let tally = tallies.get(&self.me()).copied().unwrap_or_default();
                pressed.positive += tally.positive;
                pressed.negative += tally.negative;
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

    /// Whether this player leads the match alone, and is still waiting for its late start in this round.
    fn starts_late(&self, record: &StageRecord, scores: &Scores, phase: &Phase) -> bool {
        let since_start = match *phase {
            Phase::Countdown { .. } => Duration::ZERO,
            Phase::Playing { left } => record.settings.round_length().saturating_sub(left),
            _ => return false,
        };
        since_start < party::late_start(record.settings, record.round.round_no)
            && stages::leads_alone(self.state(), scores, self.me())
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

    /// The two teams with their scores: those of the whole match on the podium, and otherwise those of the round.
    fn team_snapshots(
        &self,
        record: &StageRecord,
        players: &[PlayerSnapshot],
        phase: &Phase,
        teams: &[(PlayerId, Team)],
        match_per_head: [u64; 2],
    ) -> [TeamSnapshot; 2] {
        let tallies = self.tallies(record);
        let scores = scores::team_scores(self.state(), record, record.round, &tallies);
        let is_over = matches!(phase, Phase::Podium { .. });
        let per_head =
            if is_over { match_per_head } else { scores.map(|score| rules::per_head([score])) };
        let won = rules::teams_won(per_head);

        Team::ALL.map(|team| {
            let index = team as usize;
            let score = |player: &PlayerSnapshot| {
                if is_over { player.total_balanced } else { player.balanced }
            };
            let players = players.iter().filter(|player| player.team == Some(team));
            TeamSnapshot {
                balanced: players.map(score).sum(),
                members: teams.iter().filter(|(_, other)| *other == team).count(),
                per_head: per_head[index],
                match_per_head: match_per_head[index],
                won: won[index],
            }
        })
    }

    /// Derives the phase from the stage and, in a round, from the time.
    fn phase(&self, record: &StageRecord, scores: &Scores) -> Phase {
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
                let outcome = scores.outcomes.iter().find(|(round, _)| *round == record.round);
                let winners = outcome.map(|(_, outcome)| outcome.winners.as_slice());
                let last = record.round.round_no >= record.settings.rounds();
                Phase::Result { winners: self.sorted_by_seat(winners.unwrap_or_default()), last }
            }
            Stage::Podium { .. } => {
                Phase::Podium { winners: self.sorted_by_seat(&rules::leaders(&scores.standings)) }
            }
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
        tallies: &LiteMap<PlayerId, Tally>,
        standings: &LiteMap<PlayerId, Standing>,
        teams: &[(PlayerId, Team)],
    ) -> Vec<PlayerSnapshot> {
        let participants = self.participants(phase, tallies, standings);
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
                || tallies.contains_key(player)
                || standings.contains_key(player)
                || is_head(player);
            takes_part && !self.state().room().is_display(*player)
        };

        let snapshot = |id: PlayerId| {
            let profile = self.state().profile(id)?;
            let standing = standings.get(&id).copied().unwrap_or_default();
            let tally = tallies.get(&id).copied().unwrap_or_default();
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
                plays: participants.contains(&id),
                team: teams.iter().find(|&&(player, _)| player == id).map(|&(_, team)| team),
                chosen_team: profile.team(),
                ready: self.rounds.is_ready(id, self.state()),
                warm_up: self.rounds.warm_ups(id),
                positive: tally.positive,
                negative: tally.negative,
                balanced: tally.balanced(),
                is_proved: id == self.me() || proved_tallies.get(&id) == tallies.get(&id),
                is_mechanical: profile.mechanical_in().is_some()
                    && profile.mechanical_in() == record.map(|record| record.round),
                value: positive - negative,
                points: standing.points,
                total_balanced: standing.balanced,
                total_presses: standing.presses,
                // `ranked` fills this in.
                rank: 0,
            })
        };

        let players = self.state().scored_players().into_iter().filter(is_shown);
        ranked(players.filter_map(snapshot).collect(), phase)
    }

    /// The players of the round that is shown: in the lobby those of the first round, and on the podium those of the
    /// match. At a result, a player is included if it has a count or a seal in the round, or was idle in it. A player
    /// can appear more than once.
    fn participants(
        &self,
        phase: &Phase,
        tallies: &LiteMap<PlayerId, Tally>,
        standings: &LiteMap<PlayerId, Standing>,
    ) -> Vec<PlayerId> {
        let round = self.state().stage().map(|record| record.round);
        let sealed = |round| self.state().sealed(round);
        let idle = |round: RoundId| {
            self.state().stage().into_iter().flat_map(move |record| record.idle_in(round.round_no))
        };
        let finished = |round| sealed(round).chain(idle(round));
        match phase {
            Phase::Lobby | Phase::Unknown => stages::present_players(self.state(), self.presence()),
            Phase::Countdown { .. } | Phase::Playing { .. } | Phase::Tally { .. } => {
                // After two groups have met, the roster may lack this player and those who have already finished.
                let me = self.replication.own_span().map(|_| self.me());
                let sealed = round.into_iter().flat_map(sealed);
                self.state().roster().iter().copied().chain(me).chain(sealed).collect()
            }
            Phase::Result { .. } => {
                tallies.keys().copied().chain(round.into_iter().flat_map(finished)).collect()
            }
            Phase::Podium { .. } => {
                standings.keys().copied().chain(self.state().rounds().flat_map(finished)).collect()
            }
        }
    }
}

/// Ranks everybody who plays, by the match on the podium and otherwise by the round, and sorts by rank. Players without
/// a rank come last; in the lobby nobody has a rank.
fn ranked(mut snapshots: Vec<PlayerSnapshot>, phase: &Phase) -> Vec<PlayerSnapshot> {
    let playing = snapshots.iter().filter(|snapshot| snapshot.plays);
    let ranks = match phase {
        Phase::Lobby | Phase::Unknown => return snapshots,
        Phase::Podium { .. } => {
            let standing = |snapshot: &PlayerSnapshot| Standing {
                points: snapshot.points,
                balanced: snapshot.total_balanced,
                presses: snapshot.total_presses,
            };
            rules::match_ranks(&playing.map(standing).collect::<Vec<_>>())
        }
        _ => {
            let tally = |snapshot: &PlayerSnapshot| Tally {
                positive: snapshot.positive,
                negative: snapshot.negative,
            };
            rules::ranks(&playing.map(tally).collect::<Vec<_>>())
        }
    };

    let playing = snapshots.iter_mut().filter(|snapshot| snapshot.plays);
    for (snapshot, rank) in playing.zip(ranks) {
        snapshot.rank = rank;
    }
    order::sort_by_key(&mut snapshots, |snapshot| (snapshot.rank == 0, snapshot.rank));
    snapshots
}
