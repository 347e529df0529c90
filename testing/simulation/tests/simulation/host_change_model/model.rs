//! The model as an implementation of stateright's trait, and its properties.

use stateright::{Model, Property};

use super::rules::{Flaw, heir};
use super::steps::{Fault, Step};
use super::world::{HostAddress, Message, PLAYERS, PlayerIndex, Players, Progress, Role, World};

/// No two hosts hold the same term.
pub(crate) const ONE_HOST_PER_TERM: &str = "one host per term";
/// The term that a replica knows never falls, and a host knows of no term above its own.
pub(crate) const TERMS_RISE: &str = "terms rise";
/// On an established link, a host steps down only if the holder of the higher term says so. A hello
/// on a new link counts in any case, since the peer may come from another host's group.
pub(crate) const NO_HOST_STEPS_DOWN_ON_HEARSAY: &str = "no host steps down on hearsay";
/// If the only fault is that one tab disappears or is hidden, there is never more than one host, apart from
/// one that has just given its place back.
pub(crate) const ONLY_SUCCESSOR_CLAIMS: &str = "only the successor claims";
/// Once every fault is over, the game comes to rest.
pub(crate) const COMES_TO_REST: &str = "the game comes to rest once every fault is over";
/// A game at rest stays so without a fault.
pub(crate) const STAYS_AT_REST: &str = "a game at rest stays at rest";

/// The number of a term stays at or below [`HIGHEST_TERM`]. If terms rose without end, so would the number of
/// states, and the check would use up the memory in place of failing.
pub(crate) const TERMS_ARE_BOUNDED: &str = "terms are bounded";

/// More than any order of the faults in these tests brings about.
const HIGHEST_TERM: u8 = 16;

/// A game that is not at rest after this many steps without a fault counts as one that never comes
/// to rest. The longest way to rest in these tests has 44 steps.
const STEPS_TO_REST: usize = 100;

/// The bounds of a model: its rules, its faults, and when they may happen.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Game {
    /// The players' ids, which are random: their order is not the order of succession.
    pub(crate) ids: [u8; PLAYERS],
    /// The rule that is broken, if one is.
    pub(crate) flaw: Option<Flaw>,
    /// How many faults may happen in all.
    pub(crate) faults: u8,
    /// Whether the only faults are tabs that disappear and pages that are hidden.
    pub(crate) only_departures: bool,
    /// While messages are under way to more ends of links than this, the only steps are their
    /// deliveries, in any order between ends.
    pub(crate) under_way: usize,
}

impl Model for Game {
    type State = World;
    type Action = Step;

    fn init_states(&self) -> Vec<World> {
        vec![World::at_rest(self.faults)]
    }

    fn actions(&self, world: &World, steps: &mut Vec<Step>) {
        self.own_steps(world, steps);
        let is_delivery = |step: &Step| matches!(step, Step::Deliver { .. });
        if steps.iter().filter(|step| is_delivery(step)).count() > self.under_way {
            steps.retain(is_delivery);
        } else {
            self.faults_and_recoveries(world, steps);
        }
    }

    fn next_state(&self, world: &World, step: Step) -> Option<World> {
        let mut next = world.clone();
        self.take(&mut next, step);
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always(ONE_HOST_PER_TERM, |game: &Self, world| {
                game.has_one_host_a_term(world)
            }),
            Property::always(TERMS_RISE, |_, world: &World| {
                let knows_of_none_above =
                    |host: PlayerIndex| world.tabs[host].host_term.host == world.replica(host);
                world.broken != Some(TERMS_RISE) && world.hosts().all(knows_of_none_above)
            }),
            Property::always(TERMS_ARE_BOUNDED, |_, world: &World| {
                world.tabs.iter().all(|tab| tab.host_term.number <= HIGHEST_TERM)
            }),
            Property::always(NO_HOST_STEPS_DOWN_ON_HEARSAY, |_, world: &World| {
                world.broken != Some(NO_HOST_STEPS_DOWN_ON_HEARSAY)
            }),
            Property::always(ONLY_SUCCESSOR_CLAIMS, |game: &Self, world: &World| {
                let has_asked = |&host: &PlayerIndex| {
                    world.tabs[host].former.is_some_and(|former| world.is_host(former))
                };
                let hosts = world.hosts().filter(|host| !has_asked(host)).count();
                !(game.only_departures && game.faults == 1) || hosts <= 1
            }),
            Property::always(COMES_TO_REST, |game: &Self, world: &World| {
                !world.is_healed() || game.comes_to_rest(world)
            }),
            Property::always(STAYS_AT_REST, |game: &Self, world: &World| {
                !is_at_rest(world) || game.next_by_itself(world).all(|next| is_at_rest(&next))
            }),
        ]
    }
}

impl Game {
    /// Whether the model has this kind of fault.
    pub(crate) fn may(&self, fault: Fault) -> bool {
        !self.only_departures || matches!(fault, Fault::Crash(_) | Fault::Hide(_))
    }

    fn has_one_host_a_term(&self, world: &World) -> bool {
        let host_term = |host: PlayerIndex| world.tabs[host].host_term;
        let is_lower = |one, other| self.is_lower(host_term(one), host_term(other));
        let differ = |one, other| one == other || is_lower(one, other) || is_lower(other, one);
        world.hosts().all(|one| world.hosts().all(|other| differ(one, other)))
    }

    /// Whether the game comes to rest without a further fault, by one order of steps.
    fn comes_to_rest(&self, world: &World) -> bool {
        let mut seen = vec![world.clone()];
        while let Some(world) = seen.last().filter(|world| !is_at_rest(world)) {
            let next = self.next_by_itself(world).find(|next| !seen.contains(next));
            match next {
                Some(next) if seen.len() <= STEPS_TO_REST => seen.push(next),
                _ => return false,
            }
        }
        true
    }

    fn next_by_itself(&self, world: &World) -> impl Iterator<Item = World> {
        let mut steps = Vec::new();
        self.own_steps(world, &mut steps);
        steps.into_iter().filter_map(|step| self.next_state(world, step))
    }
}

/// Whether there is one host, at the first host address, every other running page is its guest, and
/// no message is under way that could change that.
fn is_at_rest(world: &World) -> bool {
    let there = world.there();
    let mut hosts = world.hosts();
    let (Some(host), None) = (hosts.next(), hosts.next()) else { return there == Players::NOBODY };
    let host_term = world.tabs[host].host_term;
    let is_settled = |player: PlayerIndex| {
        let tab = &world.tabs[player];
        let is_linked =
            world.established(player).contains(host) && world.established(host).contains(player);
        let follows = tab.role == Role::Guest(host) && is_linked;
        (player == host || follows) && tab.host_term == host_term && tab.presence == there
    };
    let is_old = |message: &Message| match *message {
        Message::Hello { host_term: term, .. } | Message::Claim(term) => term == host_term,
        Message::Presence(presence) => presence == there,
    };
    let is_quiet = |(me, peer): (PlayerIndex, PlayerIndex)| {
        let end = &world.ends[me][peer];
        let is_alive = there.contains(peer) || end.progress == Progress::Closed;
        is_alive && end.inbox.iter().all(is_old)
    };
    let is_registered = world.is_healed() && world.addresses[0] == HostAddress::Held(host);
    is_registered
        && heir(world, host).is_none()
        && there.iter().all(is_settled)
        && world.pairs().all(is_quiet)
}
