//! Routes what a peer says to the owner that it is for.

use proof::chain::Element;
use protocol::delta::{Delta, LiveCount, Section};
use protocol::peer::{Channel, Hello, Message};
use protocol::stage::{Claim, StageTag};
use protocol::time::GameTime;

use super::Session;
use super::election::{DialEnd, Input, Via};
use super::membership::{Arrival, Membership, OwnRemoval, Reception};
use super::outbox::Outbox;
use super::part::{Part, Relation};
use super::peers;
use super::replication::{self, Replication, Screening, StartedOver};
use crate::guard::Delivery;
use crate::input::{Control, LinkId};
use crate::limits;
use crate::output::RefusalReason;
use crate::snapshot::Ending;

/// From a link to a message.
impl Session {
    pub(super) fn handle_link_up(&mut self, link: LinkId) {
        let Some(binding) = self.connections.open(link) else { return };
        let hello = self.membership.hello(link, &self.identity, &self.membership_facts(self.now));
        for early in self.peers.greet(self.now, link, binding, hello, &mut self.outbox) {
            self.read(link, Channel::Control, &early);
        }
    }

    pub(super) fn handle_link_down(&mut self, link: LinkId) {
        if !self.peers.defer_loss(link) {
            self.connections.lose(link);
        }
    }

    pub(super) fn handle_received(&mut self, link: LinkId, channel: Channel, bytes: &[u8]) {
        if self.connections.get(link).is_none() {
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
        let guests = self.membership.presence().guests(self.election.part());
        let facts = peers::Facts {
            now: self.now,
            game: self.identity.game,
            state: self.replication.state(),
            guests,
        };
        match self.peers.read(link, channel, bytes, &facts, &mut self.outbox) {
            Ok(Some(message)) => self.dispatch(link, message),
            Ok(None) => {}
            Err(reason) => self.refuse(link, reason),
        }
    }

    fn dispatch(&mut self, link: LinkId, message: Message) {
        match self.membership.own_removal(link, &message, &self.membership_facts(self.now)) {
            Some(OwnRemoval::Believed) => return self.stop(Some(Ending::Removed)),
            Some(OwnRemoval::Ignored) => return,
            None => {}
        }
        if self.peers.confirm(link, &message) {
            self.keep_one_link(link);
        }
        if self.election.part().relation_to(link).may_send(&message) {
            self.route_message(link, message);
        }
    }

    fn route_message(&mut self, link: LinkId, message: Message) {
        match message {
            Message::Hello(hello) => self.receive_hello(link, &hello),
            Message::Proof { invitation, .. } => {
                let code = self.membership.codes().present();
                self.peers.receive_proof(link, invitation, code, self.is_host());
                self.conclude_handshake(link);
            }
            Message::Refused(refusal) => self.elect(Input::Refused(link, refusal)),
            Message::Bye => self.receive_goodbye(link),
            Message::Ping { nonce, round_trip_ms } => {
                self.peers.receive_ping(link, round_trip_ms);
                self.outbox
                    .send_live(link, &Message::Pong { nonce, now: self.clock.game(self.now) });
            }
            Message::Pong { nonce, now } => self.receive_pong(link, nonce, now),
            Message::Claim(claim) => self.receive_claim(link, Some(claim), Via::Claim),
            Message::Suspect(term) => self.elect(Input::Suspect(link, term)),
            Message::HandOver => self.elect(Input::Asked),
            Message::Delta(mut delta) => self.receive_delta(link, &mut delta, Delivery::Control),
            Message::Counts { stage, counts } => self.receive_counts(link, stage, &counts, &[]),
            Message::Broadcast { stage, proved, unproved } => {
                self.receive_counts(link, stage, &proved, &unproved);
            }
            Message::Checksum(checksum) => {
                self.compare(|it, facts, out| it.receive_checksum(link, checksum, facts, out));
            }
            Message::Digest(digest) => {
                self.receive_claim(link, digest.claim, Via::Digest);
                self.compare(|it, facts, out| it.receive_digest(link, &digest, facts, out));
            }
            Message::Pull { sections, everything } => self.answer(link, &sections, everything),
            Message::Push { mut delta, last } => {
                match self.replication.receive_push(
                    link,
                    self.election.part().relation_to(link),
                    last,
                ) {
                    Some(delivery) => self.receive_delta(link, &mut delta, delivery),
                    None => self.refuse(link, RefusalReason::OutOfPlace),
                }
            }
            Message::Presence { pause, mut players } => {
                players.truncate(limits::LINKS);
                self.rounds.receive_votes(pause, &players);
                self.with_membership(|it, facts, out| it.receive_report(players, facts, out));
            }
            Message::Vote { pause, vote } => {
                self.play(|it, facts, _| it.receive_vote(link, pause, vote, facts));
            }
            Message::Gesture(gesture) => {
                self.with_rounds(|it, facts, out| it.receive_gesture(link, gesture, facts, out));
            }
            Message::Gestures(gestures) => {
                self.with_rounds(|it, facts, out| it.receive_gestures(&gestures, facts, out));
            }
            Message::SealHash { round, hash } => {
                self.with_rounds(|it, facts, _| it.receive_seal_hash(link, round, hash, facts));
            }
        }
    }

    fn receive_goodbye(&mut self, link: LinkId) {
        if let Some(player) = self.peers.record_goodbye(link) {
            self.membership.record_goodbye(player, self.replication.state());
        }
        self.close(link);
    }

    /// The host's pong is a sample of the game's clock. If one of the two clocks has stood still, the refusals end with
    /// another link, on which the clock is read anew.
    fn receive_pong(&mut self, link: LinkId, nonce: u32, game: GameTime) {
        if let Some(sent) = self.peers.receive_pong(self.now, link, nonce)
            && self.election.part() == Part::Guest(link)
            && self.clock.sample(sent, game, self.now).is_err()
        {
            self.refuse(link, RefusalReason::ClockJump);
        }
    }

    fn receive_claim(&mut self, link: LinkId, claim: Option<Claim>, via: Via) {
        if self.peers.record_claim(link, claim, self.identity.me) && self.is_host() {
            // It has ignored the reports that it got while it followed another host.
            self.send_presence(link);
        }
        self.elect(Input::Claim(link, claim, via));
    }
}

/// The handshake.
impl Session {
    fn receive_hello(&mut self, link: LinkId, hello: &Hello) {
        let (state, out) = (self.replication.state(), &mut self.outbox);
        if let Err(reason) = self.peers.receive_hello(link, hello, &self.identity, state, out) {
            self.refuse(link, reason);
        }
    }

    /// Establishes the link or refuses the peer, once both sides have proved themselves.
    pub(super) fn conclude_handshake(&mut self, link: LinkId) {
        let Some((hello, is_invited)) = self.peers.take_outcome(link) else { return };
        let arrival =
            self.with_membership(|it, facts, out| it.receive(link, &hello, is_invited, facts, out));
        let Some(Arrival { was_member, code, reception }) = arrival else {
            self.election.end_dial(link, DialEnd::MetRemoved);
            return self.refuse(link, RefusalReason::Removed);
        };
        let key = self.peers.establish(self.now, link, &hello, was_member, code);
        let Some((key, peer)) = key.zip(self.peers.get(link)) else { return };
        self.connections.establish(link, key);
        self.replication.add(self.now, link, peer);
        match reception {
            Reception::Outdated => self.refuse(link, RefusalReason::Outdated),
            Reception::Stranger => {
                self.election.end_dial(link, DialEnd::Refused(Ending::Uninvited));
                self.close(link);
            }
            Reception::Accepted { is_known } => {
                self.peers.doubt_links_with(hello.replica().player);
                let stays = self.keep_one_link(link);
                self.elect(Input::Claim(link, hello.claim, Via::Hello));
                match self.election.part() {
                    Part::Host => self.admit(link, &hello, was_member),
                    Part::Guest(_) | Part::Neither => {
                        self.elect(Input::Met { link, stays, is_known });
                    }
                }
            }
        }
    }

    /// Closes the spare links to the player of this one. Returns whether this one stays.
    fn keep_one_link(&mut self, link: LinkId) -> bool {
        let (stays, spare) =
            self.peers.choose_link(link, self.identity.me.player, &self.connections);
        spare.into_iter().for_each(|link| self.close(link));
        stays
    }

    /// As the host: takes a guest in.
    fn admit(&mut self, link: LinkId, hello: &Hello, was_member: bool) {
        let is_new = !self.state().remembers(hello.replica().player);
        if self.enrol(link).is_none() {
            return;
        }
        if let Some(profile) = self.membership.welcome(hello, is_new) {
            self.merge(&profile, None);
        }
        if let Some(term) = hello.host_term() {
            let holds_pause = self.rounds.holds_pause(self.state());
            self.with_replication(|it, facts, _| {
                it.expect_news(link, term, was_member, holds_pause, facts);
            });
            self.elect(Input::Claim(link, hello.claim, Via::Admission));
        }
        self.update_presence();
        self.send_presence(link);
        self.replication.send_digest(self.now, link, &mut self.outbox);
        if Membership::closes_door(is_new, self.replication.state(), &mut self.outbox) {
            self.play(|it, facts, _| it.control(&Control::CloseDoor(true), facts));
        }
    }
}

/// The replicated state.
impl Session {
    /// Lets replication compare its state with a peer's. A state that starts over needs this player's profile again.
    fn compare(
        &mut self,
        act: impl FnOnce(&mut Replication, &replication::Facts, &mut Outbox) -> Option<StartedOver>,
    ) {
        if let Some(StartedOver) = self.with_replication(act) {
            self.merge(&self.membership.profile_delta(), None);
        }
    }

    fn answer(&mut self, link: LinkId, sections: &[Section], everything: bool) {
        let answer =
            self.with_replication(|it, facts, _| it.answer(link, sections, everything, facts));
        let Some(parts) = answer else { return self.close(link) };
        if let Err(reason) = self.peers.send_answer(self.now, link, parts, &mut self.outbox) {
            self.refuse(link, reason);
        }
    }

    fn receive_counts(
        &mut self,
        link: LinkId,
        stage: StageTag,
        proved: &[(LiveCount, [Element; 2])],
        unproved: &[LiveCount],
    ) {
        match self
            .with_replication(|it, facts, _| it.receive_counts(stage, proved, unproved, facts))
        {
            Ok(Some(mut delta)) => {
                self.receive_delta(link, &mut delta, Delivery::Live);
                self.replication.give_back(delta);
            }
            Ok(None) => {}
            Err(reason) => self.refuse(link, reason),
        }
    }

    fn receive_delta(&mut self, link: LinkId, delta: &mut Delta, delivery: Delivery) {
        let merged = match self.election.part().relation_to(link) {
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
        let is_incumbent = delivery == Delivery::CatchUp
            && self.with_election(|it, facts, _| it.is_incumbent_against(link, facts));
        let Screening { verdict, must_call_again } = self.with_replication(|it, facts, out| {
            it.screen(link, delta, (delivery, is_incumbent), facts, out)
        });
        let is_refuted = verdict == Ok(true) && self.merge(delta, Some(link));
        if must_call_again {
            self.call_again();
        }
        if verdict? {
            self.dismiss_removed(delta);
        }
        if is_refuted {
            self.peers.charge_false_proofs(self.now, link, delivery.is_asked())?;
        }
        Ok(())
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
        self.stop_if_removed();
        self.elect(Input::Merged(former));
        self.dismiss_removed(delta);
    }
}
