//! The rules of a change of host: those of `leadership.rs`, `terms.rs`, `discovery.rs`, `host_search.rs`,
//! `incumbency.rs`, `handshake.rs`, `connect.rs` and `presence.rs` in `crates/game/src/session`, function by
//! function, reduced to what a change of host depends on. Each function has the name of the one
//! that it models, so that the two can be read side by side.

use crate::model::{Game, NO_HOST_STEPS_DOWN_ON_HEARSAY, TERMS_RISE};
use crate::steps::is_dead;
use crate::world::{
    HostAddress, Life, Message, PlayerIndex, Players, Progress, Replica, Role, Term, World,
};

/// A rule that is left out or reversed, to show that a check notices it.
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
    EndlessPatience,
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

    /// Whether a term is lower than another: `Ord` of `protocol::stage::Term`.
    pub(crate) fn is_lower(&self, term: Term, other: Term) -> bool {
        let host = |term: Term| match self.flaw {
            Some(Flaw::TermsWithoutReplica) => None,
            _ => Some((self.ids[term.host.player], term.host.incarnation)),
        };
        (term.number, host(term)) < (other.number, host(other))
    }

    /// Whether a tab that knows `host_term` ignores `term`.
    fn knows(&self, host_term: Term, term: Term) -> bool {
        if self.has(Flaw::TermsFall) { host_term == term } else { !self.is_lower(host_term, term) }
    }
}

/// Messages.
impl Game {
    /// `Session::dispatch` (messages.rs).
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
            Message::Claim(term) => self.receive_claim(world, me, peer, term),
            Message::Presence(presence) => {
                if world.tabs[me].role == Role::Guest(peer) {
                    world.tabs[me].presence = presence;
                }
            }
        }
    }

    /// `Session::receive_hello` (handshake.rs), and `Session::admit` that it ends with for a host.
    /// `gives_way` is whether the peer hosts without guests, as in `Session::ignores_lone_host`. Every player is a
    /// member. A link to the peer's former incarnation is replaced at once, as in `Session::keep_one_link`.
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
        let stays = world.is_host(me) && self.has(Flaw::NobodyStepsDown);
        if (gives_way && world.is_host(me)) || self.is_incumbent_against(world, me, peer) {
            self.keep_place(world, me, host_term);
        } else if !stays && !hears_host_besides(world, me, peer) {
            self.learn_claim(world, me, host_term);
        }
        let host = world.tabs[me].host_term.host;
        if world.is_host(me) {
            update_presence(world, me);
            world.send(me, peer, Message::Presence(world.tabs[me].presence));
        } else if host.player == peer && host.incarnation == incarnation {
            follow(world, me, peer);
        }
    }

    /// `Session::receive_claim` and `Session::judge_claim` (terms.rs).
    fn receive_claim(&self, world: &mut World, me: PlayerIndex, peer: PlayerIndex, term: Term) {
        let host_term = world.tabs[me].host_term;
        if self.knows(host_term, term) {
            if self.is_lower(term, host_term) {
                world.send(me, peer, Message::Claim(host_term));
            }
            return;
        }
        let was_host = world.is_host(me);
        let from_holder = term.host.player == peer;
        let from_host = world.tabs[me].role == Role::Guest(peer);
        if hears_host_besides(world, me, peer) {
            return;
        }
        if from_holder && self.is_incumbent_against(world, me, peer) {
            self.keep_place(world, me, term);
        } else if from_holder || from_host || self.has(Flaw::HostsBelieveHearsay) {
            self.learn_claim(world, me, term);
        } else if !matches!(world.tabs[me].role, Role::Guest(_)) {
            meet(world, me, term.host.player);
        }
        if was_host && !world.is_host(me) && !from_holder {
            world.broken = Some(NO_HOST_STEPS_DOWN_ON_HEARSAY);
        }
    }

    /// `Session::receive_digest` (synchronisation.rs): `Session::compare_terms` (terms.rs) and
    /// the presence list that a host answers with.
    pub(crate) fn compare_terms(
        &self,
        world: &mut World,
        me: PlayerIndex,
        peer: PlayerIndex,
        theirs: Term,
    ) {
        let ours = world.tabs[me].host_term;
        if self.has(Flaw::DigestsWithoutTerm) {
        } else if self.is_lower(ours, theirs) {
            self.receive_claim(world, me, peer, theirs);
        } else if theirs != ours && !Self::is_over(world, me, ours) {
            world.send(me, peer, Message::Claim(ours));
        }
        if world.is_host(me) && !self.has(Flaw::PresenceReportedOnce) {
            world.send(me, peer, Message::Presence(world.tabs[me].presence));
        }
    }
}

/// Claiming and following.
impl Game {
    /// `Session::claim` (leadership.rs).
    pub(crate) fn claim(&self, world: &mut World, me: PlayerIndex) {
        cancel_dials(world, me);
        let presence = world.established(me).with(me);
        let term = Term { number: world.tabs[me].host_term.number + 1, host: world.replica(me) };
        let tab = &mut world.tabs[me];
        (tab.host_term, tab.role, tab.presence) = (term, Role::Host, presence);
        tab.former = None;
        for peer in presence.without(me).iter() {
            world.send(me, peer, Message::Claim(term));
            world.send(me, peer, Message::Presence(presence));
        }
    }

    /// `Session::succeed_lost_host` (leadership.rs).
    fn succeed_lost_host(&self, world: &mut World, me: PlayerIndex, lost: PlayerIndex) {
        self.claim(world, me);
        world.tabs[me].former = Some(lost).filter(|&lost| lost != me);
    }

    /// `Session::hand_back` (leadership.rs), and `Session::accept_hand_over` of the player that is asked.
    pub(crate) fn hand_back(&self, world: &mut World, me: PlayerIndex) {
        if let Some(heir) = heir(world, me) {
            self.claim(world, heir);
            world.tabs[heir].former = Some(me).filter(|_| self.has(Flaw::EndlessHandBack));
        }
    }

    /// `Session::is_incumbent_against` (incumbency.rs). The host knows at once whom its peers follow.
    fn is_incumbent_against(&self, world: &World, me: PlayerIndex, rival: PlayerIndex) -> bool {
        let is_incumbent = world.addresses[0] == HostAddress::Held(me)
            && world.tabs[me].former != Some(rival)
            && world.followers(me).without(rival) != Players::NOBODY;
        world.is_host(me) && (is_incumbent || self.has(Flaw::EverybodyIsIncumbent))
    }

    /// `Session::keep_place` (leadership.rs).
    fn keep_place(&self, world: &mut World, me: PlayerIndex, term: Term) {
        if !self.is_lower(world.tabs[me].host_term, term) {
            return;
        }
        let term = Term { number: term.number + 1, host: world.replica(me) };
        world.tabs[me].host_term = term;
        for peer in world.established(me).iter() {
            world.send(me, peer, Message::Claim(term));
        }
    }

    /// `Session::learn_claim` (terms.rs).
    fn learn_claim(&self, world: &mut World, me: PlayerIndex, term: Term) {
        let known = world.tabs[me].host_term;
        let over = Self::is_over(world, me, term);
        let is_guest = matches!(world.tabs[me].role, Role::Guest(_));
        if self.knows(known, term) || (over && is_guest) {
            return;
        }
        if self.is_lower(term, known) {
            world.broken = Some(TERMS_RISE);
        }
        world.tabs[me].host_term = term;
        if !over {
            self.follow_host_term(world, me);
        } else if world.is_host(me) {
            self.claim(world, me);
        }
    }

    /// `Session::is_over` (terms.rs). No player is ever removed.
    fn is_over(world: &World, me: PlayerIndex, term: Term) -> bool {
        let known = match world.ends[me][term.host.player].progress {
            _ if term.host.player == me => world.tabs[me].incarnation,
            Progress::Established(incarnation) => incarnation,
            Progress::Open | Progress::Closed => return false,
        };
        known > term.host.incarnation
    }

    /// `Session::follow_host_term` (terms.rs), which may end with `Session::discover_host`
    /// (host_search.rs).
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

    /// `Session::drop_link` (connect.rs).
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

    /// `Session::lose_host` (leadership.rs) of a page that was awake. No second link leads to the host, since
    /// two players have one link.
    fn lose_host(&self, world: &mut World, me: PlayerIndex, lost: PlayerIndex) {
        let line = world.tabs[me].presence.without(lost);
        if line.first().is_none_or(|first| first == me) || self.has(Flaw::AnybodyClaims) {
            self.succeed_lost_host(world, me, lost);
        } else {
            world.tabs[me].role = Role::Discovering(line);
        }
    }

    /// `Session::resume_role` (leadership.rs), and what `Session::new` does for a player that
    /// opens its page again.
    pub(crate) fn resume_role(&self, world: &mut World, me: PlayerIndex) {
        world.tabs[me].life = Life::There;
        if world.tabs[me].presence.without(me) == Players::NOBODY {
            self.claim(world, me);
        }
    }

    /// `Discovery::advance_line` (discovery.rs) when the patience has run out; for an empty line,
    /// `Session::conclude_discovery` (host_search.rs) when every dial has failed.
    pub(crate) fn lose_patience(&self, world: &mut World, me: PlayerIndex) {
        let Role::Discovering(line) = world.tabs[me].role else { return };
        let passed = line.first().filter(|&first| first != me);
        let rest = passed.map_or(line, |passed| line.without(passed));
        if line == Players::NOBODY {
            self.claim(world, me);
        } else if rest.first() == Some(me) {
            self.succeed_lost_host(world, me, world.tabs[me].host_term.host.player);
        } else {
            world.tabs[me].role = Role::Discovering(rest);
        }
    }
}

/// `Session::has_host_besides` (incumbency.rs), unless that host is silent, as in
/// `Session::advance_deferred_claims`. A claim that is put off comes again with its holder's next digest.
pub(crate) fn hears_host_besides(world: &World, me: PlayerIndex, rival: PlayerIndex) -> bool {
    matches!(world.tabs[me].role, Role::Guest(host) if host != rival && !is_dead(world, me, host))
}

/// `Presence::successor` (presence.rs).
pub(crate) fn successor(world: &World, me: PlayerIndex) -> Option<PlayerIndex> {
    let tab = &world.tabs[me];
    tab.presence.without(tab.host_term.host.player).first()
}

/// `Session::heir` (leadership.rs): the player that a host asks to take its place, if it can ask it.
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

/// `Session::meet` (terms.rs).
fn meet(world: &mut World, me: PlayerIndex, player: PlayerIndex) {
    let is_linked = world.ends[me][player].progress != Progress::Closed;
    if player != me && !is_linked && world.can_reach(me, player) {
        world.connect(me, player);
    }
}

/// `Session::follow` (terms.rs).
fn follow(world: &mut World, me: PlayerIndex, host_link: PlayerIndex) {
    if world.tabs[me].role != Role::Guest(host_link) {
        cancel_dials(world, me);
        world.tabs[me].role = Role::Guest(host_link);
    }
}

/// `Session::cancel_dials` (host_search.rs).
fn cancel_dials(world: &mut World, me: PlayerIndex) {
    if matches!(world.tabs[me].role, Role::Discovering(_)) {
        for peer in dials(world, me).iter() {
            world.close(me, peer);
        }
    }
}

/// `Session::update_presence` (presence.rs).
fn update_presence(world: &mut World, me: PlayerIndex) {
    let established = world.established(me);
    if established.with(me) != world.tabs[me].presence {
        world.tabs[me].presence = established.with(me);
        for peer in established.iter() {
            world.send(me, peer, Message::Presence(established.with(me)));
        }
    }
}
