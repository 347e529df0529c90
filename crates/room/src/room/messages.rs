//! Routes each message of a peer to the owner that handles it, or to the application. Whoever refuses a message returns
//! the reason, and the functions here pass it up to the place where the message was read.

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::peer::{Channel, Hello, Message, Present};
use seesaw_protocol::term::Claim;
use seesaw_protocol::time::RoomTime;

use super::Room;
use super::application::{Application, Change};
use super::events::Enrolment;
use crate::clock::ClockJump;
use crate::connections::CloseCause;
use crate::election::{Input, Via};
use crate::input::LinkId;
use crate::limits;
use crate::membership::{Decision, OwnRemoval, Turnover};
use crate::output::RefusalReason;
use crate::role::Role;
use crate::status::Ending;

/// `Err` has the reason for which a message is refused.
type RoutingResult = Result<(), RefusalReason>;

/// From a link to a message.
impl Room {
    /// Starts the handshake on a link whose channels have opened, and reads the messages that arrived before that.
    pub(super) fn handle_link_up(&mut self, app: &mut dyn Application, link: LinkId) {
        let Some(mut binding) = self.connections.open(link) else { return };
        if let Some(secret) = &self.identity.link_secret {
            binding = binding.with_secret(secret);
        }

        let has_guests =
            self.role().is_host() && self.peers.has_any_besides(self.identity.me.player);
        let hello = self.membership.hello(link, &self.identity, app.state().claim(), has_guests);
        let early_messages =
            self.peers.start_handshake(self.now, link, binding, hello, &mut self.outbox);
        for bytes in early_messages {
            self.read(app, link, Channel::Control, &bytes);
        }
    }

    /// Records the loss of a link. If one of its messages is being verified, `handle_verified` does so later.
    pub(super) fn handle_link_down(&mut self, link: LinkId) {
        let is_deferred = self.peers.defer_loss(link);
        if !is_deferred {
            self.connections.lose(link, CloseCause::Down);
        }
    }

    /// Reads a peer's message, unless it exceeds the link's rate limit.
    pub(super) fn handle_received(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        channel: Channel,
        bytes: &[u8],
    ) {
        match self.peers.charge_message(self.now, link, &self.connections) {
            Ok(()) => self.read(app, link, channel, bytes),
            Err(reason) => self.refuse(app, link, reason),
        }
    }

    /// Handles the message whose signatures the shell has verified, and then everything that was queued behind it.
    pub(super) fn handle_verified(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        are_valid: bool,
    ) {
        let verified = match self.peers.end_verification(link, are_valid) {
            Ok(Some(verified)) => verified,
            // The link was closed in the meantime.
            Ok(None) => return,
            Err(reason) => {
                self.refuse(app, link, reason);
                return;
            }
        };

        let is_link_down = verified.is_link_down();
        let (mut message, queued) = verified.into_messages();
        self.dispatch(app, link, Channel::Control, &mut message);
        for bytes in &queued {
            self.read(app, link, Channel::Control, bytes);
        }
        if is_link_down {
            self.handle_link_down(link);
        }
    }

    /// Decodes and checks a peer's bytes, and routes what they contain.
    fn read(&mut self, app: &mut dyn Application, link: LinkId, channel: Channel, bytes: &[u8]) {
        match self.peers.read(self.now, link, channel, bytes) {
            // Most messages are data, which has no signatures.
            Ok(Some(ref mut data @ Message::Data(_))) => self.dispatch(app, link, channel, data),
            Ok(Some(message)) => match self.verify(app, link, message) {
                Ok(Some(ref mut message)) => self.dispatch(app, link, channel, message),
                // `handle_verified` goes on with the message.
                Ok(None) => {}
                Err(reason) => self.refuse(app, link, reason),
            },
            // The message has to wait, or was dropped.
            Ok(None) => {}
            Err(reason) => self.refuse(app, link, reason),
        }
    }

    /// Asks the shell to verify the room's and the application's signatures in a message. Returns the message at once
    /// if it has none.
    fn verify(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        message: Message,
    ) -> Result<Option<Message>, RefusalReason> {
        let mut checks = self.peers.checks(link, &message, self.identity.room, app.state())?;
        if let Message::Delta(_, data) = &message {
            app.read_entries(link, data, &mut checks)?;
        }
        let guests = self.membership.presence().guests(self.role());
        self.peers.verify(self.now, link, message, checks, guests, &mut self.outbox)
    }

    /// Handles a message whose signatures are valid. Ignores it if the sender's role does not allow such a message.
    fn dispatch(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        channel: Channel,
        message: &mut Message,
    ) {
        // A peer may send this player's removal just before it refuses the link. Handle that delta before `confirm`,
        // which would record that the peer has accepted the link. The refusal could then no longer end this session.
        if let Message::Delta(delta, _) = message {
            let own_removal = self.with_membership(app, |membership, context, _| {
                membership.own_removal(link, delta, context)
            });
            match own_removal {
                Some(OwnRemoval::Believed) => {
                    self.end(app, Ending::Removed);
                    return;
                }
                Some(OwnRemoval::Ignored) => return,
                None => {}
            }
        }

        let is_newly_confirmed = self.peers.confirm(link, message);
        if is_newly_confirmed {
            // Both sides know this link now, so a redundant link to the same player can be closed.
            self.keep_one_link(app, link);
        }

        if !self.role().relation_to(link).may_send(message) {
            return;
        }
        if let Err(reason) = self.route_message(app, link, channel, message) {
            self.refuse(app, link, reason);
        }
    }

    /// Passes a message to the owner that handles it, or to the application. Digests and presence reports go to both.
    fn route_message(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        channel: Channel,
        message: &mut Message,
    ) -> RoutingResult {
        let out = &mut self.outbox;
        match *message {
            Message::Hello(ref hello) => {
                let last_incarnation = app.last_incarnation(hello.replica().player);
                self.peers.receive_hello(link, hello, &self.identity, last_incarnation, out)?;
            }
            Message::Proof { invitation, .. } => {
                let code = self.membership.codes().present();
                self.peers.receive_proof(link, invitation, code, self.role().is_host());
                self.conclude_handshake(app, link);
            }
            Message::Refused(refusal) => self.elect(app, Input::Refused(link, refusal)),
            Message::Bye => self.receive_goodbye(app, link),
            Message::Ping { nonce, round_trip_ms } => {
                self.peers.receive_ping(self.now, link, round_trip_ms, self.election.role());
                out.send_live(link, &Message::Pong { nonce, now: self.clock.shared(self.now) });
            }
            Message::Pong { nonce, now } => self.receive_pong(link, nonce, now)?,
            Message::Claim(claim) => self.receive_claim(app, link, Some(claim), Via::Claim),
            Message::Suspect(term) => self.elect(app, Input::Suspect(link, term)),
            Message::HandOver => self.elect(app, Input::AskedToHost),
            Message::Digest(claim) => {
                self.receive_claim(app, link, claim, Via::Digest);
                app.receive(self, link, channel, message)?;
            }
            Message::Presence(ref mut players) => {
                self.receive_presence(app, players);
                app.receive(self, link, channel, message)?;
            }
            Message::Delta(..) | Message::Data(_) => app.receive(self, link, channel, message)?,
            Message::Unknown => {}
        }
        Ok(())
    }

    /// As a guest: takes over the host's list of the connected players, which is cut to the length that an honest
    /// host's can have.
    pub fn receive_presence(&mut self, app: &mut dyn Application, players: &mut Vec<Present>) {
        players.truncate(limits::LINKS);
        let Turnover { came, left } = self.with_membership(app, |membership, context, out| {
            membership.receive_report(players, context, out)
        });
        app.handle_change(self, Change::Presence { came: &came, left: &left });
    }

    fn receive_goodbye(&mut self, app: &mut dyn Application, link: LinkId) {
        if let Some(player) = self.peers.record_goodbye(link) {
            self.membership.record_goodbye(player, app.state());
        }
        self.close_because(app, link, CloseCause::Goodbye);
    }

    /// Uses the host's pong as a sample of the room's clock. If either clock has jumped, samples are refused until
    /// the link is closed; the next link then synchronises the clock afresh.
    fn receive_pong(&mut self, link: LinkId, nonce: u32, time: RoomTime) -> RoutingResult {
        let Some(sent) = self.peers.receive_pong(self.now, link, nonce, self.role()) else {
            return Ok(());
        };
        self.clock.sample(sent, time, self.now).map_err(|ClockJump| RefusalReason::ClockJump)
    }

    /// Records the highest term that a peer knows, and lets the election judge it.
    fn receive_claim(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        claim: Option<Claim>,
        via: Via,
    ) {
        let is_new_follower = self.peers.record_claim(link, claim, self.identity.me, self.role());
        if let Some(peer) = self.peers.get(link)
            && self.role().is_host()
            && peer.follows(self.identity.me)
        {
            self.membership.record_follower(peer.player(), &mut self.outbox);
        }
        if is_new_follower {
            // The peer ignored our presence reports while it followed another host.
            self.send_presence(app, link);
        }
        self.elect(app, Input::Claim(link, claim, via));
    }
}

/// The handshake.
impl Room {
    /// Establishes the link or refuses the peer, once both sides have proved themselves.
    pub(super) fn conclude_handshake(&mut self, app: &mut dyn Application, link: LinkId) {
        let Some((hello, is_invited)) = self.peers.take_handshake_outcome(link) else { return };
        let arrival = self.with_membership(app, |membership, context, out| {
            membership.judge_arrival(link, &hello, is_invited, context, out)
        });
        let Some(arrival) = self.or_refuse(app, link, arrival) else { return };

        let restart_key =
            self.peers.establish(self.now, link, &hello, arrival.was_member, arrival.code);
        let Some(restart_key) = restart_key else { return };
        self.connections.establish(link, restart_key);
        let name = self.peers.name(link, app.state());
        self.link_log.opened(self.now, link, name, self.peers.is_relayed(link));
        app.handle_change(self, Change::Linked(link));

        match arrival.decision {
            Decision::Stranger => self.elect(app, Input::MetStranger(link)),
            Decision::Accepted { is_known } => {
                self.membership.record_return(hello.replica().player);
                self.peers.unconfirm_links_to(hello.replica().player);
                let is_chosen_link = self.keep_one_link(app, link);
                // The peer's term is judged first, because it may change this player's role.
                self.elect(app, Input::Claim(link, hello.claim, Via::Hello));
                match self.role() {
                    Role::Host => self.admit_guest(app, link, &hello, arrival.was_member),
                    Role::Guest(_) | Role::Neither => {
                        self.elect(app, Input::Met { link, is_chosen_link, is_known });
                    }
                }
            }
        }
    }

    /// Closes redundant links to the player at the other end of `link`. Returns whether `link` is the one to keep.
    fn keep_one_link(&mut self, app: &mut dyn Application, link: LinkId) -> bool {
        let (is_chosen_link, spare) =
            self.peers.choose_link(link, self.identity.me.player, &self.connections);
        for spare_link in spare {
            self.close_because(app, spare_link, CloseCause::Duplicate);
        }
        is_chosen_link
    }

    /// As the host: makes the peer of a new link a guest, or refuses it if it can't be a member.
    fn admit_guest(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        hello: &Hello,
        was_member: bool,
    ) {
        let enrolment = self.enrol(app, link);
        if enrolment == Enrolment::Refused {
            return;
        }

        // A hello does not wait for the signature of its profile, and an unsigned profile can't be passed on.
        if hello.profile.signed_by.is_some() {
            let profiles = [(hello.replica().player, hello.profile.clone())].into();
            self.merge(app, &RoomDelta { profiles, ..RoomDelta::default() });
        }
        // If the guest knows a higher term, this host outbids it.
        self.elect(app, Input::Claim(link, hello.claim, Via::Admission));
        self.update_presence(app);
        self.send_presence(app, link);
        app.handle_change(self, Change::GuestArrived { link, was_member });
    }
}
