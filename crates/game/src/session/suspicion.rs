//! How a lost host is noticed within a second.
//!
//! A guest gives its host up after two seconds of silence, because pages and networks often stand still
//! for a moment. In a round that is too long. Two guests that both hear nothing know more than one: the
//! successor, who pings the host most often, asks the others when an answer is overdue. Each of them sends the
//! host several pings, and confirms the suspicion if none is answered. The successor takes over as soon as it
//! suspects the host and one of them has confirmed that. A path that died, or a page
//! that stood still itself, concerns one guest only, so it does not change the host. Each guest waits as long as
//! its own path to the host needs ([`Liveness`](super::links)).
//!
//! Questions and answers travel on the live channel and are repeated. On the control channel, a lost one would wait
//! for its retransmission, which takes longer than the whole suspicion.

use protocol::peer::Message;
use protocol::stage::Term;
use protocol::time::Instant;

use super::Session;
use super::links::PingPace;
use super::role::{Relation, Role, Tell};
use crate::input::LinkId;
use crate::limits;

impl Session {
    /// Whether this guest takes over if the host is lost.
    pub(super) fn is_successor(&self) -> bool {
        let host = self.state().host_term().map(|term| term.host.player);
        host.and_then(|host| self.presence.successor(host)) == Some(self.me.player)
    }

    /// As a guest: how often it pings its host on this link, once its clock is good.
    pub(super) fn pace_for_host(&self, now: Instant, id: LinkId) -> PingPace {
        let overdue_from = self.links.peer(id).and_then(|host| host.liveness.overdue_from());
        let is_only_guest = self.presence.players().len() <= 2;
        match self.role {
            _ if !self.state().is_in_round() => PingPace::Clock,
            _ if self.is_successor() && is_only_guest => PingPace::Watch(limits::LONE_WATCH_QUIET),
            _ if self.is_successor() => PingPace::Watch(limits::WATCH_QUIET),
            Role::Guest(guest) if guest.is_asked() => PingPace::Confirm,
            // The successor's question may still be on its way.
            _ if overdue_from.is_some_and(|at| at <= now) => PingPace::Confirm,
            _ => PingPace::Clock,
        }
    }

    /// As a guest in a round: tells the others that the host is silent. The successor asks all of them,
    /// and they answer the successor if it has asked.
    pub(super) fn advance_suspicion(&mut self, now: Instant, host_link: LinkId) {
        let (is_successor, state) = (self.is_successor(), self.replicated.state());
        let Role::Guest(guest) = &mut self.role else { return };
        let (Some(host), Some(term)) = (self.links.peer(host_link), state.host_term()) else {
            return;
        };
        let liveness = &host.liveness;
        if liveness.silent_since().is_none() || !state.is_in_round() {
            return guest.forget_question();
        }
        let due = if is_successor { liveness.overdue_from() } else { liveness.confirmed_from() };
        let Some(at) = due else { return };
        if at > now {
            return self.wake.wake_at(at);
        }
        let tell = guest.take_suspicion(now, is_successor);
        if let Some(at) = guest.next_question().filter(|_| is_successor) {
            self.wake.wake_at(at);
        }
        if tell == Tell::Nobody {
            return;
        }
        for id in self.links.established() {
            let is_told = tell == Tell::Everybody || tell == Tell::Asker(id);
            if is_told && self.role.relation_to(id) == Relation::Other {
                self.outbox.send_live(id, &Message::Suspect(term));
            }
        }
    }

    /// Another guest hears nothing of the host, or the successor asks.
    pub(super) fn receive_suspicion(&mut self, now: Instant, id: LinkId, term: Term) {
        let is_current = self.state().host_term() == Some(term);
        let is_successor = self.is_successor();
        let Role::Guest(guest) = &mut self.role else { return };
        let host_link = guest.host_link();
        let Some(peer) = self.links.peer_mut(host_link).filter(|_| is_current && host_link != id)
        else {
            return;
        };
        let is_silent = peer.liveness.suspicious_from().is_some_and(|at| at <= now);
        if is_successor && is_silent {
            self.close_link(now, host_link);
        } else if !is_successor {
            guest.record_question(id);
            if peer.liveness.silent_since().is_none() && guest.take_probe(now) {
                // The next ping is due at once.
                peer.liveness.forget_pings();
            }
        }
    }
}
