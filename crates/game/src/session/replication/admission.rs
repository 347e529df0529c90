//! Filters a peer's delta before it is merged. A host asks the [`Guard`], and a guest its [`Belief`].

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

/// The link on which a delta arrived, and the kind of its delivery.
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
        let remote = self.remotes.get_mut(&link).ok_or(RefusalReason::OutOfPlace)?;
        let delivery =
            remote.anti_entropy.record_push(is_last, max_parts).ok_or(RefusalReason::OutOfPlace)?;
        Ok(Origin {
            link,
            delivery,
            meets_incumbent: is_incumbent && delivery == Delivery::CatchUp,
        })
    }

    /// As a guest: drops the game's entries that can't be true from the host's delta. Returns whether the host is to
    /// blame for any.
    pub(crate) fn screen_from_host(&mut self, delta: &mut Delta, view: &View) -> bool {
        let knows_time = view.clock.samples() > 0;
        let game_time = knows_time.then(|| view.clock.shared(view.now));
        let belief = Belief { held: self.replicated.state(), game_time, now: view.now };
        belief.admit(delta, &mut self.numbers)
    }

    /// As the host: drops everything that must not be merged from a guest's delta. Returns whether this host must call
    /// its stage again after the merge. An error says why the guest is to blame.
    pub(crate) fn screen_from_guest(
        &mut self,
        Origin { link, delivery, meets_incumbent }: Origin,
        delta: &mut Delta,
        is_waking: bool,
        view: &View,
        out: &mut Outbox,
    ) -> Result<bool, RefusalReason> {
        // A catch-up may report what a partitioned group did.
        let mut has_lone_stage = false;
        if delivery == Delivery::CatchUp
            && let Some(guest) = view.peers.get(link)
        {
            let has_other_guests = view.peers.has_any_besides(guest.player());
            has_lone_stage = self.leave_out_lone_stage(delta, has_other_guests);
            if meets_incumbent {
                // Nobody else may remove the players who are connected to the incumbent.
                delta.removals.retain(|removal| !view.presence().contains(removal.player));
            }
        }

        let may_merge = self.admit_from_guest(link, delta, delivery, is_waking, view, out)?;
        if !may_merge {
            *delta = Delta::default();
        }

        // A round that the guest reports is called again to give it a new tag. The guest could have chosen the tag of
        // another roster, and guests that still hold that roster would then reject this host's live counts as false.
        let is_new_round =
            |record: &StageRecord| !record.stage.is_pause() && Some(record) > self.state().stage();
        let needs_new_tag = meets_incumbent && delta.stage.as_ref().is_some_and(is_new_round);
        Ok(has_lone_stage || needs_new_tag)
    }

    /// As the host: drops the entries that a guest may not write from its delta.
    ///
    /// Returns `Ok(true)` if the rest may be merged, and `Ok(false)` if the whole delta must be ignored although the
    /// guest may be honest. An error says why the guest is to blame.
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
        let Some(peer) = view.peers.get(link) else { return Ok(false) };
        let Some(term) = held.host_term() else { return Ok(false) };
        let now = view.clock.latest(view.now);

        // How much longer a player may have played the running round than this host's clock and stage suggest.
        let away = |player| {
            let Some(span) = held.round_span() else { return Duration::ZERO };
            let head_start = self.first_call.map(|first| first.head_start(span));
            // This host's clock may have stood still in its sleep, while its guests played the rest of the round.
            let overslept = is_waking.then(|| span.ends_at.saturating_since(now));
            let extra_for_everybody = head_start.max(overslept).unwrap_or_default();
            self.absences.away(player, span).max(extra_for_everybody)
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

        if let Some(record) = &delta.stage {
            let known_match = held.stage().map(|held| held.round.match_no);
            let is_within_limit = self.numbers.take(view.now, known_match, record.round.match_no);
            if !is_within_limit {
                delta.stage = None;
                // The rounds of the rejected match would displace the rounds being played.
                delta.rounds.clear();
            }
        }
        Ok(true)
    }

    /// As the host: prepares the catch-up of a guest that has just arrived.
    pub(crate) fn expect_news(
        &mut self,
        link: LinkId,
        was_member: bool,
        holds_pause: bool,
        view: &View,
    ) {
        let Some(remote) = self.remotes.get_mut(&link) else { return };
        let Some(guest) = view.peers.get(link) else { return };
        // A guest that knows no term has not been in any group, so it has nothing to report.
        let Some(Claim { term, .. }) = guest.claim() else { return };
        remote.anti_entropy.expect_news(was_member);

        // The stages that one player called alone must not override a group, or a pause that somebody holds.
        if guest.hosted_alone() && (holds_pause || view.peers.has_any_besides(guest.player())) {
            self.record_lone_term(term);
        }
    }

    /// Remembers a *lone term*, in which somebody hosted alone while this host's group went on. A full list forgets its
    /// oldest term.
    pub(crate) fn record_lone_term(&mut self, term: Term) {
        if self.lone_terms.len() == limits::LONE_TERMS {
            self.lone_terms.remove(0);
        }
        self.lone_terms.push(term);
    }

    /// As the host: drops the delta's stage if it was called in a [lone term](Self::record_lone_term).
    ///
    /// Returns whether the dropped stage would have won the merge. If so, the caller must call the present stage again,
    /// which then wins unless the dropped stage is of a later round.
    pub(crate) fn leave_out_lone_stage(&self, delta: &mut Delta, has_other_guests: bool) -> bool {
        let Some(record) = &delta.stage else { return false };
        if !self.lone_terms.contains(&record.term) {
            return false;
        }

        let held = self.state().stage();
        let is_later_round =
            record.round.round_no > 0 && Some(record.round) > held.map(|held| held.round);
        if is_later_round && !has_other_guests {
            // A round needs two players, so the host of that term was not alone all the time.
            return false;
        }

        let would_have_won = Some(record) > held;
        delta.stage = None;
        would_have_won
    }
}
