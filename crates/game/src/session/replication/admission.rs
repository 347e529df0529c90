//! What is left out of a peer's delta before it is merged. A host asks the [`Guard`], and a guest its [`Belief`].

use core::time::Duration;

use protocol::delta::Delta;
use protocol::stage::{Claim, StageRecord, Term};

use super::Replication;
use crate::belief::Belief;
use crate::guard::{Delivery, Guard};
use crate::limits;
use room::LinkId;
use room::Outbox;
use room::RefusalReason;
use room::View;

/// How a delta has come.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Origin {
    pub(crate) link: LinkId,
    pub(crate) delivery: Delivery,
    /// Whether this is a catch-up and this player is the incumbent, which stays the host whatever the sender says.
    meets_incumbent: bool,
}

impl Origin {
    /// A delta that this player has not asked for.
    pub(crate) const fn unasked(link: LinkId, delivery: Delivery) -> Self {
        Self { link, delivery, meets_incumbent: false }
    }
}

impl Replication {
    /// Records a push, which is one part of the answer to a pull. Returns its origin, or refuses an unrequested push.
    pub(crate) fn receive_push(
        &mut self,
        link: LinkId,
        is_last: bool,
        is_incumbent: bool,
        view: &View,
    ) -> Result<Origin, RefusalReason> {
        let is_from_host = view.role.host_link() == Some(link);
        let max_parts = if is_from_host { u32::MAX } else { limits::ANSWER_PARTS };
        let remote = self.remotes.get_mut(&link);
        let delivery = remote.and_then(|it| it.anti_entropy.record_push(is_last, max_parts));
        let delivery = delivery.ok_or(RefusalReason::OutOfPlace)?;
        Ok(Origin {
            link,
            delivery,
            meets_incumbent: is_incumbent && delivery == Delivery::CatchUp,
        })
    }

    /// As a guest: leaves out of the host's delta the game's entries that can't be true. Returns whether the host is to
    /// blame for any.
    pub(crate) fn screen_from_host(&mut self, delta: &mut Delta, view: &View) -> bool {
        let game_time = (view.clock.samples() > 0).then(|| view.clock.shared(view.now));
        let belief = Belief { held: self.replicated.state(), game_time, now: view.now };
        belief.admit(delta, &mut self.numbers)
    }

    /// As the host: leaves out of a guest's delta what is not to be merged. Returns whether this host must call its
    /// stage once more after the merge, or why the guest is to blame.
    ///
    /// A catch-up delta may hold what a partitioned group did. The incumbent drops its removals of connected players.
    pub(crate) fn screen_from_guest(
        &mut self,
        Origin { link, delivery, meets_incumbent }: Origin,
        delta: &mut Delta,
        is_waking: bool,
        view: &View,
        out: &mut Outbox,
    ) -> Result<bool, RefusalReason> {
        let mut has_lone_stage = false;
        if let (Delivery::CatchUp, Some(guest)) = (delivery, view.peers.get(link)) {
            has_lone_stage =
                self.leave_out_lone_stage(delta, view.peers.has_any_besides(guest.player()));
            delta.removals.retain(|it| !(meets_incumbent && view.presence().contains(it.player)));
        }
        if !self.admit_from_guest(link, delta, delivery, is_waking, view, out)? {
            *delta = Delta::default();
        }
        // The guest chose its stage's tag. If that tag also belonged to another roster, guests that still hold that
        // roster would take this host's live counts for false.
        let is_new_round =
            |it: &StageRecord| !it.stage.is_pause() && Some(it) > self.state().stage();
        Ok(has_lone_stage || (meets_incumbent && delta.stage.as_ref().is_some_and(is_new_round)))
    }

    /// As the host: leaves out of a guest's delta what the guest may not write. Returns whether the rest may be
    /// merged, or why the guest is to blame.
    pub(super) fn admit_from_guest(
        &mut self,
        link: LinkId,
        delta: &mut Delta,
        delivery: Delivery,
        is_waking: bool,
        view: &View,
        out: &mut Outbox,
    ) -> Result<bool, RefusalReason> {
        let held = self.replicated.state();
        let Some((peer, term)) = view.peers.get(link).zip(held.host_term()) else {
            return Ok(false);
        };
        let now = view.clock.latest(view.now);
        let away = |player| {
            let Some(span) = held.round_span() else { return Duration::ZERO };
            let head_start = self.first_call.map(|first| first.head_start(span));
            // This host's clock may have stood still in its sleep, while its guests played the rest of the round.
            let overslept = is_waking.then(|| span.ends_at.saturating_since(now));
            self.absences.away(player, span).max(head_start.max(overslept).unwrap_or_default())
        };
        let guard = Guard {
            held,
            term,
            now,
            guest: peer.replica(),
            has_others: view.peers.has_any_besides(peer.player()),
            away: &away,
        };
        match guard.admit(delta, delivery) {
            Ok(()) => {}
            // An honest guest that has followed another host may report what this host has yet to learn.
            Err(_) if delivery == Delivery::CatchUp || self.is_catching_up(link) => {
                return Ok(false);
            }
            // The peer hosts too, and forwards its guests' entries until it learns of this host's term.
            Err(_) if peer.claims_to_host() => return Ok(false),
            // The peer may have become the host. Its claim comes on the control channel, which may be slower.
            Err(reason @ RefusalReason::ForeignCount) if delivery == Delivery::Live => {
                view.peers.report(link, reason, out);
                return Ok(false);
            }
            Err(reason) => return Err(reason),
        }
        let known = held.stage().map(|held| held.round.match_no);
        let is_leap = |it: &mut StageRecord| !self.numbers.take(view.now, known, it.round.match_no);
        if delta.stage.take_if(is_leap).is_some() {
            // The rounds of the rejected match would displace the rounds being played.
            delta.rounds.clear();
        }
        Ok(true)
    }

    /// As the host: prepares the catch-up of a new guest, which may have news if it knows a term. If the guest hosted
    /// alone while this host had other guests or a held pause, the stages of that term do not count.
    pub(crate) fn expect_news(
        &mut self,
        link: LinkId,
        was_member: bool,
        holds_pause: bool,
        view: &View,
    ) {
        let (Some(remote), Some(guest)) = (self.remotes.get_mut(&link), view.peers.get(link))
        else {
            return;
        };
        let Some(Claim { term, .. }) = guest.claim() else { return };
        remote.anti_entropy.expect_news(was_member);
        if guest.hosted_alone() && (holds_pause || view.peers.has_any_besides(guest.player())) {
            self.record_lone_term(term);
        }
    }

    /// Somebody has hosted alone in this term, while this host's group went on.
    pub(crate) fn record_lone_term(&mut self, term: Term) {
        if self.lone_terms.len() == limits::LONE_TERMS {
            self.lone_terms.remove(0);
        }
        self.lone_terms.push(term);
    }

    /// As the host: drops a stage that was called in a lone term. Returns whether it would have won the merge. If so,
    /// the present stage must be called again, and then wins unless the dropped stage is of a later round.
    pub(crate) fn leave_out_lone_stage(&self, delta: &mut Delta, has_other_guests: bool) -> bool {
        let held = self.state().stage();
        // A round needs two players, so a term in which one began was not always a lone one.
        let is_later = |it: &StageRecord| {
            it.round.round_no > 0 && Some(it.round) > held.map(|held| held.round)
        };
        let lone = delta.stage.take_if(|it| {
            self.lone_terms.contains(&it.term) && (has_other_guests || !is_later(it))
        });
        lone.as_ref() > held
    }
}
