//! Host terms: which of them this player believes, and what it does when it learns of one.
//!
//! The host of the game is the holder of the highest term that is known. When two hosts meet, the one with
//! the lower term steps down, unless the other one has no guests or it is itself the
//! [incumbent](super::incumbency).

use alloc::vec::Vec;

use protocol::delta::Delta;
use protocol::id::{Address, PlayerId, Replica};
use protocol::peer::{Hello, Message};
use protocol::stage::{Claim, Term};
use protocol::time::Instant;

use super::Session;
use super::handshake::hosts_alone;
use super::links::Link;
use super::role::Role;
use crate::input::LinkId;
use crate::limits;
use crate::output::{Event, RefusalReason};

/// The answer to a peer's claim that a player hosts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClaimVerdict {
    /// Follow the term.
    Accept,
    /// Do nothing: the term is known, or it is for this player's host to judge.
    Ignore,
    /// Go on hosting, in a term that is higher still.
    KeepPlace,
    /// Tell the peer of the known term, which is higher.
    Answer,
    /// Refuse the message: the peer claims a term that it cannot have.
    Refuse,
    /// Connect with the player that is said to host.
    MeetHolder,
}

/// The last [`limits::LONE_TERMS`] terms in which another player hosted alone.
#[derive(Clone, Debug, Default)]
pub(super) struct LoneTerms(Vec<Term>);

impl LoneTerms {
    pub(super) fn push(&mut self, term: Term) {
        if self.0.len() == limits::LONE_TERMS {
            self.0.remove(0);
        }
        self.0.push(term);
    }

    pub(super) fn contains(&self, term: &Term) -> bool {
        self.0.contains(term)
    }
}

/// Judging terms.
impl Session {
    /// The number of the highest term that is known.
    pub(super) fn known_number(&self) -> Option<u32> {
        self.state().host_term().map(|host_term| host_term.number)
    }

    /// Whether a term that a peer names counts. `was_member` says whether the peer was a member before
    /// its hello. A player that has a host, or hosts, accepts a term only from a member, and only if it
    /// names a member: a stranger would otherwise become the host by its greeting. A player without a
    /// host accepts the term of any peer that it has accepted: while it was away, a new player may have become the
    /// host.
    pub(super) fn is_entitled(&self, was_member: bool, term: Term) -> bool {
        !self.has_host() || (was_member && self.state().is_member(term.host.player))
    }

    /// As the host: whether to ignore the term in this hello, even a higher one, because its sender hosts
    /// alone. Most likely one of the two has lost its network for some seconds, and the other one has claimed
    /// the next term alone.
    pub(super) fn ignores_lone_host(&self, hello: &Hello) -> bool {
        self.is_host() && hosts_alone(hello)
    }

    /// Whether a term is known to be over: its holder was removed, or runs in a later incarnation,
    /// which does not host.
    pub(super) fn is_over(&self, term: Term) -> bool {
        let is_later = |replica: Replica| {
            replica.player == term.host.player && replica.incarnation > term.host.incarnation
        };
        self.state().is_removed(term.host.player)
            || is_later(self.me)
            || self.links.peers().any(|peer| is_later(peer.replica()))
    }
}

/// Following another host.
impl Session {
    /// A peer says that a player hosts from now on.
    pub(super) fn receive_claim(&mut self, now: Instant, id: LinkId, claim: Claim) {
        let term = claim.term;
        self.record_claim(id, claim);
        match self.judge_claim(now, id, term) {
            ClaimVerdict::Accept => self.learn_claim(now, id, claim),
            ClaimVerdict::KeepPlace => {
                self.keep_place(now, term);
                if let Some(peer) = self.links.peer_mut(id) {
                    // It may have let players in, or called a stage.
                    peer.anti_entropy.set_catching_up(true);
                }
            }
            ClaimVerdict::Answer => self.send_claim(id),
            ClaimVerdict::Refuse => self.refuse(now, id, RefusalReason::HostOnly),
            ClaimVerdict::MeetHolder => self.meet(now, term.host.player),
            ClaimVerdict::Ignore => {}
        }
    }

    /// A claim for the peer itself counts as much as its hello on a fresh link would: the peer may
    /// have won over a parted group, or have claimed at the same time as another. A claim for
    /// another player counts only from the host.
    fn judge_claim(&self, now: Instant, id: LinkId, term: Term) -> ClaimVerdict {
        let Some(peer) = self.links.peer(id) else { return ClaimVerdict::Ignore };
        if let Some(known) = self.state().host_term().filter(|&known| known >= term) {
            return if known > term { ClaimVerdict::Answer } else { ClaimVerdict::Ignore };
        }
        let is_from_holder = term.host.player == peer.player();
        let host_link = self.role.host_link();
        let is_member = self.state().is_member(peer.player());
        let is_entitled = self.is_entitled(is_member, term);
        if self.numbers.is_term_possible(now, self.known_number(), term.number)
            && ((is_from_holder && is_entitled) || host_link == Some(id))
        {
            if self.is_incumbent_against(peer.player()) {
                ClaimVerdict::KeepPlace
            } else if self.has_host_besides(peer.player()) {
                ClaimVerdict::Ignore
            } else {
                ClaimVerdict::Accept
            }
        } else if is_from_holder && is_entitled {
            ClaimVerdict::Refuse
        } else if host_link.is_none() {
            ClaimVerdict::MeetHolder
        } else {
            ClaimVerdict::Ignore
        }
    }

    /// The peer's digest names the term that it follows. If one of the two knows a higher term, it
    /// tells the other.
    pub(super) fn compare_terms(&mut self, now: Instant, id: LinkId, claim: Option<Claim>) {
        if let Some(claim) = claim {
            self.record_claim(id, claim);
        }
        let (ours, theirs) = (self.state().host_term(), claim.map(|claim| claim.term));
        if let Some(claim) = claim.filter(|_| theirs > ours) {
            self.receive_claim(now, id, claim);
        } else if ours.is_some_and(|ours| theirs != Some(ours) && !self.is_over(ours)) {
            self.send_claim(id);
        }
    }

    /// Tells a peer the highest term that is known.
    pub(super) fn send_claim(&mut self, id: LinkId) {
        if let Some(claim) = self.state().claim() {
            self.outbox.send(id, Message::Claim(claim));
        }
    }

    /// A peer says that a third player hosts. A former host does so if it is asked late. Its word
    /// alone does not count, so this player dials the other one, unless it dials somebody already.
    fn meet(&mut self, now: Instant, player: PlayerId) {
        let is_dial = |link: &Link| {
            link.is_offerer() && link.is_attempt() && link.address().player().is_some()
        };
        let is_unlinked_member =
            self.state().is_member(player) && self.links.with_player(player).is_none();
        if is_unlinked_member && self.links.find_all(&is_dial).is_empty() {
            self.dial(now, Address::Player { game: self.game, player });
        }
    }

    /// Takes in a term from a peer that is entitled to tell it, and follows it if it is the highest.
    pub(super) fn learn_claim(&mut self, now: Instant, id: LinkId, claim: Claim) {
        let term = claim.term;
        let known = self.state().host_term();
        let is_over = self.is_over(term);
        let host_link = self.role.host_link();
        // This player's own host names a term that is over, so nobody hosts.
        let is_leaderless = is_over && host_link == Some(id);
        if known.is_some_and(|host_term| host_term >= term)
            || (is_over && host_link.is_some() && !is_leaderless)
        {
            return;
        }
        if !self.numbers.take_term(now, self.known_number(), term.number) {
            return;
        }
        self.merge(&Delta { claim: Some(claim), ..Delta::default() }, None);
        if !is_over {
            if let Some(former) = host_link.filter(|&link| link != id) {
                // If the former host is still there, it must not count on this guest.
                self.send_claim(former);
            }
            self.follow_host_term(now, known);
        } else if self.is_host() || is_leaderless {
            self.claim(now);
        }
    }

    /// Follows the highest term known, if it is another player's: this player is or becomes its
    /// guest. `former` is the term that was known before.
    pub(super) fn follow_host_term(&mut self, now: Instant, former: Option<Term>) {
        let Some(term) = self.state().host_term().filter(|term| term.host != self.me) else {
            return;
        };
        if former.is_some_and(|former| former.host.player != term.host.player) {
            self.outbox.event(Event::HostChanged { host: term.host.player });
        }
        if self.is_host() {
            self.relieved_by = Some((term.host, now));
            self.signalling.stop_hosting();
            for id in self.links.established() {
                self.send_claim(id);
            }
        }
        match self.links.with_replica(term.host) {
            Some(host_link) => self.follow(now, host_link),
            None => self.discover_host(now),
        }
    }

    /// Becomes a guest of the host at the other end of this link.
    pub(super) fn follow(&mut self, now: Instant, host_link: LinkId) {
        if self.role.host_link() == Some(host_link) {
            return;
        }
        self.cancel_dials(now);
        self.role = Role::guest(host_link);
        self.clock.resample();
        if let Some(peer) = self.links.peer_mut(host_link) {
            peer.liveness.forget_pings();
            // A former host may no longer relay the entries of others. Anti-entropy brings them.
            peer.deltas.retain_written_by(self.me.player);
            peer.anti_entropy.set_catching_up(false);
            if self.followed.len() < limits::MEMBERS {
                self.followed.insert(peer.player());
            }
        }
        self.send_digest(now, host_link);
    }
}
