//! Who plays the round when two partitioned groups meet. The match continues at the round of the group that got further,
//! and the host calls that round again for both groups:
//!
//! - If both groups count the round down or play it, it gets the later of the two starts.
//! - If one group has not begun the round, it gets a new countdown.
//! - If one group has finished the round, its result waits until the other group has finished too.
//!
//! Each page plays at the times at which it was first called, so every player gets a whole round. The group that began
//! first then waits for the other group, and all get one result. A player who arrives alone during a round waits for
//! the next round.

use alloc::vec::Vec;

use protocol::delta::Section;
use protocol::id::PlayerId;
use protocol::limits::PLAYERS;
use protocol::stage::{Stage, StageRecord};
use protocol::time::{GameTime, Instant};

use super::{Context, Event, Rounds, stages};
use crate::limits;
use room::LinkId;

/// The time in which the players of another group follow their former host to this host.
#[derive(Clone, Debug)]
pub(super) struct Meeting {
    until: Instant,
    /// The members of both groups, without the latecomers who were waiting here for the next round.
    players: Vec<PlayerId>,
}

impl Rounds {
    /// As the host: a guest has arrived. If it has hosted a group until now, a meeting begins.
    pub(crate) fn record_arrival(&mut self, link: LinkId, context: &Context) {
        let rival = context.peers.get(link).filter(|it| it.claims_to_host() && !it.hosted_alone());
        let Some(rival) = rival else { return };
        let state = context.state();
        let waits = |it| {
            state.is_in_round() && context.presence().contains(it) && !state.roster().contains(&it)
        };
        let mut players = state.members();
        players.retain(|&it| it == rival.player() || !waits(it));
        self.meeting = Some(Meeting { until: context.now + limits::MEETING, players });
    }

    /// The round that runs with a new countdown, if players of a meeting have had no countdown.
    pub(super) fn with_group_behind(&self, context: &Context) -> Option<StageRecord> {
        let meeting = self.meeting(context)?;
        let state = context.state();
        // A guest that is catching up may still report that it plays the round already.
        let is_catching_up = |it| {
            context.peers.with_player(it).is_some_and(|it| context.replication.is_catching_up(it))
        };
        let mut players = stages::present_players(state, context.presence());
        players.retain(|&it| meeting.players.contains(&it) && !is_catching_up(it));
        stages::with_players(
            state,
            state.stage()?,
            &players,
            stages::next_start(context.game_time()),
        )
    }

    /// Lets the players of a partitioned group into the round, if they play it too. `other` is that group's stage, or this
    /// host's own if that group's has replaced it.
    pub(crate) fn join_groups(
        &mut self,
        other: Option<&StageRecord>,
        context: &Context,
    ) -> Option<Event> {
        let state = context.state();
        let now = context.game_time();
        let meets = self.meeting(context).is_some();
        let held = state.stage()?;
        let mut record = held.clone();
        if let Some(other) = other {
            add_teams(&mut record, other);
            if other.round == held.round
                && let Stage::Round { starts_at, roster } = &other.stage
            {
                let is_playing = now < *starts_at + held.settings.round_length()
                    && roster.iter().any(|&it| stages::may_play(state, held.round, it));
                if meets && is_playing && is_played_out(held) {
                    record.stage = other.stage.clone();
                    record.next_at = None;
                }
                record = stages::with_players(state, &record, roster, *starts_at).unwrap_or(record);
            }
        }
        // A guest may have merged this host's stage before it was asked for its own. Then only the commitments tell who
        // plays in its group, and that group's start may be as late as the end of a countdown.
        let committed = state.section(Section::Commitments(held.round)).commitments;
        let committed: Vec<_> = committed.iter().map(|(_, replica)| replica.player).collect();
        let start = if meets { stages::next_start(now) } else { GameTime::from_micros(0) };
        let record = stages::with_players(state, &record, &committed, start).unwrap_or(record);
        (record != *held).then(|| self.call(record, context))?
    }

    fn meeting(&self, context: &Context) -> Option<&Meeting> {
        self.meeting.as_ref().filter(|meeting| context.now < meeting.until)
    }
}

/// Whether the stage's round was played to its end, and no host has ended the match early.
fn is_played_out(record: &StageRecord) -> bool {
    [Stage::Result, Stage::Podium { last: record.settings.rounds() }].contains(&record.stage)
}

/// Adds the teams of the players who have played this match only in the `other` group. A lobby only proposes teams.
fn add_teams(record: &mut StageRecord, other: &StageRecord) {
    if record.settings.teams()
        && other.round.match_no == record.round.match_no
        && other.stage != Stage::Lobby
    {
        for &(player, team) in &other.teams {
            if record.teams.len() < PLAYERS && record.teams.iter().all(|&(it, _)| it != player) {
                record.teams.push((player, team));
            }
        }
    }
}
