//! The report of a run, and the tally of what happened in it.

use core::fmt;
use std::collections::BTreeMap;

use crate::time::Moment;
use crate::violation::Failure;

/// The result of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// The seed.
    pub seed: u64,
    /// The number of players, byzantine players included.
    pub players: usize,
    /// When the run ended, in simulated time.
    pub ended_at: Moment,
    /// A hash of all steps and sent messages. Every run of a seed has the same.
    pub trace: u64,
    /// How often things happened.
    pub tally: Tally,
    /// The first violation, if one was found.
    pub failure: Option<Failure>,
}

/// How often things happened in a run, or in several.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Faults, and messages of byzantine players, by kind.
    pub faults: BTreeMap<&'static str, u64>,
    /// Live messages that were lost.
    pub lost: u64,
    /// Live messages that arrived twice.
    pub doubled: u64,
    /// Live messages that were sent through the relay.
    pub relayed: u64,
    /// Inputs that sessions handled.
    pub steps: u64,
    /// Pages that were loaded.
    pub pages: u64,
    /// Presses that counted.
    pub presses: u64,
    /// Presses that counted, but were lost with a page before any other page received them.
    pub destroyed: u64,
    /// Counts that are excluded because they contradict what their players had said before.
    pub contradicted: u64,
    /// Messages of honest players that honest players refused without a consequence: messages that
    /// were on their way while the host changed.
    pub refused: u64,
    /// Guests that gave up their own state for their host's.
    pub started_over: u64,
    /// Hosts that asked another player to take over.
    pub handed_over: u64,
    /// How often a player was told that another one hosts.
    pub host_changes: u64,
    /// Terms that had a host.
    pub terms: u64,
    /// Hosts that were replaced although their page ran and could be reached: heavy loss, a page that
    /// had stood still, or two groups that met.
    pub replaced: u64,
    /// The most outputs that one input brought about.
    pub outputs: usize,
    /// The most inputs that waited for a suspended page.
    pub inbox: usize,
    /// The most control messages on their way to one end of a connection.
    pub control_waiting: usize,
    /// The most connections of one tab.
    pub links: usize,
    /// The longest time from the end of the last fault to agreement, in milliseconds.
    pub agreement_ms: u64,
}

impl Tally {
    /// Counts a fault.
    pub(crate) fn fault(&mut self, kind: &'static str) {
        *self.faults.entry(kind).or_default() += 1;
    }

    /// Adds another tally: sums of what is counted, maxima of what is bounded.
    pub fn add(&mut self, other: &Self) {
        for (kind, count) in &other.faults {
            *self.faults.entry(kind).or_default() += count;
        }
        self.lost += other.lost;
        self.doubled += other.doubled;
        self.relayed += other.relayed;
        self.steps += other.steps;
        self.pages += other.pages;
        self.presses += other.presses;
        self.destroyed += other.destroyed;
        self.contradicted += other.contradicted;
        self.refused += other.refused;
        self.started_over += other.started_over;
        self.handed_over += other.handed_over;
        self.host_changes += other.host_changes;
        self.terms += other.terms;
        self.replaced += other.replaced;
        self.outputs = self.outputs.max(other.outputs);
        self.inbox = self.inbox.max(other.inbox);
        self.control_waiting = self.control_waiting.max(other.control_waiting);
        self.links = self.links.max(other.links);
        self.agreement_ms = self.agreement_ms.max(other.agreement_ms);
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { seed, players, ended_at, trace, failure, .. } = self;
        write!(f, "seed {seed}, {players} players, ended at {ended_at}, trace {trace:016x}: ")?;
        match failure {
            None => f.write_str("no violation"),
            Some(failure) => write!(f, "VIOLATION {failure}"),
        }
    }
}
