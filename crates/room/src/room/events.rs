//! Routes what an owner returns to the other owners and to the application.

use alloc::vec::Vec;

use seesaw_proof::key::{Signature, SignedBy, Statement};
use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::peer::{Message, Refusal};
use seesaw_protocol::term::{Claim, Term};

use super::Room;
use super::application::{Application, Change};
use crate::connections::CloseCause;
use crate::election::{self, Lost};
use crate::input::LinkId;
use crate::membership::{Membership, Turnover};
use crate::output::{Command, Event, RefusalReason};
use crate::state::RoomState;
use crate::status::Ending;

/// The result of [`Room::enrol`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Enrolment {
    NewMember,
    AlreadyMember,
    /// The peer was refused, or its link is gone.
    Refused,
}

/// The end of links.
impl Room {
    /// Returns the value of `result`. On an error, refuses the peer for that reason and returns `None`.
    pub(super) fn or_refuse<T>(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        result: Result<T, RefusalReason>,
    ) -> Option<T> {
        match result {
            Ok(value) => Some(value),
            Err(reason) => {
                self.refuse(app, link, reason);
                None
            }
        }
    }

    pub(super) fn close_because(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        cause: CloseCause,
    ) {
        self.connections.close(link, cause, &mut self.outbox);
        self.collect_lost(app);
    }

    /// Tells the peer why the link ends, and closes it.
    pub(super) fn dismiss(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        refusal: Refusal,
        cause: CloseCause,
    ) {
        self.outbox.send(link, Message::Refused(refusal));
        self.close_because(app, link, cause);
    }

    /// Closes all links with the players whom a delta has removed.
    pub(super) fn dismiss_removed(&mut self, app: &mut dyn Application, delta: &RoomDelta) {
        for link in self.peers.links_to_removed(&delta.removals) {
            self.dismiss(app, link, Refusal::Removed, CloseCause::Refused(RefusalReason::Removed));
        }
    }

    /// Removes closed links from the application and from `peers`, and queues them in `lost_links`.
    pub(super) fn collect_lost(&mut self, app: &mut dyn Application) {
        while let Some((link, failure, cause)) = self.connections.poll_closed() {
            self.link_log.closed(self.now, link, self.peers.name(link, app.state()), cause);
            let peer = self.peers.remove(link);
            self.lost_links.push_back(Lost { link, failure, peer });
            app.handle_change(self, Change::Unlinked(link));
        }
    }

    /// Tells the membership and the election that a link is gone.
    pub(super) fn route_lost(&mut self, app: &mut dyn Application, lost: Lost) {
        self.membership.record_lost_link(lost.peer, self.election.role());
        self.update_presence(app);
        self.elect(app, election::Input::Lost(lost));
    }

    pub(super) fn stop_if_removed(&mut self, app: &mut dyn Application) {
        if let Some(ending) = self.membership.ending(app.state()) {
            self.end(app, ending);
        }
    }

    /// Sends the pending changes and a goodbye on every link, and closes all links and sockets. `ending` is `None` if
    /// the page is closed or hidden, and may come back.
    pub(super) fn stop(&mut self, app: &mut dyn Application, ending: Option<Ending>) {
        match ending {
            // A removal can end a session twice within one input.
            _ if self.ending().is_some() => {}
            None => log::info!("closing all links: this page is leaving the room"),
            Some(ending @ Ending::Left) => log::info!("session ended: {ending}"),
            Some(ending) => log::warn!("session ended: {ending}"),
        }
        app.handle_change(self, Change::Stopping);
        // A goodbye alone could be that of a reload, after which the successor would hand a lobby back.
        let gives_up_lobby =
            ending == Some(Ending::Left) && self.role().is_host() && app.lobby().is_some();
        let successor = self.membership.presence().successor(self.identity.me.player);
        let successor_link = successor.and_then(|player| self.peers.with_player(player));
        for link in self.peers.links() {
            app.handle_change(self, Change::Leaving(link));
            app.handle_change(self, Change::Unlinked(link));
            if gives_up_lobby && Some(link) == successor_link {
                self.outbox.send(link, Message::HandOver);
            }
            self.outbox.send(link, Message::Bye);
        }
        self.peers.remove_all();
        self.connections.close_all(&mut self.outbox);
        self.election.stop(ending);
        // The player may come back, and nobody else may have its last changes.
        self.outbox.saving.save_at_once();
    }
}

/// The election.
impl Room {
    /// Gives the election an input, and carries out the events that it returns.
    pub(crate) fn elect(&mut self, app: &mut dyn Application, input: election::Input) {
        self.election.set_lobby(app.lobby());
        let conditions = app.conditions();
        let events = self.with_election(app.state(), &conditions, |election, context, out| {
            election.step(input, context, out)
        });
        for event in events {
            self.route_election(app, event);
        }
    }

    /// Carries out one event of the election.
    fn route_election(&mut self, app: &mut dyn Application, event: election::Event) {
        use election::Event as E;
        let now = self.now;
        let out = &mut self.outbox;
        match event {
            E::BecameHost(term) => self.begin_hosting(app, term),
            E::BecameGuest(link) => {
                // Synchronise with the new host's clock, starting with a ping at once.
                self.clock.resample();
                self.peers.probe(link);
                if let Some(host) = self.peers.get(link) {
                    self.membership.record_host(host.player(), app.state());
                }
                app.handle_change(self, Change::BecameGuest(link));
            }
            E::SteppedDown => {
                self.connections.set_hosting(now, false);
                app.handle_change(self, Change::SteppedDown);
            }
            E::Learned(claim) => self.raise_term(app, claim),
            E::Outbid(term) => {
                self.raise_term(app, Claim { term, signed_by: None });
                self.sign_own_claim(app.state());
            }
            E::HostChanged(host) => out.event(Event::HostChanged { host }),
            E::HostVanished(host) => self.membership.record_loss(host),
            E::WasRival(link) => app.handle_change(self, Change::GuestWasRival(link)),
            E::SendClaim(link) => self.send_claim(app.state(), link),
            E::Dial(address) => _ = self.connections.dial(now, address, app.state(), out),
            E::Search(address) => {
                if let Some(link) = self.connections.dial(now, address, app.state(), out) {
                    self.election.record_dial(link);
                }
            }
            E::Beacon(player) => self.connections.send_beacon(now, player),
            E::Echo => self.connections.send_echo(),
            E::Probe(link) => self.peers.probe(link),
            E::Close(link, cause) => self.close_because(app, link, cause),
            E::Dismiss(link) => self.dismiss(app, link, Refusal::NotHost, CloseCause::NotHost),
            E::Refuse(link) => self.refuse(app, link, RefusalReason::HostOnly),
            E::End(ending) => self.end(app, ending),
        }
    }

    /// Tells every owner and the application that this player hosts, and makes each peer its guest.
    fn begin_hosting(&mut self, app: &mut dyn Application, term: Term) {
        self.clock.restart_if_used_up(self.now);
        self.connections.set_hosting(self.now, true);
        let first_delta = self
            .with_membership(app, |membership, context, _| membership.begin_hosting(term, context));
        app.handle_change(self, Change::BecameHost(term));
        self.merge(app, &first_delta);
        self.sign_own_claim(app.state());

        let mut guests = Vec::new();
        for link in self.peers.links() {
            let enrolment = self.enrol(app, link);
            if enrolment != Enrolment::Refused {
                let was_member = enrolment == Enrolment::AlreadyMember;
                guests.push((link, was_member));
            }
        }

        // Send all claims before anything else. Relayed links share one socket, so a lost packet of one guest's state
        // would otherwise delay the claims to the remaining guests.
        for &(link, _) in &guests {
            self.send_claim(app.state(), link);
        }
        for (link, was_member) in guests {
            self.send_presence(app, link);
            app.handle_change(self, Change::GuestInherited { link, was_member });
        }
        self.update_presence(app);
    }

    /// Charges a claim to the rate limit on term numbers, and merges it.
    fn raise_term(&mut self, app: &mut dyn Application, claim: Claim) {
        // The election has already checked that the rise is within the limit, so the result is not needed.
        self.terms.try_accept(self.now, app.state().host_term(), claim.term.number);
        self.merge(app, &RoomDelta { claim: Some(claim), ..RoomDelta::default() });
    }

    /// Asks the shell to sign the highest term if it is unsigned. Only this player's own term can be unsigned.
    pub(super) fn sign_own_claim(&mut self, state: &RoomState) {
        if let Some(Claim { term, signed_by: None }) = state.claim() {
            self.outbox.command(Command::Sign { statement: term.statement() });
        }
    }

    /// Tells a peer the highest term that is known.
    fn send_claim(&mut self, state: &RoomState, link: LinkId) {
        if let Some(claim) = state.claim() {
            self.outbox.send(link, Message::Claim(claim));
        }
    }
}

/// The membership.
impl Room {
    /// As the host: makes a link's peer a member if it is not one yet, or refuses it.
    pub(super) fn enrol(&mut self, app: &mut dyn Application, link: LinkId) -> Enrolment {
        let decision = self.with_membership(app, |membership, context, _| {
            context.peers.get(link).map(|peer| membership.enrol(peer, context))
        });
        let Some(decision) = decision else { return Enrolment::Refused };
        match decision {
            Ok(Some(new_member)) => {
                self.merge(app, &new_member);
                app.handle_change(self, Change::Enrolled(link));
                Enrolment::NewMember
            }
            Ok(None) => Enrolment::AlreadyMember,
            Err(reason) => {
                self.refuse(app, link, reason);
                Enrolment::Refused
            }
        }
    }

    /// As the host: sends the presence to all peers if it has changed, unless the membership postpones that report.
    pub(super) fn update_presence(&mut self, app: &mut dyn Application) {
        let turnover = self.with_membership(app, Membership::refresh_presence);
        let Some(Turnover { came, left }) = turnover else { return };
        app.handle_change(self, Change::Presence { came: &came, left: &left });
        if !self.membership.presence().is_report_postponed() {
            self.send_presence_to_all(app);
        }
    }

    /// As the host: sends a postponed report of the presence to all peers, if it is due.
    pub(super) fn send_postponed_presence(&mut self, app: &mut dyn Application) {
        let role = self.role();
        let is_due = self.membership.poll_postponed_report(self.now, role, &mut self.outbox);
        if is_due {
            // The application already knows who came and left, but may have held their entries back.
            app.handle_change(self, Change::Presence { came: &[], left: &[] });
            self.send_presence_to_all(app);
        }
    }

    /// Passes a signature from the shell to whatever waits for it: a handshake, this player's claim, the membership, or
    /// else the application.
    pub(super) fn handle_signed(
        &mut self,
        app: &mut dyn Application,
        statement: Statement,
        signature: Signature,
    ) {
        let proved_link =
            self.peers.send_proof(statement, signature, self.membership.codes(), &mut self.outbox);
        if let Some(link) = proved_link {
            self.conclude_handshake(app, link);
            return;
        }

        // Messages in the outbox may wait for this signature. The state needs it too, so don't return yet.
        let signed_by = SignedBy { key: self.identity.key, signature };
        self.outbox.apply_signature(statement, signed_by);

        if let Some(term) = app.state().host_term()
            && term.statement() == statement
        {
            let claim = Some(Claim { term, signed_by: Some(signed_by) });
            self.merge(app, &RoomDelta { claim, ..RoomDelta::default() });
            return;
        }

        let signed_delta = self.with_membership(app, |membership, context, _| {
            membership.apply_signature(statement, signed_by, context)
        });
        if let Some(delta) = signed_delta {
            self.merge(app, &delta);
            self.dismiss_removed(app, &delta);
        } else {
            app.handle_change(self, Change::Signed(statement, signed_by));
        }
    }
}
