//! Who plays the round when two partitioned groups meet. The match continues at the round of the group that got
//! further, and the host calls that round again for both groups:
//!
//! - If both groups count the round down or play it, it gets the later of the two starts.
//! - If one group has not begun the round, it gets a new countdown.
//! - If one group has finished the round, its result waits until the other group has finished too.
//!
//! Each page plays at the times at which it was first called, so every player gets a whole round. The group that began
//! first then waits for the other group, and all get one result. A player who arrives alone during a round waits for
//! the next round.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::limits::PLAYERS;
use seesaw_protocol::time::{Instant, RoomTime};

use super::{Context, Event, Rounds, stages};
use crate::delta::Section;
use crate::stage::{Stage, StageRecord};
use crate::{limits, plausible};
use seesaw_room::LinkId;

/// The time in which the players of another group follow their former host to this host.
#[derive(Clone, Debug)]
pub(super) struct Meeting {
    ends_at: Instant,
    /// The members of both groups, without the latecomers who were waiting here for the next round.
    players: Vec<PlayerId>,
}

impl Rounds {
    /// As the host: begins a [`Meeting`] if the guest that has just arrived was the host of another group.
    pub(crate) fn begin_meeting_if_former_host(&mut self, link: LinkId, context: &Context) {
        let Some(guest) = context.peers.get(link) else { return };
        let has_hosted_group = guest.claims_to_host() && !guest.hosted_alone();
        if !has_hosted_group {
            return;
        }

        // During a meeting, its `players` are added to the running round. Players who were already connected here but
        // came too late for that round are excluded, and keep waiting for the next one.
        let state = context.state();
        let is_latecomer = |player| {
            state.is_in_round()
                && context.presence().contains(player)
                && !state.roster().contains(&player)
        };
        let mut players = state.members();
        players.retain(|&player| player == guest.player() || !is_latecomer(player));
        self.meeting = Some(Meeting { ends_at: context.now + limits::MEETING_DURATION, players });
    }

    /// The running round with a new countdown, for the players of a meeting whose group has not begun that round.
    /// `None` if there is no meeting, or nobody to add.
    pub(super) fn round_with_lagging_group(&self, context: &Context) -> Option<StageRecord> {
        let meeting = self.current_meeting(context)?;
        let state = context.state();
        // A guest that is catching up may still report that it plays the round already.
        let is_catching_up = |player| {
            context
                .peers
                .with_player(player)
                .is_some_and(|link| context.replication.is_catching_up(link))
        };
        let mut players = stages::present_players(state, context.presence());
        players.retain(|&player| meeting.players.contains(&player) && !is_catching_up(player));

        let starts_at = stages::next_start(context.room_time());
        stages::with_players(state, state.stage()?, &players, starts_at)
    }

    /// As the host, after merging a catch-up: combines the teams of two partitioned groups and, if they play the same
    /// round, their rosters. Calls the stage again if that changes it.
    ///
    /// `other` is whichever of the two groups' stages lost the merge.
    pub(crate) fn join_groups(
        &mut self,
        other: Option<&StageRecord>,
        context: &Context,
    ) -> Option<Event> {
        let state = context.state();
        let now = context.room_time();
        let is_meeting = self.current_meeting(context).is_some();
        let current = state.stage()?;
        let mut record = current.clone();

        if let Some(other) = other {
            add_teams(&mut record, other);
            add_exclusions(&mut record, other);
            if other.round == current.round
                && let Stage::Round { starts_at, roster } = &other.stage
                // After the clock was set back, a round that is long over would seem to lie ahead.
                && plausible::is_start_possible(*starts_at, now)
            {
                let is_other_group_playing = now < *starts_at + current.settings.round_length()
                    && roster.iter().any(|&player| stages::may_play(state, current.round, player));
                if is_meeting && is_other_group_playing && is_played_out(current) {
                    // One group has finished the round while the other still plays it, so the result must wait.
                    record.stage = other.stage.clone();
                    record.next_at = None;
                }
                record = stages::with_players(state, &record, roster, *starts_at).unwrap_or(record);
            }
        }

        // A guest of the other group may have merged this host's stage before its catch-up, which overwrote that
        // group's roster and start. The round's commitments still show who plays there. That group may only just have
        // begun its countdown, so adding its players delays the start by a whole countdown.
        let commitments = state.section(Section::Commitments(current.round)).commitments;
        let committed_players: Vec<_> =
            commitments.iter().map(|(_, replica)| replica.player).collect();
        // Outside a meeting the start stays as it is.
        let not_before =
            if is_meeting { stages::next_start(now) } else { RoomTime::from_micros(0) };
        let record =
            stages::with_players(state, &record, &committed_players, not_before).unwrap_or(record);

        if record == *current {
            return None;
        }
        self.call(record, context)
    }

    /// The meeting that is in progress, if any.
    fn current_meeting(&self, context: &Context) -> Option<&Meeting> {
        self.meeting.as_ref().filter(|meeting| context.now < meeting.ends_at)
    }
}

/// Whether the stage's round was played to its end, and no host has ended the match early.
fn is_played_out(record: &StageRecord) -> bool {
    [Stage::Result, Stage::Podium { last: record.settings.rounds() }].contains(&record.stage)
}

/// Copies into `record` the teams of the players who have played this match only in the `other` group, and who was
/// idle there. Nothing is copied if that group is still in the lobby, where teams are only a proposal.
fn add_teams(record: &mut StageRecord, other: &StageRecord) {
    let is_same_match = other.round.match_no == record.round.match_no;
    if !record.settings.teams() || !is_same_match || other.stage == Stage::Lobby {
        return;
    }
    for &(player, team) in &other.teams {
        let has_team = record.teams.iter().any(|&(known, _)| known == player);
        if !has_team && record.teams.len() < PLAYERS {
            record.teams.push((player, team));
        }
    }
    for round_no in 1..=other.round.round_no {
        for player in other.idle_in(round_no) {
            record.mark_idle(player, round_no);
        }
    }
}

/// Excludes from the podium in `record` the players whom the `other` group has removed before its own podium of the same
/// match. Otherwise a removed player would be back in the standings.
fn add_exclusions(record: &mut StageRecord, other: &StageRecord) {
    let is_same_match = other.round.match_no == record.round.match_no;
    if !is_same_match || !matches!(record.stage, Stage::Podium { .. }) {
        return;
    }
    for &player in &other.excluded {
        if !record.excluded.contains(&player) && record.excluded.len() < limits::MEMBERS {
            record.excluded.push(player);
        }
    }
}
