//! The report of a run, and the tally of what happened in it.

use core::fmt;
use std::collections::BTreeMap;

use seesaw_protocol::time::Instant;
use thiserror::Error;
use world_counter::{Incarnation, Numbers, Refusal, Value};

/// The result of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The seed.
    pub seed: u64,
    /// How many nodes there were at a time.
    pub machines: usize,
    /// A hash of all events. Every run of a seed has the same.
    pub trace: u64,
    /// How often things happened.
    pub tally: Tally,
    /// The first violation, and its time.
    pub failure: Option<(Instant, Violation)>,
}

/// A broken promise.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum Violation {
    /// A node has less than it, or the node that it heard it from, has acknowledged.
    #[error("{at} has {held} of {of}, which acknowledged {certain}")]
    Lost {
        /// The node that has it.
        at: Incarnation,
        /// The node whose count it is.
        of: Incarnation,
        /// The count.
        held: Value,
        /// The acknowledged amount.
        certain: Value,
    },
    /// A node has more than was ever sent to the node whose count it is.
    #[error("{at} has {held} of {of}, to which only {most} was sent")]
    Exceeded {
        /// The node that has it.
        at: Incarnation,
        /// The node whose count it is.
        of: Incarnation,
        /// The count.
        held: Value,
        /// The amount that was sent.
        most: Value,
    },
    /// Subscribers were told of counts that were not durable, and were lost.
    #[error("subscribers were told {told}, and a node has {held} in the end")]
    ToldTooEarly {
        /// The most that they were told.
        told: Value,
        /// The value of the node.
        held: Value,
    },
    /// Subscribers were told a value that exceeds what all clients have sent.
    #[error("subscribers were told {told}, but only {most} was sent")]
    Invented {
        /// The value that they were told.
        told: Value,
        /// The amount that was sent.
        most: Value,
    },
    /// The nodes have different counts long after the network has healed.
    #[error("the nodes have different counts: {0:?}")]
    Disagreement(Vec<Value>),
    /// A client is not served although everything works.
    #[error("{0} clients are not served")]
    Unserved(usize),
    /// Something of clients that are gone is still there.
    #[error("the clients are gone, and left {0:?} and {1} rows")]
    Traces(Numbers, usize),
    /// A request was refused that should not have been.
    #[error("a request was refused: {0}")]
    Refused(Refusal),
    /// A machine can't start its node, although its disk works.
    #[error("machine {machine} can't start its node: {reason}")]
    Unusable {
        /// The machine's number.
        machine: usize,
        /// The errors of the store or of its rows.
        reason: String,
    },
    /// A node thinks that its store is an old copy, which it is not.
    #[error("{0} takes its store for an old copy")]
    Mistaken(Incarnation),
}

/// How often things happened in a run, or in several.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Faults by kind.
    pub faults: BTreeMap<&'static str, u64>,
    /// Messages and answers that were lost.
    pub lost: u64,
    /// Messages that arrived twice.
    pub doubled: u64,
    /// Events.
    pub steps: u64,
    /// Commits that became durable.
    pub commits: u64,
    /// Increments that were acknowledged.
    pub increments: u64,
    /// Hand-offs that their clients know to be complete.
    pub hand_offs: u64,
    /// The sum of what may have been counted, without its client knowing.
    pub unknown: u128,
    /// The longest time from the last change or fault until all nodes were equal, in milliseconds.
    pub agreement_ms: u64,
}

impl Tally {
    /// Adds another tally: sums of what is counted, maxima of what is bounded.
    pub fn add(&mut self, other: &Self) {
        for (kind, count) in &other.faults {
            *self.faults.entry(kind).or_default() += count;
        }
        self.lost += other.lost;
        self.doubled += other.doubled;
        self.steps += other.steps;
        self.commits += other.commits;
        self.increments += other.increments;
        self.hand_offs += other.hand_offs;
        self.unknown += other.unknown;
        self.agreement_ms = self.agreement_ms.max(other.agreement_ms);
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seed, machines, trace, failure, .. } = self;
        write!(f, "counter seed {seed}, {machines} nodes, trace {trace:016x}: ")?;
        match failure {
            None => f.write_str("no violation"),
            Some((at, violation)) => write!(f, "VIOLATION at {at}: {violation}"),
        }
    }
}
