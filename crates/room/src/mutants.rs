//! The switches for the rules of the room that `cargo xtask sim --mutants` breaks on purpose, to show that the
//! simulation's checkers notice. This crate never reads them. That command compiles an edited copy of it;
//! `xtask/src/sim/edits.rs` has the edits.

use core::sync::atomic::{AtomicU8, AtomicU32, Ordering};
use core::time::Duration;

use crate::limits;

/// A rule that is broken on purpose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutant {
    /// Every player that loses the host claims its place, whether it is first in line or not.
    Successor,
    /// A clock treats the host's reading as the time at which the ping was sent.
    Clock,
}

/// The mutant's number, or [`NONE`].
static CHOSEN: AtomicU8 = AtomicU8::new(NONE);
const NONE: u8 = u8::MAX;

/// Breaks this rule and no other from now on, in every session of an edited copy.
pub fn choose(mutant: Option<Mutant>) {
    CHOSEN.store(mutant.map_or(NONE, |mutant| mutant as u8), Ordering::Relaxed);
}

/// Whether this rule is broken.
pub fn is(mutant: Mutant) -> bool {
    CHOSEN.load(Ordering::Relaxed) == mutant as u8
}

/// In milliseconds; 0 for [`limits::SUSPICION`].
static SUSPICION: AtomicU32 = AtomicU32::new(0);

/// Replaces [`limits::SUSPICION`] from now on, in every session of an edited copy.
pub fn set_suspicion_ms(ms: u32) {
    SUSPICION.store(ms, Ordering::Relaxed);
}

/// For how long a host may be silent.
pub fn suspicion() -> Duration {
    match SUSPICION.load(Ordering::Relaxed) {
        0 => limits::SUSPICION,
        ms => Duration::from_millis(ms.into()),
    }
}
