//! Leadership: how a player becomes the host, and what happens when the host is lost.
//!
//! When a host says goodbye or falls silent, the first of the players that it was connected with, in order of
//! arrival, claims the next term. The others follow the claim on their standby link, which they keep for
//! this. If no claim arrives in time, they look to the next in line, and meanwhile dial the game's host
//! addresses, where every host registers. [`terms`](super::terms) decides whose claim counts.

use alloc::vec::Vec;

use protocol::delta::Delta;
use protocol::id::{Address, PlayerId, Replica};
use protocol::membership::Member;
use protocol::peer::Message;
use protocol::settings::Settings;
use protocol::stage::{Claim, RoundId, Stage, StageRecord, Term};
use protocol::time::Instant;

use super::Session;
use super::discovery::Discovery;
use super::links::{Link, Peer};
use super::role::{FormerHost, Guest, Role};
use crate::clock::Clock;
use crate::input::LinkId;
use crate::limits;
use crate::mutants::{self, Mutant};
use crate::output::Event;
use crate::snapshot::Ending;

/// Becoming the host.
impl Session {
    /// Whether this player hosts.
    #[must_use]
    pub fn is_host(&self) -> bool {
        self.role.is_host()
    }

    /// Whether this player hosts, or has a link to the host.
    pub(super) fn has_host(&self) -> bool {
        self.is_host() || self.role.host_link().is_some()
    }

    /// Takes the host's place, in the next term.
    pub(super) fn claim(&mut self, now: Instant) {
        self.close_silent_links(now);
        if self.clock.game(now) > limits::LATEST_TIME {
            self.clock = Clock::set(now, limits::FIRST_TIME);
        }
        let former = self.state().host_term();
        let number = former.map_or(0, |term| term.number).saturating_add(1);
        let term = Term { number, host: self.me };
        self.cancel_dials(now);
        let lost = former.map(|term| term.host.player);
        let connected = self.presence.players().iter().copied().filter(|&it| Some(it) != lost);
        self.role = Role::host(connected.collect(), now);
        self.signalling.start_hosting(now);
        // A host that returns by an old link does not make that link valid again.
        self.invite_codes = self.known_invite_codes();
        self.merge(&self.first_delta(term), None);
        self.sign_own_claim();
        if former.is_some() {
            self.outbox.event(Event::HostChanged { host: self.me.player });
        }
        for id in self.links.established() {
            self.take_over_guest(now, id);
        }
        self.update_presence(now);
    }

    /// The first delta of a new host: its term, its own membership if it has none yet, and the lobby if the
    /// game has just been made.
    fn first_delta(&self, term: Term) -> Delta {
        let (state, player) = (self.state(), self.me.player);
        let mut delta = unsigned_claim(term);
        if !state.is_member(player) {
            delta.members.push(Member { player, seat: state.next_seat(), request: self.request });
        }
        if state.stage().is_none() {
            let round = RoundId { match_no: 1, round_no: 0 };
            let record = StageRecord::new(round, term, 0, Settings::default(), Stage::Lobby);
            delta.stage = Some(StageRecord { invite_codes: self.invite_codes, ..record });
        }
        delta
    }

    /// Closes the links with players who do not answer, except for that with the host. Most likely this player
    /// has lost its network, and the others still have their host.
    fn close_silent_links(&mut self, now: Instant) {
        let is_silent = |link: &Link| {
            let silent_since = link.peer().and_then(|peer| peer.liveness.silent_since());
            silent_since.is_some_and(|at| at + limits::SILENCE_AT_CLAIM <= now)
        };
        for id in self.links.find_all(&is_silent) {
            if self.role.host_link() != Some(id) {
                self.close_link(now, id);
            }
        }
    }

    /// As a new host: makes the peer of a link its guest.
    fn take_over_guest(&mut self, now: Instant, id: LinkId) {
        let player = self.links.peer(id).map(Peer::player);
        let was_member = player.is_some_and(|player| self.state().is_member(player));
        if !self.enrol(now, id) {
            return;
        }
        self.send_claim(id);
        self.send_presence(id);
        if let Some(peer) = self.links.peer_mut(id) {
            peer.anti_entropy.set_catching_up(was_member);
        }
        self.send_digest(now, id);
    }

    /// Takes the place of a host that was lost. It gets its place back if it soon returns.
    pub(super) fn succeed_lost_host(&mut self, now: Instant, lost: Option<Replica>) {
        self.claim(now);
        if let (Role::Host(hosting), Some(host)) = (&mut self.role, lost) {
            // Its network may fail in each round.
            let has_failed_before = self
                .relieved_by
                .is_some_and(|(it, at)| it == host && at + limits::HAND_BACK_PAUSE > now);
            hosting.former = Some(FormerHost::new(host, has_failed_before, now));
        }
    }

    /// As the host: goes on hosting, in the next term after a `rival` one that does not count here. An honest
    /// player that follows the rival is from a parted group, of which this host's group has not heard. Now
    /// it follows this host.
    pub(super) fn keep_place(&mut self, now: Instant, rival: Term) {
        let known = self.known_number();
        let number = rival.number.saturating_add(1);
        let is_higher = self.is_host() && Some(rival) > self.state().host_term();
        if !is_higher || !self.numbers.take_own_term(now, known, number) {
            return;
        }
        let term = Term { number, host: self.me };
        self.merge(&unsigned_claim(term), None);
        self.sign_own_claim();
        // The guests get the term with the next delta. Claims for all would let rivals flood them.
        let follows_other = |link: &Link| link.peer().is_some_and(|peer| !peer.follows(term.host));
        for id in self.links.find_all(&follows_other) {
            self.send_claim(id);
        }
    }

    /// As the host: asks a connected player to host in its place.
    pub(super) fn ask_to_host(&mut self, player: PlayerId) {
        let link = self.links.with_player(player).filter(|_| !self.state().is_display(player));
        if let (Role::Host(hosting), Some(id)) = (&mut self.role, link) {
            hosting.asked = Some(player);
            self.outbox.send(id, Message::HandOver);
        }
    }

    /// The host asks this player to host in its place. A player that has just come does not know the game's
    /// time well enough yet, and does nothing.
    pub(super) fn accept_hand_over(&mut self, now: Instant) {
        if self.clock.samples() >= limits::CLOCK_BURST {
            self.claim(now);
        }
    }

    /// The page is shown again after it was unloaded: a member that was alone in the game hosts again.
    /// Any other player becomes a guest of whoever hosts now.
    pub(super) fn resume_role(&mut self, now: Instant) {
        if self.state().is_member(self.me.player) && self.presence.is_alone(self.me.player) {
            self.claim(now);
        } else {
            self.role = Role::Discovering(Discovery::new(now));
        }
    }

    /// The link to the host is gone.
    pub(super) fn lose_host(&mut self, now: Instant, link: &Link) {
        let host = link.peer().map(Peer::replica);
        if let Some(other_link) = host.and_then(|host| self.links.with_replica(host)) {
            // There were two links to the host, and this one stays.
            self.follow(now, other_link);
            return;
        }
        if !self.state().is_member(self.me.player) {
            self.role = Role::Discovering(Discovery::new(now));
            return;
        }
        let has_left = link.peer().is_some_and(|peer| peer.said_goodbye);
        if self.page.is_waking(now) && !(has_left && self.presence.players().len() <= 2) {
            // The others may have lost this player, and still have their host.
            return self.discover_host(now);
        }
        let lost = host.map(|replica| replica.player);
        let players = self.presence.players().iter().copied();
        let line: Vec<PlayerId> = players.filter(|&player| Some(player) != lost).collect();
        let is_first = line.first().is_none_or(|&first| first == self.me.player)
            || mutants::is(Mutant::Successor);
        if is_first {
            self.succeed_lost_host(now, host);
            if let (Role::Host(hosting), Some(lost)) = (&mut self.role, lost.filter(|_| !has_left))
            {
                hosting.record_loss(lost);
            }
        } else {
            self.role = Role::Discovering(Discovery::after_loss(line, now));
        }
    }

    /// As the host: gives its place to the player that should have it, between two rounds. A player that
    /// has just come does nothing when it is asked, so it is asked again.
    fn hand_back(&mut self, now: Instant) {
        if self.state().is_in_round() {
            return self.keep_former_host(now);
        }
        let Some(heir) = self.heir(now) else { return };
        let Role::Host(hosting) = &mut self.role else { return };
        if let Some(at) = hosting.ask_at.filter(|&at| at > now) {
            return self.wake.wake_at(at);
        }
        let ask_at = now + limits::HAND_BACK_INTERVAL;
        hosting.ask_at = Some(ask_at);
        self.wake.wake_at(ask_at);
        self.ask_to_host(heir);
    }

    /// As the host: a former host that is back gets its place after the round, however long the round is.
    fn keep_former_host(&mut self, now: Instant) {
        let former = self.returned_host(now);
        if let (Role::Host(hosting), Some(former)) = (&mut self.role, former) {
            hosting.former = Some(former.kept(now));
        }
    }

    /// As the host: the player that should host in its place. That is the former host, if it was only
    /// away for a moment. A display has no buttons, so anybody else should host in its place.
    fn heir(&self, now: Instant) -> Option<PlayerId> {
        let is_display = |player| self.state().is_display(player);
        let mut players = self.presence.players().iter().copied();
        let anybody = players.find(|&player| is_display(self.me.player) && !is_display(player));
        let returned = self.returned_host(now).map(FormerHost::player);
        returned.filter(|&player| !is_display(player)).or(anybody)
    }

    /// As the host: the host whose place this player took, if it is back in time.
    fn returned_host(&self, now: Instant) -> Option<FormerHost> {
        let Role::Host(hosting) = &self.role else { return None };
        let is_back = |former: &FormerHost| {
            self.links.peers().any(|peer| former.is_back(peer.replica(), now))
        };
        hosting.former.filter(is_back)
    }
}

/// Keeping the role.
impl Session {
    pub(super) fn advance_role(&mut self, now: Instant) {
        match self.role {
            Role::Discovering(_) => self.advance_discovery(now),
            Role::Guest(guest) if self.is_host_removed() => self.close_link(now, guest.host_link()),
            Role::Guest(_) if self.is_said_to_host() => self.accept_hand_over(now),
            Role::Guest(guest) => {
                self.advance_suspicion(now, guest.host_link());
                self.advance_standby(now, guest);
            }
            Role::Host(_) if self.is_cut_off() => self.end(Ending::ServerUnreachable),
            Role::Host(_) => self.hand_back(now),
            Role::Unloaded | Role::Ended(_) => {}
        }
    }

    /// Whether the highest term names this player as the host, although it is a guest. A dishonest host
    /// can show an old claim to a guest that has started over, and others may follow that claim.
    fn is_said_to_host(&self) -> bool {
        self.state().host_term().is_some_and(|term| term.host == self.me)
    }

    /// Whether the host was removed, by an earlier host or by another group's.
    fn is_host_removed(&self) -> bool {
        let state = self.state();
        state.host_term().is_some_and(|term| state.is_removed(term.host.player))
    }

    /// Whether this player has never reached the signalling server although it needs to: to find the
    /// host of a game, or as the host of a lobby that nobody can find.
    pub(super) fn is_cut_off(&self) -> bool {
        let needs_server = if self.is_host() {
            let stage = self.state().stage().map(|record| &record.stage);
            self.presence.players().len() <= 1 && stage == Some(&Stage::Lobby)
        } else {
            !self.state().is_member(self.me.player)
        };
        needs_server
            && !self.signalling.was_reached()
            && self.signalling.failures() >= limits::SERVER_ATTEMPTS
    }

    /// A guest keeps a second, idle link to the successor, so that a change of host needs no new
    /// negotiation. Links that serve no purpose any more are closed by the side that offered them.
    fn advance_standby(&mut self, now: Instant, guest: Guest) {
        let is_standby = |(id, link): (LinkId, &Link)| {
            id != guest.host_link() && link.is_offerer() && !link.is_attempt()
        };
        if self.links.get(guest.host_link()).is_some_and(Link::has_refusals)
            && self.state().is_in_round()
            && self.links.iter().any(is_standby)
        {
            // The host has lied. It would name another successor as soon as the present one leaves it.
            return;
        }
        let host = self.links.peer(guest.host_link()).map(Peer::player);
        let successor = host.and_then(|host| self.presence.successor(host));
        let successor = successor.filter(|&player| player != self.me.player);
        let mut is_linked = successor.is_none();
        let mut unused = Vec::new();
        let mut has_standby = false;
        for (id, link) in self.links.iter() {
            let player = link.peer().map(Peer::player).or(link.address().player());
            if player == host {
                // A second link to the host is closed once both sides know which one stays.
            } else if player.is_some() && player == successor {
                is_linked = true;
                // Until then the successor may refuse it, and would be dialled again and again.
                has_standby |= link.peer().is_some_and(Peer::has_answered);
            } else if link.is_offerer() && link.is_older_than_an_attempt(now) {
                unused.push(id);
            }
        }
        for id in unused {
            self.close_link(now, id);
        }
        if let Role::Guest(guest) = &mut self.role
            && has_standby
        {
            guest.record_standby_link();
        }
        let Some(player) = successor.filter(|_| !is_linked && self.signalling.is_open()) else {
            return;
        };
        if let Some(at) = guest.standby_from(player).filter(|&at| at > now) {
            self.wake.wake_at(at);
            return;
        }
        self.dial(now, Address::Player { game: self.game, player });
        if let Role::Guest(guest) = &mut self.role {
            guest.record_standby_dial(player, now);
        }
    }
}

fn unsigned_claim(term: Term) -> Delta {
    Delta { claim: Some(Claim { term, signed_by: None }), ..Delta::default() }
}
