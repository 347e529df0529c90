//! The handshake: both sides of a link say who they are, and decide whether the link may stay.
//!
//! Each side sends a hello once the channels are open, and its proof once the other's hello has
//! arrived: a signature of everything that the two have told each other
//! ([`Transcript`](protocol::handshake::Transcript)). A link on which both proofs were given, and
//! whose peer was accepted, is *established*: it has a [`Peer`]. Nothing that a peer says is believed
//! before that.
//!
//! The proof also shows whether its sender knows the game's invite code. A host admits no newcomer without
//! it. A player that looks for its host follows a peer only if that peer is a member or knows this player's code.

use alloc::vec::Vec;

use proof::hash::{Purpose, hash, truncated};
use protocol::delta::{Delta, Section};
use protocol::id::{PlayerId, Replica};
use protocol::invitation::InviteProof;
use protocol::limits::{PLAYERS, PROTOCOL_VERSION};
use protocol::membership::Member;
use protocol::peer::{Hello, Refusal};
use protocol::time::Instant;

use super::Session;
use super::discovery::DialEnd;
use super::links::{Greeting, Link, Peer};
use super::role::Role;
use crate::input::LinkId;
use crate::limits;
use crate::output::{Command, Event, RefusalReason};
use crate::snapshot::Ending;

impl Session {
    /// The hello with which this player introduces itself on a link.
    pub(super) fn hello(&self, id: LinkId) -> Hello {
        // No other link of this session has this id, and no other session has this secret.
        let random = hash(Purpose::Nonce, &[&self.secret.0, &id.0.to_be_bytes()]);
        Hello {
            version: PROTOCOL_VERSION,
            game: self.game,
            key: self.key,
            nonce: Hello::marked_nonce(truncated(random)),
            incarnation: self.me.incarnation,
            request: self.request,
            profile: self.profile.clone(),
            claim: self.state().claim(),
            has_guests: self.is_host() && self.has_guests_besides(self.me.player),
        }
    }

    /// The peer says who it is. This side proves itself in answer.
    pub(super) fn receive_hello(&mut self, now: Instant, id: LinkId, hello: &Hello) {
        if let Err(reason) = self.check_hello(id, hello) {
            self.refuse(now, id, reason);
            return;
        }
        let greeting = self.links.get_mut(id).and_then(Link::greeting_mut);
        match greeting.and_then(|greeting| greeting.receive_hello(hello)) {
            Some(statement) => self.outbox.command(Command::Sign { statement }),
            None => self.refuse(now, id, RefusalReason::OutOfPlace),
        }
    }

    /// The peer has proved that it is who it said.
    pub(super) fn receive_proof(&mut self, now: Instant, id: LinkId, invitation: InviteProof) {
        let greeting = self.links.get(id).and_then(Link::greeting);
        let Some((hello, statement)) = greeting.and_then(Greeting::awaited_proof) else { return };
        let code = self.invite_codes.present();
        // If one of two hosts has replaced the link, neither takes the other in.
        let is_invited = if self.is_host() && hosts(hello) {
            invitation.shows_latest(code, statement)
        } else {
            invitation.shows(code, statement)
        };
        if let Some(greeting) = self.links.get_mut(id).and_then(Link::greeting_mut) {
            greeting.record_peers_proof(is_invited);
            self.conclude_handshake(now, id);
        }
    }

    /// Accepts or refuses the peer, once both sides have proved themselves.
    pub(super) fn conclude_handshake(&mut self, now: Instant, id: LinkId) {
        let greeting = self.links.get_mut(id).and_then(Link::greeting_mut);
        let Some((hello, is_invited)) = greeting.and_then(Greeting::take_outcome) else { return };
        if !self.state().is_removed(hello.replica().player) {
            return self.accept(now, id, &hello, is_invited);
        }
        if let Some(discovery) = self.role.discovery_mut() {
            // The player does not know yet that it was removed, and hosts by itself. That is as if
            // nobody were there: whoever claims the host's place then can tell it so.
            discovery.end_dial(id, DialEnd::MetRemoved);
        }
        if hosts(&hello) {
            self.show_removal(id, hello.replica().player);
        }
        self.refuse(now, id, RefusalReason::Removed);
    }

    /// The peer is who it says. The link is established.
    fn accept(&mut self, now: Instant, id: LinkId, hello: &Hello, is_invited: bool) {
        let replica = hello.replica();
        let was_member = self.state().is_member(replica.player);
        let Some(link) = self.links.get_mut(id) else { return };
        let said_it_hosts =
            was_member && hello.host_term().is_some_and(|term| term.host == replica);
        let proved_code = is_invited.then_some(self.invite_codes.present());
        let mut peer = Peer::new(replica, said_it_hosts, proved_code, now);
        peer.request = hello.request;
        peer.claim = hello.claim;
        peer.knows_party = hello.knows_party();
        link.establish(peer);
        if self.hosts_party() && !hello.knows_party() {
            return self.refuse(now, id, RefusalReason::Outdated);
        }
        if !self.has_host() && !was_member && !is_invited {
            // The peer only knows the game's id, or an older link than this player.
            self.end_dial(id, DialEnd::Refused(Ending::Uninvited));
            return self.close_link(now, id);
        }
        for (other, peer) in self.links.peers_mut() {
            if other != id && peer.player() == replica.player {
                peer.doubt();
            }
        }
        let stays = self.keep_one_link(now, id);
        if self.links.get(id).is_none() {
            return;
        }
        if let Some(claim) = hello.claim
            && self.is_entitled(was_member, claim.term)
            && !self.ignores_lone_host(hello)
            && !self.is_incumbent_against(replica.player)
            && !self.has_host_besides(replica.player)
        {
            self.learn_claim(now, id, claim);
        }
        if self.is_host() {
            self.admit(now, id, hello, was_member);
        } else if self.state().host_term().is_some_and(|term| term.host == replica) {
            if stays {
                self.follow(now, id);
            }
        } else {
            self.meet_guest(now, id, hello, was_member || is_invited);
        }
    }

    fn hosts_party(&self) -> bool {
        self.is_host() && self.state().stage().is_some_and(|record| record.settings.party())
    }

    /// As the host of a Party match: tells the guests that can't play it to update.
    pub(super) fn refuse_outdated(&mut self, now: Instant) {
        let is_outdated = |link: &Link| link.peer().is_some_and(|peer| !peer.knows_party);
        while self.hosts_party()
            && let Some(id) = self.links.find(&is_outdated)
        {
            self.refuse(now, id, RefusalReason::Outdated);
        }
    }

    /// As a player that does not host: the peer does not host either.
    fn meet_guest(&mut self, now: Instant, id: LinkId, hello: &Hello, is_known: bool) {
        if let Some(discovery) = self.role.discovery_mut() {
            discovery.end_dial(id, DialEnd::MetGuest);
        }
        if hello.host_term().is_none() || !is_known {
            // A stranger took this player for the host; this side's hello has told it who hosts. A
            // player that knows of a host and the invite code is in the game, and its link stays, even
            // if one of the two has not heard of its membership yet.
            self.dismiss(now, id, Refusal::NotHost);
        }
    }

    fn check_hello(&self, id: LinkId, hello: &Hello) -> Result<(), RefusalReason> {
        let player = hello.replica().player;
        let dialled = self.links.get(id).and_then(|link| link.address().player());
        if hello.game != self.game {
            Err(RefusalReason::OtherGame)
        } else if dialled.is_some_and(|dialled| dialled != player) || player == self.me.player {
            Err(RefusalReason::Impersonation)
        } else if !self.is_incarnation_possible(hello.replica()) {
            Err(RefusalReason::Impossible)
        } else {
            Ok(())
        }
    }

    /// Whether a player can have started often enough, since anybody heard of it, to have reached this
    /// incarnation.
    fn is_incarnation_possible(&self, replica: Replica) -> bool {
        let connected = self.links.peers().map(Peer::replica);
        let span = self.state().round_span();
        let counted = span.into_iter().flat_map(|span| self.state().counts(span.round));
        let known = connected.chain(counted.map(|(replica, _)| replica));
        let known = known.filter(|known| known.player == replica.player);
        let highest = known.map(|known| known.incarnation).max().unwrap_or(0);
        replica.incarnation <= highest.saturating_add(limits::INCARNATION_JUMP)
    }

    /// Keeps one of several links to the same player; both sides choose the same one by
    /// [`outlasts`]. The other links are closed once something was heard on the kept one while there
    /// were both: then both sides know it, and neither is without a link in between. Links to an earlier
    /// incarnation are closed at once, since nobody is there any more. Returns whether this link stays.
    pub(super) fn keep_one_link(&mut self, now: Instant, id: LinkId) -> bool {
        let mut stays = true;
        for other_id in self.links.established() {
            let (Some(link), Some(other)) = (self.links.get(id), self.links.get(other_id)) else {
                continue;
            };
            let (Some(peer), Some(other_peer)) = (link.peer(), other.peer()) else { continue };
            if other_id == id || other_peer.player() != peer.player() {
                continue;
            }
            let is_kept = outlasts(self.me.player, (link, peer), (other, other_peer));
            stays &= is_kept;
            let (kept, closed) = if is_kept { (peer, other_id) } else { (other_peer, id) };
            if kept.is_confirmed() || other_peer.replica() != peer.replica() {
                self.close_link(now, closed);
            }
        }
        stays
    }

    /// As the host: takes a guest in.
    fn admit(&mut self, now: Instant, id: LinkId, hello: &Hello, was_member: bool) {
        let player = hello.replica().player;
        let is_new = !self.state().remembers(player);
        if !self.enrol(now, id) {
            return;
        }
        if is_new && hello.host_term().is_none() {
            // It has played nowhere else.
            self.absences.record_newcomer(player);
        }
        // A player that is still waiting for its signature sends its profile later.
        if hello.profile.signed_by.is_some() {
            let profiles = Vec::from([(player, hello.profile.clone())]);
            self.merge(&Delta { profiles, ..Delta::default() }, None);
        }
        if let Some(peer) = self.links.peer_mut(id).filter(|_| hello.host_term().is_some()) {
            peer.anti_entropy.expect_news(was_member);
        }
        if let Some(term) = hello.host_term() {
            let goes_on = self.has_guests_besides(player) || self.holds_pause();
            if goes_on && hosts_alone(hello) {
                self.lone_terms.push(term);
            }
            self.keep_place(now, term);
        }
        self.update_presence(now);
        self.send_presence(id);
        self.send_digest(now, id);
        if is_new {
            self.close_door_if_crowded();
        }
    }

    /// As the host: makes the peer of a link a member if it may come in and there is room, and refuses
    /// it otherwise. Returns whether it is a member.
    pub(super) fn enrol(&mut self, now: Instant, id: LinkId) -> bool {
        let Some(peer) = self.links.peer(id) else { return false };
        let (player, request) = (peer.player(), peer.request);
        let state = self.state();
        if state.is_member(player) {
            return true;
        }
        let is_new = !state.remembers(player);
        let is_closed = state.stage().is_some_and(|record| record.door_closed);
        let is_full = self.presence.players().len() >= PLAYERS || state.is_full();
        let refused = if state.is_removed(player) {
            Some(RefusalReason::Removed)
        } else if is_new && !peer.is_invited(self.invite_codes.present()) {
            Some(RefusalReason::Uninvited)
        } else if is_closed {
            Some(RefusalReason::Closed)
        } else {
            is_full.then_some(RefusalReason::Full)
        };
        let seat = state.next_seat();
        if let Some(reason) = refused {
            self.refuse(now, id, reason);
            return false;
        }
        let members = Vec::from([Member { player, seat, request }]);
        self.merge(&Delta { members, ..Delta::default() }, None);
        self.queue_game(id);
        true
    }

    /// As the host: keeps places for the players whom it invites after it has replaced the link.
    fn close_door_if_crowded(&mut self) {
        let beyond = self.state().remembered().checked_sub(limits::CROWDED);
        if beyond.is_some_and(|beyond| beyond % PLAYERS == 0) && !self.state().is_full() {
            self.handle_door(true);
            self.outbox.event(Event::Crowded);
        }
    }

    /// Sends a new member the game along with its membership. A member may have to host at any moment.
    fn queue_game(&mut self, id: LinkId) {
        let state = self.replicated.state();
        let Some(peer) = self.links.peer_mut(id) else { return };
        for section in [Section::Stage, Section::Members, Section::Profiles] {
            peer.deltas.extend(&state.section(section));
        }
    }

    /// The peer refuses this player. That ends the session if the peer has the authority to do so,
    /// and only the link otherwise.
    pub(super) fn receive_refusal(&mut self, now: Instant, id: LinkId, refusal: Refusal) {
        let ending = match refusal {
            Refusal::Version { ours: theirs } => Some(Ending::Version { theirs }),
            Refusal::Removed => Some(Ending::Removed),
            Refusal::Full => Some(Ending::Full),
            Refusal::Closed => Some(Ending::Closed),
            Refusal::Uninvited => Some(Ending::Uninvited),
            Refusal::Misconduct | Refusal::Malformed | Refusal::OtherGame | Refusal::Flood => {
                Some(Ending::Refused)
            }
            _ => None,
        };
        if let Refusal::Version { ours: theirs } = refusal {
            // Anybody can send this refusal without a proof, so a player that looks for the host goes
            // on looking.
            self.end_dial(id, DialEnd::Refused(Ending::Version { theirs }));
        }
        let is_from_host =
            self.role.host_link() == Some(id) && self.state().is_member(self.me.player);
        match ending.filter(|_| self.has_authority(id, refusal)) {
            Some(ending) => self.end(ending),
            None => self.close_link(now, id),
        }
        if refusal == Refusal::NotHost && is_from_host && !self.is_host() {
            // The host has signed a term that it does not hold. Others may follow that term too.
            self.claim(now);
        }
    }

    /// Whether the peer of a link may end this session. These peers may:
    ///
    /// - the host;
    /// - while this player looks for the host: the peer at an address where it has dialled the host, if
    ///   the refusal answers this player's hello, and the peer has proved who it is;
    /// - if this player hosts: a peer that answers its hello with a refusal. A former host is believed if it says
    ///   that this player was removed. A member that hosts as well is believed too, but not by the incumbent. If
    ///   such a member says that the link was replaced, that counts only while nobody else is connected, because
    ///   the member may not know yet that the others have replaced its own link.
    fn has_authority(&self, id: LinkId, refusal: Refusal) -> bool {
        let Some(link) = self.links.get(id) else { return false };
        let answers_hello = link.peer().is_none_or(|peer| !peer.has_answered());
        match &self.role {
            Role::Guest(guest) => guest.host_link() == id,
            Role::Discovering(_) => {
                let host = self.state().host_term().map(|term| term.host.player);
                let dialled = link.address().player();
                let is_at_host = dialled.is_none() || dialled == host;
                link.peer().is_some() && answers_hello && link.is_offerer() && is_at_host
            }
            Role::Host(_) => {
                link.peer().filter(|_| answers_hello).is_some_and(|peer| match refusal {
                    Refusal::Removed if self.followed.contains(&peer.player()) => true,
                    _ if !peer.said_it_hosts() => false,
                    Refusal::Removed => !self.is_incumbent_against(peer.player()),
                    Refusal::Uninvited => !self.has_guests_besides(peer.player()),
                    _ => false,
                })
            }
            Role::Unloaded | Role::Ended(_) => false,
        }
    }
}

/// Whether the sender of a hello hosts.
fn hosts(hello: &Hello) -> bool {
    hello.host_term().is_some_and(|term| term.host == hello.replica())
}

/// Whether a player hosts, and nobody else is there.
pub(super) fn hosts_alone(hello: &Hello) -> bool {
    hosts(hello) && !hello.has_guests
}

/// Whether the first of two links to one player outlasts the second. The link to the later incarnation
/// does. If both lead to one incarnation, the link offered by the player with the higher id does. If one
/// side has offered both, the later one does.
fn outlasts(
    me: PlayerId,
    (link, peer): (&Link, &Peer),
    (other, other_peer): (&Link, &Peer),
) -> bool {
    if peer.replica() != other_peer.replica() {
        peer.replica().incarnation > other_peer.replica().incarnation
    } else if link.is_offerer() != other.is_offerer() {
        link.is_offerer() == (me > peer.player())
    } else {
        link.number() > other.number()
    }
}
