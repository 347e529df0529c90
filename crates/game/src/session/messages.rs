//! Routes each message of a peer to the owner that handles it. An owner that refuses a message returns the reason, and
//! the functions here pass it up to the place where the message was read.

use proof::chain::Element;
use protocol::delta::{Delta, LiveCount, Section};
use protocol::extension::{Feature, Notice};
use protocol::peer::{Channel, Hello, Message};
use protocol::stage::{Claim, StageTag};
use protocol::time::GameTime;
use protocol::wire::Decoded;

use super::Session;
use super::election::{Input, Via};
use super::membership::{Arrival, Membership, OwnRemoval, Reception};
use super::outbox::Outbox;
use super::part::{Part, Relation};
use super::peers;
use super::replication::{self, Origin, Replication, StartedOver};
use crate::clock::ClockJump;
use crate::guard::Delivery;
use crate::input::LinkId;
use crate::output::RefusalReason;
use crate::snapshot::Ending;

/// `Err` has the reason for which an owner refuses a message.
type Routed = Result<(), RefusalReason>;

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
        match self.peers.admit(self.now, link, &self.connections) {
            Ok(()) => self.read(link, channel, bytes),
            Err(reason) => self.refuse(link, reason),
        }
    }

    pub(super) fn handle_verified(&mut self, link: LinkId, are_valid: bool) {
        let verified = self.peers.end_verification(link, are_valid);
        let Some(unverified) = self.or_refuse(link, verified).flatten() else { return };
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
            host_link: self.election.part().host_link(),
        };
        let read = self.peers.read(link, channel, bytes, &facts, &mut self.outbox);
        match self.or_refuse(link, read).flatten() {
            Some(Decoded::Message(message)) => self.dispatch(link, message),
            Some(Decoded::Notices(notices)) => {
                notices.into_iter().for_each(|it| self.route_notice(link, it));
            }
            None => {}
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
        if self.election.part().relation_to(link).may_send(&message)
            && let Err(reason) = self.route_message(link, message)
        {
            self.refuse(link, reason);
        }
    }

    fn route_message(&mut self, link: LinkId, message: Message) -> Routed {
        let (state, out) = (self.replication.state(), &mut self.outbox);
        match message {
            Message::Hello(hello) => {
                self.peers.receive_hello(link, &hello, &self.identity, state, out)?;
            }
            Message::Proof { invitation, .. } => {
                let code = self.membership.codes().present();
                self.peers.receive_proof(link, invitation, code, self.is_host());
                self.conclude_handshake(link);
            }
            Message::Refused(refusal) => self.elect(Input::Refused(link, refusal)),
            Message::Bye => self.receive_goodbye(link),
            Message::Ping { nonce, round_trip_ms } => {
                self.peers.answer_ping(link, nonce, round_trip_ms, self.clock.game(self.now), out);
            }
            Message::Pong { nonce, now } => self.receive_pong(link, nonce, now)?,
            Message::Claim(claim) => self.receive_claim(link, Some(claim), Via::Claim),
            Message::Suspect(term) => self.elect(Input::Suspect(link, term)),
            Message::HandOver => self.elect(Input::Asked),
            Message::Delta(mut delta) => {
                self.receive_delta(Origin::unasked(link, Delivery::Control), &mut delta)?;
            }
            Message::Counts { stage, counts } => self.receive_counts(link, stage, &counts, &[])?,
            Message::Broadcast { stage, proved, unproved } => {
                self.receive_counts(link, stage, &proved, &unproved)?;
            }
            Message::Checksum(checksum) => {
                self.compare(|it, facts, out| it.receive_checksum(link, checksum, facts, out));
            }
            Message::Digest(digest) => {
                self.receive_claim(link, digest.claim, Via::Digest);
                self.compare(|it, facts, out| it.receive_digest(link, &digest, facts, out));
            }
            Message::Pull { sections, everything } => self.answer(link, &sections, everything)?,
            Message::Push { mut delta, last } => {
                let is_incumbent =
                    self.with_election(|it, facts, _| it.is_incumbent_against(link, facts));
                let origin = self.with_replication(|it, facts, _| {
                    it.receive_push(link, last, is_incumbent, facts)
                })?;
                self.receive_delta(origin, &mut delta)?;
            }
            Message::Presence { pause, players } => {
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
            // It is decoded as notices.
            Message::SealHash { .. } => {}
        }
        Ok(())
    }

    /// A notice from a peer in another relation is ignored, as [a message is](Relation::may_send).
    fn route_notice(&mut self, link: LinkId, notice: Notice) {
        match (notice, self.election.part().relation_to(link)) {
            (Notice::Understands(feature), _) => {
                let is_news = self.peers.record_feature(link, feature);
                self.replication.record_feature(link, feature);
                if is_news && self.is_host() {
                    self.send_declaration(link);
                }
            }
            (Notice::CountClosed { round, hash }, Relation::Guest)
            | (Notice::Reveal { round, hash }, Relation::Host) => {
                self.with_rounds(|it, facts, _| it.receive_seal_hash(link, round, hash, facts));
            }
            (Notice::FinalScores { hash, .. }, Relation::Host) => {
                self.rounds.finality_mut().record_declaration(hash);
            }
            (Notice::CompleteCounts(counts), Relation::Host) => {
                self.rounds.finality_mut().record_complete(counts);
            }
            _ => {}
        }
    }

    fn receive_goodbye(&mut self, link: LinkId) {
        if let Some(player) = self.peers.record_goodbye(link) {
            self.membership.record_goodbye(player, self.replication.state());
        }
        self.close(link);
    }

    /// Uses the host's pong as a sample of the game's clock. If either clock has jumped, samples are refused until
    /// the link is closed; the next link then synchronises the clock afresh.
    fn receive_pong(&mut self, link: LinkId, nonce: u32, game: GameTime) -> Routed {
        let Some(sent) = self.peers.receive_pong(self.now, link, nonce, self.election.part())
        else {
            return Ok(());
        };
        self.clock.sample(sent, game, self.now).map_err(|ClockJump| RefusalReason::ClockJump)
    }

    fn receive_claim(&mut self, link: LinkId, claim: Option<Claim>, via: Via) {
        if self.peers.record_claim(link, claim, self.identity.me, self.election.part()) {
            // The peer ignored our presence reports while it followed another host.
            self.send_presence(link);
        }
        self.elect(Input::Claim(link, claim, via));
    }
}

/// The handshake.
impl Session {
    /// Establishes the link or refuses the peer, once both sides have proved themselves.
    pub(super) fn conclude_handshake(&mut self, link: LinkId) {
        let Some((hello, is_invited)) = self.peers.take_outcome(link) else { return };
        let arrival =
            self.with_membership(|it, facts, out| it.receive(link, &hello, is_invited, facts, out));
        let Some(arrival) = self.or_refuse(link, arrival) else { return };
        let key = self.peers.establish(self.now, link, &hello, arrival.was_member, arrival.code);
        let Some((key, peer)) = key.zip(self.peers.get(link)) else { return };
        self.connections.establish(link, key);
        self.replication.add(self.now, link, peer);
        match arrival.reception {
            Reception::Refused(reason) => self.refuse(link, reason),
            Reception::Stranger => self.elect(Input::MetStranger(link)),
            Reception::Accepted { is_known } => {
                self.peers.doubt_links_with(hello.replica().player);
                let stays = self.keep_one_link(link);
                self.elect(Input::Claim(link, hello.claim, Via::Hello));
                match self.election.part() {
                    Part::Host => self.admit(link, &hello, arrival),
                    Part::Guest(_) | Part::Neither => {
                        self.elect(Input::Met { link, stays, is_known });
                    }
                }
            }
        }
        // Not earlier: a peer may take any message but a refusal as the sign that it was accepted.
        for &feature in Feature::ANNOUNCED {
            self.peers.notify(link, &Notice::Understands(feature), &mut self.outbox);
        }
    }

    /// Closes redundant links to the player at the other end of `link`. Returns whether `link` is the one to keep.
    fn keep_one_link(&mut self, link: LinkId) -> bool {
        let (stays, spare) =
            self.peers.choose_link(link, self.identity.me.player, &self.connections);
        spare.into_iter().for_each(|link| self.close(link));
        stays
    }

    /// As the host: takes a guest in.
    fn admit(&mut self, link: LinkId, hello: &Hello, Arrival { is_new, was_member, .. }: Arrival) {
        if self.enrol(link).is_none() {
            return;
        }
        if let Some(profile) = self.membership.welcome(hello, is_new) {
            self.merge(&profile, None);
        }
        let holds_pause = self.rounds.holds_pause(self.state());
        self.with_replication(|it, facts, _| {
            it.expect_news(link, hello.host_term(), was_member, holds_pause, facts);
        });
        self.elect(Input::Claim(link, hello.claim, Via::Admission));
        self.update_presence();
        self.send_presence(link);
        self.replication.send_digest(self.now, link, &mut self.outbox);
        if let Some(control) =
            Membership::close_if_crowded(is_new, self.replication.state(), &mut self.outbox)
        {
            self.handle_control(control);
        }
    }
}

/// The replicated state.
impl Session {
    /// Runs a comparison with a peer's state. If our state starts over, merges this player's profile again.
    fn compare(
        &mut self,
        act: impl FnOnce(&mut Replication, &replication::Facts, &mut Outbox) -> Option<StartedOver>,
    ) {
        if let Some(StartedOver) = self.with_replication(act) {
            self.merge(&self.membership.profile_delta(), None);
        }
    }

    fn answer(&mut self, link: LinkId, sections: &[Section], everything: bool) -> Routed {
        match self.with_replication(|it, facts, _| it.answer(link, sections, everything, facts)) {
            Some(parts) => self.peers.send_answer(self.now, link, parts, &mut self.outbox)?,
            None => self.close(link),
        }
        Ok(())
    }

    fn receive_counts(
        &mut self,
        link: LinkId,
        stage: StageTag,
        proved: &[(LiveCount, [Element; 2])],
        unproved: &[LiveCount],
    ) -> Routed {
        let delta = self
            .with_replication(|it, facts, _| it.receive_counts(stage, proved, unproved, facts))?;
        let Some(mut delta) = delta else { return Ok(()) };
        let routed = self.receive_delta(Origin::unasked(link, Delivery::Live), &mut delta);
        self.replication.give_back(delta);
        routed
    }

    fn receive_delta(&mut self, origin: Origin, delta: &mut Delta) -> Routed {
        let (Origin { link, delivery, .. }, part) = (origin, self.election.part());
        let is_refuted = match part.relation_to(link) {
            Relation::Host => self.merge_from_host(link, delta),
            Relation::Guest => self.merge_from_guest(origin, delta)?,
            // This is a standby link, or the host is changing. Anti-entropy with the host brings the entries.
            Relation::Other => return Ok(()),
        };
        self.dismiss_removed(delta);
        if is_refuted {
            self.peers.charge_false_proofs(self.now, link, delivery.is_asked(), part)?;
        }
        Ok(())
    }

    /// As the host: merges the entries that the guest may write. Returns whether any had a false proof.
    fn merge_from_guest(
        &mut self,
        origin: Origin,
        delta: &mut Delta,
    ) -> Result<bool, RefusalReason> {
        let must_call_again =
            self.with_replication(|it, facts, out| it.screen_guests(origin, delta, facts, out))?;
        let is_refuted = self.merge_received(origin.link, delta);
        if must_call_again {
            self.call_again();
        }
        Ok(is_refuted)
    }

    /// As a guest: merges every entry of the host that can be true. Returns whether any had a false proof.
    fn merge_from_host(&mut self, link: LinkId, delta: &mut Delta) -> bool {
        let former = self.state().host_term();
        self.with_replication(|it, facts, out| it.screen_hosts(link, delta, facts, out));
        let is_refuted = self.merge_received(link, delta);
        self.stop_if_removed();
        self.elect(Input::Merged(former));
        if delta.stage.is_some() {
            // A digest may follow within this input. An answer without the hidden presses would pass for complete.
            self.reveal(self.state().round_span().map(|span| span.round));
        }
        is_refuted
    }

    fn merge_received(&mut self, link: LinkId, delta: &Delta) -> bool {
        let is_refuted = self.merge(delta, Some(link));
        if let Some(profile) = self.membership.profile_to_restore(delta) {
            self.set_profile(profile);
        }
        is_refuted
    }
}
