//! What is left out of a peer's delta before it is merged. A host asks the [`Guard`], and a guest its [`Belief`].

use core::time::Duration;

use protocol::delta::Delta;
use protocol::stage::{StageRecord, Term};

use super::{Facts, Replication};
use crate::belief::Belief;
use crate::guard::{Delivery, Guard};
use crate::input::LinkId;
use crate::limits;
use crate::output::RefusalReason;
use crate::session::outbox::Outbox;

/// What a host does with the delta of a guest.
pub(crate) struct Screening {
    /// Whether the rest of the delta may be merged, or why the guest is to blame.
    pub(crate) verdict: Result<bool, RefusalReason>,
    /// Whether the host calls its stage once more afterwards.
    pub(crate) must_call_again: bool,
}

impl Replication {
    /// As a guest: leaves out of the host's delta what can't be true, and returns why.
    pub(crate) fn admit_hosts(
        &mut self,
        delta: &mut Delta,
        facts: &Facts,
    ) -> Option<RefusalReason> {
        let game_time = (facts.clock.samples() > 0).then(|| facts.clock.game(facts.now));
        Belief { held: self.replicated.state(), game_time, now: facts.now }
            .admit(delta, &mut self.numbers)
    }

    /// As the host: screens a guest's delta. One with which the guest catches up may hold what a parted group did. The
    /// incumbent believes no removal of a connected player in it.
    pub(crate) fn screen(
        &mut self,
        id: LinkId,
        delta: &mut Delta,
        (delivery, is_incumbent): (Delivery, bool),
        facts: &Facts,
        out: &mut Outbox,
    ) -> Screening {
        let mut has_lone_stage = false;
        if let (Delivery::CatchUp, Some(guest)) = (delivery, facts.peers.get(id)) {
            has_lone_stage =
                self.leave_out_lone_stage(delta, facts.peers.has_any_besides(guest.player()));
            delta.removals.retain(|it| !(is_incumbent && facts.presence().contains(it.player)));
        }
        let verdict = self.admit_guests(id, delta, delivery, facts, out);
        // The guest has chosen the tag of its stage. If it were that of another roster, this host's live counts would
        // seem false to guests that still hold that one.
        let brings_round = is_incumbent
            && verdict == Ok(true)
            && delta
                .stage
                .as_ref()
                .is_some_and(|it| !it.stage.is_pause() && Some(it) > self.state().stage());
        Screening { verdict, must_call_again: has_lone_stage || brings_round }
    }

    /// As the host: leaves out of a guest's delta what the guest may not write. Returns whether the rest may be
    /// merged, or why the guest is to blame.
    pub(crate) fn admit_guests(
        &mut self,
        id: LinkId,
        delta: &mut Delta,
        delivery: Delivery,
        facts: &Facts,
        out: &mut Outbox,
    ) -> Result<bool, RefusalReason> {
        let held = self.replicated.state();
        let Some((peer, term)) = facts.peers.get(id).zip(held.host_term()) else {
            return Ok(false);
        };
        let span = held.round_span();
        let guard = Guard {
            held,
            term,
            now: facts.clock.latest(facts.now),
            guest: peer.replica(),
            has_others: facts.peers.has_any_besides(peer.player()),
            away: &|player| span.map_or(Duration::ZERO, |span| facts.membership.away(player, span)),
        };
        match guard.admit(delta, delivery) {
            Ok(()) => {}
            // An honest guest that has followed another host may report what this host has yet to learn.
            Err(_) if delivery == Delivery::CatchUp || self.is_catching_up(id) => return Ok(false),
            // It hosts as well and passes on the entries of its guests, until it learns of this host's term.
            Err(_) if peer.claims_to_host() => return Ok(false),
            // It may host by now. Its claim comes on the control channel, which may be slower.
            Err(reason @ RefusalReason::ForeignCount) if delivery == Delivery::Live => {
                facts.peers.report(id, reason, out);
                return Ok(false);
            }
            Err(reason) => return Err(reason),
        }
        let known = held.stage().map(|held| held.round.match_no);
        let is_leap =
            |it: &mut StageRecord| !self.numbers.take_match(facts.now, known, it.round.match_no);
        if delta.stage.take_if(is_leap).is_some() {
            // Its rounds would take the place of those that are played.
            delta.rounds.clear();
        }
        Ok(true)
    }

    /// As the host: a guest has come that knows of this term, and so may have news. If it has hosted alone while this
    /// host had other guests or a held pause, its stages do not count.
    pub(crate) fn expect_news(
        &mut self,
        id: LinkId,
        term: Term,
        was_member: bool,
        holds_pause: bool,
        facts: &Facts,
    ) {
        let Some((remote, guest)) = self.remotes.get_mut(&id).zip(facts.peers.get(id)) else {
            return;
        };
        remote.anti_entropy.expect_news(was_member);
        if guest.hosted_alone() && (holds_pause || facts.peers.has_any_besides(guest.player())) {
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

    /// As the host: leaves out a stage of such a term. Returns whether it would prevail. Then the present one is to be
    /// called again, which makes it the greater one unless the other belongs to a later round.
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
