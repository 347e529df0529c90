//! A history: how the lab is set up, and what has happened since.

use core::ops::RangeInclusive;

use super::{Action, Payload, Rule, World};

/// How many replicas there can be. Five fit side by side on a phone.
pub(crate) const REPLICAS: RangeInclusive<usize> = 2..=5;

/// The maximum number of actions in a history; further actions are ignored. The history's link then has up to 3,000
/// characters, which browsers and most messengers accept.
pub(crate) const MAX_ACTIONS: usize = 1_000;

/// What is chosen before the first action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Setup {
    /// One of [`REPLICAS`].
    pub(crate) replicas: usize,
    pub(crate) rule: Rule,
    pub(crate) payload: Payload,
}

impl Default for Setup {
    fn default() -> Self {
        Self { replicas: 3, rule: Rule::Maximum, payload: Payload::Whole }
    }
}

/// A setup and a sequence of actions, each of which was possible when it was taken.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct History {
    setup: Setup,
    actions: Vec<Action>,
}

impl History {
    pub(crate) const fn new(setup: Setup) -> Self {
        Self { setup, actions: Vec::new() }
    }

    pub(crate) const fn setup(&self) -> Setup {
        self.setup
    }

    pub(crate) fn actions(&self) -> &[Action] {
        &self.actions
    }

    pub(crate) fn is_full(&self) -> bool {
        self.actions.len() >= MAX_ACTIONS
    }

    /// This history with `actions` appended. Impossible actions are skipped.
    pub(crate) fn followed_by(&self, actions: &[Action]) -> Self {
        let mut world = self.replay();
        let possible = actions.iter().copied().filter(|action| world.apply(*action));
        let actions = self.actions.iter().copied().chain(possible).take(MAX_ACTIONS).collect();
        Self { setup: self.setup, actions }
    }

    /// The same actions under another setup. The result has no actions if any of them is impossible there.
    pub(crate) fn under(&self, setup: Setup) -> Self {
        let same = Self::new(setup).followed_by(&self.actions);
        if same.actions == self.actions { same } else { Self::new(setup) }
    }

    /// This history without its last action.
    pub(crate) fn undone(&self) -> Self {
        let mut undone = self.clone();
        undone.actions.pop();
        undone
    }

    pub(crate) fn replay(&self) -> World {
        let mut world = World::new(self.setup);
        for &action in &self.actions {
            world.apply(action);
        }
        world
    }
}

#[cfg(test)]
pub(super) mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::model::Side;

    /// The history of these actions, which must all be possible.
    pub(in crate::model) fn history(setup: Setup, actions: &str) -> History {
        let actions = Action::decode_all(actions).unwrap();
        let history = History::new(setup).followed_by(&actions);
        assert_eq!(history.actions, actions);
        history
    }

    pub(in crate::model) fn any_history(rule: Rule) -> impl Strategy<Value = History> {
        (REPLICAS, prop::sample::select(&Payload::ALL[..])).prop_flat_map(
            move |(replicas, payload)| {
                let empty = History::new(Setup { replicas, rule, payload });
                let action =
                    (0..11, 0..replicas, 0..replicas).prop_map(|(kind, one, other)| match kind {
                        0 => Action::Press(one, Side::Left),
                        1 => Action::Press(one, Side::Right),
                        2..=4 => Action::Send(one, other),
                        5 | 6 => Action::Deliver(one),
                        7 => Action::Drop(one),
                        8 => Action::Double(one),
                        9 => Action::Hold(one),
                        _ => Action::Cable(one, other),
                    });
                prop::collection::vec(action, 0..120).prop_map(move |all| empty.followed_by(&all))
            },
        )
    }

    #[test]
    fn a_full_history_takes_no_more_actions() {
        let full = history(Setup::default(), &"r0".repeat(MAX_ACTIONS));
        assert!(full.is_full());
        assert!(!full.undone().is_full());
        assert_eq!(full.followed_by(&[Action::Send(0, 1)]), full);
    }

    #[test]
    fn a_history_begins_again_without_a_replica_that_took_part() {
        let three = history(Setup::default(), "r0 s02");
        let kept = |replicas| three.under(Setup { replicas, ..three.setup }).actions.len();
        assert_eq!([2, 3, 5].map(kept), [0, 2, 2]);
    }
}
