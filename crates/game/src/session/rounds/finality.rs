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

use alloc::vec::Vec;
use core::time::Duration;

use protocol::commitment::SealHash;
use protocol::extension::{Feature, Notice};
use protocol::id::PlayerId;
use protocol::peer::plain_bytes;
use protocol::stage::{RoundId, Stage, StageRecord};
use protocol::time::Instant;

use super::corrections::Corrections;
use super::gaps::Gaps;
use super::scores::Scores;
use super::{Context, Event};
use crate::limits;
use crate::snapshot::Caveats;
use room::Outbox;
use room::Role;

/// The scores that this page shows, and those that were declared final.
#[derive(Clone, Debug, Default)]
pub(crate) struct Finality {
    gaps: Gaps,
    corrections: Corrections,
    /// The hash of the scores that `corrections` has last seen.
    recorded: Option<SealHash>,
    /// `None` except at a result and on the podium.
    shown: Option<Shown>,
    declared: Option<SealHash>,
}

/// What follows from one version of the state.
#[derive(Clone, Debug)]
struct Shown {
    version: u32,
    stage_round: RoundId,
    /// The last round with a result, and since when this page has known it.
    last: (Option<RoundId>, Instant),
    hash: SealHash,
    /// Whether the scores have exactly the presses that the host had when it called the stage.
    is_as_called: bool,
    /// How many players the last round had.
    players: usize,
    /// The other players of that round whose counts have no seal.
    unsealed: Vec<PlayerId>,
}

impl Finality {
    /// A round is over, and its counts are being sealed.
    pub(super) fn record_roster(&mut self, round: RoundId, roster: &[PlayerId]) {
        self.gaps.record_roster(round, roster);
    }

    /// Extends the wait for missing counts by a span in which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        if let Some(Shown { last: (_, since), .. }) = &mut self.shown {
            *since = *since + span;
        }
    }

    /// As a guest: the host declares the scores with this hash final.
    pub(crate) const fn record_declaration(&mut self, hash: SealHash) {
        self.declared = Some(hash);
    }

    /// Whether a result or the podium is shown, and its scores are not known to be final.
    pub(crate) fn is_provisional(&self) -> bool {
        self.shown.as_ref().is_some_and(|shown| self.declared != Some(shown.hash))
    }

    /// As a guest: the host says which counts are complete without a seal.
    pub(crate) fn record_complete(&mut self, counts: Vec<(RoundId, PlayerId)>) {
        self.gaps.record_complete(counts);
    }

    /// The notices that tell a guest that the scores which are shown are final, if they are.
    pub(crate) fn declaration(&self) -> impl Iterator<Item = Notice> {
        self.final_scores().into_iter().flat_map(|shown| {
            let scores = Notice::FinalScores { round: shown.stage_round, hash: shown.hash };
            self.gaps.notice().into_iter().chain([scores])
        })
    }

    /// What there is to say about the final scores of this stage.
    pub(crate) fn caveats(&self, record: &StageRecord) -> Caveats {
        if self.final_scores().is_none() {
            return Caveats::default();
        }
        let missing = self
            .gaps
            .missing()
            .filter(|&(round, _)| round == record.round || record.stage != Stage::Result);
        Caveats {
            missing: missing.map(|(_, player)| player).collect(),
            corrected: self.corrections.rounds().to_vec(),
        }
    }

    fn final_scores(&self) -> Option<&Shown> {
        self.shown.as_ref().filter(|shown| self.declared == Some(shown.hash))
    }

    /// Updates the shown scores from the state, and marks them as final if this page may decide that and it is time.
    pub(super) fn poll(&mut self, context: &Context, out: &mut Outbox) -> Option<Event> {
        let has_scores =
            |it: &&StageRecord| matches!(it.stage, Stage::Result | Stage::Podium { .. });
        let Some(record) = context.state().stage().filter(has_scores) else {
            self.shown = None;
            self.corrections.dismiss();
            return None;
        };
        if self.shown.as_ref().is_none_or(|shown| shown.version != context.replication.version()) {
            self.shown = Some(self.summarise(record, context));
        }
        let shown = self.shown.as_ref()?;
        let is_new = self.declared != Some(shown.hash) && shown.may_be_declared(context, out);
        if is_new {
            self.declared = Some(shown.hash);
        }
        let hash = self.final_scores()?.hash;
        if self.recorded.replace(hash) != Some(hash) {
            self.corrections.record(context.state());
        }
        let has_news = self.gaps.mark_complete(context) || is_new;
        (has_news && context.role.is_host()).then_some(Event::Declared)
    }

    fn summarise(&mut self, record: &StageRecord, context: &Context) -> Shown {
        let state = context.state();
        let scores = Scores::of(context.state());
        let rounds =
            (1..=record.round.round_no).map(|round_no| RoundId { round_no, ..record.round });
        let mut rounds = rounds.filter(|&round| record.has_result(round));
        self.gaps.find_open(rounds.clone(), state);
        let round = rounds.next_back();
        let known = self.shown.as_ref().map(|shown| shown.last).filter(|&(it, _)| it == round);
        let players = round.map(|round| self.gaps.players(round, state)).unwrap_or_default();
        let is_open = |&it: &PlayerId| {
            it != context.me() && round.is_some_and(|round| !state.is_sealed(round, it))
        };
        let standings = scores.standings.iter();
        let standings: Vec<_> =
            standings.map(|(id, it)| (id, it.points, it.balanced, it.presses)).collect();
        Shown {
            version: context.replication.version(),
            stage_round: record.round,
            last: known.unwrap_or((round, context.now)),
            hash: SealHash::of_scores(&plain_bytes(&(round, standings, scores.per_head()))),
            is_as_called: scores.presses() == record.presses,
            players: players.len(),
            unsealed: players.into_iter().filter(is_open).collect(),
        }
    }
}

impl Shown {
    /// Whether this page may decide that these scores are final, and it is time.
    fn may_be_declared(&self, context: &Context, out: &mut Outbox) -> bool {
        match context.role {
            Role::Host => !self.may_be_partitioned(context) && !self.awaits_counts(context, out),
            // An older host declares nothing, so its guest judges by what it can see.
            Role::Guest(link) => {
                context.peers.get(link).is_some_and(|host| !host.understands(Feature::FinalScores))
                    && (self.is_as_called || context.replication.is_equal_to(link))
                    && !self.awaits_counts(context, out)
            }
            Role::Neither => false,
        }
    }

    /// Whether a connected player may still bring presses. A player that missed the round's end never seals its count,
    /// so it is not awaited once it holds the same state. A guest that is catching up may bring whole rounds, and the
    /// stage of their result arrives first.
    fn awaits_counts(&self, context: &Context, out: &mut Outbox) -> bool {
        let may_bring = |&player: &PlayerId| {
            let link = context.peers.with_player(player);
            context.presence().contains(player)
                && !link.is_some_and(|it| context.replication.is_equal_to(it))
        };
        let until = self.last.1 + limits::FINAL_PATIENCE;
        let has_news = context.role.is_host()
            && context.peers.iter().any(|(link, _)| context.replication.is_catching_up(link));
        let is_waiting = context.now < until && (has_news || self.unsealed.iter().any(may_bring));
        if is_waiting {
            out.wake_at(until);
        }
        is_waiting
    }

    /// Whether the players who vanished without a seal may have played on as a group of their own.
    fn may_be_partitioned(&self, context: &Context) -> bool {
        let presence = context.presence();
        let absent = self.unsealed.iter().filter(|&&player| !presence.contains(player));
        let left = absent.clone().filter(|&&player| presence.has_left(player)).count();
        let vanished = absent.count() - left;
        vanished > 0
            && (2 * vanished >= self.players - left
                || presence.is_alone(context.me())
                || !context.has_server)
    }
}
