//! How a lost host is noticed within a second.
//!
//! A guest gives its host up after two seconds of silence, because pages and networks often stand still
//! for a moment. While the application is [urgent](crate::Conditions::is_urgent), that is too long.
//! Two guests that both hear nothing know more than one: the
//! successor, who pings the host most often, asks the others when an answer is overdue. Each of them sends the
//! host several pings, and confirms the suspicion if none is answered. The successor takes over as soon as it
//! suspects the host and one of them has confirmed that. A path that died, or a page
//! that stood still itself, concerns one guest only, so it does not change the host. Each guest waits as long as
//! its own path to the host needs.
//!
//! Questions and answers travel on the live channel and are repeated. On the control channel, a lost one would wait
//! for its retransmission, which takes longer than the whole suspicion.
//!
//! Through the server's relay, witnesses prove little: when the host's socket stalls, all of them hear nothing. So the
//! host sends a relayed successor *beacons* on three quiet sockets, which hardly ever stall together. When these stop
//! too, the successor's own socket may be the one that stalls. So it sends itself an *echo* through the server, and
//! asks the others only when that has come back without a beacon before it. A relayed link has a long time-out, so its
//! guest watches the host at all times.
//!
//! When the successor opens a new socket to the server, it restarts the wait for beacons, because beacons may have been
//! lost with the old socket. Answers to dials can be lost in the same way, so any page that opens a new socket repeats
//! its unanswered dials.
//!
//! A relayed guest confirms the host's silence to the successor after hearing nothing for `RELAYED_SUSPICION`. That
//! confirmation is weak evidence, because the relay may only have stalled. So a successor with a direct link to the
//! host needs more evidence of its own before it takes over: `CONFIRMING_PINGS` of its pings must have had no answer.

use alloc::vec::Vec;

use protocol::peer::Message;
use protocol::stage::{Claim, Term};
use protocol::time::Instant;

use super::context::Context;
use super::io::Event;
use crate::connections::Link;
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::peers::{Liveness, Peer, PingPace};
use crate::role::Role;

/// A guest's questions and answers about its host.
#[derive(Clone, Debug, Default)]
pub(super) struct Suspicion {
    /// The link to the successor that has asked whether the host is there.
    asked_by: Option<LinkId>,
    /// As the successor: when it may ask again.
    next_question: Instant,
    /// When the successor's question last made this guest ping a host that was not silent.
    probed_at: Option<Instant>,
    /// When the last beacon came. Anybody may send one, so it never extends the link's time-out.
    beacon_at: Instant,
    /// When the last echo came.
    echo_at: Instant,
}

/// What follows from another guest's suspicion.
pub(super) enum Finding {
    HostLost,
    /// The host is to be pinged at once.
    Doubt,
}

impl Suspicion {
    /// How often a guest pings a link's peer. While the host is silent, the guest tests its other links more often.
    pub(super) fn pace(&self, link: LinkId, host_link: LinkId, context: &Context) -> PingPace {
        let host = context.peers.get(host_link).map(Peer::liveness);
        let is_past = |at: Option<Instant>| at.is_some_and(|at| at <= context.now);
        if link != host_link {
            let is_silent = host.is_some_and(|host| is_past(host.suspicious_from()))
                && !context.peers.is_relayed(link);
            PingPace::WhenQuiet(if is_silent { limits::PING_RETRY } else { limits::STANDBY_QUIET })
        } else if !context.knows_time() {
            PingPace::ClockBurst
        } else if !context.conditions.is_urgent && self.asked_by.is_none() {
            PingPace::Clock
        } else if is_successor(context) {
            let is_only_guest = context.presence().players().len() <= 2;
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

    pub(super) const fn record_beacon(&mut self, now: Instant) {
        self.beacon_at = now;
    }

    /// An echo has come, so the successor may ask at once.
    pub(super) const fn record_echo(&mut self, now: Instant) {
        self.echo_at = now;
        self.next_question = now;
    }

    /// Tells the others that the host is silent. The successor asks all of them, and they answer it.
    pub(super) fn advance(
        &mut self,
        host_link: LinkId,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        let host = context.peers.get(host_link)?.liveness();
        let term = context.state.host_term()?;
        if host.silent_since().is_none() {
            self.asked_by = None;
        } else if is_successor(context) {
            return self.ask(term, host_link, host, context, out);
        } else if self.asked_by.is_some()
            && is_due(host.confirmed_from(), context.now, out)
            && let Some(link) = self.asked_by.take().filter(|&it| context.peers.get(it).is_some())
        {
            out.send_live(link, &Message::Suspect(term));
        }
        None
    }

    /// As the successor of a silent host: asks the other guests if that is due, or first asks for an echo.
    fn ask(
        &mut self,
        term: Term,
        host_link: LinkId,
        host: &Liveness,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        let (due, interval) = if host.is_relayed() {
            (self.long_silence_from(host), limits::PING_RETRY)
        } else {
            (host.overdue_from(), limits::WATCH_RETRY)
        };
        let due = due.map(|at| at.max(self.next_question));
        if !is_watched(host_link, context) || !is_due(due, context.now, out) {
            return None;
        }
        self.next_question = context.now + interval;
        out.wake_at(self.next_question);
        let is_certain = self.is_certain(host, context.now);
        if host.is_relayed() && !is_certain {
            return Some(Event::Echo);
        }
        for (link, peer) in context.peers.iter() {
            if link != host_link && (is_certain || !peer.liveness().is_relayed()) {
                out.send_live(link, &Message::Suspect(term));
            }
        }
        None
    }

    /// As the successor: the time from which packet loss can hardly explain the host's silence.
    fn long_silence_from(&self, host: &Liveness) -> Option<Instant> {
        let confirmed = host.confirmed_from()?;
        let last_sign = host.heard_at().max(self.beacon_at);
        Some(if host.is_relayed() {
            confirmed.max(last_sign + limits::BEACON_TIMEOUT)
        } else {
            confirmed
        })
    }

    /// As the successor: whether its own evidence is so strong that a relayed witness is enough. On the relay it knows
    /// of the host's silence only up to the last echo.
    fn is_certain(&self, host: &Liveness, now: Instant) -> bool {
        let known_until = if host.is_relayed() { self.echo_at } else { now };
        self.long_silence_from(host).is_some_and(|at| at <= known_until)
    }

    /// Another guest hears nothing of the host with this term, or the successor asks.
    pub(super) fn receive(
        &mut self,
        link: LinkId,
        term: Term,
        host_link: LinkId,
        context: &Context,
    ) -> Option<Finding> {
        if context.state.host_term() != Some(term) || host_link == link {
            return None;
        }
        let host = context.peers.get(host_link)?.liveness();
        if is_successor(context) {
            let may_stall = host.is_relayed() || context.peers.is_relayed(link);
            let is_lost = if may_stall {
                self.is_certain(host, context.now)
            } else {
                host.suspicious_from()? <= context.now
            };
            return is_lost.then_some(Finding::HostLost);
        }
        self.asked_by = Some(link);
        // If each question led to a ping, another guest could make this one flood the host.
        let is_due = self.probed_at.is_none_or(|at| at + limits::WATCH_QUIET <= context.now);
        (host.silent_since().is_none() && is_due).then(|| {
            self.probed_at = Some(context.now);
            Finding::Doubt
        })
    }
}

/// The deferred claims that are now due: the successor's claim as soon as a [watched](is_watched) host is silent or has
/// lied, and any member's claim once the host is lost.
pub(super) fn due_claims(role: Role, context: &Context, out: &mut Outbox) -> Vec<(LinkId, Claim)> {
    let (host, has_lied) = match role {
        Role::Guest(link) if is_watched(link, context) => {
            (context.peers.get(link), context.peers.has_refusals(link))
        }
        Role::Guest(_) | Role::Host => return Vec::new(),
        Role::Neither => (None, false),
    };
    let trusted = if has_lied { None } else { host };
    let Some(due) = trusted.map_or(Some(context.now), |it| it.liveness().suspicious_from()) else {
        return Vec::new();
    };
    let mut claims = Vec::new();
    for (link, peer) in context.peers.iter().filter(|(_, peer)| peer.claims_to_host()) {
        // A host that has lied may have named another successor since this player made its standby link.
        let is_next = |host: &Peer| {
            context.presence().successor(host.player()) == Some(peer.player())
                || (has_lied && context.connections.get(link).is_some_and(Link::is_offerer))
        };
        let claim = peer.claim().filter(|claim| Some(claim.term) > context.state.host_term());
        if let Some(claim) = claim
            && context.state.is_member(peer.player())
            && host.is_none_or(is_next)
            && is_due(Some(due), context.now, out)
        {
            claims.push((link, claim));
        }
    }
    claims
}

/// Whether the time-out of the link to the host is too long to wait for: while the application is urgent, and on
/// the relay.
fn is_watched(host_link: LinkId, context: &Context) -> bool {
    context.conditions.is_urgent || context.peers.is_relayed(host_link)
}

/// Whether a time has come. If it is still to come, the session is woken then.
fn is_due(at: Option<Instant>, now: Instant, out: &mut Outbox) -> bool {
    let Some(at) = at else { return false };
    if at > now {
        out.wake_at(at);
    }
    at <= now
}

/// Whether this guest takes over if the host is lost.
fn is_successor(context: &Context) -> bool {
    let host = context.state.host_term().map(|term| term.host.player);
    host.and_then(|host| context.presence().successor(host)) == Some(context.me.player)
}
