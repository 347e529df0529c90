//! The owner of the labels on a result: whether it is *final*, whose presses are *missing*, and which rounds were
//! *corrected*. The scores themselves come only from the state, so no label changes a winner.
//!
//! A host calls the result at most [`limits::TALLY`] after the round, also if counts are missing. A page that has
//! stalled may then hold other counts than its host. So the host sends a [`Verdict`] once it expects no more counts,
//! and a page shows its scores as final only while they have the verdict's hash. If presses arrive later, the host
//! sends a new verdict. Counts can arrive before their players' profiles, so a guest also waits for those.
//!
//! A round is corrected if its scores differ from those that this page last showed as final. A page saves those scores
//! and the verdict, so a reload changes no label.

mod summary;
mod told;

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::Instant;
use seesaw_room::Outbox;
use serde::{Deserialize, Serialize};

use super::log::MatchLog;
use super::{Context, Event};
use crate::commitment::SealHash;
use crate::limits;
use crate::message::Verdict;
use crate::result::MatchResult;
use crate::snapshot::Caveats;
use crate::stage::{RoundId, Stage, StageRecord};
use crate::state::GameState;
use summary::Summary;
use told::Told;

#[derive(Clone, Debug, Default)]
pub(crate) struct Finality {
    labels: Labels,
    /// `None` except at a result and on the podium.
    summary: Option<Summary>,
    /// Whether the scores lack a player whose profile may still come from the host.
    awaits_names: bool,
    /// The last round whose end this page has seen, and its roster, which the stage of a result no longer holds.
    roster: Option<(RoundId, Vec<PlayerId>)>,
    /// Since when the page shows the corrected rounds. `None` while it shows no final result.
    told_since: Option<Instant>,
}

/// The part of [`Finality`] that a page saves.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Labels {
    /// The last verdict of any host, this page included.
    verdict: Option<Verdict>,
    /// The rounds that this page last showed as final, each with the hash of its scores if anybody pressed.
    shown: Vec<(RoundId, Option<SealHash>)>,
    /// The corrected rounds that the player has yet to read.
    corrected: Vec<RoundId>,
    /// `None` until a result has had late presses.
    #[serde(deserialize_with = "told::read_if_saved")]
    late: Option<Told>,
}

impl From<Option<Verdict>> for Labels {
    fn from(verdict: Option<Verdict>) -> Self {
        Self { verdict, ..Self::default() }
    }
}

impl Labels {
    pub(crate) const fn verdict_mut(&mut self) -> Option<&mut Verdict> {
        self.verdict.as_mut()
    }

    /// Forgets which scores this page has shown, so that no other scores count as their correction.
    pub(crate) fn forget_shown(&mut self) {
        self.shown.clear();
    }
}

impl Finality {
    pub(super) fn new(labels: Labels) -> Self {
        Self { labels, ..Self::default() }
    }

    pub(crate) const fn labels(&self) -> &Labels {
        &self.labels
    }

    /// The verdict on the scores that are shown, if they are final.
    pub(crate) fn verdict(&self) -> Option<&Verdict> {
        let summary = self.summary.as_ref()?;
        if self.awaits_names {
            return None;
        }
        self.labels.verdict.as_ref().filter(|verdict| verdict.scores == summary.hash)
    }

    /// Whether a result or the podium is shown, and its scores are not known to be final.
    pub(crate) fn is_provisional(&self) -> bool {
        self.summary.is_some() && self.verdict().is_none()
    }

    /// The missing presses and the corrections to show beside the scores. Empty unless the scores are final.
    pub(crate) fn caveats(&self, state: &GameState) -> Caveats {
        let mut caveats = Caveats::default();
        let (Some(verdict), Some(record)) = (self.verdict(), state.stage()) else { return caveats };
        for &(round, player) in &verdict.missing {
            // A result lists only the missing presses of its own round, and the podium those of the whole match.
            if round == record.round || record.stage != Stage::Result {
                caveats.missing.push(player);
            }
        }
        if !self.labels.corrected.is_empty() {
            let result = MatchResult::of(state);
            // Nobody wins a round that a partitioned group's podium leaves out.
            let outcome =
                |round| result.round(round).map(|it| it.outcome.clone()).unwrap_or_default();
            caveats.corrected = self.labels.corrected.iter().map(|&it| (it, outcome(it))).collect();
        }
        caveats
    }

    /// How many of the match's late presses this page has shown at the results before the result of `round`.
    pub(crate) fn late_presses_told_before(&self, round: RoundId) -> u64 {
        self.labels.late.map_or(0, |told| told.before(round))
    }

    /// The hash with which a host would declare the shown scores final.
    #[cfg(test)]
    pub(crate) fn shown_hash(&self) -> Option<SealHash> {
        self.summary.as_ref().map(|summary| summary.hash)
    }

    /// Remembers who played a round that has just ended. This is called repeatedly, so it copies only a changed roster.
    pub(super) fn record_roster(&mut self, round: RoundId, roster: &[PlayerId]) {
        let is_known =
            self.roster.as_ref().is_some_and(|(of, known)| *of == round && known == roster);
        if !is_known {
            self.roster = Some((round, roster.to_vec()));
        }
    }

    /// Extends the wait for missing counts by the time for which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, stalled_for: Duration) {
        if let Some(summary) = &mut self.summary {
            summary.waiting_since = summary.waiting_since + stalled_for;
        }
    }

    /// As a guest: takes over the host's verdict, which the host repeats with each report of who is there.
    pub(crate) fn receive_verdict(&mut self, verdict: &mut Verdict, out: &mut Outbox) {
        verdict.missing.truncate(limits::MEMBERS);
        verdict.complete.truncate(limits::MEMBERS);
        if self.labels.verdict.as_ref() == Some(verdict) {
            return;
        }
        self.labels.verdict = Some(verdict.clone());
        out.mark_unsaved();
        if let Some(summary) = &mut self.summary {
            // The verdict may name players of whom this page has no entries.
            summary.version = None;
        }
    }

    /// Brings the labels up to date with the state. Returns [`Event::Declared`] if this page hosts and must send its
    /// guests a new verdict.
    pub(super) fn poll(
        &mut self,
        context: &Context,
        out: &mut Outbox,
        log: &mut MatchLog,
    ) -> Option<Event> {
        let has_scores =
            |record: &&StageRecord| matches!(record.stage, Stage::Result | Stage::Podium { .. });
        let Some(record) = context.state().stage().filter(has_scores) else {
            self.summary = None;
            self.dismiss_corrections(context.now);
            return None;
        };
        let version = Some(context.replication.version());
        if self.summary.as_ref().is_none_or(|summary| summary.version != version) {
            let roster = self.roster.as_ref();
            let verdict = self.labels.verdict.as_ref();
            self.summary =
                Some(Summary::new(record, roster, verdict, self.summary.as_ref(), context));
        }

        self.awaits_names = self.may_get_names(context);
        let event = if context.role.is_host() { self.judge(context, out, log) } else { None };
        if self.verdict().is_some() {
            self.record_shown(record.round.match_no, context, out, log);
            self.record_late_presses(record, out);
        }
        event
    }

    /// Whether to wait for the profile of a player who has pressed. Scores that were shown as final stay so, and nobody
    /// waits for a profile that the host lacks too.
    fn may_get_names(&self, context: &Context) -> bool {
        let Some(summary) = &self.summary else { return false };
        if summary.has_all_names || context.role.is_host() || self.labels.shown == summary.rounds {
            return false;
        }
        let host = context.role.host_link();
        !host.is_some_and(|link| context.replication.peer_has_same_state(link))
    }

    /// As the host: gives its verdict as soon as it may, and again whenever that changes.
    fn judge(&mut self, context: &Context, out: &mut Outbox, log: &mut MatchLog) -> Option<Event> {
        let summary = self.summary.as_ref()?;
        if self.is_provisional() {
            if summary.may_be_partitioned(context) {
                log.result_awaits_lost_players(context.now, context.state().stage()?.round);
                return None;
            }
            if summary.awaits_counts(context, out) {
                return None;
            }
        }

        let verdict = Some(summary.verdict(self.labels.verdict.as_ref(), context));
        if verdict == self.labels.verdict {
            return None;
        }
        self.labels.verdict = verdict;
        out.mark_unsaved();
        Some(Event::Declared)
    }

    /// Records that the final scores are shown, and lists the rounds in which they differ from those shown before.
    fn record_shown(
        &mut self,
        match_no: u16,
        context: &Context,
        out: &mut Outbox,
        log: &mut MatchLog,
    ) {
        let Some(summary) = &self.summary else { return };
        let Labels { shown, corrected, .. } = &mut self.labels;
        self.told_since.get_or_insert(context.now);
        corrected.retain(|round| round.match_no == match_no);
        if *shown == summary.rounds {
            return;
        }

        for &(round, hash) in shown.iter().filter(|(round, _)| round.match_no == match_no) {
            let present = summary.rounds.iter().find(|(other, _)| *other == round);
            if present.and_then(|&(_, hash)| hash) == hash {
                continue;
            }
            log.result_is_corrected(context.now, round);
            self.told_since = Some(context.now);
            if let Err(index) = corrected.binary_search(&round) {
                corrected.insert(index, round);
            }
        }
        if let Some(round) = summary.last_round()
            && !shown.iter().any(|(other, _)| *other == round)
        {
            log.result_is_final(context.now, round, &summary.awaited, context.state());
        }
        shown.clone_from(&summary.rounds);
        out.mark_unsaved();
    }

    /// Records the late presses that the final result of a round shows.
    fn record_late_presses(&mut self, record: &StageRecord, out: &mut Outbox) {
        let Some(summary) = &self.summary else { return };
        if record.stage != Stage::Result {
            return;
        }
        let earlier = self.late_presses_told_before(record.round);
        let told = Told { round: record.round, earlier, total: summary.late_presses };
        let late = (told.total > 0).then_some(told);
        if self.labels.late != late {
            self.labels.late = late;
            out.mark_unsaved();
        }
    }

    /// Called while the match goes on. Forgets the corrections, unless the player has had no time to read them.
    fn dismiss_corrections(&mut self, now: Instant) {
        let Some(told_since) = self.told_since.take() else { return };
        if now >= told_since + limits::TIME_TO_READ {
            self.labels.corrected.clear();
        }
    }
}
