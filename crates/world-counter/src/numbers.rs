//! The statistics that a node reports, such as how many counters and keys it holds.

/// Numbers for metrics.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Numbers {
    /// The entries of all counters: one for each counter and each node that ever counted.
    pub entries: usize,
    /// Idempotency keys that are remembered.
    pub keys: usize,
    /// Clients whose hand-off is under way or was broken off.
    pub slots: usize,
    /// Clients whose pace is remembered.
    pub hands: usize,
    /// How many messages and entries of other nodes were ignored, because they could not be read or
    /// there was no space for them.
    pub ignored: u64,
}
