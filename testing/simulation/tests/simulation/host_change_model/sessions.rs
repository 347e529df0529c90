//! The transitions of a tab's view that real sessions make in the simulator.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use game::Session;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::term::Term;
use seesaw_room::LeadershipRole;
use simulation::{Change, Moment, TabView, run_observed};

use super::reach::Allowed;
use super::view::{Holder, Relation, TermChange, Transition, View, Who};

/// Where a transition was first seen.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Sighting {
    seed: u64,
    at: Moment,
    tab: usize,
}

impl fmt::Display for Sighting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seed, at, tab } = self;
        write!(f, "seed {seed}, {at}, tab {tab} (counted from 0)")
    }
}

/// The transitions of all sessions.
#[derive(Clone, Debug, Default)]
pub(crate) struct Seen {
    views: BTreeSet<View>,
    /// Each transition that changes something, and where it was first seen.
    transitions: BTreeMap<Transition, Sighting>,
    /// Those of inputs that released several messages.
    releases: BTreeMap<Transition, Sighting>,
    compared: u64,
    /// The number of inputs before or after which [`known`] skips the tab.
    skipped: u64,
}

/// The record of a session that is kept until its next change.
#[derive(Clone, Copy, Debug)]
struct Known {
    view: View,
    term: Term,
}

impl Seen {
    /// Adds a seed's run, unless it has byzantine players. The model has none, and they could tell an honest
    /// player what no honest one says.
    pub(crate) fn add(&mut self, seed: u64) {
        let mut tabs: Vec<Option<Known>> = Vec::new();
        // Violations are looked for by other tests.
        let _ = run_observed(seed, &mut |observation| {
            if observation.tabs().any(|tab| tab.is_byzantine()) {
                return;
            }
            tabs.resize(observation.tabs().len(), None);
            let (tab, change) = observation.changed();
            let Some(changed) = observation.tabs().nth(tab) else { return };
            let after = known(&changed);
            let before = std::mem::replace(&mut tabs[tab], after);
            let seen = match change {
                Change::Stepped => &mut self.transitions,
                Change::Released => &mut self.releases,
                Change::Opened | Change::Closed => return,
            };
            let (Some(before), Some(after)) = (before, after) else {
                self.skipped += 1;
                return;
            };
            self.compared += 1;
            self.views.insert(before.view);
            let transition = transition(&before, &after);
            if !transition.is_idle() {
                let sighting = Sighting { seed, at: observation.now(), tab };
                seen.entry(transition).or_insert(sighting);
            }
        });
    }

    /// The transitions that the model does not allow.
    pub(crate) fn not_in(
        &self,
        allowed: &Allowed,
    ) -> impl Iterator<Item = (&Transition, &Sighting)> {
        let steps = self.transitions.iter();
        let releases = self.releases.iter();
        steps
            .filter(|(transition, _)| !allowed.contains(transition))
            .chain(releases.filter(|(transition, _)| !allowed.composes(transition)))
    }

    /// How many inputs were compared, including those that changed no view.
    pub(crate) fn compared(&self) -> u64 {
        self.compared
    }
}

impl fmt::Display for Seen {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let views = self.views.len();
        let transitions = self.transitions.len();
        let Self { compared, skipped, .. } = self;
        write!(f, "sessions: {views} views, {transitions} transitions in {compared} inputs, ")?;
        write!(f, "{skipped} inputs skipped")
    }
}

fn transition(before: &Known, after: &Known) -> Transition {
    let term = if before.term == after.term {
        TermChange::Unchanged
    } else {
        let is_mine = after.view.holder == Holder::Me;
        let is_higher = before.term < after.term;
        TermChange::new(before.term.number, after.term.number, is_mine, is_higher)
    };
    Transition { before: before.view, term, after: after.view }
}

/// The view of a tab and the term that it knows. `None` stands for what the model does not have:
/// - tabs without a page. The model has a tab's return, but a new page has no view before it;
/// - players who are not in the game yet: they know of no host, are no members, or are not in the
///   host's list of who is connected. In the model everybody is in it from the beginning. The list
///   also lacks a guest for a moment if one of two links to the host ends; the model has one link a
///   pair;
/// - the time in which the term's holder counts as removed. In the model nobody is removed;
/// - sessions that have ended.
fn known(tab: &TabView<'_>) -> Option<Known> {
    let session = tab.session()?;
    let state = session.state();
    let term = state.host_term()?;
    let is_member = state.is_member(tab.player());
    let is_in_game = is_member && session.leadership().presence.contains(&tab.player());
    if !is_in_game || state.is_removed(term.host.player) {
        return None;
    }
    Some(Known { view: view(session, term)?, term })
}

/// The view of a session, unless it has ended.
fn view(session: &Session, term: Term) -> Option<View> {
    let me = session.replica();
    let leadership = session.leadership();
    let holder = term.host;
    let first_of = |player: Option<&PlayerId>| Who::of(player, &&me.player);
    let others = |player: &&PlayerId| **player != holder.player;
    Some(View {
        relation: match leadership.role {
            LeadershipRole::Ended => return None,
            LeadershipRole::Unloaded => Relation::Hidden,
            LeadershipRole::Host => Relation::Host,
            LeadershipRole::Guest { host } if host == Some(holder) => Relation::GuestOfHolder,
            LeadershipRole::Guest { .. } => Relation::GuestOfAnother,
            LeadershipRole::Discovering { line } => {
                Relation::Discovering { first: first_of(line.first()) }
            }
        },
        holder: if holder == me {
            Holder::Me
        } else if holder.player == me.player {
            Holder::FormerMe
        } else if session.is_linked_with(holder) {
            Holder::Linked
        } else {
            Holder::Unlinked
        },
        successor: first_of(leadership.presence.iter().find(others)),
        is_alone: leadership.presence.iter().all(|player| *player == me.player),
    })
}
