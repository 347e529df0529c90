//! Checks that the checkers can fail: for each rule that is broken on purpose, some seed must end with a violation.

use std::ops::Range;

use anyhow::{Result, bail};

/// Breaks one rule after another, of the counter or of the game, and runs seeds until one of them
/// finds it.
#[cfg(feature = "mutants")]
pub(crate) fn run(is_counter: bool, seeds: &Range<u64>) -> Result<()> {
    use crate::subject::{Counters, Matches};

    if is_counter {
        use simulation::counter::mutants::{Mutant, choose};
        find_all::<Counters, _>(&Mutant::ALL, choose, seeds)
    } else {
        use simulation::mutants::{Mutant, choose};
        let mutants = [
            Mutant::Merge,
            Mutant::Seal,
            Mutant::Podium,
            Mutant::Heads,
            Mutant::Correction,
            Mutant::Declaration,
            Mutant::Successor,
            Mutant::Clock,
        ];
        find_all::<Matches, _>(&mutants, choose, seeds)
    }
}

#[cfg(feature = "mutants")]
fn find_all<S: crate::subject::Subject, M: std::fmt::Debug + Copy>(
    mutants: &[M],
    choose: fn(M),
    seeds: &Range<u64>,
) -> Result<()> {
    let mut survivors = Vec::new();
    for &mutant in mutants {
        choose(mutant);
        match seeds.clone().map(S::run).find(|played| !played.is_sound) {
            Some(played) => anstream::println!("✓ {mutant:?} is found: {}", played.line),
            None => survivors.push(mutant),
        }
    }
    if !survivors.is_empty() {
        bail!(
            "no seed found {survivors:?}; only `cargo xtask sim --mutants` makes a build that has them"
        );
    }
    Ok(())
}

#[cfg(not(feature = "mutants"))]
pub(crate) fn run(_is_counter: bool, _seeds: &Range<u64>) -> Result<()> {
    bail!("this build has no mutants; `cargo xtask sim --mutants` makes one that has")
}
