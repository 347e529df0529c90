//! Rule 3: how the guests detect a lost host within a second.
//!
//! Normally a guest gives up on its host only after two seconds of silence, because pages and networks often stall for
//! a moment. While the application is [urgent](crate::Conditions::is_urgent), that is too long, so two guests decide
//! together:
//!
//! 1. The successor pings the host most often. When a pong is overdue, it asks the other guests, its *witnesses*.
//! 2. Each witness sends the host several pings, and confirms the suspicion if none is answered.
//! 3. The successor takes over as soon as it suspects the host and one witness has confirmed that.
//!
//! A dead path or a stalled page affects only one guest, so it does not change the host. Each guest adapts its wait to
//! the round trip of its own path to the host.
//!
//! A host that is [behind](limits::BEHIND) sends little and answers late, so it pings its successor unasked. And one new
//! page with a hundred players can block a slow device for longer than the whole suspicion. So the successor of a crowd
//! waits longer before it asks, by twice the longest lasting [queueing delay](crate::throttle) of its own pings. It
//! also allows for the new page with which the application becomes urgent, because no earlier ping has measured that.
//!
//! Questions and answers travel on the live channel and are repeated. On the control channel, a lost one would wait
//! for its retransmission, which takes longer than the whole suspicion.
//!
//! Through the server's relay, witnesses prove little: when the host's socket stalls, all of them hear nothing. So the
//! host sends a relayed successor *beacons* on three quiet sockets, which hardly ever stall together. When these stop
//! too, the successor's own socket may be the one that stalls. So it sends itself an *echo* through the server, and
//! asks the others only when that has come back without a beacon before it. A relayed link has a long timeout, so its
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

use seesaw_protocol::peer::Message;
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::Instant;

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
    next_question_at: Instant,
    /// When the successor's question last made this guest ping a host that was not silent.
    probed_at: Option<Instant>,
    /// When the last beacon arrived. Beacons are not authenticated, so they delay only the suspicion, and never the
    /// timeout of the link to the host.
    last_beacon_at: Instant,
    /// When the last echo came.
    last_echo_at: Instant,
    /// Since when the application has been urgent, if it is.
    urgent_since: Option<Instant>,
    /// Whether this guest has told another one about the host's present silence.
    has_reported_silence: bool,
}

/// What follows from another guest's suspicion.
pub(super) enum Finding {
    HostLost,
    /// This guest should ping the host at once.
    PingHost,
}

impl Suspicion {
    /// How often this guest pings the peer of `link`.
    pub(super) fn pace(&self, link: LinkId, host_link: LinkId, context: &Context) -> PingPace {
        let host = context.peers.get(host_link).map(Peer::liveness);
        let is_past = |at: Option<Instant>| at.is_some_and(|at| at <= context.now);
        if link != host_link {
            // A standby link may be needed soon if the host is suspected, so a direct one is then tested more often.
            let is_host_suspected = host.is_some_and(|host| is_past(host.silence_suspicious_at()));
            if is_host_suspected && !context.peers.is_relayed(link) {
                return PingPace::WhenQuiet(limits::PING_RETRY);
            }
            return PingPace::WhenQuiet(limits::STANDBY_QUIET);
        }

        let was_asked = self.asked_by.is_some();
        if !context.is_clock_synchronised() {
            PingPace::ClockBurst
        } else if !context.conditions.is_urgent && !was_asked {
            PingPace::Clock
        } else if is_successor(context) {
            if context.has_several_guests() {
                PingPace::Watch(limits::WATCH_QUIET)
            } else {
                PingPace::Watch(limits::LONE_WATCH_QUIET)
            }
        } else if was_asked || host.is_some_and(|host| is_past(host.pong_overdue_at())) {
            // An overdue pong is reason enough to start confirming: the successor's question may be on its way.
            PingPace::Confirm
        } else {
            PingPace::Clock
        }
    }

    pub(super) const fn has_reported_silence(&self) -> bool {
        self.has_reported_silence
    }

    pub(super) const fn record_beacon(&mut self, now: Instant) {
        self.last_beacon_at = now;
    }

    /// Records an echo, and lets the successor ask its witnesses at once.
    pub(super) const fn record_echo(&mut self, now: Instant) {
        self.last_echo_at = now;
        self.next_question_at = now;
    }

    /// Reports a silent host when that is due: the successor asks the other guests, and a guest that was asked
    /// confirms. Returns [`Event::Echo`] if the successor must test its own socket first.
    pub(super) fn advance(
        &mut self,
        host_link: LinkId,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        if context.conditions.is_urgent {
            self.urgent_since.get_or_insert(context.now);
        } else {
            self.urgent_since = None;
        }

        let host = context.peers.get(host_link)?.liveness();
        let term = context.state.host_term()?;
        if host.silent_since().is_none() {
            // The host is there, so there is nothing to confirm.
            self.asked_by = None;
            self.has_reported_silence = false;
            return None;
        }
        if is_successor(context) {
            return self.ask_witnesses(term, host_link, host, context, out);
        }

        if let Some(asker) = self.asked_by
            && is_due_or_schedule(host.silence_confirmed_at(), context.now, out)
        {
            self.asked_by = None;
            let is_still_linked = context.peers.get(asker).is_some();
            if is_still_linked {
                out.send_live(asker, &Message::Suspect(term));
                self.has_reported_silence = true;
            }
        }
        None
    }

    /// As the successor of a silent host: asks the other guests to confirm the silence, if a question is due. Returns
    /// [`Event::Echo`] instead if this guest's own socket may be the cause of the silence.
    fn ask_witnesses(
        &mut self,
        term: Term,
        host_link: LinkId,
        host: &Liveness,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        if !is_host_watched(host_link, context) {
            return None;
        }
        let ask_at = self.suspected_from(host, context).map(|at| at.max(self.next_question_at));
        if !is_due_or_schedule(ask_at, context.now, out) {
            return None;
        }

        let interval = if host.is_relayed() { limits::PING_RETRY } else { limits::WATCH_RETRY };
        self.next_question_at = context.now + interval;
        out.wake_at(self.next_question_at);

        let is_silence_certain = self.is_silence_certain(host, context.now);
        if host.is_relayed() && !is_silence_certain {
            return Some(Event::Echo);
        }
        for (link, peer) in context.peers.iter() {
            // The confirmation of a relayed witness counts only once this guest is certain itself.
            if link != host_link && (is_silence_certain || !peer.liveness().is_relayed()) {
                out.send_live(link, &Message::Suspect(term));
                self.has_reported_silence = true;
            }
        }
        None
    }

    /// As the successor: the time from which the host's silence is worth a question.
    fn suspected_from(&self, host: &Liveness, context: &Context) -> Option<Instant> {
        if host.is_relayed() {
            // Here a long delay usually means a lost packet, and the wait for beacons allows for a long frame.
            return self.long_silence_at(host);
        }
        let overdue_at = host.pong_overdue_at()?;
        if !context.presence().is_crowd() {
            return Some(overdue_at);
        }
        let excused_until = overdue_at + 2 * host.delays().longest();
        let new_page_shown_at = self.urgent_since? + 2 * limits::LONGEST_DELAY;
        Some(excused_until.max(new_page_shown_at))
    }

    /// As the successor: the time from which packet loss can hardly explain the host's silence.
    fn long_silence_at(&self, host: &Liveness) -> Option<Instant> {
        let confirmed = host.silence_confirmed_at()?;
        if !host.is_relayed() {
            return Some(confirmed);
        }
        // On the relay, the beacons must have stopped too.
        let last_sign_of_life = host.heard_at().max(self.last_beacon_at);
        Some(confirmed.max(last_sign_of_life + limits::BEACON_TIMEOUT))
    }

    /// As the successor: whether the host has been silent for so long that even a relayed witness is enough. If the
    /// link to the host is relayed, only the silence before the last echo counts, because this guest's own socket may
    /// have stalled since.
    fn is_silence_certain(&self, host: &Liveness, now: Instant) -> bool {
        let known_until = if host.is_relayed() { self.last_echo_at } else { now };
        self.long_silence_at(host).is_some_and(|at| at <= known_until)
    }

    /// Handles another guest's report that the host of `term` is silent. For the successor, the report is a witness's
    /// confirmation, and the host is lost if the successor suspects it too. For any other guest, the report is the
    /// successor's question, and may call for a ping. Returns `None` if there is nothing to do now.
    pub(super) fn receive(
        &mut self,
        link: LinkId,
        term: Term,
        host_link: LinkId,
        context: &Context,
    ) -> Option<Finding> {
        let is_about_current_host = context.state.host_term() == Some(term);
        if !is_about_current_host || link == host_link {
            return None;
        }
        let host = context.peers.get(host_link)?.liveness();

        if is_successor(context) {
            // A stalled relay looks like a lost host, so the successor then needs stronger evidence of its own.
            let involves_relay = host.is_relayed() || context.peers.is_relayed(link);
            let is_lost = if involves_relay {
                self.is_silence_certain(host, context.now)
            } else {
                host.silence_suspicious_at().is_some_and(|at| at <= context.now)
            };
            return is_lost.then_some(Finding::HostLost);
        }

        // `advance` answers the question once this guest's own pings confirm the silence.
        self.asked_by = Some(link);
        let is_already_pinging = host.silent_since().is_some();
        // If each question led to a ping, another guest could make this one flood the host.
        let may_probe = self.probed_at.is_none_or(|at| at + limits::WATCH_QUIET <= context.now);
        if is_already_pinging || !may_probe {
            return None;
        }
        self.probed_at = Some(context.now);
        Some(Finding::PingHost)
    }
}

/// How often a host pings the guest on `link`.
pub(super) fn pace_of_host(link: LinkId, context: &Context) -> PingPace {
    if context.is_behind && context.conditions.is_urgent {
        let successor = context.presence().successor(context.me.player);
        if context.peers.get(link).map(Peer::player) == successor {
            return PingPace::Heartbeat;
        }
    }
    PingPace::WhenQuiet(limits::GUEST_QUIET)
}

/// Rule 2: returns the deferred claims that are now due: the successor's claim as soon as a [watched](is_host_watched)
/// host is silent or has lied, and any member's claim once the host is lost. A host counts as a liar once this guest
/// has refused one of its messages.
pub(super) fn due_claims(role: Role, context: &Context, out: &mut Outbox) -> Vec<(LinkId, Claim)> {
    let host_link = match role {
        Role::Guest(link) if is_host_watched(link, context) => Some(link),
        Role::Guest(_) | Role::Host => return Vec::new(),
        Role::Neither => None,
    };
    let host = host_link.and_then(|link| context.peers.get(link));
    let host_has_lied = host_link.is_some_and(|link| context.peers.has_refused_messages_from(link));
    let due_at = match host {
        Some(host) if !host_has_lied => host.liveness().silence_suspicious_at(),
        _ => Some(context.now),
    };
    if due_at.is_none() {
        // This guest still hears its host.
        return Vec::new();
    }

    let mut claims = Vec::new();
    for (link, peer) in context.peers.iter().filter(|(_, peer)| peer.claims_to_host()) {
        let Some(claim) = peer.claim() else { continue };
        let is_newer = Some(claim.term) > context.state.host_term();
        if !is_newer || !context.state.is_member(peer.player()) {
            continue;
        }

        // While this guest still has a host, only the successor may replace that host.
        if let Some(host) = host {
            let is_successor = context.presence().successor(host.player()) == Some(peer.player());
            // A successor leaves a lying host before it claims, and the host then names another successor. This guest
            // recognises the former successor by the standby link, which is the link that this guest has dialled.
            let is_standby_link = context.connections.get(link).is_some_and(Link::is_offerer);
            let was_successor = host_has_lied && is_standby_link;
            if !is_successor && !was_successor {
                continue;
            }
        }

        if is_due_or_schedule(due_at, context.now, out) {
            claims.push((link, claim));
        }
    }
    claims
}

/// Whether the guests watch the host, because the link's timeout is too long to wait for. They do so while the
/// application is urgent, and on the relay.
fn is_host_watched(host_link: LinkId, context: &Context) -> bool {
    context.conditions.is_urgent || context.peers.is_relayed(host_link)
}

/// Returns whether `at` has been reached, and schedules a wake-up if it is in the future. `None` is never due.
fn is_due_or_schedule(at: Option<Instant>, now: Instant, out: &mut Outbox) -> bool {
    let Some(at) = at else { return false };
    if at > now {
        out.wake_at(at);
        return false;
    }
    true
}

/// Whether this guest takes over if the host is lost.
fn is_successor(context: &Context) -> bool {
    let host = context.state.host_term().map(|term| term.host.player);
    host.and_then(|host| context.presence().successor(host)) == Some(context.me.player)
}
