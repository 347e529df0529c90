//! Whether the result that a page shows is final.
//!
//! A host calls the result at most [`limits::TALLY`] after the round, also if counts are missing. A page that has
//! stalled may then hold other counts than its host, and would name another winner. So the host *declares* the scores
//! final by sending their hash, and a page shows them as final only while its own scores have that hash.
//!
//! The host declares the scores when every player of the last round has sealed its count, has told the host all that it
//! knows, or is gone. Players who vanished count as gone only if they are a minority and the host is not cut off
//! itself. If such a player returns with presses, the host declares the new scores. Until then the scores have
//! [gaps](super::gaps), and afterwards [corrections](super::corrections).
//!
//! A page saves the last [`Declaration`], so final scores are still final when it comes back and finds nobody.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::plain_bytes;
use seesaw_protocol::time::Instant;
use serde::{Deserialize, Serialize};

use super::corrections::Corrections;
use super::gaps::Gaps;
use super::log::MatchLog;
use super::{Context, Event};
use crate::commitment::SealHash;
use crate::limits;
use crate::message::Message;
use crate::result::MatchResult;
use crate::snapshot::Caveats;
use crate::stage::{RoundId, Stage, StageRecord};
use seesaw_room::Outbox;

/// The scores that this page shows, and those that were declared final.
#[derive(Clone, Debug, Default)]
pub(crate) struct Finality {
    gaps: Gaps,
    corrections: Corrections,
    /// The hash of the scores that `corrections` has last seen.
    corrections_hash: Option<SealHash>,
    /// `None` except at a result and on the podium.
    shown: Option<ShownScores>,
    /// The hash of the scores that were last declared final.
    declared_hash: Option<SealHash>,
}

/// What a host has last declared.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Declaration {
    /// The hash of the final scores.
    hash: Option<SealHash>,
    /// The counts that are complete without a seal.
    complete: Vec<(RoundId, PlayerId)>,
}

/// A summary of the scores that are shown, cached for one version of the state.
#[derive(Clone, Debug)]
struct ShownScores {
    version: u32,
    stage_round: RoundId,
    /// The last round with a result.
    last_round: Option<RoundId>,
    /// When this page first saw that result, and began to wait for missing counts.
    waiting_since: Instant,
    hash: SealHash,
    /// Whether this page has the result of the last round, but has not learnt who played it.
    lacks_players: bool,
    /// How many players the last round had.
    player_count: usize,
    /// The other players of that round whose counts have no seal.
    unsealed: Vec<PlayerId>,
}

impl Finality {
    pub(crate) fn save(&self) -> Declaration {
        Declaration { hash: self.declared_hash, complete: self.gaps.complete_counts().to_vec() }
    }

    pub(crate) fn restore(&mut self, saved: Declaration) {
        self.declared_hash = saved.hash;
        self.gaps.record_complete(saved.complete);
    }

    /// Remembers who played a round that has just ended, because the stage of its result has no roster.
    pub(super) fn record_roster(&mut self, round: RoundId, roster: &[PlayerId]) {
        self.gaps.record_roster(round, roster);
    }

    /// Extends the wait for missing counts by the time for which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, stalled_for: Duration) {
        if let Some(shown) = &mut self.shown {
            shown.waiting_since = shown.waiting_since + stalled_for;
        }
    }

    /// As a guest: records that the host has declared the scores with this hash final.
    pub(crate) fn record_declaration(&mut self, hash: SealHash, out: &mut Outbox) {
        // The host repeats its declaration with each report of who is there.
        if self.declared_hash != Some(hash) {
            self.declared_hash = Some(hash);
            out.mark_unsaved();
        }
    }

    /// Whether a result or the podium is shown, and its scores are not known to be final.
    pub(crate) fn is_provisional(&self) -> bool {
        self.shown.as_ref().is_some_and(|shown| self.declared_hash != Some(shown.hash))
    }

    /// As a guest: stores the host's list of the counts that are complete without a seal.
    pub(crate) fn record_complete(&mut self, counts: Vec<(RoundId, PlayerId)>, out: &mut Outbox) {
        if self.gaps.complete_counts() != counts {
            self.gaps.record_complete(counts);
            out.mark_unsaved();
        }
    }

    /// The messages that declare the shown scores final to a guest. Empty unless the scores are final.
    pub(crate) fn declaration(&self) -> impl Iterator<Item = Message> {
        self.final_scores().into_iter().flat_map(|shown| {
            let scores = Message::FinalScores(shown.hash);
            self.gaps.complete_counts_message().into_iter().chain([scores])
        })
    }

    /// The missing presses and the corrections to show beside the scores of this stage. Empty unless the scores are
    /// final.
    pub(crate) fn caveats(&self, record: &StageRecord) -> Caveats {
        if self.final_scores().is_none() {
            return Caveats::default();
        }
        // A result lists only the gaps of its own round, and the podium those of the whole match.
        let missing = self
            .gaps
            .incomplete_counts()
            .filter(|&(round, _)| round == record.round || record.stage != Stage::Result);
        Caveats {
            missing: missing.map(|(_, player)| player).collect(),
            corrected: self.corrections.rounds().to_vec(),
        }
    }

    /// The hash with which a host would declare the shown scores final.
    #[cfg(test)]
    pub(crate) fn shown_hash(&self) -> Option<SealHash> {
        self.shown.as_ref().map(|shown| shown.hash)
    }

    /// The shown scores, if they are the ones that were declared final.
    fn final_scores(&self) -> Option<&ShownScores> {
        self.shown.as_ref().filter(|shown| self.declared_hash == Some(shown.hash))
    }

    /// Updates the shown scores from the state, and declares them final as soon as this page may. Returns
    /// [`Event::Declared`] if this page hosts and must send its guests a new declaration.
    pub(super) fn poll(
        &mut self,
        context: &Context,
        out: &mut Outbox,
        log: &mut MatchLog,
    ) -> Option<Event> {
        let has_scores =
            |record: &&StageRecord| matches!(record.stage, Stage::Result | Stage::Podium { .. });
        let Some(record) = context.state().stage().filter(has_scores) else {
            self.shown = None;
            self.corrections.dismiss(context.now);
            return None;
        };
        let version = context.replication.version();
        let is_outdated = self.shown.as_ref().is_none_or(|shown| shown.version != version);
        if is_outdated {
            self.shown = Some(self.summarise(record, context));
        }

        let shown = self.shown.as_ref()?;
        let hash = shown.hash;
        let was_provisional = self.declared_hash != Some(hash);
        if was_provisional {
            if !shown.may_be_declared(context, out) {
                if context.role.is_host() && shown.may_be_partitioned(context) {
                    log.result_awaits_lost_players(context.now, shown.stage_round);
                }
                return None;
            }
            self.declared_hash = Some(hash);
        }

        // From here on, the scores are final.
        if self.corrections_hash != Some(hash) {
            self.corrections_hash = Some(hash);
            let corrected = self.corrections.record(context.now, shown.last_round, context.state());
            for &round in &corrected {
                log.result_is_corrected(context.now, round);
            }
            if let Some(round) = shown.last_round
                && !corrected.contains(&round)
            {
                log.result_is_final(context.now, round, &shown.unsealed, context.state());
            }
        }
        let has_new_complete_counts = self.gaps.mark_complete(context);
        let must_notify_guests =
            context.role.is_host() && (was_provisional || has_new_complete_counts);
        if !must_notify_guests {
            return None;
        }
        out.mark_unsaved();
        Some(Event::Declared)
    }

    /// Summarises the scores at a result or on the podium, and updates the list of unsealed counts in `gaps`.
    /// A guest compares the hash in the summary with the hash that its host declares.
    fn summarise(&mut self, record: &StageRecord, context: &Context) -> ShownScores {
        let state = context.state();
        let mut scored_rounds = (1..=record.round.round_no)
            .map(|round_no| RoundId { round_no, ..record.round })
            .filter(|&round| record.has_result(round));
        self.gaps.rebuild_unsealed(scored_rounds.clone(), state);

        let last_round = scored_rounds.next_back();
        // Only a new result restarts the wait for missing counts.
        let waiting_since = match &self.shown {
            Some(shown) if shown.last_round == last_round => shown.waiting_since,
            _ => context.now,
        };
        let players = last_round.map(|round| self.gaps.players(round, state)).unwrap_or_default();
        let is_other_and_unsealed = |&player: &PlayerId| {
            player != context.me()
                && last_round.is_some_and(|round| !state.is_sealed(round, player))
        };

        let scores = MatchResult::of(state);
        let standings: Vec<_> = scores
            .standings
            .iter()
            .filter(|it| it.standing.presses > 0)
            .map(|it| (it.id, it.standing.points, it.standing.balanced, it.standing.presses))
            .collect();
        ShownScores {
            version: context.replication.version(),
            stage_round: record.round,
            last_round,
            waiting_since,
            hash: SealHash::of_scores(&plain_bytes(&(last_round, standings, scores.per_head()))),
            lacks_players: last_round.is_some_and(|round| !self.gaps.knows_players(round, state)),
            player_count: players.len(),
            unsealed: players.into_iter().filter(is_other_and_unsealed).collect(),
        }
    }
}

impl ShownScores {
    /// Whether this page may declare these scores final now. If only missing counts prevent that, this schedules a wake
    /// for the end of the wait.
    fn may_be_declared(&self, context: &Context, out: &mut Outbox) -> bool {
        if !context.role.is_host() || self.may_be_partitioned(context) {
            return false;
        }
        !self.awaits_counts(context, out)
    }

    /// Whether to keep waiting for presses that a connected player may still send. If so, this schedules a wake for the
    /// timeout.
    fn awaits_counts(&self, context: &Context, out: &mut Outbox) -> bool {
        // A player that missed the round's end never seals its count. Once that player reports the same state as this
        // page, it has no more presses to send.
        let may_send_presses = |&player: &PlayerId| {
            let link = context.peers.with_player(player);
            context.presence().contains(player)
                && !link.is_some_and(|link| context.replication.peer_has_same_state(link))
        };
        let deadline = self.waiting_since + limits::FINAL_TIMEOUT;
        // A guest that is catching up may bring whole rounds, whose counts arrive after the stage of their result.
        let awaits_catch_up =
            context.peers.iter().any(|(link, _)| context.replication.is_catching_up(link));

        let is_waiting = context.now < deadline
            && (awaits_catch_up || self.unsealed.iter().any(may_send_presses));
        if is_waiting {
            out.wake_at(deadline);
        }
        is_waiting
    }

    /// As the host: whether the players who vanished, without a seal or a goodbye, may have played on as a group of
    /// their own. That is assumed if they are at least half of the players, or if this host may itself be cut off. Such
    /// a group could have other scores, so this host must not declare its own final.
    fn may_be_partitioned(&self, context: &Context) -> bool {
        // For all that this page knows, every player has vanished.
        if self.lacks_players {
            return true;
        }

        let presence = context.presence();
        let absent = self.unsealed.iter().filter(|&&player| !presence.contains(player));
        let said_goodbye = absent.clone().filter(|&&player| presence.has_left(player)).count();
        let vanished = absent.count() - said_goodbye;
        if vanished == 0 {
            return false;
        }

        let has_lost_half = 2 * vanished >= self.player_count - said_goodbye;
        let may_be_cut_off = presence.is_alone(context.me()) || !context.has_server;
        has_lost_half || may_be_cut_off
    }
}
