//! Filters a peer's delta before it is merged. A host asks the [`Guard`], and a guest its [`HostDeltaFilter`].

use core::time::Duration;

use seesaw_protocol::term::{Claim, Term};

use super::Replication;
use crate::belief::HostDeltaFilter;
use crate::delta::Delta;
use crate::guard::{Delivery, Guard};
use crate::limits;
use crate::stage::StageRecord;
use seesaw_room::{LinkId, Peer, RefusalReason, View};

/// The link on which a delta arrived, and the kind of its delivery.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Origin {
    pub(crate) link: LinkId,
    pub(crate) delivery: Delivery,
    /// Whether this is a catch-up and this player is the incumbent, which stays the host whatever the sender says.
    is_catch_up_to_incumbent: bool,
}

impl Origin {
    /// A delta that this player has not asked for.
    pub(crate) const fn unasked(link: LinkId, delivery: Delivery) -> Self {
        Self { link, delivery, is_catch_up_to_incumbent: false }
    }
}

/// What a host must do after it has merged a guest's screened delta.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Screened {
    pub(crate) must_call_again: bool,
    /// An error says why the guest is to blame.
    pub(crate) verdict: Result<(), RefusalReason>,
}

/// Whether `link` leads to this guest's host. For a moment, a guest can have a spare link besides the one that it follows.
pub(crate) fn leads_to_host(link: LinkId, view: &View) -> bool {
    let replica_at = |link| view.peers.get(link).map(Peer::replica);
    let host = view.role.host_link().and_then(replica_at);
    host.is_some() && host == replica_at(link)
}

impl Replication {
    /// Records a push, which is one part of the answer to a pull, and returns its origin. Returns an error if no pull
    /// is pending, or if a peer other than the host answers in too many parts. `is_incumbent` says whether this player
    /// stays the host whatever term the peer claims.
    pub(crate) fn receive_push(
        &mut self,
        link: LinkId,
        is_last: bool,
        is_incumbent: bool,
        view: &View,
    ) -> Result<Origin, RefusalReason> {
        let is_from_host = leads_to_host(link, view);
        let max_parts = if is_from_host { u32::MAX } else { limits::ANSWER_PARTS };
        let remote = self.remotes.get_mut(&link).ok_or(RefusalReason::OutOfPlace)?;
        let delivery =
            remote.anti_entropy.record_push(is_last, max_parts).ok_or(RefusalReason::OutOfPlace)?;
        Ok(Origin {
            link,
            delivery,
            is_catch_up_to_incumbent: is_incumbent && delivery == Delivery::CatchUp,
        })
    }

    /// As a guest: drops the game's entries that can't be true from the host's delta. Returns whether the host is to
    /// blame for any.
    pub(crate) fn screen_from_host(&mut self, delta: &mut Delta, view: &View) -> bool {
        let knows_time = view.clock.samples() > 0;
        let room_time = knows_time.then(|| view.clock.shared(view.now));
        let filter = HostDeltaFilter { state: self.replicated.state(), room_time, now: view.now };
        filter.screen(delta, &mut self.match_rate_limit)
    }

    /// Keeps only the plausible counts and seals of a peer that is neither this player's host nor its guest.
    pub(crate) fn screen_from_other(&mut self, link: LinkId, delta: &mut Delta, view: &View) {
        delta.retain_rounds();
        for round in &mut delta.rounds {
            // With a commitment that the host does not know, a player could make the host's counts look false here.
            round.commitments.clear();
        }
        // The peer may take itself for the host, so it is not to blame for being ahead of this page.
        let _ = self.apply_guard(link, delta, Delivery::Answer, false, view);
    }

    /// As the host: drops everything that must not be merged from a guest's delta.
    pub(crate) fn screen_from_guest(
        &mut self,
        Origin { link, delivery, is_catch_up_to_incumbent }: Origin,
        delta: &mut Delta,
        is_waking: bool,
        view: &View,
    ) -> Screened {
        // A catch-up may report what a partitioned group did.
        let mut lone_stage_would_have_won = false;
        if delivery == Delivery::CatchUp
            && let Some(guest) = view.peers.get(link)
        {
            let has_other_guests = view.peers.has_any_besides(guest.player());
            lone_stage_would_have_won = self.drop_lone_stage(delta, has_other_guests);
            if is_catch_up_to_incumbent {
                // This host keeps its place, so the other group's host must not remove players who are connected here.
                delta.room.removals.retain(|removal| !view.presence().contains(removal.player));
            }
        }

        let verdict = self.apply_guard(link, delta, delivery, is_waking, view);

        // Live counts name players by their place in the roster, and name the roster by the stage's short tag. A
        // malicious guest could report a round that has the tag of an earlier stage, but another roster. Guests that
        // still hold the earlier stage would attribute this host's counts to the wrong players, and find the proofs
        // false. Calling the reported round again gives it a new tag.
        let is_new_round =
            |record: &StageRecord| !record.stage.is_pause() && Some(record) > self.state().stage();
        let needs_new_tag =
            is_catch_up_to_incumbent && delta.stage.as_ref().is_some_and(is_new_round);
        Screened { must_call_again: lone_stage_would_have_won || needs_new_tag, verdict }
    }

    /// Drops the entries that a guest may not write from its delta. An error says why the guest is to blame.
    pub(super) fn apply_guard(
        &mut self,
        link: LinkId,
        delta: &mut Delta,
        delivery: Delivery,
        is_waking: bool,
        view: &View,
    ) -> Result<(), RefusalReason> {
        let state = self.replicated.state();
        let (Some(peer), Some(term)) = (view.peers.get(link), state.host_term()) else {
            *delta = Delta::default();
            return Ok(());
        };
        let now = view.clock.latest(view.now);

        // How much longer a player may have played the running round than this host's clock and stage suggest.
        let extra_playing_time = |player| {
            let Some(span) = state.round_span() else { return Duration::ZERO };
            let head_start = self.first_call.map(|first| first.head_start(span));
            // This host's clock may have stood still in its sleep, while its guests played the rest of the round.
            let overslept = is_waking.then(|| span.ends_at.saturating_since(now));
            let extra_for_everybody = head_start.max(overslept).unwrap_or_default();
            self.absences.time_away_before(player, span).max(extra_for_everybody)
        };
        let guard = Guard {
            held: state,
            term,
            now,
            guest: peer.player(),
            has_others: view.peers.has_any_besides(peer.player()),
            away: &extra_playing_time,
        };

        let verdict = guard.admit(delta, delivery);

        if let Some(record) = &delta.stage {
            let known_match = state.stage().map(|stage| stage.round.match_no);
            let is_within_limit =
                self.match_rate_limit.try_raise(view.now, known_match, record.round.match_no);
            if !is_within_limit {
                delta.stage = None;
                // The rounds of the rejected match would displace the rounds being played.
                delta.rounds.clear();
            }
        }

        // An honest guest that has followed another host may report what this host has yet to learn. A peer that hosts
        // too sends its stages and members until it learns of this host's term.
        let may_be_honest = self.is_catching_up(link) || peer.claims_to_host();
        if may_be_honest { Ok(()) } else { verdict }
    }

    /// As the host: allows a guest that has just arrived to *catch up*, which is to report what happened in its group
    /// while it was disconnected. `is_pause_on_hold` says whether a player here has voted to keep the pause going.
    pub(crate) fn allow_catch_up(
        &mut self,
        link: LinkId,
        was_member: bool,
        is_pause_on_hold: bool,
        view: &View,
    ) {
        let Some(remote) = self.remotes.get_mut(&link) else { return };
        let Some(guest) = view.peers.get(link) else { return };
        // A guest that knows no term has not been in any group, so it has nothing to report.
        let Some(Claim { term, .. }) = guest.claim() else { return };
        remote.anti_entropy.allow_catch_up(was_member);

        // The guest may have moved the match on while it hosted alone. Those stages must not pull this host's other
        // guests along, or end a pause that is on hold.
        if guest.hosted_alone() && (is_pause_on_hold || view.peers.has_any_besides(guest.player()))
        {
            self.record_lone_term(term);
        }
    }

    /// Remembers a *lone term*, in which a disconnected player hosted without any guest. The stages of that term are
    /// [dropped](Self::drop_lone_stage) from catch-ups. If the list is full, the oldest term is forgotten.
    pub(crate) fn record_lone_term(&mut self, term: Term) {
        if self.lone_terms.len() == limits::LONE_TERMS {
            self.lone_terms.remove(0);
        }
        self.lone_terms.push(term);
    }

    /// As the host: drops the delta's stage if it was called in a [lone term](Self::record_lone_term), by a host
    /// without guests. As an exception, a stage of a later round is kept if this host has no other guests.
    ///
    /// Returns whether the dropped stage would have won the merge. If so, the caller must call the present stage again,
    /// which then wins unless the dropped stage is of a later round.
    pub(crate) fn drop_lone_stage(&self, delta: &mut Delta, has_other_guests: bool) -> bool {
        let Some(record) = &delta.stage else { return false };
        if !self.lone_terms.contains(&record.term) {
            return false;
        }

        let current_stage = self.state().stage();
        let is_later_round = record.round.round_no > 0
            && Some(record.round) > current_stage.map(|stage| stage.round);
        if is_later_round && !has_other_guests {
            // A round needs two players, so the host of that term was not alone all the time.
            return false;
        }

        let would_have_won = Some(record) > current_stage;
        delta.stage = None;
        would_have_won
    }
}
