//! Routes what an owner returns to the other owners.

use alloc::vec::Vec;

use proof::key::{Signature, SignedBy, Statement};
use protocol::delta::{Delta, Profile};
use protocol::peer::{Message, Refusal};
use protocol::stage::{Claim, RoundId, Term};

use super::Session;
use super::election::{self, Lost};
use super::membership::{self, Membership};
use super::outbox::Outbox;
use super::replication::{self, Replication};
use super::rounds::{self, Rounds};
use crate::input::LinkId;
use crate::output::{Event, RefusalReason};
use crate::snapshot::Ending;

/// The end of links.
impl Session {
    /// Refuses a message of a peer, which may end its link.
    pub(super) fn refuse(&mut self, link: LinkId, reason: RefusalReason) {
        self.election.record_own_refusal(link, reason);
        if let Some(refusal) = self.peers.refuse(link, reason, &mut self.outbox) {
            self.dismiss(link, refusal);
        }
    }

    /// Returns the value of `answer`. On an error, refuses the peer for that reason and returns `None`.
    pub(super) fn or_refuse<T>(
        &mut self,
        link: LinkId,
        answer: Result<T, RefusalReason>,
    ) -> Option<T> {
        answer.map_err(|reason| self.refuse(link, reason)).ok()
    }

    /// Tells the peer why the link ends, and closes it.
    fn dismiss(&mut self, link: LinkId, refusal: Refusal) {
        self.outbox.send(link, Message::Refused(refusal));
        self.close(link);
    }

    /// Closes all links with the players whom a delta has removed.
    pub(super) fn dismiss_removed(&mut self, delta: &Delta) {
        for link in self.peers.removed_by(&delta.removals) {
            self.dismiss(link, Refusal::Removed);
        }
    }

    /// Tells the guests that can't play this host's match to update.
    pub(super) fn refuse_outdated(&mut self) {
        for link in membership::outdated_guests(&self.membership_facts(self.now)) {
            self.refuse(link, RefusalReason::Outdated);
        }
    }

    /// Closes a link. What follows from that waits for [`settle`](Self::settle).
    pub(super) fn close(&mut self, link: LinkId) {
        self.connections.close(link, &mut self.outbox);
        self.collect_lost();
    }

    /// Removes closed links from `replication` and `peers`, and queues them in `lost`.
    pub(super) fn collect_lost(&mut self) {
        while let Some((link, failure)) = self.connections.poll_closed() {
            self.replication.remove(link);
            self.lost.push_back(Lost { link, failure, peer: self.peers.remove(link) });
        }
    }

    pub(super) fn route_lost(&mut self, lost: Lost) {
        self.membership.record_lost_link(lost.peer, self.election.part());
        self.update_presence();
        self.elect(election::Input::Lost(lost));
    }

    pub(super) fn stop_if_removed(&mut self) {
        if let Some(ending) = self.membership.ending(self.state()) {
            self.stop(Some(ending));
        }
    }

    /// Sends the pending changes and a goodbye on every link, and closes all links and sockets. `ending` is `None` if
    /// the page is closed or hidden, and may come back.
    pub(super) fn stop(&mut self, ending: Option<Ending>) {
        self.reveal(None);
        for link in self.peers.links() {
            self.replication.flush_reliably(link, self.election.part(), &mut self.outbox);
            self.replication.remove(link);
            self.outbox.send(link, Message::Bye);
        }
        self.peers.remove_all();
        self.connections.close_all(&mut self.outbox);
        self.election.stop(ending);
        // The player may come back, and nobody else may have its last presses.
        self.outbox.saving.save_at_once();
    }
}

/// The election.
impl Session {
    pub(super) fn elect(&mut self, input: election::Input) {
        for event in self.with_election(|it, facts, out| it.step(input, facts, out)) {
            self.route_election(event);
        }
    }

    fn route_election(&mut self, event: election::Event) {
        use election::Event as E;
        let (now, state, out) = (self.now, self.replication.state(), &mut self.outbox);
        match event {
            E::BecameHost(term) => self.begin_hosting(term),
            E::BecameGuest(link) => {
                self.clock.resample();
                self.peers.probe(link);
                if let Some(host) = self.peers.get(link) {
                    self.membership.record_host(host.player());
                }
                self.replication.follow(now, link, out);
            }
            E::SteppedDown => {
                self.connections.set_hosting(now, false);
                self.replication.end_hosting(self.election.part(), out);
            }
            E::Learned(claim) => self.raise_term(claim),
            E::Outbid(term) => {
                self.raise_term(Claim { term, signed_by: None });
                self.replication.sign_own_claim(&mut self.outbox);
            }
            E::HostChanged(host) => out.event(Event::HostChanged { host }),
            E::HostVanished(host) => self.membership.record_loss(host),
            E::WasRival(link) => self.replication.set_catching_up(link, true),
            E::Tell(link) => self.replication.send_claim(link, out),
            E::Dial(address) => _ = self.connections.dial(now, address, state, out),
            E::Search(address) => {
                if let Some(link) = self.connections.dial(now, address, state, out) {
                    self.election.record_dial(link);
                }
            }
            E::Beacon(player) => self.connections.send_beacon(now, player),
            E::Echo => self.connections.send_echo(),
            E::Probe(link) => self.peers.probe(link),
            E::Close(link) => self.close(link),
            E::Dismiss(link) => self.dismiss(link, Refusal::NotHost),
            E::Refuse(link) => self.refuse(link, RefusalReason::HostOnly),
            E::End(ending) => self.stop(Some(ending)),
        }
    }

    /// Tells every owner that this player hosts, and makes each peer its guest.
    fn begin_hosting(&mut self, term: Term) {
        self.clock.restart_if_used_up(self.now);
        self.connections.set_hosting(self.now, true);
        self.replication.begin_hosting();
        self.rounds.begin_hosting();
        let first = self.membership.begin_hosting(self.now, term, self.replication.state());
        self.merge(&first, None);
        self.replication.sign_own_claim(&mut self.outbox);
        let links = self.peers.links().into_iter();
        let guests: Vec<_> = links.filter_map(|link| Some((link, self.enrol(link)?))).collect();
        // On the relay all links share one socket, and a lost packet holds back what follows. So the claims go first.
        guests.iter().for_each(|&(link, _)| self.replication.send_claim(link, &mut self.outbox));
        for (link, was_member) in guests {
            self.send_presence(link);
            self.replication.set_catching_up(link, was_member);
            self.replication.send_digest(self.now, link, &mut self.outbox);
        }
        self.update_presence();
    }

    fn raise_term(&mut self, claim: Claim) {
        let delta = self.replication.raise_term(self.now, claim);
        self.merge(&delta, None);
    }
}

/// The membership.
impl Session {
    /// As the host: makes a link's peer a member. Returns whether it already was one, or `None` if it is refused.
    pub(super) fn enrol(&mut self, link: LinkId) -> Option<bool> {
        let entry = self.membership.enrol(self.peers.get(link)?, self.state());
        let entry = self.or_refuse(link, entry)?;
        if let Some(delta) = &entry {
            self.merge(delta, None);
            self.replication.queue_game(link);
        }
        Some(entry.is_none())
    }

    /// As the host: sends the presence to all peers, if it has changed.
    pub(super) fn update_presence(&mut self) {
        if self.with_membership(Membership::count_presence) {
            // The profiles of those who came must arrive before the report that names them.
            self.with_replication(Replication::flush_at_once);
            self.send_presence_to_all();
        }
    }

    fn send_presence_to_all(&mut self) {
        self.peers.links().into_iter().for_each(|link| self.send_presence(link));
    }

    pub(super) fn send_presence(&mut self, link: LinkId) {
        let is_ready = |player| self.rounds.is_ready(player, self.state());
        let report = self.membership.report(&is_ready, &self.membership_facts(self.now));
        self.outbox.send(link, report);
        self.send_declaration(link);
    }

    pub(super) fn send_declaration(&mut self, link: LinkId) {
        for declaration in self.rounds.finality().declaration() {
            self.peers.notify(link, &declaration, &mut self.outbox);
        }
    }

    pub(super) fn set_profile(&mut self, profile: Profile) {
        if let Some(delta) =
            self.membership.set_profile(profile, self.replication.state(), &mut self.outbox)
        {
            self.merge(&delta, None);
        }
    }
}

/// Writes to the replicated state.
impl Session {
    /// Merges a delta of this player, or one that arrived on a link. Returns whether it had a false proof.
    pub(super) fn merge(&mut self, delta: &Delta, from: Option<LinkId>) -> bool {
        self.membership.announce_removals(
            &delta.removals,
            self.replication.state(),
            &mut self.outbox,
        );
        let codes = self.state().stage().map(|record| record.invite_codes);
        let is_refuted = self.with_replication(|it, facts, out| it.merge(delta, from, facts, out));
        self.membership.follow_codes(codes, self.replication.state());
        is_refuted
    }

    /// Lets the rounds act, and routes their events.
    pub(super) fn play<E: IntoIterator<Item = rounds::Event>>(
        &mut self,
        act: impl FnOnce(&mut Rounds, &rounds::Facts, &mut Outbox) -> E,
    ) {
        self.with_rounds(act).into_iter().for_each(|event| self.route_rounds(event));
    }

    /// Reveals this player's hidden presses of all rounds but one.
    pub(super) fn reveal(&mut self, except: Option<RoundId>) {
        while let Some(event) = self.with_rounds(|it, facts, _| it.reveal(except, facts)) {
            self.route_rounds(event);
        }
    }

    pub(super) fn call_again(&mut self) {
        self.play(|it, facts, _| it.call_again(facts));
    }

    pub(super) fn route_rounds(&mut self, event: rounds::Event) {
        match event {
            rounds::Event::Call(record) => {
                _ = self.merge(&Delta { stage: Some(*record), ..Delta::default() }, None);
            }
            rounds::Event::Wrote(round) => self.merge_own(round),
            rounds::Event::Revealed(round) => {
                self.merge_own(round);
                self.with_replication(|it, facts, out| it.repeat_own(round, facts, out));
            }
            rounds::Event::Mechanical(round) => {
                self.set_profile(self.membership.with_mechanical(round));
            }
            rounds::Event::Declared => {
                self.peers.links().into_iter().for_each(|link| self.send_declaration(link));
            }
            rounds::Event::VotedInCrowd => self.replication.compare_soon(),
            rounds::Event::Voted => self.send_presence_to_all(),
        }
    }

    fn merge_own(&mut self, round: RoundId) {
        let Self { clock, peers, membership, .. } = self;
        let facts = replication::Facts {
            now: self.now,
            part: self.election.part(),
            clock,
            peers,
            membership,
        };
        if let Some(writer) = self.rounds.writer(round) {
            self.replication.merge_own(writer, &facts, &mut self.outbox);
        }
    }

    /// Hands a signature of this player to whoever waits for it.
    pub(super) fn handle_signed(&mut self, statement: Statement, signature: Signature) {
        if let Some(link) =
            self.peers.prove(statement, signature, self.membership.codes(), &mut self.outbox)
        {
            return self.conclude_handshake(link);
        }
        let signed_by = SignedBy { key: self.identity.key, signature };
        self.outbox.sign(statement, signed_by);
        if let Some(delta) = self.replication.signed_claim(statement, signed_by) {
            self.merge(&delta, None);
        } else if let Some(delta) =
            self.with_membership(|it, facts, _| it.sign(statement, signed_by, facts))
        {
            self.merge(&delta, None);
            self.dismiss_removed(&delta);
        } else {
            self.play(|it, _, _| it.sign(statement, signed_by));
        }
    }
}
