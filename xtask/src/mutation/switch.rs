//! Switches one mutant on while the tests run. This file is no module of xtask: it is copied into the mutated
//! `crdt`, on which every other mutated package depends.

extern crate std;

use core::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::{env, fs::File, io::Write, sync::LazyLock};

/// The mutant that is switched on.
static CHOSEN: LazyLock<Option<usize>> = LazyLock::new(|| env::var("MUTANT").ok()?.parse().ok());

/// The file that gets the number of each mutant which is reached.
static RECORD: LazyLock<Option<File>> =
    LazyLock::new(|| File::options().append(true).open(env::var_os("MUTANTS_REACHED")?).ok());

/// The mutants that this process has reached, except for the chosen one.
static REACHED: [AtomicBool; 1 << 16] = [const { AtomicBool::new(false) }; 1 << 16];

/// Whether the mutant with this number is switched on.
#[inline(always)]
pub fn is(mutant: usize) -> bool {
    !REACHED[mutant].load(Relaxed) && reach(mutant)
}

/// Adds the mutant to the record, unless it is the chosen one. Only the first call allocates, because some tests
/// count allocations.
#[cold]
fn reach(mutant: usize) -> bool {
    if *CHOSEN == Some(mutant) {
        return true;
    }
    REACHED[mutant].store(true, Relaxed);
    if let Some(mut record) = RECORD.as_ref() {
        record.write_all(&mutant.to_ne_bytes()).expect("the disk has room");
    }
    false
}
