//! The state machine that decides who hosts. The rule numbers in the comments refer to `docs/ELECTION.md`.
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
mod lobby;
mod log;
mod refusals;
mod standby;
mod suspicion;
#[cfg(test)]
mod tests;

use alloc::vec::Vec;
use core::cmp::Ordering;
use core::time::Duration;

use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::peer::{DecodeError, Refusal};
use seesaw_protocol::term::{Claim, Term};
use seesaw_protocol::time::Instant;

use self::log::ElectionLog;
use crate::conditions::LobbyId;
use crate::connections::{CloseCause, Link};
use crate::input::LinkId;
use crate::limits;
use crate::outbox::Outbox;
use crate::output::RefusalReason;
use crate::peers::{LostPeer, Peer, PingPace};
use crate::role::Role;
use crate::state::RoomState;
use crate::status::Ending;
use crate::token_bucket::TokenBucket;
pub use case::{Case, Judgement, Position, Via};
pub(crate) use context::Context;
pub(crate) use discovery::Discovery;
use discovery::{Conclusion, DialEnd, DiscoveryStep};
use hand_back::{FormerHost, Hosting};
pub(crate) use io::{Event, Input, Lost};
use lobby::Lobby;
use standby::Standby;
use suspicion::{Finding, Suspicion};

/// The state of this player in the election.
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
    /// The player creates the room, or returns to one in which it was alone.
    Alone,
    /// Rules 3 and 4: the given host is lost, and everybody before this player in the line of succession has had a
    /// turn.
    FirstInLine(Option<Replica>),
    /// Every dial has failed.
    FoundNobody,
    /// Rule 6: the host has asked this player to take over.
    Asked,
    /// Rule 1: the holder of the highest term was removed, or has loaded its page again.
    TermOver,
    /// The holder of the highest term has refused this guest with [`Refusal::NotHost`].
    HostDenied,
}

impl Cause {
    const fn description(self) -> &'static str {
        match self {
            Self::Alone => "nobody else is in the room",
            Self::FirstInLine(_) => "it lost its host, and is next in line (rule 4)",
            Self::FoundNobody => "no other host was found",
            Self::Asked => "the host has named this page as the next host (rule 6)",
            Self::TermOver => "the host was removed, or has reloaded its page (rule 1)",
            Self::HostDenied => "the host says that it no longer hosts",
        }
    }
}

/// Judges a claim. The first arm that matches decides. The numbers are those of the rules in `docs/ELECTION.md`.
#[must_use]
pub fn judge(case: Case) -> Judgement {
    use Position::{GuestOfAnother, GuestOfSender, GuestOnOtherLink, Host, Incumbent, Searching};
    let Case { via, position, is_over, .. } = case;
    let is_claim_or_digest = matches!(via, Via::Claim | Via::Digest);
    // Rule 1: only members count, or a stranger could become the host with a hello. A searching player is exempt,
    // because its host may be a member that it has not heard of yet.
    let is_entitled = case.are_members || position == Searching;
    let is_from_entitled_holder = case.is_from_holder && is_entitled;
    let has_authority = match via {
        Via::Hello => is_entitled,
        // A guest believes its host even about the term of a third player.
        Via::Claim | Via::Digest => is_from_entitled_holder || position == GuestOfSender,
        Via::Admission | Via::Deferred => true,
    };

    match (case.order, position) {
        // The highest known term stands. A sender that is behind is told about that term.
        (Ordering::Less, _) if via == Via::Claim || (via == Via::Digest && !is_over) => {
            Judgement::Answer
        }
        (Ordering::Less | Ordering::Equal, _) => Judgement::Ignore,
        // A guest that this host has just admitted knows a higher term, and would not follow a lower one.
        _ if via == Via::Admission => Judgement::Outbid,
        // Rule 1: the sender has no authority, or the term number is implausibly high.
        _ if !(has_authority && case.is_possible) => match position {
            _ if !is_claim_or_digest => Judgement::Ignore,
            _ if is_from_entitled_holder => Judgement::Refuse,
            Incumbent | Host | Searching => Judgement::MeetHolder,
            GuestOfSender | GuestOnOtherLink | GuestOfAnother => Judgement::Ignore,
        },
        // Rule 5: the incumbent stays. It outbids the term in a hello only after it has admitted the sender.
        (_, Incumbent) if is_claim_or_digest => Judgement::Outbid,
        (_, Incumbent) => Judgement::Ignore,
        // Rule 5: a host stays if its rival has no guests. That rival has most likely only lost its network.
        (_, Host) if via == Via::Hello && case.is_lone => Judgement::Ignore,
        // Rule 2: a guest that hears its host follows no other, as in Raft (D. Ongaro, *Consensus: Bridging Theory and
        // Practice*, 2014, section 4.2.3).
        (_, GuestOfAnother) if via != Via::Deferred => Judgement::Defer,
        // Rule 1: nobody follows a term that is over. A host claims the next term, and so does a guest that has the
        // news from its own host.
        (_, Host | GuestOfSender) if is_over => Judgement::Succeed,
        (_, Searching) if is_over => Judgement::Note,
        _ if is_over => Judgement::Ignore,
        // Otherwise the higher term wins.
        _ => Judgement::Follow,
    }
}

/// This player's part in the election of the host.
#[derive(Clone, Debug)]
pub(crate) struct Election {
    state: State,
    /// The host to which this player last lost the role of host, and when.
    replaced_by: Option<(Replica, Instant)>,
    lobby: Lobby,
    /// The rate limit on raising this player's own term to outbid rivals.
    outbid_limit: TokenBucket,
    /// The events of the present step.
    events: Vec<Event>,
    log: ElectionLog,
}

impl Election {
    pub(crate) fn new(term_rate: limits::Rate, now: Instant) -> Self {
        Self {
            state: State::Searching(Discovery::new(now)),
            replaced_by: None,
            lobby: Lobby::default(),
            outbid_limit: TokenBucket::new(term_rate, now),
            events: Vec::new(),
            log: ElectionLog::new(),
        }
    }

    /// Handles one input. `context` describes the session before the input, and does not reflect the returned events.
    pub(crate) fn step(&mut self, input: Input, context: &Context, out: &mut Outbox) -> Vec<Event> {
        let known_term = context.state.host_term();
        match (input, &mut self.state) {
            (_, State::Ended(_)) => {}
            (Input::Alone, _) => self.become_host(Cause::Alone, known_term, context),
            (Input::Claim(link, claim, via), _) => self.receive_claim(link, claim, via, context),
            (Input::Merged(former), _) => {
                if let Some(term) = known_term
                    && known_term != former
                {
                    self.follow(term, former, context);
                }
            }
            (Input::Met { link, is_chosen_link, is_known }, _) => {
                self.handle_new_peer(link, is_chosen_link, is_known, context);
            }
            (Input::MetStranger(link), _) => {
                self.end_dial(link, DialEnd::Refused(Ending::Uninvited));
                self.events.push(Event::Close(link, CloseCause::Stranger));
            }
            (Input::Refused(link, refusal), _) => self.receive_refusal(link, refusal, context),
            (Input::Lost(lost), State::Guest(link, ..)) if lost.link == *link => {
                self.lose_host(lost.link, lost.peer, context);
            }
            (Input::Lost(lost), _) => self.end_dial(lost.link, DialEnd::Gone(lost.failure)),
            // Rule 3: the successor and one other guest can decide together that the host is lost.
            (Input::Suspect(asker, term), State::Guest(link, suspicion, _)) => {
                let link = *link;
                match suspicion.receive(asker, term, link, context) {
                    Some(Finding::HostLost) => {
                        self.log.declared_host_lost(link, asker, context);
                        self.close(link, CloseCause::HostLost, context);
                    }
                    Some(Finding::PingHost) => self.events.push(Event::Probe(link)),
                    None => {}
                }
            }
            (Input::Beacon, State::Guest(_, suspicion, _)) => suspicion.record_beacon(context.now),
            (Input::Echo, State::Guest(_, suspicion, _)) => suspicion.record_echo(context.now),
            // Rule 6: a host hands over by asking a guest to claim the next term.
            (Input::HandOver(player), State::Host(hosting)) => {
                hosting.ask_to_host(player, "the user chose so", context, out, &mut self.log);
            }
            (Input::AskedToHost, _) => self.take_over(context),
            (Input::Slept, State::Host(_)) if !context.is_alone() => {
                self.lobby.begin_return(context);
            }
            // A newcomer starts over: dials that failed during the sleep don't show that the host is unreachable.
            (Input::Woke, State::Searching(_)) if !context.is_member() => {
                self.become_searching(Discovery::new(context.now), "this page woke up", context);
            }
            (Input::Resumed, State::Unloaded) if context.is_member() && context.is_alone() => {
                self.become_host(Cause::Alone, known_term, context);
            }
            (Input::Resumed, State::Unloaded) => {
                self.become_searching(
                    Discovery::new(context.now),
                    "this page is shown again",
                    context,
                );
            }
            (Input::Tick, _) => self.advance(context, out),
            // These inputs mean nothing in the other states.
            (
                Input::Suspect(..)
                | Input::Beacon
                | Input::Echo
                | Input::HandOver(_)
                | Input::Slept
                | Input::Woke
                | Input::Resumed,
                _,
            ) => {}
        }
        core::mem::take(&mut self.events)
    }

    /// Records which lobby the application is in. A host that was lost in a lobby gets nothing back after its end.
    pub(crate) fn set_lobby(&mut self, id: Option<LobbyId>) {
        if id == self.lobby.id() {
            return;
        }
        if self.lobby.id().is_some()
            && let State::Host(hosting) = &mut self.state
        {
            hosting.cancel_hand_back();
        }
        self.lobby = Lobby::new(id);
    }

    /// Records an away host whose loss this page has not seen.
    pub(crate) fn record_earlier_loss(&mut self, host: PlayerId, now: Instant) {
        self.lobby.record_earlier_loss(host, now);
    }

    /// Stops the election: for good if there is an `ending`, and otherwise while the page is hidden.
    pub(crate) fn stop(&mut self, ending: Option<Ending>) {
        self.state = ending.map_or(State::Unloaded, State::Ended);
    }

    /// Extends the wait for another player's claim by a span in which this page was stalled.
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

    /// Tells the current search that this player has refused a message on `link`. If the peer runs another version or
    /// another application, the search may end the session for that reason unless another dial finds the host. A dial
    /// to a removed player counts as having found nobody.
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
    /// Makes this player the host, by claiming the term after the `known_term` one.
    fn become_host(&mut self, cause: Cause, known_term: Option<Term>, context: &Context) {
        // Close the links to silent peers, so that they don't become guests. Most likely this player has lost its
        // network, and those peers still have their host. Relayed links stay, because short stalls are normal there.
        let is_silent = |peer: &Peer| {
            let silent_since = peer.liveness().silent_since();
            silent_since.is_some_and(|since| since + limits::SILENCE_AT_CLAIM <= context.now)
                && !peer.liveness().is_relayed()
        };
        let host_link = self.role().host_link();
        for link in context.peers.find_all(&is_silent) {
            if Some(link) != host_link {
                self.events.push(Event::Close(link, CloseCause::SilentAtTakeover));
            }
        }

        // Rule 6: only a host that was lost may get its place back.
        let former = match cause {
            Cause::FirstInLine(lost_host) => {
                lost_host.map(|host| FormerHost::new(host, self.replaced_by, context.now))
            }
            Cause::Alone
            | Cause::FoundNobody
            | Cause::Asked
            | Cause::TermOver
            | Cause::HostDenied => None,
        };
        self.enter(State::Host(Hosting::new(former)), context);

        let number = known_term.map_or(0, |term| term.number).saturating_add(1);
        self.log.became_host(number, cause.description(), context);
        self.events.push(Event::BecameHost(Term { number, host: context.me }));
        if known_term.is_some() {
            self.events.push(Event::HostChanged(context.me.player));
        }
    }

    fn become_guest(&mut self, link: LinkId, cause: &str, context: &Context) {
        if self.role() != Role::Guest(link) {
            self.enter(State::Guest(link, Suspicion::default(), Standby::default()), context);
            if let Some(host) = context.peers.get(link) {
                self.lobby.record_host(host.player());
            }
            self.log.became_guest(link, cause, context);
            self.events.push(Event::BecameGuest(link));
        }
    }

    fn become_searching(&mut self, discovery: Discovery, cause: &str, context: &Context) {
        self.log.began_search(cause, context);
        self.enter(State::Searching(discovery), context);
    }

    /// Changes the state. If that ends a search, closes its dials that are not established yet.
    fn enter(&mut self, state: State, context: &Context) {
        let previous = core::mem::replace(&mut self.state, state);
        let State::Searching(mut discovery) = previous else { return };
        for link in discovery.take_dials() {
            if context.connections.get(link).is_some_and(Link::is_pending) {
                self.events.push(Event::Close(link, CloseCause::SearchOver));
            }
        }
    }
}

/// What leads to a transition.
impl Election {
    /// Has a peer's claim [judged](judge), and carries out the judgement. `claim` is `None` if the peer knows no term.
    fn receive_claim(&mut self, link: LinkId, claim: Option<Claim>, via: Via, context: &Context) {
        let Some(sender) = context.peers.get(link) else { return };
        let known_term = context.state.host_term();
        let position = self.position(link, sender.player(), context);
        let judgement = judge(context.case(sender, claim, via, position));

        match (judgement, claim) {
            (Judgement::Answer, _) => self.events.push(Event::SendClaim(link)),
            // Deferring needs no work: the claim is stored in its sender's `Peer`, where `due_claims` finds it.
            (Judgement::Ignore | Judgement::Defer, _) | (_, None) => {}
            (Judgement::Refuse, _) => self.events.push(Event::Refuse(link)),
            (Judgement::MeetHolder, Some(claim)) => {
                if let Some(address) = context.address_if_worth_dialling(claim.term.host.player) {
                    self.events.push(Event::Dial(address));
                }
            }
            (Judgement::Outbid, Some(claim)) if via == Via::Admission => {
                _ = self.outbid(claim.term, context);
            }
            (Judgement::Outbid, Some(claim)) => self.contest(sender.player(), link, claim, context),
            (Judgement::Note, Some(claim)) => self.events.push(Event::Learned(claim)),
            (Judgement::Succeed, Some(claim)) => {
                self.events.push(Event::Learned(claim));
                self.become_host(Cause::TermOver, Some(claim.term), context);
            }
            (Judgement::Follow, Some(claim)) => {
                self.events.push(Event::Learned(claim));
                // The former host may still be running. Tell it the new term, so that it stops counting this guest as a
                // follower.
                if let Some(host_link) = self.role().host_link()
                    && host_link != link
                {
                    self.events.push(Event::SendClaim(host_link));
                    // The successor has noticed the loss of the host before this guest did.
                    if let Some(host) = context.peers.get(host_link)
                        && host.follows(host.replica())
                    {
                        self.lobby.record_loss(host.player(), context);
                    }
                }
                self.follow(claim.term, known_term, context);
            }
        }
    }

    /// Rule 5: as the incumbent, outbids a rival's claim, and reports the rival to the application. If that rival was
    /// already outbid within [`limits::OUTBID_PAUSE`], only postpones the claim until that time is over.
    fn contest(&mut self, rival: PlayerId, link: LinkId, claim: Claim, context: &Context) {
        if let State::Host(hosting) = &mut self.state {
            let is_postponed =
                hosting.contests.postpone_if_recently_outbid(rival, (link, claim), context.now);
            if is_postponed {
                return;
            }
        }

        let has_outbid = self.outbid(claim.term, context);
        if has_outbid && let State::Host(hosting) = &mut self.state {
            hosting.contests.record(rival, context.now);
        }
        self.events.push(Event::WasRival(link));
    }

    /// Rule 5: keeps hosting, and claims the term after `rival`, so that the followers of that term follow this host.
    /// Returns `false` if the rate limits on term numbers forbid that.
    fn outbid(&mut self, rival: Term, context: &Context) -> bool {
        let number = rival.number.saturating_add(1);
        let known_number = context.state.host_term().map_or(0, |term| term.number);
        let cost = number.saturating_sub(known_number).saturating_mul(limits::OWN_TERM_COST);
        let is_within_rate = self.outbid_limit.take(context.now, cost);
        if !is_within_rate || !context.is_term_plausible(number) {
            return false;
        }

        self.log.outbid(rival, context);
        self.events.push(Event::Outbid(Term { number, host: context.me }));
        // Only the peers that don't follow this host are told at once. Followers get the term with the next delta.
        // Otherwise rivals that keep claiming could make this host exceed its followers' rate limit on claims.
        for link in context.peers.find_all(&|peer| !peer.follows(context.me)) {
            self.events.push(Event::SendClaim(link));
        }
        true
    }

    /// Follows the holder of `term`, unless that is this player: steps down if this player hosts, and then becomes the
    /// holder's guest, or searches for the holder if there is no link. `former` is the highest term known before
    /// `term`.
    fn follow(&mut self, term: Term, former: Option<Term>, context: &Context) {
        if term.host == context.me {
            return;
        }
        if former.is_some_and(|former| former.host.player != term.host.player) {
            self.events.push(Event::HostChanged(term.host.player));
        }
        // The former term may be that of this player's page before a reload.
        let has_hosted = former.is_some_and(|former| former.host.player == context.me.player);
        let has_handed_over =
            matches!(&self.state, State::Host(hosting) if hosting.has_asked(term.host.player));
        if has_hosted && !has_handed_over {
            self.lobby.record_replacement(term.host.player, context);
        }
        if self.role().is_host() {
            self.replaced_by = Some((term.host, context.now));
            self.log.stepped_down(term, context);
            self.events.push(Event::SteppedDown);
            // Rule 2: the guests follow the new host only when they hear that this player does.
            for link in context.peers.links() {
                self.events.push(Event::SendClaim(link));
            }
        }

        let cause = match self.role() {
            Role::Host => "it takes over from this page (rule 5 or 6)",
            Role::Guest(_) => {
                "it has claimed a higher term, and the former host is silent or agrees (rule 2)"
            }
            Role::Neither => "it holds the highest term",
        };
        // The newest link is the one that the new host is least likely to have lost.
        match context.peers.links_to_replica(term.host).pop() {
            Some(link) => self.become_guest(link, cause, context),
            None => self.become_searching(
                context.search_for_living_host(),
                "no link leads to the holder of the highest term",
                context,
            ),
        }
    }

    /// Handles [`Input::Met`]: becomes the guest of the new link's peer if that peer holds the highest term. The link
    /// to any other peer stays open only if that peer is already in the room.
    fn handle_new_peer(
        &mut self,
        link: LinkId,
        is_chosen_link: bool,
        is_known: bool,
        context: &Context,
    ) {
        let Some(peer) = context.peers.get(link) else { return };
        let is_peer_host =
            context.state.host_term().is_some_and(|term| term.host == peer.replica());
        if is_peer_host {
            if is_chosen_link {
                self.become_guest(link, "it holds the highest term", context);
            }
            return;
        }

        self.end_dial(link, DialEnd::MetGuest);
        // An invited peer that already knows a term is treated as being in the room, because the news of its admission
        // may not have arrived here yet.
        let is_in_room = is_known && peer.claim().is_some();
        if !is_in_room {
            // The peer took this player for the host, and has learned from our hello who hosts.
            self.events.push(Event::Dismiss(link));
        }
    }

    /// Handles the loss of the link to the host: switches to another link, takes over, or starts a search.
    fn lose_host(&mut self, link: LinkId, peer: Option<LostPeer>, context: &Context) {
        let host = peer.map(|peer| peer.replica);
        let host_links = host.map(|host| context.peers.links_to_replica(host)).unwrap_or_default();
        if let Some(other_link) = host_links.into_iter().rfind(|&other| other != link) {
            self.become_guest(other_link, "the other link to it has closed", context);
            return;
        }

        let said_goodbye = peer.is_some_and(|peer| peer.said_goodbye);
        if let Some(host) = host {
            // A host that leaves on purpose hands over before its goodbye. Only the successor knows whether it did.
            let is_successor = context.presence().successor(host.player) == Some(context.me.player);
            if !said_goodbye || is_successor {
                self.lobby.record_loss(host.player, context);
            }
        }

        let is_left_alone = said_goodbye && !context.has_several_guests();
        // A page that has just woken up may have lost the link only because it slept, while the other guests still have
        // their host. So it looks for that host first, unless the host said goodbye and had no other guest.
        let host_may_be_alive = context.is_waking && !is_left_alone;
        // Rule 1: only a member may take over.
        if !context.is_member() || host_may_be_alive {
            self.become_searching(
                context.search_for_living_host(),
                "its link closed, but it may still be there",
                context,
            );
            return;
        }

        // Rule 4: the successor claims at once, and the others wait for its claim.
        let mut succession = context.presence().players().to_vec();
        succession.retain(|&player| Some(player) != host.map(|host| host.player));
        let is_successor = succession.first().is_none_or(|&first| first == context.me.player);
        if is_successor {
            self.become_host(Cause::FirstInLine(host), context.state.host_term(), context);
            if let Some(host) = host
                && !said_goodbye
            {
                self.events.push(Event::HostVanished(host.player));
            }
        } else {
            let cause = "this page lost its host, and another is next in line (rule 4)";
            self.become_searching(Discovery::after_loss(succession, context.now), cause, context);
        }
    }

    /// Closes a link. If it led to the host, handles the loss of the host at once.
    fn close(&mut self, link: LinkId, cause: CloseCause, context: &Context) {
        self.events.push(Event::Close(link, cause));
        if self.role() == Role::Guest(link) {
            let host = context.peers.get(link);
            let lost = host.map(|host| LostPeer { replica: host.replica(), said_goodbye: false });
            self.lose_host(link, lost, context);
        }
    }

    /// Handles a peer's refusal: ends the session if the peer has the authority for that, and otherwise closes the
    /// link. If this member's own host says that it does not host, this member also takes over.
    fn receive_refusal(&mut self, link: LinkId, refusal: Refusal, context: &Context) {
        if let Refusal::Version { ours: theirs } = refusal {
            // This refusal can arrive before its sender has proved who it is. So a search only records it, and
            // continues with its other dials.
            self.end_dial(link, DialEnd::Refused(Ending::Version { theirs }));
        }

        let is_incumbent = self.is_incumbent_against(link, context);
        if let Some(ending) = refusals::ending(refusal, link, self.role(), is_incumbent, context) {
            self.log.turned_away(link, refusal, context);
            self.events.push(Event::End(ending));
            return;
        }

        // The holder of the highest term denies that it hosts. Others may follow that term too, so this member replaces
        // the term without waiting for its turn.
        let is_denial =
            refusal == Refusal::NotHost && self.role() == Role::Guest(link) && context.is_member();
        self.close(link, CloseCause::RefusedByPeer(refusal), context);
        if is_denial && !self.role().is_host() {
            self.become_host(Cause::HostDenied, context.state.host_term(), context);
        }
    }

    /// Rule 6: becomes the host, unless this player has only just connected and its clock is not synchronised yet.
    fn take_over(&mut self, context: &Context) {
        if context.is_clock_synchronised() {
            self.lobby.record_hand_over(context);
            self.become_host(Cause::Asked, context.state.host_term(), context);
        }
    }

    /// Does the work that is due in the current state.
    fn advance(&mut self, context: &Context, out: &mut Outbox) {
        let role = self.role();
        let holder = context.state.host_term().map(|term| term.host);
        self.lobby.advance_return(role, context, out);
        match &mut self.state {
            State::Searching(_) | State::Host(_) if context.is_cut_off(role) => {
                self.events.push(Event::End(Ending::ServerUnreachable));
            }
            State::Searching(_) => self.advance_search(context, out),
            // Rule 1: nobody follows a term that is over.
            &mut State::Guest(link, ..)
                if holder.is_some_and(|host| context.state.is_removed(host.player)) =>
            {
                self.close(link, CloseCause::Refused(RefusalReason::Removed), context);
            }
            // The highest term names this guest as the host. That happens if the guest once hosted, has since discarded
            // its state, and a dishonest host replays the guest's old claim. Others may follow that claim, so the guest
            // takes over.
            State::Guest(..) if holder == Some(context.me) => self.take_over(context),
            State::Guest(host_link, suspicion, standby) => {
                let had_reported_silence = suspicion.has_reported_silence();
                if let Some(event) = suspicion.advance(*host_link, context, out) {
                    self.events.push(event);
                }
                if suspicion.has_reported_silence() && !had_reported_silence {
                    self.log.suspected_host(*host_link, context);
                }

                let (links_to_close, successor_address) = standby.advance(*host_link, context, out);
                for link in links_to_close {
                    self.events.push(Event::Close(link, CloseCause::FormerStandby));
                }
                if let Some(address) = successor_address {
                    self.events.push(Event::Dial(address));
                }
            }
            State::Host(hosting) => {
                hosting.advance(&self.lobby, context, out, &mut self.log);
                if let Some(successor) = hosting.poll_beacon(context, out) {
                    self.events.push(Event::Beacon(successor));
                }
            }
            State::Unloaded | State::Ended(_) => {}
        }
    }

    /// Claims the next term if it is this player's turn, and otherwise takes the next step of the search for the host.
    fn advance_search(&mut self, context: &Context, out: &mut Outbox) {
        let State::Searching(discovery) = &mut self.state else { return };
        let now = context.now;
        let known_term = context.state.host_term();

        // Rule 4: members claim in the order of the line of succession.
        let is_answered = |link| context.connections.get(link).is_some_and(Link::is_answered);
        let is_my_turn = discovery.advance_succession(now, context.me.player, &is_answered);
        if is_my_turn {
            let lost_host = known_term.map(|term| term.host);
            self.become_host(Cause::FirstInLine(lost_host), known_term, context);
            return;
        }

        let has_server = context.connections.has_server();
        match discovery.next_step(now, has_server) {
            Some(DiscoveryStep::Conclude) => {
                let had_found_nobody = discovery.found_nobody();
                // A page that may host on its own merges its state with that of older pages once they are reloaded.
                let needs_same_host = !context.conditions.newcomer_may_host;
                let conclusion =
                    discovery.conclude(now, context.searcher(), has_server, needs_same_host);
                if discovery.found_nobody() && !had_found_nobody {
                    self.log.found_nobody(context);
                }
                match conclusion {
                    Conclusion::TryAgain => {}
                    // A newcomer that may host has a state of its own, so it works offline and keeps searching.
                    Conclusion::End(Ending::NoRoute) if context.conditions.newcomer_may_host => {}
                    Conclusion::End(ending) => self.events.push(Event::End(ending)),
                    Conclusion::Claim => {
                        self.become_host(Cause::FoundNobody, known_term, context);
                        return;
                    }
                }
            }
            Some(step) => {
                discovery.begin_dials(step, now);
                for address in context.addresses(step) {
                    self.events.push(Event::Search(address));
                }
            }
            None => {}
        }

        if let Some(at) = discovery.next_wake(now) {
            out.wake_at(at);
        }
    }
}

/// Queries.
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

    /// Rule 6: the first away host that may still get its place back.
    pub(crate) fn away_host(&self, now: Instant, state: &RoomState) -> Option<PlayerId> {
        self.lobby.away_hosts(now, state).next()
    }

    /// Whether this player has come back to the lobby that it hosted, and expects to host its guests again shortly.
    pub(crate) const fn is_returning_host(&self) -> bool {
        self.lobby.is_returning()
    }

    /// The search for the host, while there is one.
    pub(crate) const fn search(&self) -> Option<&Discovery> {
        if let State::Searching(discovery) = &self.state { Some(discovery) } else { None }
    }

    /// Rule 5: whether this player is the incumbent, which stays the host whatever term the peer of `link` claims. Two
    /// hosts can both have guests, so the first host address breaks the tie.
    pub(crate) fn is_incumbent_against(&self, link: LinkId, context: &Context) -> bool {
        let Some(rival) = context.peers.get(link).map(Peer::player) else { return false };
        matches!(&self.state, State::Host(hosting) if !hosting.yields_to(rival))
            && context.connections.has_first_host_address()
            && context.has_follower_besides(rival)
    }

    /// How often the peer of a link is pinged.
    pub(crate) fn pace(&self, link: LinkId, context: &Context) -> PingPace {
        match &self.state {
            State::Host(_) => suspicion::pace_of_host(link, context),
            State::Guest(host_link, suspicion, _) => suspicion.pace(link, *host_link, context),
            _ => PingPace::WhenQuiet(limits::STANDBY_QUIET),
        }
    }

    /// Returns the postponed claims that are due to be judged again, as inputs for [`step`](Self::step). A host
    /// postpones the claims of a rival that it has just outbid (rule 5), and a guest those that arrive while it hears
    /// its host (rule 2).
    pub(crate) fn due_claims(&mut self, context: &Context, out: &mut Outbox) -> Vec<Input> {
        let (claims, via) = if let State::Host(hosting) = &mut self.state {
            (hosting.contests.advance(context, out), Via::Claim)
        } else {
            (suspicion::due_claims(self.role(), context, out), Via::Deferred)
        };
        claims.into_iter().map(|(link, claim)| Input::Claim(link, Some(claim), via)).collect()
    }

    /// This player's position towards `sender`, whose claim has arrived on `link`.
    fn position(&self, link: LinkId, sender: PlayerId, context: &Context) -> Position {
        // Rule 5: a rival that claims again after it was outbid believes that it is the incumbent. If this host has
        // lost its socket to the server, the rival may be right, because it may hold the first host address by now.
        let may_rival_be_incumbent = !context.connections.has_host_socket()
            && matches!(&self.state, State::Host(hosting) if hosting.contests.has_outbid(sender));
        match self.role() {
            Role::Host if !may_rival_be_incumbent && self.is_incumbent_against(link, context) => {
                Position::Incumbent
            }
            Role::Host => Position::Host,
            Role::Guest(host_link) if host_link == link => Position::GuestOfSender,
            Role::Guest(host_link) => match context.peers.get(host_link) {
                Some(host) if host.player() != sender => Position::GuestOfAnother,
                _ => Position::GuestOnOtherLink,
            },
            Role::Neither => Position::Searching,
        }
    }
}
