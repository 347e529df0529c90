//! How a lost host is noticed within a second.
//!
//! A guest gives its host up after two seconds of silence, because pages and networks often stand still
//! for a moment. In a round that is too long. Two guests that both hear nothing know more than one: the
//! successor, who pings the host most often, asks the others when an answer is overdue. Each of them sends the
//! host several pings, and confirms the suspicion if none is answered. The successor takes over as soon as it
//! suspects the host and one of them has confirmed that. A path that died, or a page
//! that stood still itself, concerns one guest only, so it does not change the host. Each guest waits as long as
//! its own path to the host needs.
//!
//! Questions and answers travel on the live channel and are repeated. On the control channel, a lost one would wait
//! for its retransmission, which takes longer than the whole suspicion.

use alloc::vec::Vec;

use protocol::peer::Message;
use protocol::stage::{Claim, Term};
use protocol::time::Instant;

use super::facts::Facts;
use crate::input::LinkId;
use crate::limits;
use crate::session::outbox::Outbox;
use crate::session::part::Part;
use crate::session::peers::{Peer, PingPace};
use crate::session::transport::Link;

/// A guest's questions and answers about its host.
#[derive(Clone, Debug, Default)]
pub(super) struct Suspicion {
    /// The link to the successor that has asked whether the host is there.
    asked_by: Option<LinkId>,
    /// As the successor: when it may ask again.
    next_question: Option<Instant>,
    /// When a question last made this guest ping a host that it had heard.
    probed_at: Option<Instant>,
}

/// What follows from another guest's suspicion.
pub(super) enum Finding {
    HostLost,
    /// The host is to be pinged at once.
    Doubt,
}

impl Suspicion {
    /// How often a guest pings the peer of a link. While its host is silent, it finds out whether it hears the others.
    pub(super) fn pace(&self, link: LinkId, host_link: LinkId, facts: &Facts) -> PingPace {
        let host = facts.peers.get(host_link).map(Peer::liveness);
        let is_past = |at: Option<Instant>| at.is_some_and(|at| at <= facts.now);
        if link != host_link {
            let is_silent = host.is_some_and(|host| is_past(host.suspicious_from()));
            PingPace::WhenQuiet(if is_silent { limits::PING_RETRY } else { limits::STANDBY_QUIET })
        } else if !facts.knows_time() {
            PingPace::ClockBurst
        } else if !facts.state.is_in_round() {
            PingPace::Clock
        } else if is_successor(facts) {
            let is_only_guest = facts.presence().players().len() <= 2;
            PingPace::Watch(if is_only_guest {
                limits::LONE_WATCH_QUIET
            } else {
                limits::WATCH_QUIET
            })
        } else if self.asked_by.is_some() || host.is_some_and(|host| is_past(host.overdue_from())) {
            // If an answer is overdue, the successor's question may still be on its way.
            PingPace::Confirm
        } else {
            PingPace::Clock
        }
    }

    /// In a round, tells the others that the host is silent. The successor asks all of them, and they answer it.
    pub(super) fn advance(&mut self, host_link: LinkId, facts: &Facts, out: &mut Outbox) {
        let Some((host, term)) = facts.peers.get(host_link).zip(facts.state.host_term()) else {
            return;
        };
        if host.liveness().silent_since().is_none() || !facts.state.is_in_round() {
            self.asked_by = None;
            return;
        }
        let is_successor = is_successor(facts);
        let due = if is_successor {
            host.liveness().overdue_from()
        } else {
            host.liveness().confirmed_from()
        };
        let told = match due {
            None => return,
            Some(at) if at > facts.now => return out.wake_at(at),
            Some(_) if is_successor => {
                if let Some(at) = self.next_question.filter(|&at| at > facts.now) {
                    return out.wake_at(at);
                }
                out.wake_at(*self.next_question.insert(facts.now + limits::WATCH_RETRY));
                facts.peers.links()
            }
            Some(_) => {
                Vec::from_iter(self.asked_by.take().filter(|&it| facts.peers.get(it).is_some()))
            }
        };
        for link in told.into_iter().filter(|&link| link != host_link) {
            out.send_live(link, &Message::Suspect(term));
        }
    }

    /// Another guest hears nothing of the host with this term, or the successor asks.
    pub(super) fn receive(
        &mut self,
        link: LinkId,
        term: Term,
        host_link: LinkId,
        facts: &Facts,
    ) -> Option<Finding> {
        let is_current = facts.state.host_term() == Some(term) && host_link != link;
        let host = facts.peers.get(host_link).filter(|_| is_current)?.liveness();
        if is_successor(facts) {
            return host.suspicious_from().filter(|&at| at <= facts.now).map(|_| Finding::HostLost);
        }
        self.asked_by = Some(link);
        // If each question led to a ping, another guest could make this one flood the host.
        let is_due = self.probed_at.is_none_or(|at| at + limits::WATCH_QUIET <= facts.now);
        (host.silent_since().is_none() && is_due).then(|| {
            self.probed_at = Some(facts.now);
            Finding::Doubt
        })
    }
}

/// The claims that a player has put off because it had a host, and follows now: in a round that of the successor
/// as soon as the host is silent or has lied, and that of any member once the host is lost.
pub(super) fn due_claims(part: Part, facts: &Facts, out: &mut Outbox) -> Vec<(LinkId, Claim)> {
    let (host, has_lied) = match part {
        Part::Guest(link) if facts.state.is_in_round() => {
            (facts.peers.get(link), facts.peers.has_refusals(link))
        }
        Part::Guest(_) | Part::Host => return Vec::new(),
        Part::Neither => (None, false),
    };
    let trusted = host.filter(|_| !has_lied);
    let Some(due) = trusted.map_or(Some(facts.now), |it| it.liveness().suspicious_from()) else {
        return Vec::new();
    };
    let mut claims = Vec::new();
    for (link, peer) in facts.peers.iter().filter(|(_, peer)| peer.claims_to_host()) {
        // A host that has lied may have named another successor since this player made its standby link.
        let is_next = |host: &Peer| {
            facts.presence().successor(host.player()) == Some(peer.player())
                || (has_lied && facts.transport.get(link).is_some_and(Link::is_offerer))
        };
        let claim = peer.claim().filter(|claim| Some(claim.term) > facts.state.host_term());
        match claim.filter(|_| facts.state.is_member(peer.player()) && host.is_none_or(is_next)) {
            Some(_) if due > facts.now => out.wake_at(due),
            claim => claims.extend(claim.map(|claim| (link, claim))),
        }
    }
    claims
}

/// Whether this guest takes over if the host is lost.
fn is_successor(facts: &Facts) -> bool {
    let host = facts.state.host_term().map(|term| term.host.player);
    host.and_then(|host| facts.presence().successor(host)) == Some(facts.me.player)
}
