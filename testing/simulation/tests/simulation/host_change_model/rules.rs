//! The rules of a change of host. Every claim is judged by the game's own [`judge`]. The transitions that follow
//! model those of `crates/room/src/election.rs` by hand: the real ones read clocks and counters, which have
//! too many states.

use std::cmp::Ordering;

use seesaw_room::claims::{Case, Judgement, Position, Via, judge};

use super::model::{Game, NO_HOST_STEPS_DOWN_ON_HEARSAY, TERMS_RISE};
use super::steps::is_dead;
use super::world::{
    HostAddress, Life, Message, PlayerIndex, Players, Progress, Replica, Role, Term, World,
};

/// A rule that is omitted or reversed, to show that a check notices it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Flaw {
    /// Terms are compared by their numbers alone.
    TermsWithoutReplica,
    /// The last term that was received replaces the known one, even if it is lower.
    TermsFall,
    /// When two hosts meet, both go on hosting.
    NobodyStepsDown,
    /// A host steps down when a third player says that another hosts.
    HostsBelieveHearsay,
    /// A host does not dial the host addresses that others hold.
    NobodyDialsHostAddresses,
    /// Every player that loses the host claims the next term, whether it is first in line or not.
    AnybodyClaims,
    /// A player that waits for another's claim never stops waiting.
    NoTimeout,
    /// Digests do not name the term that their sender follows.
    DigestsWithoutTerm,
    /// The host reports who is connected only when that changes.
    PresenceReportedOnce,
    /// When any link ends, a guest acts as if its host link had ended.
    AnyLinkIsTheHosts,
    /// A host that got its place back gives it back in turn.
    EndlessHandBack,
    /// Every host keeps its place, as the incumbent does.
    EverybodyIsIncumbent,
}

/// Terms.
impl Game {
    pub(crate) fn has(&self, flaw: Flaw) -> bool {
        self.flaw == Some(flaw)
    }

    /// Whether a term is lower than another: `Ord` of `seesaw_protocol::term::Term`.
    pub(crate) fn is_lower(&self, term: Term, other: Term) -> bool {
        let host = |term: Term| match self.flaw {
            Some(Flaw::TermsWithoutReplica) => None,
            _ => Some((self.ids[term.host.player], term.host.incarnation)),
        };
        (term.number, host(term)) < (other.number, host(other))
    }
}

/// Messages.
impl Game {
    /// `Room::dispatch`.
    pub(crate) fn dispatch(
        &self,
        world: &mut World,
        me: PlayerIndex,
        peer: PlayerIndex,
        message: Message,
    ) {
        match message {
            Message::Hello { incarnation, host_term, has_guests } => {
                let replica = Replica { player: peer, incarnation };
                let gives_way = host_term.host == replica && !has_guests;
                self.receive_hello(world, me, replica, host_term, gives_way);
            }
            Message::Claim(term) => self.receive_claim(world, me, peer, term, Via::Claim, false),
            Message::Presence(presence) => {
                if world.tabs[me].role == Role::Guest(peer) {
                    world.tabs[me].presence = presence;
                }
            }
        }
    }

    /// `Room::conclude_handshake`, and `Room::admit_guest` that it ends with for a host.
    /// `gives_way` is whether the peer hosts without guests. Every player is a
    /// member. A link to the peer's former incarnation is replaced at once, as in `Room::keep_one_link`.
    fn receive_hello(
        &self,
        world: &mut World,
        me: PlayerIndex,
        Replica { player: peer, incarnation }: Replica,
        host_term: Term,
        gives_way: bool,
    ) {
        world.ends[me][peer].progress = Progress::Established(incarnation);
        let is_former_incarnation = world.tabs[me].host_term.host.incarnation < incarnation;
        if world.tabs[me].role == Role::Guest(peer) && is_former_incarnation {
            self.lose_host(world, me, peer);
        }
        for via in [Via::Hello, Via::Admission] {
            let is_judged = if world.is_host(me) {
                !self.has(Flaw::NobodyStepsDown)
            } else {
                via == Via::Hello
            };
            if is_judged {
                self.receive_claim(world, me, peer, host_term, via, gives_way);
            }
        }
        let host = world.tabs[me].host_term.host;
        if world.is_host(me) {
            update_presence(world, me);
            world.send(me, peer, Message::Presence(world.tabs[me].presence));
        } else if host.player == peer && host.incarnation == incarnation {
            follow(world, me, peer);
        }
    }

    /// `Election::receive_claim`.
    fn receive_claim(
        &self,
        world: &mut World,
        me: PlayerIndex,
        peer: PlayerIndex,
        term: Term,
        via: Via,
        is_lone: bool,
    ) {
        let known = world.tabs[me].host_term;
        let was_host = world.is_host(me);
        let judgement = judge(self.case(world, me, peer, term, via, is_lone));
        if matches!(judgement, Judgement::Note | Judgement::Succeed | Judgement::Follow) {
            if self.is_lower(term, known) {
                world.broken = Some(TERMS_RISE);
            }
            world.tabs[me].host_term = term;
        }
        match judgement {
            Judgement::Ignore | Judgement::Defer | Judgement::Note => {}
            Judgement::Answer => world.send(me, peer, Message::Claim(known)),
            Judgement::MeetHolder => meet(world, me, term.host.player),
            Judgement::Outbid => self.outbid(world, me, term),
            Judgement::Succeed => self.claim(world, me),
            Judgement::Follow => self.follow_host_term(world, me),
            Judgement::Refuse => unreachable!("every number is possible in the model"),
        }
        if was_host && !world.is_host(me) && via != Via::Hello && term.host.player != peer {
            world.broken = Some(NO_HOST_STEPS_DOWN_ON_HEARSAY);
        }
    }

    /// `Context::case`. Every player is a member. A flaw tells the judge something false.
    fn case(
        &self,
        world: &World,
        me: PlayerIndex,
        peer: PlayerIndex,
        term: Term,
        via: Via,
        is_lone: bool,
    ) -> Case {
        let known = world.tabs[me].host_term;
        let falls = self.has(Flaw::TermsFall) && via != Via::Digest && term != known;
        let order = match (self.is_lower(known, term) || falls, self.is_lower(term, known)) {
            (true, _) => Ordering::Greater,
            (false, true) => Ordering::Less,
            (false, false) => Ordering::Equal,
        };
        let is_from_holder = term.host.player == peer;
        let believes = self.has(Flaw::HostsBelieveHearsay) && !is_from_holder;
        let position = match world.tabs[me].role {
            Role::Host if self.is_incumbent_against(world, me, peer) && !believes => {
                Position::Incumbent
            }
            Role::Host => Position::Host,
            Role::Guest(host) if host == peer => Position::GuestOfSender,
            Role::Guest(_) => Position::GuestOfAnother,
            Role::Discovering(_) => Position::Searching,
        };
        // The model has no time, so a claim that is deferred while the host is silent is due at once.
        let is_due = position == Position::GuestOfAnother
            && !hears_host_besides(world, me, peer)
            && order == Ordering::Greater
            && (is_from_holder || via == Via::Hello);
        Case {
            via: if is_due { Via::Deferred } else { via },
            order,
            position,
            is_from_holder: is_from_holder || believes,
            are_members: true,
            is_possible: true,
            is_lone,
            is_over: Self::is_over(
                world,
                me,
                if order == Ordering::Greater { term } else { known },
            ),
        }
    }

    /// The term in a digest, and
    /// the presence list that a host answers with.
    pub(crate) fn compare_terms(
        &self,
        world: &mut World,
        me: PlayerIndex,
        peer: PlayerIndex,
        theirs: Term,
    ) {
        if !self.has(Flaw::DigestsWithoutTerm) {
            self.receive_claim(world, me, peer, theirs, Via::Digest, false);
        }
        if world.is_host(me) && !self.has(Flaw::PresenceReportedOnce) {
            world.send(me, peer, Message::Presence(world.tabs[me].presence));
        }
    }
}

/// Claiming and following.
impl Game {
    /// `Election::become_host`.
    pub(crate) fn claim(&self, world: &mut World, me: PlayerIndex) {
        cancel_dials(world, me);
        let presence = world.established(me).with(me);
        let term = Term { number: world.tabs[me].host_term.number + 1, host: world.replica(me) };
        let tab = &mut world.tabs[me];
        tab.host_term = term;
        tab.role = Role::Host;
        tab.presence = presence;
        tab.former = None;
        for peer in presence.without(me).iter() {
            world.send(me, peer, Message::Claim(term));
            world.send(me, peer, Message::Presence(presence));
        }
    }

    /// The same for `Cause::FirstInLine`.
    fn succeed_lost_host(&self, world: &mut World, me: PlayerIndex, lost: PlayerIndex) {
        self.claim(world, me);
        world.tabs[me].former = Some(lost).filter(|&lost| lost != me);
    }

    /// `Hosting::advance`, and `Election::take_over` of the player that is asked.
    pub(crate) fn hand_back(&self, world: &mut World, me: PlayerIndex) {
        if let Some(heir) = heir(world, me) {
            self.claim(world, heir);
            world.tabs[heir].former = self.has(Flaw::EndlessHandBack).then_some(me);
        }
    }

    /// `Election::is_incumbent_against`. The host knows at once whom its peers follow.
    fn is_incumbent_against(&self, world: &World, me: PlayerIndex, rival: PlayerIndex) -> bool {
        let is_incumbent = world.addresses[0] == HostAddress::Held(me)
            && world.tabs[me].former != Some(rival)
            && world.followers(me).without(rival) != Players::NOBODY;
        world.is_host(me) && (is_incumbent || self.has(Flaw::EverybodyIsIncumbent))
    }

    /// `Election::outbid`.
    fn outbid(&self, world: &mut World, me: PlayerIndex, term: Term) {
        let term = Term { number: term.number + 1, host: world.replica(me) };
        world.tabs[me].host_term = term;
        for peer in world.established(me).iter() {
            world.send(me, peer, Message::Claim(term));
        }
    }

    /// `Context::is_over`. No player is ever removed.
    fn is_over(world: &World, me: PlayerIndex, term: Term) -> bool {
        let known = match world.ends[me][term.host.player].progress {
            _ if term.host.player == me => world.tabs[me].incarnation,
            Progress::Established(incarnation) => incarnation,
            Progress::Open | Progress::Closed => return false,
        };
        known > term.host.incarnation
    }

    /// `Election::follow`.
    fn follow_host_term(&self, world: &mut World, me: PlayerIndex) {
        let term = world.tabs[me].host_term;
        if term.host == world.replica(me) {
            return;
        }
        if world.is_host(me) {
            world.tabs[me].former = None;
            world.vacate(me, HostAddress::Free);
            for peer in world.established(me).iter() {
                world.send(me, peer, Message::Claim(term));
            }
        }
        let is_host = match world.ends[me][term.host.player].progress {
            Progress::Established(incarnation) => incarnation == term.host.incarnation,
            Progress::Open | Progress::Closed => false,
        };
        if is_host {
            follow(world, me, term.host.player);
        } else {
            cancel_dials(world, me);
            world.tabs[me].role = Role::Discovering(Players::NOBODY.with(me));
        }
    }

    /// `Room::settle`.
    pub(crate) fn drop_link(&self, world: &mut World, me: PlayerIndex, peer: PlayerIndex) {
        world.close(me, peer);
        match world.tabs[me].role {
            Role::Guest(host_link) if host_link == peer || self.has(Flaw::AnyLinkIsTheHosts) => {
                self.lose_host(world, me, peer);
            }
            Role::Host => update_presence(world, me),
            Role::Guest(_) | Role::Discovering(_) => {}
        }
    }

    /// `Election::lose_host` of a page that was awake. No second link leads to the host, since
    /// two players have one link.
    fn lose_host(&self, world: &mut World, me: PlayerIndex, lost: PlayerIndex) {
        let succession = world.tabs[me].presence.without(lost);
        if succession.first().is_none_or(|first| first == me) || self.has(Flaw::AnybodyClaims) {
            self.succeed_lost_host(world, me, lost);
        } else {
            world.tabs[me].role = Role::Discovering(succession);
        }
    }

    /// `Input::Resumed`, and what `Room::new` does for a player that
    /// opens its page again.
    pub(crate) fn resume_role(&self, world: &mut World, me: PlayerIndex) {
        world.tabs[me].life = Life::There;
        if world.tabs[me].presence.without(me) == Players::NOBODY {
            self.claim(world, me);
        }
    }

    /// `Discovery::advance_succession` after its timeout; for an empty line of succession,
    /// `Discovery::conclude` when every dial has failed.
    pub(crate) fn time_out(&self, world: &mut World, me: PlayerIndex) {
        let Role::Discovering(succession) = world.tabs[me].role else { return };
        let passed = succession.first().filter(|&first| first != me);
        let rest = passed.map_or(succession, |passed| succession.without(passed));
        if succession == Players::NOBODY {
            self.claim(world, me);
        } else if rest.first() == Some(me) {
            self.succeed_lost_host(world, me, world.tabs[me].host_term.host.player);
        } else {
            world.tabs[me].role = Role::Discovering(rest);
        }
    }
}

/// Whether a player is the guest of another than `rival`, unless that host is silent, as in
/// `Election::due_claims`. A claim that is put off comes again with its holder's next digest.
pub(crate) fn hears_host_besides(world: &World, me: PlayerIndex, rival: PlayerIndex) -> bool {
    matches!(world.tabs[me].role, Role::Guest(host) if host != rival && !is_dead(world, me, host))
}

/// `Presence::successor`.
pub(crate) fn successor(world: &World, me: PlayerIndex) -> Option<PlayerIndex> {
    let tab = &world.tabs[me];
    tab.presence.without(tab.host_term.host.player).first()
}

/// The player that a host asks to take its place, if it can ask it.
pub(crate) fn heir(world: &World, me: PlayerIndex) -> Option<PlayerIndex> {
    let is_guest = |&player: &PlayerIndex| {
        world.tabs[player].role == Role::Guest(me)
            && world.established(me).contains(player)
            && world.receives_from(player, me)
    };
    world.tabs[me].former.filter(is_guest)
}

/// The players that this one has dialled and from which it has received no hello.
pub(crate) fn dials(world: &World, me: PlayerIndex) -> Players {
    let is_dial = |peer: &PlayerIndex| {
        let end = &world.ends[me][*peer];
        end.offered && end.progress == Progress::Open
    };
    Players::ALL.iter().filter(is_dial).collect()
}

/// `Context::address_if_worth_dialling`.
fn meet(world: &mut World, me: PlayerIndex, player: PlayerIndex) {
    let is_linked = world.ends[me][player].progress != Progress::Closed;
    if player != me && !is_linked && world.can_reach(me, player) {
        world.connect(me, player);
    }
}

/// `Election::become_guest`.
fn follow(world: &mut World, me: PlayerIndex, host_link: PlayerIndex) {
    if world.tabs[me].role != Role::Guest(host_link) {
        cancel_dials(world, me);
        world.tabs[me].role = Role::Guest(host_link);
    }
}

/// `Election::enter`.
fn cancel_dials(world: &mut World, me: PlayerIndex) {
    if matches!(world.tabs[me].role, Role::Discovering(_)) {
        for peer in dials(world, me).iter() {
            world.close(me, peer);
        }
    }
}

/// `Room::update_presence`.
fn update_presence(world: &mut World, me: PlayerIndex) {
    let established = world.established(me);
    if established.with(me) != world.tabs[me].presence {
        world.tabs[me].presence = established.with(me);
        for peer in established.iter() {
            world.send(me, peer, Message::Presence(established.with(me)));
        }
    }
}
