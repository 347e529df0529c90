//! Routes what a peer says to the owner that it is for.

use proof::chain::Element;
use protocol::delta::{Delta, LiveCount, RoundDelta};
use protocol::peer::{Channel, Hello, Message};
use protocol::stage::{Claim, StageTag};

use super::Session;
use super::election::{DialEnd, Input, Via};
use super::membership::{self, Membership};
use super::part::{Part, Relation};
use super::peers::{self, Peer};
use super::replication::StartedOver;
use crate::guard::Delivery;
use crate::input::{Control, LinkId};
use crate::limits;
use crate::output::{Event, RefusalReason};
use crate::snapshot::Ending;

/// From a link to a message.
impl Session {
    pub(super) fn handle_link_up(&mut self, link: LinkId) {
        let Some(binding) = self.transport.open(link) else { return };
        let hello = self.membership.hello(link, &self.identity, &self.membership_facts(self.now));
        for early in self.peers.greet(self.now, link, binding, hello, &mut self.outbox) {
            self.read(link, Channel::Control, &early);
        }
    }

    pub(super) fn handle_link_down(&mut self, link: LinkId) {
        if !self.peers.defer_loss(link) {
            self.transport.lose(link);
        }
    }

    pub(super) fn handle_received(&mut self, link: LinkId, channel: Channel, bytes: &[u8]) {
        if self.transport.get(link).is_none() {
            return;
        }
        if self.peers.admit(self.now, link) {
            self.read(link, channel, bytes);
        } else {
            self.refuse(link, RefusalReason::Flood);
        }
    }

    pub(super) fn handle_verified(&mut self, link: LinkId, are_valid: bool) {
        let Some(unverified) = self.peers.end_verification(link) else { return };
        if !are_valid {
            return self.refuse(link, RefusalReason::FalseSignature);
        }
        let is_link_down = unverified.is_link_down();
        let (message, behind) = unverified.into_messages();
        self.dispatch(link, message);
        behind.iter().for_each(|bytes| self.read(link, Channel::Control, bytes));
        if is_link_down {
            self.handle_link_down(link);
        }
    }

    fn read(&mut self, link: LinkId, channel: Channel, bytes: &[u8]) {
        let relays = self.is_host() && self.membership.presence().players().len() > 2;
        let facts = peers::Facts {
            now: self.now,
            game: self.identity.game,
            state: self.replication.state(),
            relays,
        };
        match self.peers.read(link, channel, bytes, &facts, &mut self.outbox) {
            Ok(Some(message)) => self.dispatch(link, message),
            Ok(None) => {}
            Err(reason) => self.refuse(link, reason),
        }
    }

    fn dispatch(&mut self, link: LinkId, message: Message) {
        let is_first = self.peers.get(link).is_some_and(|peer| !peer.has_answered());
        if let (true, Message::Delta(delta)) = (is_first, &message)
            && let Some(is_believed) = self.membership.believes_own_removal(delta, self.state())
        {
            // It is no answer to this side's hello, so the refusal that follows keeps its authority.
            if is_believed && self.is_host() {
                self.stop(Some(Ending::Removed));
            }
            return;
        }
        let relation = self.election.part().relation_to(link);
        if !matches!(message, Message::Refused(_)) && self.peers.confirm(link) {
            self.keep_one_link(link);
        }
        let (now, state, out) = (self.now, self.replication.state(), &mut self.outbox);
        match message {
            Message::Hello(hello) => {
                if let Err(reason) =
                    self.peers.receive_hello(link, &hello, &self.identity, state, out)
                {
                    self.refuse(link, reason);
                }
            }
            Message::Proof { invitation, .. } => {
                self.peers.receive_proof(
                    link,
                    invitation,
                    self.membership.codes().present(),
                    self.is_host(),
                );
                self.conclude_handshake(link);
            }
            Message::Bye => {
                if let Some(player) = self.peers.record_goodbye(link) {
                    self.membership.record_goodbye(player, state);
                }
                self.close(link);
            }
            Message::Ping { nonce, round_trip_ms } => {
                self.peers.receive_ping(link, round_trip_ms);
                out.send_live(link, &Message::Pong { nonce, now: self.clock.game(now) });
            }
            Message::Pong { nonce, now: game } => {
                let sent = self
                    .peers
                    .receive_pong(now, link, nonce)
                    .filter(|_| self.election.part() == Part::Guest(link));
                if sent.is_some_and(|sent| self.clock.sample(sent, game, now).is_err()) {
                    // If one of the two clocks has stood still, this ends with another link, on which it is read anew.
                    self.refuse(link, RefusalReason::ClockJump);
                }
            }
            Message::Refused(refusal) => self.elect(Input::Refused(link, refusal)),
            Message::Claim(claim) => self.receive_claim(link, Some(claim), Via::Claim),
            Message::Suspect(term) => self.elect(Input::Suspect(link, term)),
            Message::HandOver if relation == Relation::Host => self.elect(Input::Asked),
            message => self.dispatch_state(link, relation, message),
        }
    }

    /// The messages about the replicated state.
    fn dispatch_state(&mut self, link: LinkId, relation: Relation, message: Message) {
        let mut started_over = None;
        match message {
            Message::Delta(mut delta) => {
                self.receive_delta(link, relation, &mut delta, Delivery::Control);
            }
            Message::Counts { stage, counts } => {
                self.receive_counts(link, relation, stage, &counts, &[]);
            }
            Message::Broadcast { stage, proved, unproved } if relation == Relation::Host => {
                self.receive_counts(link, relation, stage, &proved, &unproved);
            }
            Message::Push { mut delta, last } => {
                match self.replication.receive_push(link, relation, last) {
                    Some(delivery) => self.receive_delta(link, relation, &mut delta, delivery),
                    None => self.refuse(link, RefusalReason::OutOfPlace),
                }
            }
            Message::Checksum(checksum) => {
                started_over = self.with_replication(|it, facts, out| {
                    it.receive_checksum(link, checksum, facts, out)
                });
            }
            Message::Digest(digest) => {
                self.receive_claim(link, digest.claim, Via::Digest);
                started_over = self.with_replication(|it, facts, out| {
                    it.receive_digest(link, &digest, facts, out)
                });
            }
            Message::Pull { sections, everything } => {
                let answer = self
                    .with_replication(|it, facts, _| it.answer(link, &sections, everything, facts));
                let Some(parts) = answer else { return self.close(link) };
                if let Err(reason) = self.peers.send_answer(self.now, link, parts, &mut self.outbox)
                {
                    self.refuse(link, reason);
                }
            }
            message => self.dispatch_round(link, relation, message),
        }
        if let Some(StartedOver) = started_over {
            self.merge(&self.membership.profile_delta(), None);
        }
    }

    /// The messages about a round or a pause.
    fn dispatch_round(&mut self, link: LinkId, relation: Relation, message: Message) {
        match (message, relation, self.peers.get(link).map(Peer::player)) {
            (Message::SealHash { round, hash }, ..) => {
                self.with_rounds(|it, facts, _| it.receive_seal_hash(link, round, hash, facts));
            }
            (Message::Presence { pause, mut players }, Relation::Host, _) => {
                players.truncate(limits::LINKS);
                self.rounds.receive_votes(pause, &players);
                self.with_membership(|it, facts, out| it.receive_report(players, facts, out));
            }
            (Message::Gestures(gestures), Relation::Host, _) => {
                self.with_rounds(|it, facts, out| it.receive_gestures(&gestures, facts, out));
            }
            (Message::Vote { pause, vote }, Relation::Guest, Some(player)) => {
                self.play(|it, facts, _| it.count_vote(player, pause, vote, facts));
            }
            (Message::Gesture(gesture), Relation::Guest, Some(player)) => {
                self.with_rounds(|it, facts, out| it.show_gesture(player, gesture, facts, out));
            }
            // It is from a player that hosted a moment ago, or that takes this one for a guest or for its host.
            _ => {}
        }
    }

    fn receive_claim(&mut self, link: LinkId, claim: Option<Claim>, via: Via) {
        let is_new_follower = claim.is_some_and(|it| {
            self.peers.record_claim(link, it) && it.term.host == self.identity.me
        });
        if is_new_follower && self.is_host() {
            // It has ignored the reports that it got while it followed another host.
            self.send_presence(link);
        }
        self.elect(Input::Claim(link, claim, via));
    }
}

/// The end of a handshake.
impl Session {
    /// Accepts or refuses the peer, once both sides have proved themselves.
    pub(super) fn conclude_handshake(&mut self, link: LinkId) {
        let Some((hello, is_invited)) = self.peers.take_outcome(link) else { return };
        let player = hello.replica().player;
        if self.state().is_removed(player) {
            // To a search that is as if nobody were there. Whoever claims the host's place can tell the player.
            self.election.end_dial(link, DialEnd::MetRemoved);
            if peers::hosts(&hello) {
                Membership::show_removal(link, player, self.replication.state(), &mut self.outbox);
            }
            return self.refuse(link, RefusalReason::Removed);
        }
        let was_member = self.state().is_member(player);
        let code = is_invited.then_some(self.membership.codes().present());
        let key = self.peers.establish(self.now, link, &hello, was_member, code);
        let Some((key, peer)) = key.zip(self.peers.get(link)) else { return };
        self.transport.establish(link, key);
        self.replication.add(self.now, link, peer);
        let is_known = was_member || is_invited;
        if self.hosts_party() && !hello.knows_party() {
            return self.refuse(link, RefusalReason::Outdated);
        } else if self.election.part() == Part::Neither && !is_known {
            // The peer only knows the game's id, or an older link than this player.
            self.election.end_dial(link, DialEnd::Refused(Ending::Uninvited));
            return self.close(link);
        }
        self.peers.doubt_links_with(player);
        let stays = self.keep_one_link(link);
        self.elect(Input::Claim(link, hello.claim, Via::Hello));
        if self.is_host() {
            self.admit(link, &hello, was_member);
        } else {
            self.elect(Input::Met { link, stays, is_known });
        }
    }

    /// Closes the spare links to the player of this one. Returns whether this one stays.
    fn keep_one_link(&mut self, link: LinkId) -> bool {
        let (stays, spare) = self.peers.choose_link(link, self.identity.me.player, &self.transport);
        spare.into_iter().for_each(|link| self.close(link));
        stays
    }

    /// As the host: takes a guest in.
    fn admit(&mut self, link: LinkId, hello: &Hello, was_member: bool) {
        let player = hello.replica().player;
        let is_new = !self.state().remembers(player);
        if self.enrol(link).is_none() {
            return;
        }
        if let Some(profile) = self.membership.welcome(hello, is_new) {
            self.merge(&profile, None);
        }
        if let Some(term) = hello.host_term() {
            self.replication.expect_news(link, was_member);
            let goes_on =
                self.peers.has_any_besides(player) || self.rounds.holds_pause(self.state());
            if goes_on && self.peers.get(link).is_some_and(Peer::hosted_alone) {
                self.replication.record_lone_term(term);
            }
            self.elect(Input::Claim(link, hello.claim, Via::Admission));
        }
        self.update_presence();
        self.send_presence(link);
        self.replication.send_digest(self.now, link, &mut self.outbox);
        if is_new && membership::is_crowded(self.state()) {
            self.play(|it, facts, _| it.control(&Control::CloseDoor(true), facts));
            self.outbox.event(Event::Crowded);
        }
    }
}

/// Deltas.
impl Session {
    fn receive_counts(
        &mut self,
        link: LinkId,
        relation: Relation,
        stage: StageTag,
        proved: &[(LiveCount, [Element; 2])],
        unproved: &[LiveCount],
    ) {
        match self
            .with_replication(|it, facts, _| it.receive_counts(stage, proved, unproved, facts))
        {
            Some(mut delta) => {
                if !delta.rounds.iter().all(RoundDelta::is_empty) {
                    self.receive_delta(link, relation, &mut delta, Delivery::Live);
                }
                self.replication.give_back(delta);
            }
            None if relation == Relation::Guest => self.refuse(link, RefusalReason::ClosedRound),
            None => {}
        }
    }

    fn receive_delta(
        &mut self,
        link: LinkId,
        relation: Relation,
        delta: &mut Delta,
        delivery: Delivery,
    ) {
        let merged = match relation {
            Relation::Host => return self.merge_from_host(link, delta),
            Relation::Guest => self.merge_from_guest(link, delta, delivery),
            // This is a standby link, or the host is changing. Anti-entropy with the host brings the entries.
            Relation::Other => return,
        };
        if let Err(reason) = merged {
            self.refuse(link, reason);
        }
    }

    /// A host takes what its guest may write.
    fn merge_from_guest(
        &mut self,
        link: LinkId,
        delta: &mut Delta,
        delivery: Delivery,
    ) -> Result<(), RefusalReason> {
        let mut is_incumbent = false;
        if let (Delivery::CatchUp, Some(guest)) = (delivery, self.peers.get(link).map(Peer::player))
        {
            if self.replication.leave_out_lone_stage(delta, self.peers.has_any_besides(guest)) {
                self.play(|it, facts, _| it.call_again(facts));
            }
            is_incumbent = self.with_election(|it, facts, _| it.is_incumbent_against(guest, facts));
            delta
                .removals
                .retain(|it| !(is_incumbent && self.membership.presence().contains(it.player)));
        }
        if !self
            .with_replication(|it, facts, out| it.admit_guests(link, delta, delivery, facts, out))?
        {
            return Ok(());
        }
        let is_new_stage = delta.stage.as_ref() > self.state().stage();
        let is_refuted = self.merge(delta, Some(link));
        if is_incumbent && is_new_stage && self.state().is_in_round() {
            // The guest has chosen the stage's tag. If it were that of another roster, this host's live counts
            // would seem false to guests that still hold that one.
            self.play(|it, facts, _| it.call_again(facts));
        }
        self.dismiss_removed(delta);
        if is_refuted {
            self.peers.charge_false_proofs(self.now, link, delivery.is_asked())
        } else {
            Ok(())
        }
    }

    /// A guest takes whatever its host says, if it can be true.
    fn merge_from_host(&mut self, link: LinkId, delta: &mut Delta) {
        let former = self.state().host_term();
        let refused = self.with_replication(|it, facts, _| it.admit_hosts(delta, facts));
        let is_refuted = self.merge(delta, Some(link));
        if let Some(reason) = refused {
            self.peers.report(link, reason, &mut self.outbox);
        }
        if is_refuted {
            // A host that goes on like this loses its guests.
            self.refuse(link, RefusalReason::FalseProof);
        }
        if self.state().is_removed(self.identity.me.player) {
            self.stop(Some(Ending::Removed));
        } else if self.state().host_term() != former {
            self.elect(Input::TermRose(former));
        }
        self.dismiss_removed(delta);
    }
}
