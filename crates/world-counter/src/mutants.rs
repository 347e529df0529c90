//! The names of the rules that `cargo xtask sim --counter --mutants` breaks to show that the simulation's checkers
//! notice. This crate does not use the names: that command applies the edits in `xtask/src/sim/edits.rs` to a copy of
//! it.

/// A rule that is broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutant {
    /// Counts of other nodes are merged by addition instead of by maximum.
    Sum,
    /// A request is answered before the commit that holds its change.
    EarlyAnswer,
    /// The amount of a token is taken, but its slot goes on waiting for it.
    TokenReused,
    /// A slot whose client never comes back is not given up.
    SlotKept,
    /// The store takes a commit to be durable before its log is synced.
    NoSync,
    /// The store reads a record of its log although a crash has torn it.
    TornRecord,
    /// The store deletes its log before the database has the logged rows.
    LogDeleted,
}

impl Mutant {
    /// All of them.
    pub const ALL: [Self; 7] = [
        Self::Sum,
        Self::EarlyAnswer,
        Self::TokenReused,
        Self::SlotKept,
        Self::NoSync,
        Self::TornRecord,
        Self::LogDeleted,
    ];
}

#[cfg(feature = "mutants")]
mod chosen {
    use core::sync::atomic::{AtomicU8, Ordering};

    use super::Mutant;

    /// The mutant's number, or [`NONE`].
    static CHOSEN: AtomicU8 = AtomicU8::new(NONE);
    const NONE: u8 = u8::MAX;

    /// Breaks a rule from now on, in every node and store of an edited copy.
    pub fn choose(mutant: Mutant) {
        CHOSEN.store(mutant as u8, Ordering::Relaxed);
    }

    /// Whether this rule is broken.
    #[must_use]
    pub fn is(mutant: Mutant) -> bool {
        CHOSEN.load(Ordering::Relaxed) == mutant as u8
    }
}

#[cfg(feature = "mutants")]
pub use chosen::{choose, is};

/// Whether this rule is broken.
#[cfg(not(feature = "mutants"))]
#[must_use]
pub const fn is(_mutant: Mutant) -> bool {
    false
}
