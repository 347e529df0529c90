//! The names of the rules that `cargo xtask sim --mutants` breaks on purpose, to show that the simulation's checkers
//! notice. This crate never reads them. That command compiles an edited copy of it; `xtask/src/sim/edits.rs` has the
//! edits.

/// A rule that is broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutant {
    /// A merge adds counts instead of taking their maximum.
    Merge,
    /// A player seals its count while the round still runs.
    Seal,
    /// A removal changes a match that is over.
    Podium,
    /// A player without presses is a head of its team only if it has sealed its count.
    Heads,
    /// A page says nothing when a final result changes.
    Correction,
    /// A reloaded page forgets that its scores are final.
    Declaration,
    /// Every player that loses the host claims its place, whether it is first in the line of succession or not.
    Successor,
    /// A clock treats the host's reading as the time at which the ping was sent.
    Clock,
}

#[cfg(feature = "mutants")]
mod chosen {
    use core::sync::atomic::{AtomicU8, Ordering};

    use super::Mutant;

    /// The mutant's number, or [`NONE`].
    static CHOSEN: AtomicU8 = AtomicU8::new(NONE);
    const NONE: u8 = u8::MAX;

    /// Breaks a rule from now on, in every session of an edited copy.
    pub fn choose(mutant: Mutant) {
        CHOSEN.store(mutant as u8, Ordering::Relaxed);
        seesaw_room::mutants::choose(match mutant {
            Mutant::Successor => Some(seesaw_room::mutants::Mutant::Successor),
            Mutant::Clock => Some(seesaw_room::mutants::Mutant::Clock),
            _ => None,
        });
    }

    /// Whether this rule is broken.
    pub fn is(mutant: Mutant) -> bool {
        CHOSEN.load(Ordering::Relaxed) == mutant as u8
    }
}

#[cfg(feature = "mutants")]
pub use chosen::{choose, is};
#[cfg(feature = "mutants")]
pub use seesaw_room::mutants::{set_suspicion_ms, suspicion};
