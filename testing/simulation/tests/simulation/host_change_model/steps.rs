//! The steps of the model: what tabs and the server do by themselves, the faults, and the
//! recoveries from them.

use super::model::Game;
use super::rules::{Flaw, dials, hears_host_besides, heir, successor};
use super::world::{
    HOST_ADDRESSES, HostAddress, Life, PlayerIndex, Players, Progress, Role, World,
};

/// One step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// The next message of one player is received by another.
    Deliver { from: PlayerIndex, to: PlayerIndex },
    /// A player notices that a link is dead.
    Miss { me: PlayerIndex, peer: PlayerIndex },
    /// A player dials another, and the channels open.
    Connect { from: PlayerIndex, to: PlayerIndex },
    /// A host registers at a host address.
    Register { me: PlayerIndex, address: usize },
    /// A player sends a digest, which names the term that it follows. It is received at once.
    Digest { from: PlayerIndex, to: PlayerIndex },
    /// A guest closes a link that it no longer needs.
    CloseIdle { me: PlayerIndex, peer: PlayerIndex },
    /// The server notices that the tab that held a host address is gone.
    Lapse { address: usize },
    /// A discovering player stops waiting for another's claim.
    TimeOut { me: PlayerIndex },
    /// A host gives its place back to the former host.
    HandBack { me: PlayerIndex },
    /// A fault happens.
    Fail(Fault),
    /// A player comes back, with a new incarnation if its tab was gone.
    Return { me: PlayerIndex },
    /// Two players receive from each other again.
    Heal { me: PlayerIndex, peer: PlayerIndex },
    /// The signalling server runs again, without any registration.
    ServerUp,
}

/// A fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// A tab disappears without a goodbye.
    Crash(PlayerIndex),
    /// A page is hidden.
    Hide(PlayerIndex),
    /// A player no longer receives from another.
    Cut { me: PlayerIndex, peer: PlayerIndex },
    /// A player and all others no longer receive from each other.
    Relation(PlayerIndex),
    /// The signalling server stops.
    Outage,
    /// A discovering player stops waiting although a claim or an answer is under way.
    EarlyTimeout(PlayerIndex),
    /// A guest that has slept loses its host. It looks for a host before it claims the next term.
    Sleep(PlayerIndex),
    /// A host asks a guest to take over. That is no fault, but happens as rarely as one.
    HandOver(PlayerIndex),
}

impl Game {
    /// The steps that tabs and the server take by themselves. A message may be under way for any
    /// time, but a discovering player waits until nothing is.
    pub(crate) fn own_steps(&self, world: &World, steps: &mut Vec<Step>) {
        for (me, peer) in world.pairs() {
            if !world.ends[me][peer].inbox.is_empty() && world.receives_from(me, peer) {
                steps.push(Step::Deliver { from: peer, to: me });
            }
            if is_dead(world, me, peer) {
                steps.push(Step::Miss { me, peer });
            }
        }
        for me in world.there().iter().filter(|_| world.server_up) {
            let is_new = |&to: &PlayerIndex| world.ends[me][to].progress != Progress::Open;
            let opens = |to: &PlayerIndex| is_new(to) && world.can_reach(me, *to);
            let dialled = self.dialled(world, me).without(me);
            steps.extend(dialled.iter().filter(opens).map(|to| Step::Connect { from: me, to }));
            steps.extend(better_address(world, me).map(|address| Step::Register { me, address }));
        }
        for (me, peer) in world.pairs() {
            let is_put_off = hears_host_besides(world, peer, me)
                && self.is_lower(world.tabs[peer].host_term, world.tabs[me].host_term);
            if has_news(world, me, peer) && !is_put_off && !self.has(Flaw::DigestsWithoutTerm) {
                steps.push(Step::Digest { from: me, to: peer });
            }
            if is_idle(world, me, peer) {
                steps.push(Step::CloseIdle { me, peer });
            }
        }
        let is_quiet = steps.is_empty();
        let is_stale = |address: &usize| matches!(world.addresses[*address], HostAddress::Stale(_));
        steps.extend((0..HOST_ADDRESSES).filter(is_stale).map(|address| Step::Lapse { address }));
        // The player that returned must know the game's time first.
        if is_quiet {
            let asks = |&me: &PlayerIndex| heir(world, me).is_some();
            steps.extend(world.there().iter().filter(asks).map(|me| Step::HandBack { me }));
        }
        if is_quiet && !self.has(Flaw::NoTimeout) {
            let waiting = world.there().iter().filter(|&me| waits(world, me, sought(world, me)));
            steps.extend(waiting.map(|me| Step::TimeOut { me }));
        }
    }

    /// The faults that may happen now, and the recoveries from earlier ones.
    pub(crate) fn faults_and_recoveries(&self, world: &World, steps: &mut Vec<Step>) {
        let is_quiet = steps.iter().any(|step| matches!(step, Step::TimeOut { .. }));
        let mut faults = vec![Fault::Outage];
        for me in world.there().iter() {
            faults.extend([
                Fault::Crash(me),
                Fault::Hide(me),
                Fault::Relation(me),
                Fault::EarlyTimeout(me),
                Fault::Sleep(me),
                Fault::HandOver(me),
            ]);
        }
        faults.extend(world.pairs().map(|(me, peer)| Fault::Cut { me, peer }));
        let happens = |fault: &Fault| match *fault {
            _ if world.faults == 0 => false,
            Fault::Cut { me, peer } => world.receives_from(me, peer),
            Fault::Outage => world.server_up,
            Fault::EarlyTimeout(me) => !is_quiet && waits(world, me, Players::NOBODY),
            Fault::HandOver(me) | Fault::Sleep(me) => {
                matches!(world.tabs[me].role, Role::Guest(_))
            }
            Fault::Crash(_) | Fault::Hide(_) | Fault::Relation(_) => true,
        };
        let faults = faults.into_iter().filter(|fault| self.may(*fault) && happens(fault));
        steps.extend(faults.map(Step::Fail));

        let gone = Players::ALL.iter().filter(|&me| !world.there().contains(me));
        steps.extend(gone.map(|me| Step::Return { me }));
        let all = Players::ALL.iter().flat_map(|me| (0..me).map(move |peer| (me, peer)));
        let cut = all.filter(|&(me, peer)| {
            !(world.receives_from(me, peer) && world.receives_from(peer, me))
        });
        steps.extend(cut.map(|(me, peer)| Step::Heal { me, peer }));
        steps.extend((!world.server_up).then_some(Step::ServerUp));
    }

    /// Carries out a step.
    pub(crate) fn take(&self, world: &mut World, step: Step) {
        match step {
            Step::Deliver { from, to } => {
                let message = world.ends[to][from].inbox.remove(0);
                self.dispatch(world, to, from, message);
            }
            Step::Miss { me, peer } => self.drop_link(world, me, peer),
            Step::Connect { from, to } => world.connect(from, to),
            Step::Register { me, address } => {
                world.vacate(me, HostAddress::Free);
                world.addresses[address] = HostAddress::Held(me);
            }
            Step::Digest { from, to } => {
                self.compare_terms(world, to, from, world.tabs[from].host_term);
            }
            Step::CloseIdle { me, peer } => world.close(me, peer),
            Step::Lapse { address } => world.addresses[address] = HostAddress::Free,
            Step::TimeOut { me } => self.time_out(world, me),
            Step::HandBack { me } => self.hand_back(world, me),
            Step::Fail(fault) => self.fail(world, fault),
            Step::Return { me } => {
                world.tabs[me].incarnation += u8::from(world.tabs[me].life == Life::Gone);
                self.resume_role(world, me);
            }
            Step::Heal { me, peer } => {
                world.tabs[me].receives_nothing_from =
                    world.tabs[me].receives_nothing_from.without(peer);
                world.tabs[peer].receives_nothing_from =
                    world.tabs[peer].receives_nothing_from.without(me);
            }
            Step::ServerUp => world.server_up = true,
        }
    }

    fn fail(&self, world: &mut World, fault: Fault) {
        world.faults -= 1;
        let mut cut_off = |me: PlayerIndex, peer| {
            world.tabs[me].receives_nothing_from = world.tabs[me].receives_nothing_from.with(peer);
        };
        match fault {
            Fault::Cut { me, peer } => cut_off(me, peer),
            Fault::Relation(me) => {
                for peer in Players::ALL.without(me).iter() {
                    cut_off(me, peer);
                    cut_off(peer, me);
                }
            }
            Fault::Crash(me) => leave(world, me, Life::Gone, HostAddress::Stale(me)),
            Fault::Hide(me) => leave(world, me, Life::Hidden, HostAddress::Free),
            Fault::Outage => {
                world.server_up = false;
                world.addresses = [HostAddress::Free; HOST_ADDRESSES];
            }
            Fault::EarlyTimeout(me) => self.time_out(world, me),
            Fault::Sleep(me) => {
                if let Role::Guest(host_link) = world.tabs[me].role {
                    world.close(me, host_link);
                    world.tabs[me].role = Role::Discovering(Players::NOBODY.with(me));
                }
            }
            Fault::HandOver(me) => {
                if let Role::Guest(host) = world.tabs[me].role
                    && world.is_host(host)
                {
                    world.tabs[host].former = Some(me);
                }
                self.claim(world, me);
            }
        }
    }

    /// The players that this one dials. A host dials the host addresses below its own, a guest the
    /// successor, and a discovering player all host addresses and the host that it knows of.
    fn dialled(&self, world: &World, me: PlayerIndex) -> Players {
        match world.tabs[me].role {
            Role::Host if self.has(Flaw::NobodyDialsHostAddresses) => Players::NOBODY,
            Role::Host => holders(world, address_of(world, me)),
            Role::Guest(_) => {
                let is_closed =
                    |peer: &PlayerIndex| world.ends[me][*peer].progress == Progress::Closed;
                successor(world, me).into_iter().filter(is_closed).collect()
            }
            Role::Discovering(_) => sought(world, me),
        }
    }
}

/// A tab disappears, or its page is hidden.
fn leave(world: &mut World, me: PlayerIndex, life: Life, its_address: HostAddress) {
    world.ends[me] = Default::default();
    world.tabs[me].life = life;
    world.tabs[me].role = Role::Discovering(Players::NOBODY);
    world.tabs[me].former = None;
    world.vacate(me, its_address);
}

/// Whether a player no longer receives anything on a link.
pub(crate) fn is_dead(world: &World, me: PlayerIndex, peer: PlayerIndex) -> bool {
    let is_over =
        world.ends[peer][me].progress == Progress::Closed || !world.receives_from(me, peer);
    world.ends[me][peer].progress != Progress::Closed && is_over
}

/// The players that would answer a discovering player's dials.
fn sought(world: &World, me: PlayerIndex) -> Players {
    let host = world.tabs[me].host_term.host.player;
    let is_there = world.there().contains(host) && !world.established(me).contains(host);
    let holders = holders(world, HOST_ADDRESSES);
    if is_there { holders.with(host).without(me) } else { holders }
}

/// The players that hold the host addresses below this one.
fn holders(world: &World, below: usize) -> Players {
    let holder = |address: &HostAddress| match *address {
        HostAddress::Held(player) => Some(player),
        HostAddress::Free | HostAddress::Stale(_) => None,
    };
    world.addresses[..below].iter().filter_map(holder).collect()
}

/// The index of the host address that a player holds, or one beyond the last.
fn address_of(world: &World, me: PlayerIndex) -> usize {
    world
        .addresses
        .iter()
        .position(|address| *address == HostAddress::Held(me))
        .unwrap_or(HOST_ADDRESSES)
}

/// The host address that a host registers at next. Its own outdated registration does not hinder
/// it.
fn better_address(world: &World, me: PlayerIndex) -> Option<usize> {
    let is_free =
        |address: &HostAddress| *address == HostAddress::Free || *address == HostAddress::Stale(me);
    let below = &world.addresses[..address_of(world, me)];
    if world.is_host(me) { below.iter().position(is_free) } else { None }
}

/// Whether a digest would change anything. A guest and its host send each other one every second.
fn has_news(world: &World, me: PlayerIndex, peer: PlayerIndex) -> bool {
    let tab = &world.tabs[me];
    let other = &world.tabs[peer];
    let sends_digests = match tab.role {
        Role::Guest(host_link) => host_link == peer,
        Role::Host => world.established(me).contains(peer),
        Role::Discovering(_) => false,
    };
    let can_receive = world.established(peer).contains(me) && world.receives_from(peer, me);
    let is_next = world.ends[peer][me].inbox.is_empty();
    let lacks_presence = world.is_host(peer) && tab.presence != other.presence;
    sends_digests && can_receive && is_next && (tab.host_term != other.host_term || lacks_presence)
}

/// Whether a guest dialled this link and no longer needs it. It closes the link after its last message has
/// arrived.
fn is_idle(world: &World, me: PlayerIndex, peer: PlayerIndex) -> bool {
    let end = &world.ends[me][peer];
    let serves = match world.tabs[me].role {
        Role::Guest(host_link) => host_link == peer || successor(world, me) == Some(peer),
        Role::Host | Role::Discovering(_) => true,
    };
    end.progress != Progress::Closed
        && end.offered
        && !serves
        && world.ends[peer][me].inbox.is_empty()
}

/// Whether a discovering player may stop waiting. If its line of succession is empty, it waits until the server
/// says that nobody is registered where it dials. An answered dial prolongs the wait.
fn waits(world: &World, me: PlayerIndex, sought: Players) -> bool {
    let Role::Discovering(succession) = world.tabs[me].role else { return false };
    let has_turn = succession != Players::NOBODY || (sought == Players::NOBODY && world.server_up);
    has_turn && dials(world, me) == Players::NOBODY
}
