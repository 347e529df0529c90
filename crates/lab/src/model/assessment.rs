//! Whether the replicas agree, and whether they are right.

use super::{Replica, Rule, World};

/// The numbers of the line that is always shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Assessment {
    pub(crate) agree: bool,
    /// The presses of all replicas.
    pub(crate) made: i64,
    /// The fewest and the most presses that a replica counts.
    pub(crate) counted: (i64, i64),
    /// The most presses that a replica has heard of and does not count.
    pub(crate) lost: i64,
    /// The most presses that a replica counts beyond those that it has heard of.
    pub(crate) surplus: i64,
}

impl Assessment {
    pub(crate) fn of(world: &World) -> Self {
        let ids = || 0..world.replicas().len();
        let range = |of: &dyn Fn(usize) -> i64| {
            (ids().map(of).min().unwrap_or(0), ids().map(of).max().unwrap_or(0))
        };
        let (min_error, max_error) = range(&|id| world.error(id));
        let are_equal = |pair: &[Replica]| match world.setup().rule {
            // A node and a client keep different entries.
            Rule::Handoff => pair[0].sums() == pair[1].sums(),
            _ => pair[0].table() == pair[1].table(),
        };
        Self {
            agree: world.replicas().windows(2).all(are_equal),
            made: ids().flat_map(|id| world.presses(id)).sum(),
            counted: range(&|id| world.counted(id)),
            lost: (-min_error).max(0),
            surplus: max_error.max(0),
        }
    }

    /// Whether a press is lost or counted more than once.
    pub(crate) const fn is_wrong(self) -> bool {
        self.lost > 0 || self.surplus > 0
    }
}
