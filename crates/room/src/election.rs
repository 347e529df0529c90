//! The owner of who hosts, as a state machine. `docs/ELECTION.md` has its rules in words.
//!
//! ```text
//! Searching --host found--> Guest --host lost and first in line, or asked--> Host
//! Guest --host lost, later in line--> Searching --own turn, or nobody found--> Host
//! Host --a claim is followed--> Guest, or Searching while there is no link to the winner
//! any --> Unloaded | Ended
//! ```
//!
//! Only `become_host`, `become_guest` and `become_searching` switch between the first three states, and only [`judge`]
//! decides about a claim. The submodules say when something is due within one state, and never change the state.

mod case;
mod contest;
mod context;
mod discovery;
mod hand_back;
mod io;
mod refusals;
mod standby;
mod suspicion;
#[cfg(test)]
mod tests;

use alloc::vec::Vec;
use core::cmp::Ordering;
use core::time::Duration;

use protocol::id::{PlayerId, Replica};
use protocol::peer::{DecodeError, Refusal};
use protocol::stage::{Claim, Term};
use protocol::time::Instant;

use crate::connections::Link;
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::peers::{Peer, PingPace};
use crate::role::Role;
use crate::status::Ending;
use crate::token_bucket::TokenBucket;
pub use case::{Case, Position, Verdict, Via};
pub(crate) use context::Context;
pub(crate) use discovery::Discovery;
use discovery::{Conclusion, DialEnd, DiscoveryStep};
use hand_back::{FormerHost, Hosting};
pub(crate) use io::{Event, Input, Lost};
use standby::Standby;
use suspicion::{Finding, Suspicion};

/// The states.
#[derive(Clone, Debug)]
enum State {
    /// No host is known, or the host is not reached.
    Searching(Discovery),
    /// The host is at the other end of this link.
    Guest(LinkId, Suspicion, Standby),
    Host(Hosting),
    /// The page is hidden and may come back.
    Unloaded,
    Ended(Ending),
}

/// Why a player takes the host's place.
#[derive(Clone, Copy, Debug)]
enum Cause {
    /// It makes the room, or returns to one in which it was alone.
    Alone,
    /// Rules 3 and 4: this host is lost, and everybody before this player in the line has had its time.
    FirstInLine(Option<Replica>),
    /// Every dial has failed.
    FoundNobody,
    /// Rule 6: the host has asked this player to take over.
    Asked,
    /// Rule 1: the holder of the highest term was removed, or has loaded its page again.
    TermOver,
    /// The host has signed a term that it does not hold. Others may follow that term too.
    HostDenied,
}

/// Judges a claim. The first arm that matches decides. The numbers are those of the rules in `docs/ELECTION.md`.
#[must_use]
pub fn judge(case: Case) -> Verdict {
    use Position::{GuestOfAnother, GuestOfSender, GuestOnOtherLink, Host, Incumbent, Searching};
    let Case { via, position, is_over, .. } = case;
    let is_message = matches!(via, Via::Claim | Via::Digest);
    // Otherwise a stranger could become the host with a hello. But a searcher may not know a newly joined host.
    let is_entitled = case.are_members || position == Searching;
    let is_own_word = case.is_from_holder && is_entitled;
    let has_say = match via {
        Via::Hello => is_entitled,
        Via::Claim | Via::Digest => is_own_word || position == GuestOfSender,
        Via::Admission | Via::Deferred => true,
    };
    match (case.order, position) {
        // The highest known term stands.
        (Ordering::Less, _) if via == Via::Claim || (via == Via::Digest && !is_over) => {
            Verdict::Answer
        }
        (Ordering::Less | Ordering::Equal, _) => Verdict::Ignore,
        // Rule 1: the sender has no say, or the number is impossible. A host outbids a hello only if it lets its sender
        // in.
        _ if via == Via::Admission => Verdict::Outbid,
        _ if !(has_say && case.is_possible) => match position {
            _ if !is_message => Verdict::Ignore,
            _ if is_own_word => Verdict::Refuse,
            Incumbent | Host | Searching => Verdict::MeetHolder,
            GuestOfSender | GuestOnOtherLink | GuestOfAnother => Verdict::Ignore,
        },
        // Rule 5: a group that works keeps its host. A rival that hosts alone has most likely only lost its network.
        (_, Incumbent) if is_message => Verdict::Outbid,
        (_, Incumbent) => Verdict::Ignore,
        (_, Host) if via == Via::Hello && case.is_lone => Verdict::Ignore,
        // Rule 2: a guest that hears its host follows no other, as in Raft (D. Ongaro, *Consensus: Bridging Theory and
        // Practice*, 2014, section 4.2.3).
        (_, GuestOfAnother) if via != Via::Deferred => Verdict::Defer,
        // Rule 1: the term is over, so nobody hosts, unless this guest's host does.
        (_, Host | GuestOfSender) if is_over => Verdict::Succeed,
        (_, Searching) if is_over => Verdict::Note,
        _ if is_over => Verdict::Ignore,
        // Otherwise the higher term wins.
        _ => Verdict::Follow,
    }
}

/// This player's share in the choice of the host.
#[derive(Clone, Debug)]
pub(crate) struct Election {
    state: State,
    /// The host that last took this player's place, and when.
    relieved_by: Option<(Replica, Instant)>,
    /// How far this player may still raise its own term, to stay above rivals.
    own_terms: TokenBucket,
    /// The events of the present step.
    events: Vec<Event>,
}

impl Election {
    pub(crate) fn new(terms: limits::Rate, now: Instant) -> Self {
        Self {
            state: State::Searching(Discovery::new(now)),
            relieved_by: None,
            own_terms: TokenBucket::new(terms, now),
            events: Vec::new(),
        }
    }

    /// Handles one input. `context` describes the session before the input, and does not reflect the returned events.
    pub(crate) fn step(&mut self, input: Input, context: &Context, out: &mut Outbox) -> Vec<Event> {
        let known = context.state.host_term();
        match (input, &mut self.state) {
            (_, State::Ended(_)) => {}
            (Input::Alone, _) => self.become_host(Cause::Alone, known, context),
            (Input::Claim(link, claim, via), _) => self.receive_claim(link, claim, via, context),
            (Input::Merged(former), _) => {
                if let Some(term) = known.filter(|&term| Some(term) != former) {
                    self.follow(term, former, context);
                }
            }
            (Input::Met { link, stays, is_known }, _) => self.meet(link, stays, is_known, context),
            (Input::MetStranger(link), _) => {
                self.end_dial(link, DialEnd::Refused(Ending::Uninvited));
                self.events.push(Event::Close(link));
            }
            (Input::Refused(link, refusal), _) => self.receive_refusal(link, refusal, context),
            (Input::Lost(lost), State::Guest(link, ..)) if lost.link == *link => {
                self.lose_host(lost.link, lost.peer, context);
            }
            (Input::Lost(lost), _) => self.end_dial(lost.link, DialEnd::Gone(lost.failure)),
            (Input::Suspect(asker, term), State::Guest(link, suspicion, _)) => {
                let link = *link;
                match suspicion.receive(asker, term, link, context) {
                    Some(Finding::HostLost) => self.close(link, context),
                    Some(Finding::Doubt) => self.events.push(Event::Probe(link)),
                    None => {}
                }
            }
            (Input::Beacon, State::Guest(_, suspicion, _)) => suspicion.record_beacon(context.now),
            (Input::Echo, State::Guest(_, suspicion, _)) => suspicion.record_echo(context.now),
            (Input::HandOver(player), State::Host(hosting)) => hosting.ask(player, context, out),
            (Input::Asked, _) => self.take_over(context),
            // Dials that failed in the meantime do not show that there is no path to the host.
            (Input::Woke, State::Searching(_)) if !context.is_member() => {
                self.become_searching(Discovery::new(context.now), context);
            }
            (Input::Resumed, State::Unloaded) if context.is_member() && context.is_alone() => {
                self.become_host(Cause::Alone, known, context);
            }
            (Input::Resumed, State::Unloaded) => {
                self.become_searching(Discovery::new(context.now), context);
            }
            (Input::Tick, _) => self.advance(context, out),
            (
                Input::Suspect(..)
                | Input::Beacon
                | Input::Echo
                | Input::HandOver(_)
                | Input::Woke
                | Input::Resumed,
                _,
            ) => {}
        }
        core::mem::take(&mut self.events)
    }

    /// Stops the election: for good if there is an `ending`, and otherwise while the page is hidden.
    pub(crate) fn stop(&mut self, ending: Option<Ending>) {
        self.state = ending.map_or(State::Unloaded, State::Ended);
    }

    /// Extends the wait for another's claim by a span in which this page was stalled.
    pub(crate) fn extend_deadlines(&mut self, span: Duration) {
        if let State::Searching(discovery) = &mut self.state {
            discovery.extend_deadlines(span);
        }
    }

    /// Records the link that was dialled for an [`Event::Search`].
    pub(crate) fn record_dial(&mut self, link: LinkId) {
        if let State::Searching(discovery) = &mut self.state {
            discovery.record_dial(link);
        }
    }

    /// This side refuses a message. If the peer speaks another version or runs another application, a search
    /// remembers that as a reason to end.
    pub(crate) fn record_own_refusal(&mut self, link: LinkId, reason: RefusalReason) {
        match reason {
            RefusalReason::Undecodable(DecodeError::Version { theirs }) => {
                self.end_dial(link, DialEnd::Refused(Ending::Version { theirs }));
            }
            RefusalReason::OtherApplication => {
                self.end_dial(link, DialEnd::Refused(Ending::OtherApplication));
            }
            RefusalReason::Removed => self.end_dial(link, DialEnd::MetRemoved),
            _ => {}
        }
    }

    /// Tells the current search, if there is one, how a dial has ended.
    fn end_dial(&mut self, link: LinkId, end: DialEnd) {
        if let State::Searching(discovery) = &mut self.state {
            discovery.end_dial(link, end);
        }
    }
}

/// The transitions.
impl Election {
    /// Claims the term after the `known` one.
    fn become_host(&mut self, cause: Cause, known: Option<Term>, context: &Context) {
        // Most likely this player has lost its network, and those who do not answer still have their host.
        let is_silent = |peer: &Peer| {
            let since = peer.liveness().silent_since();
            since.is_some_and(|at| at + limits::SILENCE_AT_CLAIM <= context.now)
                && !peer.liveness().is_relayed()
        };
        let silent = context.peers.find_all(&is_silent);
        let host_link = self.role().host_link();
        self.events
            .extend(silent.into_iter().filter(|&it| Some(it) != host_link).map(Event::Close));
        let former = match cause {
            Cause::FirstInLine(lost) => {
                lost.map(|it| FormerHost::new(it, self.relieved_by, context.now))
            }
            Cause::Alone
            | Cause::FoundNobody
            | Cause::Asked
            | Cause::TermOver
            | Cause::HostDenied => None,
        };
        self.enter(State::Host(Hosting::new(former)), context);
        let number = known.map_or(0, |term| term.number).saturating_add(1);
        self.events.push(Event::BecameHost(Term { number, host: context.me }));
        if known.is_some() {
            self.events.push(Event::HostChanged(context.me.player));
        }
    }

    fn become_guest(&mut self, link: LinkId, context: &Context) {
        if self.role() != Role::Guest(link) {
            self.enter(State::Guest(link, Suspicion::default(), Standby::default()), context);
            self.events.push(Event::BecameGuest(link));
        }
    }

    fn become_searching(&mut self, discovery: Discovery, context: &Context) {
        self.enter(State::Searching(discovery), context);
    }

    /// Changes the state. If that ends a search, closes its dials that are not established yet.
    fn enter(&mut self, state: State, context: &Context) {
        if let State::Searching(mut discovery) = core::mem::replace(&mut self.state, state) {
            let is_attempt =
                |&link: &LinkId| context.connections.get(link).is_some_and(Link::is_attempt);
            self.events
                .extend(discovery.take_dials().into_iter().filter(is_attempt).map(Event::Close));
        }
    }
}

/// What leads to a transition.
impl Election {
    fn receive_claim(&mut self, link: LinkId, claim: Option<Claim>, via: Via, context: &Context) {
        let Some(sender) = context.peers.get(link) else { return };
        let known = context.state.host_term();
        let position = self.position(link, sender.player(), context);
        match (judge(context.case(sender, claim, via, position)), claim) {
            (Verdict::Answer, _) => self.events.push(Event::Tell(link)),
            (Verdict::Ignore | Verdict::Defer, _) | (_, None) => {}
            (Verdict::Refuse, _) => self.events.push(Event::Refuse(link)),
            (Verdict::MeetHolder, Some(it)) => {
                self.events.extend(context.unmet(it.term.host.player).map(Event::Dial));
            }
            (Verdict::Outbid, Some(claim)) if via == Via::Admission => {
                _ = self.outbid(claim.term, context);
            }
            (Verdict::Outbid, Some(claim)) => self.contest(sender.player(), link, claim, context),
            (Verdict::Note, Some(claim)) => self.events.push(Event::Learned(claim)),
            (Verdict::Succeed, Some(claim)) => {
                self.events.push(Event::Learned(claim));
                self.become_host(Cause::TermOver, Some(claim.term), context);
            }
            (Verdict::Follow, Some(claim)) => {
                self.events.push(Event::Learned(claim));
                // If the former host is still there, it must not count on this guest.
                self.events
                    .extend(self.role().host_link().filter(|&it| it != link).map(Event::Tell));
                self.follow(claim.term, known, context);
            }
        }
    }

    /// As the incumbent: outbids a rival's claim, now or after a pause.
    fn contest(&mut self, rival: PlayerId, link: LinkId, claim: Claim, context: &Context) {
        if let State::Host(hosting) = &mut self.state
            && hosting.contests.hold(rival, (link, claim), context.now)
        {
            return;
        }
        if self.outbid(claim.term, context)
            && let State::Host(hosting) = &mut self.state
        {
            hosting.contests.record(rival, context.now);
        }
        self.events.push(Event::WasRival(link));
    }

    /// Keeps hosting, in the term after `rival`. An honest follower of the rival comes from a partitioned group that
    /// this host's group has not heard of. The higher term makes that player follow this host. Returns whether
    /// the limits on term numbers allowed it.
    fn outbid(&mut self, rival: Term, context: &Context) -> bool {
        let number = rival.number.saturating_add(1);
        let rise = number.saturating_sub(context.state.host_term().map_or(0, |term| term.number));
        let is_allowed =
            self.own_terms.take(context.now, rise.saturating_mul(limits::OWN_TERM_COST))
                && context.is_possible(number);
        if is_allowed {
            self.events.push(Event::Outbid(Term { number, host: context.me }));
            // The guests get the term with the next delta. Sending each a claim would let rivals flood them.
            self.events.extend(
                context.peers.find_all(&|it| !it.follows(context.me)).into_iter().map(Event::Tell),
            );
        }
        is_allowed
    }

    /// Follows the holder of the highest term, unless that is this player.
    fn follow(&mut self, term: Term, former: Option<Term>, context: &Context) {
        if term.host == context.me {
            return;
        }
        if former.is_some_and(|former| former.host.player != term.host.player) {
            self.events.push(Event::HostChanged(term.host.player));
        }
        if self.role().is_host() {
            self.relieved_by = Some((term.host, context.now));
            self.events.push(Event::SteppedDown);
            self.events.extend(context.peers.links().into_iter().map(Event::Tell));
        }
        match context.peers.with_replica(term.host).pop() {
            Some(link) => self.become_guest(link, context),
            None => self.become_searching(context.search_for_living_host(), context),
        }
    }

    fn meet(&mut self, link: LinkId, stays: bool, is_known: bool, context: &Context) {
        let Some(peer) = context.peers.get(link) else { return };
        if context.state.host_term().is_none_or(|term| term.host != peer.replica()) {
            self.end_dial(link, DialEnd::MetGuest);
            // A stranger took this player for the host, and has learned from our hello who hosts. But a peer that knows
            // a host and the invite code is in the room, even if one side has not heard that yet.
            self.events
                .extend((peer.claim().is_none() || !is_known).then_some(Event::Dismiss(link)));
        } else if stays {
            self.become_guest(link, context);
        }
    }

    /// The link to the host is gone.
    fn lose_host(&mut self, link: LinkId, peer: Option<(Replica, bool)>, context: &Context) {
        let host = peer.map(|it| it.0);
        let has_left = peer.is_some_and(|it| it.1);
        let links = host.map(|host| context.peers.with_replica(host)).unwrap_or_default();
        let mut line = context.presence().players().to_vec();
        let is_left_alone = has_left && line.len() <= 2;
        line.retain(|&player| Some(player) != host.map(|it| it.player));
        if let Some(other) = links.into_iter().rfind(|&it| it != link) {
            self.become_guest(other, context);
        } else if !context.is_member() || (context.is_waking && !is_left_alone) {
            // The others may have lost this player while it slept, and still have their host.
            self.become_searching(context.search_for_living_host(), context);
        } else if line.first().is_none_or(|&first| first == context.me.player) {
            self.become_host(Cause::FirstInLine(host), context.state.host_term(), context);
            if let Some((host, false)) = peer {
                self.events.push(Event::HostVanished(host.player));
            }
        } else {
            self.become_searching(Discovery::after_loss(line, context.now), context);
        }
    }

    /// Closes a link. If it led to the host, handles the loss of the host at once.
    fn close(&mut self, link: LinkId, context: &Context) {
        self.events.push(Event::Close(link));
        if self.role() == Role::Guest(link) {
            self.lose_host(link, context.peers.get(link).map(|it| (it.replica(), false)), context);
        }
    }

    /// A refusal ends the session if its sender has the authority, and only the link otherwise.
    fn receive_refusal(&mut self, link: LinkId, refusal: Refusal, context: &Context) {
        if let Refusal::Version { ours: theirs } = refusal {
            // Anybody can send this refusal without a proof, so a search goes on.
            self.end_dial(link, DialEnd::Refused(Ending::Version { theirs }));
        }
        let is_incumbent = self.is_incumbent_against(link, context);
        if let Some(ending) = refusals::ending(refusal, link, self.role(), is_incumbent, context) {
            return self.events.push(Event::End(ending));
        }
        let is_denial =
            refusal == Refusal::NotHost && self.role() == Role::Guest(link) && context.is_member();
        self.close(link, context);
        if is_denial && !self.role().is_host() {
            self.become_host(Cause::HostDenied, context.state.host_term(), context);
        }
    }

    /// Becomes the host, unless this player has only just connected and its clock is not synchronised yet.
    fn take_over(&mut self, context: &Context) {
        if context.knows_time() {
            self.become_host(Cause::Asked, context.state.host_term(), context);
        }
    }

    fn advance(&mut self, context: &Context, out: &mut Outbox) {
        let known = context.state.host_term();
        let role = self.role();
        let holder = known.map(|term| term.host);
        match &mut self.state {
            State::Searching(_) | State::Host(_) if context.is_cut_off(role) => {
                self.events.push(Event::End(Ending::ServerUnreachable));
            }
            State::Searching(discovery) => {
                let is_answered =
                    |link| context.connections.get(link).is_some_and(Link::is_answered);
                if discovery.advance_line(context.now, context.me.player, &is_answered) {
                    return self.become_host(Cause::FirstInLine(holder), known, context);
                }
                let has_server = context.connections.has_server();
                match discovery.next_step(context.now, has_server) {
                    Some(DiscoveryStep::Conclude) => {
                        match discovery.conclude(context.now, context.searcher(), has_server) {
                            Conclusion::TryAgain => {}
                            // The page has a state of its own, and goes on as it does offline.
                            Conclusion::End(Ending::NoRoute)
                                if context.conditions.newcomer_may_host => {}
                            Conclusion::End(ending) => self.events.push(Event::End(ending)),
                            Conclusion::Claim => {
                                return self.become_host(Cause::FoundNobody, known, context);
                            }
                        }
                    }
                    Some(step) => {
                        discovery.begin_dials(step, context.now);
                        self.events.extend(context.addresses(step).into_iter().map(Event::Search));
                    }
                    None => {}
                }
                discovery.next_wake(context.now).into_iter().for_each(|at| out.wake_at(at));
            }
            &mut State::Guest(link, ..)
                if holder.is_some_and(|it| context.state.is_removed(it.player)) =>
            {
                self.close(link, context);
            }
            // A dishonest host can show an old claim to a guest that has started over, and others may follow it.
            State::Guest(..) if holder == Some(context.me) => self.take_over(context),
            State::Guest(link, suspicion, standby) => {
                self.events.extend(suspicion.advance(*link, context, out));
                let (unused, dial) = standby.advance(*link, context, out);
                self.events
                    .extend(unused.into_iter().map(Event::Close).chain(dial.map(Event::Dial)));
            }
            State::Host(hosting) => {
                hosting.advance(context, out);
                if let Some(successor) = hosting.take_beacon(context, out) {
                    self.events.push(Event::Beacon(successor));
                }
            }
            State::Unloaded | State::Ended(_) => {}
        }
    }
}

/// Looking at the state.
impl Election {
    pub(crate) const fn role(&self) -> Role {
        match self.state {
            State::Host(_) => Role::Host,
            State::Guest(link, ..) => Role::Guest(link),
            State::Searching(_) | State::Unloaded | State::Ended(_) => Role::Neither,
        }
    }

    pub(crate) const fn ending(&self) -> Option<Ending> {
        if let State::Ended(ending) = self.state { Some(ending) } else { None }
    }

    /// Whether the page is hidden, or the session is over.
    pub(crate) const fn is_stopped(&self) -> bool {
        matches!(self.state, State::Unloaded | State::Ended(_))
    }

    /// The search for the host, while there is one.
    pub(crate) const fn search(&self) -> Option<&Discovery> {
        if let State::Searching(discovery) = &self.state { Some(discovery) } else { None }
    }

    /// Whether this player stays the host whatever the peer of a link says. If two hosts have guests, one of them must
    /// step down.
    pub(crate) fn is_incumbent_against(&self, link: LinkId, context: &Context) -> bool {
        let Some(rival) = context.peers.get(link).map(Peer::player) else { return false };
        matches!(&self.state, State::Host(hosting) if !hosting.yields_to(rival))
            && context.connections.has_first_host_address()
            && context.has_follower_besides(rival)
    }

    /// How often the peer of a link is pinged.
    pub(crate) fn pace(&self, link: LinkId, context: &Context) -> PingPace {
        match &self.state {
            State::Host(_) => PingPace::WhenQuiet(limits::GUEST_QUIET),
            State::Guest(host_link, suspicion, _) => suspicion.pace(link, *host_link, context),
            _ => PingPace::WhenQuiet(limits::STANDBY_QUIET),
        }
    }

    /// The deferred claims that are due to be judged again.
    pub(crate) fn due_claims(&mut self, context: &Context, out: &mut Outbox) -> Vec<Input> {
        if let State::Host(hosting) = &mut self.state {
            let due = hosting.contests.advance(context, out).into_iter();
            return due.map(|(link, claim)| Input::Claim(link, Some(claim), Via::Claim)).collect();
        }
        let due = suspicion::due_claims(self.role(), context, out).into_iter();
        due.map(|(link, claim)| Input::Claim(link, Some(claim), Via::Deferred)).collect()
    }

    fn position(&self, link: LinkId, sender: PlayerId, context: &Context) -> Position {
        // A rival that does not give way may have got the first host address since this host has lost the server.
        let is_outranked = !context.connections.has_host_socket()
            && matches!(&self.state, State::Host(hosting) if hosting.contests.has(sender));
        match self.role() {
            Role::Host if !is_outranked && self.is_incumbent_against(link, context) => {
                Position::Incumbent
            }
            Role::Host => Position::Host,
            Role::Guest(host_link) if host_link == link => Position::GuestOfSender,
            Role::Guest(it) if context.peers.get(it).is_some_and(|it| it.player() != sender) => {
                Position::GuestOfAnother
            }
            Role::Guest(_) => Position::GuestOnOtherLink,
            Role::Neither => Position::Searching,
        }
    }
}
