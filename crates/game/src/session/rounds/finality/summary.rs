//! The scores and the unsealed counts in one version of the state, and a host's verdict on them.
//!
//! A host gives its verdict when every player of the last round has sealed its count, has told the host all that it
//! knows, or is gone. Players who vanished count as gone only if they are a minority and the host is not cut off itself.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::Instant;
use seesaw_room::Outbox;

use crate::commitment::SealHash;
use crate::delta::Section;
use crate::limits;
use crate::message::Verdict;
use crate::result::{MatchResult, RoundResult};
use crate::session::rounds::Context;
use crate::stage::{RoundId, StageRecord};

#[derive(Clone, Debug)]
pub(super) struct Summary {
    /// The version of the state; `None` if the summary is out of date for another reason.
    pub(super) version: Option<u32>,
    /// The hash of the match's scores.
    pub(super) hash: SealHash,
    /// The rounds that have a result, each with the hash of its scores if anybody pressed.
    pub(super) rounds: Vec<(RoundId, Option<SealHash>)>,
    /// The [late presses](MatchResult::late_presses) of the match.
    pub(super) late_presses: u64,
    /// Whether the state has the profile of everybody who has pressed. A page can't list a player without a name.
    pub(super) has_all_names: bool,
    /// When this page first saw the last of these results, and began to wait for missing counts.
    pub(super) waiting_since: Instant,
    /// The other players of the last round whose counts have no seal.
    pub(super) awaited: Vec<PlayerId>,
    /// How many players the last round had. `None` if this page has its result, but has not learnt who played it.
    player_count: Option<usize>,
    /// The counts without a seal. Only a player's latest round is listed, because a player who plays a round has
    /// delivered its presses of earlier rounds.
    unsealed: Vec<(RoundId, PlayerId)>,
}

impl Summary {
    /// The commitments show who has played a round. A player who made none is known only from the round's `roster`, or
    /// from the last `verdict`.
    pub(super) fn new(
        record: &StageRecord,
        roster: Option<&(RoundId, Vec<PlayerId>)>,
        verdict: Option<&Verdict>,
        previous: Option<&Self>,
        context: &Context,
    ) -> Self {
        let state = context.state();
        let result = MatchResult::of(state);
        let is_named = |count| {
            verdict.is_some_and(|it| it.missing.contains(&count) || it.complete.contains(&count))
        };
        let mut rounds = Vec::new();
        let mut unsealed = Vec::new();
        let mut last_players = Some(Vec::new());
        for round in record.rounds_with_result() {
            rounds.push((round, result.round(round).and_then(RoundResult::scores_hash)));

            let roster = roster.filter(|(of, _)| *of == round).map(|(_, roster)| roster);
            let committed = state.section(Section::Commitments(round)).commitments;
            let has_played = |player: &PlayerId| {
                roster.is_some_and(|roster| roster.contains(player))
                    || committed.iter().any(|(_, replica)| replica.player == *player)
            };
            let mut players = state.members();
            for &player in players.iter().filter(|&it| has_played(it) || is_named((round, *it))) {
                unsealed.retain(|&(_, other)| other != player);
                if !state.is_sealed(round, player) {
                    unsealed.push((round, player));
                }
            }
            // Nobody is awaited on an earlier host's word alone. A newcomer gets the stage before the commitments.
            players.retain(has_played);
            last_players = (roster.is_some() || !committed.is_empty()).then_some(players);
        }

        let last_round = rounds.last().map(|&(round, _)| round);
        let is_awaited = |player: &PlayerId| {
            *player != context.me() && unsealed.iter().any(|(_, it)| it == player)
        };
        let mut scorers = result.standings.iter().filter(|player| player.standing.presses > 0);
        // Only a new result restarts the wait for missing counts.
        let same_result = previous.filter(|previous| previous.last_round() == last_round);
        Self {
            version: Some(context.replication.version()),
            hash: result.scores_hash(last_round),
            rounds,
            late_presses: result.late_presses(record),
            has_all_names: scorers.all(|player| state.profile(player.id).is_some()),
            waiting_since: same_result.map_or(context.now, |previous| previous.waiting_since),
            player_count: last_players.as_ref().map(Vec::len),
            awaited: last_players.into_iter().flatten().filter(is_awaited).collect(),
            unsealed,
        }
    }

    /// The last round with a result.
    pub(super) fn last_round(&self) -> Option<RoundId> {
        self.rounds.last().map(|&(round, _)| round)
    }

    /// The verdict of this host. An unsealed count is complete if it is the host's own, if its player has said goodbye
    /// or holds the host's state, or if the `previous` verdict says so.
    pub(super) fn verdict(&self, previous: Option<&Verdict>, context: &Context) -> Verdict {
        let is_complete = |&(round, player): &(RoundId, PlayerId)| {
            player == context.me()
                || context.presence().has_left(player)
                || has_same_state(player, context)
                || previous.is_some_and(|verdict| verdict.complete.contains(&(round, player)))
        };
        let (complete, missing) = self.unsealed.iter().copied().partition(is_complete);
        Verdict { scores: self.hash, missing, complete }
    }

    /// Whether to keep waiting for presses that a connected player may still send. If so, this schedules a wake for the
    /// timeout.
    pub(super) fn awaits_counts(&self, context: &Context, out: &mut Outbox) -> bool {
        // A player that missed the round's end never seals its count. Once that player reports the same state as this
        // page, it has no more presses to send.
        let may_send_presses = |&player: &PlayerId| {
            context.presence().contains(player) && !has_same_state(player, context)
        };
        let deadline = self.waiting_since + limits::FINAL_TIMEOUT;
        // A guest that is catching up may bring whole rounds, whose counts arrive after the stage of their result.
        let awaits_catch_up =
            context.peers.iter().any(|(link, _)| context.replication.is_catching_up(link));

        let is_waiting = context.now < deadline
            && (awaits_catch_up || self.awaited.iter().any(may_send_presses));
        if is_waiting {
            out.wake_at(deadline);
        }
        is_waiting
    }

    /// Whether the players who vanished, without a seal or a goodbye, may have played on as a group of their own. That
    /// is assumed if they are at least half of the players, or if this host may itself be cut off. Such a group could
    /// have other scores, so this host must not declare its own final.
    pub(super) fn may_be_partitioned(&self, context: &Context) -> bool {
        // For all that this page knows, every player has vanished.
        let Some(player_count) = self.player_count else { return true };

        let presence = context.presence();
        let absent = self.awaited.iter().filter(|&&player| !presence.contains(player));
        let said_goodbye = absent.clone().filter(|&&player| presence.has_left(player)).count();
        let vanished = absent.count() - said_goodbye;
        if vanished == 0 {
            return false;
        }

        let has_lost_half = 2 * vanished >= player_count - said_goodbye;
        let may_be_cut_off = presence.is_alone(context.me()) || !context.has_server;
        has_lost_half || may_be_cut_off
    }
}

fn has_same_state(player: PlayerId, context: &Context) -> bool {
    context
        .peers
        .with_player(player)
        .is_some_and(|link| context.replication.peer_has_same_state(link))
}
