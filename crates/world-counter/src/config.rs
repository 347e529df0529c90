//! The settings that an operator decides.

use crate::limits::USUAL_COUNTERS;
use crate::names::{CounterName, NamePattern, SoftwareVersion};

/// The settings of a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The counters of this node. Counts of other counters stay in the store, but are not shown.
    pub counters: Vec<CounterName>,
    /// The most that one request may add.
    pub largest_amount: u64,
    /// The version of the program, which other nodes show to their operators.
    pub version: SoftwareVersion,
}

impl Config {
    /// The settings of a node with these counters. One request may add at most a million.
    #[must_use]
    pub fn new(counters: Vec<CounterName>) -> Self {
        Self { counters, largest_amount: 1_000_000, version: SoftwareVersion::default() }
    }
}

/// The settings for counters that are created on first use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OnDemand {
    /// The names that are allowed besides those of [`Config::counters`].
    pub patterns: Vec<NamePattern>,
    /// Clients can't create a counter once the node has this many, not counting retired ones. The node still accepts
    /// counters from other nodes, up to [`ALL_COUNTERS`](crate::limits::ALL_COUNTERS).
    pub max: usize,
}

impl Default for OnDemand {
    fn default() -> Self {
        Self { patterns: Vec::new(), max: USUAL_COUNTERS }
    }
}
