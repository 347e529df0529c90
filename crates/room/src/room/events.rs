//! Routes what an owner returns to the other owners and to the application.

use alloc::vec::Vec;

use proof::key::{Signature, SignedBy, Statement};
use protocol::delta::Delta;
use protocol::peer::{Message, Refusal};
use protocol::stage::{Claim, Term};

use super::Room;
use super::application::{Application, Change};
use crate::election::{self, Lost};
use crate::input::LinkId;
use crate::membership::{Membership, Turnover};
use crate::output::{Command, Event, RefusalReason};
use crate::state::RoomState;
use crate::status::Ending;

/// The end of links.
impl Room {
    /// Returns the value of `answer`. On an error, refuses the peer for that reason and returns `None`.
    pub(super) fn or_refuse<T>(
        &mut self,
        app: &mut dyn Application,
        link: LinkId,
        answer: Result<T, RefusalReason>,
    ) -> Option<T> {
        answer.map_err(|reason| self.refuse(app, link, reason)).ok()
    }

    /// Tells the peer why the link ends, and closes it.
    pub(super) fn dismiss(&mut self, app: &mut dyn Application, link: LinkId, refusal: Refusal) {
        self.outbox.send(link, Message::Refused(refusal));
        self.close(app, link);
    }

    /// Closes all links with the players whom a delta has removed.
    pub(super) fn dismiss_removed(&mut self, app: &mut dyn Application, delta: &Delta) {
        for link in self.peers.removed_by(&delta.removals) {
            self.dismiss(app, link, Refusal::Removed);
        }
    }

    /// As the host: tells the guests to update that lack a feature which the application requires.
    pub(super) fn refuse_outdated(&mut self, app: &mut dyn Application) {
        if self.role().is_host()
            && let Some(feature) = app.conditions().required_feature
        {
            for link in self.peers.find_all(&|peer| !peer.understands(feature)) {
                self.refuse(app, link, RefusalReason::Outdated);
            }
        }
    }

    /// Removes closed links from the application and from `peers`, and queues them in `lost`.
    pub(super) fn collect_lost(&mut self, app: &mut dyn Application) {
        while let Some((link, failure)) = self.connections.poll_closed() {
            self.lost.push_back(Lost { link, failure, peer: self.peers.remove(link) });
            app.handle_change(self, Change::Unlinked(link));
        }
    }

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
        app.handle_change(self, Change::Stopping);
        for link in self.peers.links() {
            app.handle_change(self, Change::Leaving(link));
            app.handle_change(self, Change::Unlinked(link));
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
    pub(crate) fn elect(&mut self, app: &mut dyn Application, input: election::Input) {
        let conditions = app.conditions();
        for event in self.with_election(app.state(), &conditions, |it, context, out| {
            it.step(input, context, out)
        }) {
            self.route_election(app, event);
        }
    }

    fn route_election(&mut self, app: &mut dyn Application, event: election::Event) {
        use election::Event as E;
        let now = self.now;
        let out = &mut self.outbox;
        match event {
            E::BecameHost(term) => self.begin_hosting(app, term),
            E::BecameGuest(link) => {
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
            E::Tell(link) => self.send_claim(app.state(), link),
            E::Dial(address) => _ = self.connections.dial(now, address, app.state(), out),
            E::Search(address) => {
                if let Some(link) = self.connections.dial(now, address, app.state(), out) {
                    self.election.record_dial(link);
                }
            }
            E::Beacon(player) => self.connections.send_beacon(now, player),
            E::Echo => self.connections.send_echo(),
            E::Probe(link) => self.peers.probe(link),
            E::Close(link) => self.close(app, link),
            E::Dismiss(link) => self.dismiss(app, link, Refusal::NotHost),
            E::Refuse(link) => self.refuse(app, link, RefusalReason::HostOnly),
            E::End(ending) => self.end(app, ending),
        }
    }

    /// Tells every owner and the application that this player hosts, and makes each peer its guest.
    fn begin_hosting(&mut self, app: &mut dyn Application, term: Term) {
        self.clock.restart_if_used_up(self.now);
        self.connections.set_hosting(self.now, true);
        let first = self.with_membership(app, |it, context, _| it.begin_hosting(term, context));
        app.handle_change(self, Change::BecameHost(term));
        self.merge(app, &first);
        self.sign_own_claim(app.state());
        let links = self.peers.links().into_iter();
        let guests: Vec<_> =
            links.filter_map(|link| Some((link, self.enrol(app, link)?))).collect();
        // On the relay all links share one socket, and a lost packet holds back what follows. So the claims go first.
        guests.iter().for_each(|&(link, _)| self.send_claim(app.state(), link));
        for (link, was_member) in guests {
            self.send_presence(app, link);
            app.handle_change(self, Change::GuestInherited { link, was_member });
        }
        self.update_presence(app);
    }

    /// Charges a claim to the rate limit on term numbers, and merges it.
    fn raise_term(&mut self, app: &mut dyn Application, claim: Claim) {
        self.terms.take(self.now, app.state().host_term(), claim.term.number);
        self.merge(app, &Delta { claim: Some(claim), ..Delta::default() });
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
    /// As the host: makes a link's peer a member. Returns whether it already was one, or `None` if it is refused.
    pub(super) fn enrol(&mut self, app: &mut dyn Application, link: LinkId) -> Option<bool> {
        let entry = self.with_membership(app, |it, context, _| {
            Some(it.enrol(context.peers.get(link)?, context))
        })?;
        let entry = self.or_refuse(app, link, entry)?;
        if let Some(delta) = &entry {
            self.merge(app, delta);
            app.handle_change(self, Change::Enrolled(link));
        }
        Some(entry.is_none())
    }

    /// As the host: sends the presence to all peers, if it has changed.
    pub(super) fn update_presence(&mut self, app: &mut dyn Application) {
        if let Some(Turnover { came, left }) = self.with_membership(app, Membership::count_presence)
        {
            app.handle_change(self, Change::Presence { came: &came, left: &left });
            self.send_presence_to_all(app);
        }
    }

    /// Hands a signature of this player to whoever waits for it.
    pub(super) fn handle_signed(
        &mut self,
        app: &mut dyn Application,
        statement: Statement,
        signature: Signature,
    ) {
        if let Some(link) =
            self.peers.prove(statement, signature, self.membership.codes(), &mut self.outbox)
        {
            return self.conclude_handshake(app, link);
        }
        let signed_by = SignedBy { key: self.identity.key, signature };
        self.outbox.sign(statement, signed_by);
        if let Some(term) = app.state().host_term().filter(|term| term.statement() == statement) {
            let claim = Some(Claim { term, signed_by: Some(signed_by) });
            self.merge(app, &Delta { claim, ..Delta::default() });
        } else if let Some(delta) =
            self.with_membership(app, |it, context, _| it.sign(statement, signed_by, context))
        {
            self.merge(app, &delta);
            self.dismiss_removed(app, &delta);
        } else {
            app.handle_change(self, Change::Signed(statement, signed_by));
        }
    }
}
