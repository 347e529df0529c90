//! The transitions of a tab's view that the model allows. Every step from the states that are
//! visited is projected to the views of the tabs.

use std::collections::{BTreeSet, VecDeque};
use std::fmt;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};

use stateright::Model;

use super::model::Game;
use super::view::{Holder, Relation, TermChange, Transition, View, Who};
use super::world::{Life, PlayerIndex, Players, Progress, Role, World};

/// The length of a walk. Fewer than 256 steps cannot make a term or an incarnation overflow.
const STEPS_OF_A_WALK: u32 = 200;

/// The most steps that one release of waiting messages may be made of: a proof, a claim, a presence
/// list and a delta of the host.
const STEPS_OF_A_RELEASE: usize = 4;

/// The transitions that the model allows one tab in one step.
#[derive(Clone, Debug, Default)]
pub(crate) struct Allowed {
    views: BTreeSet<View>,
    /// Only those that change something.
    transitions: BTreeSet<Transition>,
}

impl Allowed {
    pub(crate) fn contains(&self, transition: &Transition) -> bool {
        self.transitions.contains(transition)
    }

    /// Whether some steps, one after the other, make this transition.
    pub(crate) fn composes(&self, transition: &Transition) -> bool {
        let mut reached = BTreeSet::from([(transition.before, TermChange::Unchanged)]);
        for _ in 0..STEPS_OF_A_RELEASE {
            let steps = reached.iter().flat_map(|&(view, term)| {
                let from_here = self.transitions.iter().filter(move |step| step.before == view);
                from_here.map(move |step| (step.after, term.then(step.term)))
            });
            let steps: Vec<_> = steps.collect();
            reached.extend(steps);
        }
        reached.contains(&(transition.after, transition.term))
    }

    pub(crate) fn extend(&mut self, other: Self) {
        self.views.extend(other.views);
        self.transitions.extend(other.transitions);
    }

    /// Adds the transitions of every state of a game.
    pub(crate) fn add(&mut self, game: &Game) {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        // Only hashes are kept. Two states with one hash would hide transitions, which makes the
        // comparison stricter, not weaker.
        let mut seen = BTreeSet::new();
        let mut queue: VecDeque<World> = game.init_states().into();
        seen.extend(queue.iter().map(|world| hasher.hash_one(world)));
        let mut steps = Vec::new();
        while let Some(world) = queue.pop_front() {
            game.actions(&world, &mut steps);
            for step in steps.drain(..) {
                let Some(next) = game.next_state(&world, step) else { continue };
                self.insert(game, &world, &next);
                if seen.insert(hasher.hash_one(&next)) {
                    queue.push_back(next);
                }
            }
        }
    }

    /// Adds the transitions of random walks through the states of a game: each begins at rest and
    /// takes the same number of steps. Walks get to states beyond the bounds of [`Self::add`].
    pub(crate) fn add_walks(&mut self, game: &Game, walks: u32) {
        let mut random = practice::random::Rng::new(1);
        let mut steps = Vec::new();
        for _ in 0..walks {
            let mut world = World::at_rest(game.faults);
            for _ in 0..STEPS_OF_A_WALK {
                game.actions(&world, &mut steps);
                if steps.is_empty() {
                    break;
                }
                let step = steps.swap_remove(random.index(steps.len()));
                steps.clear();
                let Some(next) = game.next_state(&world, step) else { break };
                self.insert(game, &world, &next);
                world = next;
            }
        }
    }

    /// Adds what a step does to each tab.
    fn insert(&mut self, game: &Game, world: &World, next: &World) {
        for me in Players::ALL.iter() {
            let (Some(before), Some(after)) = (view(world, me), view(next, me)) else { continue };
            let term = term_change(game, world, next, me);
            let transition = Transition { before, term, after };
            if !transition.is_idle() {
                self.transitions.insert(transition);
            }
            self.views.insert(before);
        }
    }
}

impl fmt::Display for Allowed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let views = self.views.len();
        let transitions = self.transitions.len();
        write!(f, "model: {views} views, {transitions} transitions")
    }
}

fn term_change(game: &Game, world: &World, next: &World, me: PlayerIndex) -> TermChange {
    let known = world.tabs[me].host_term;
    let term = next.tabs[me].host_term;
    if known == term {
        return TermChange::Unchanged;
    }
    let is_mine = term.host == next.replica(me);
    TermChange::new(known.number.into(), term.number.into(), is_mine, game.is_lower(known, term))
}

/// The view of a tab, unless it is gone.
fn view(world: &World, me: PlayerIndex) -> Option<View> {
    let tab = &world.tabs[me];
    let holder = tab.host_term.host;
    let first_of = |players: Players| Who::of(players.first(), &me);
    let is_linked =
        world.ends[me][holder.player].progress == Progress::Established(holder.incarnation);
    Some(View {
        relation: match (tab.life, tab.role) {
            (Life::Gone, _) => return None,
            (Life::Hidden, _) => Relation::Hidden,
            (Life::There, Role::Host) => Relation::Host,
            (Life::There, Role::Guest(host)) if host == holder.player && is_linked => {
                Relation::GuestOfHolder
            }
            (Life::There, Role::Guest(_)) => Relation::GuestOfAnother,
            (Life::There, Role::Discovering(succession)) => {
                Relation::Discovering { first: first_of(succession) }
            }
        },
        holder: if holder == world.replica(me) {
            Holder::Me
        } else if holder.player == me {
            Holder::FormerMe
        } else if is_linked {
            Holder::Linked
        } else {
            Holder::Unlinked
        },
        successor: first_of(tab.presence.without(holder.player)),
        is_alone: tab.presence.without(me) == Players::NOBODY,
    })
}
