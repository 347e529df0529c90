//! Does one operation of one counter once, in the function [`measured`], for callgrind to count the
//! instructions: `crdt <operation> <subject> <replicas>`. `cargo xtask bench crdt` runs this
//! for every operation; without arguments it prints their names.

use std::env;
use std::hint::black_box;
use std::process::ExitCode;

use crdts::PNCounter;
use delta_crdt::PnCounter;
use micro::{HashMaps, Subject, entries};

const OPERATIONS: [&str; 6] = [
    "build in random order",
    "merge of disjoint states",
    "merge without news",
    "merge of one known entry",
    "merge of one new entry",
    "increment of the own replica",
];

fn main() -> ExitCode {
    let arguments: Vec<String> = env::args().skip(1).collect();
    let [operation, subject, size] = &arguments[..] else {
        println!("{}", OPERATIONS.join("\n"));
        return ExitCode::SUCCESS;
    };
    let Ok(size) = size.parse() else { return ExitCode::FAILURE };
    let is_known = match &**subject {
        PnCounter::<u64>::NAME => run::<PnCounter<u64>>(operation, size),
        PNCounter::<u64>::NAME => run::<PNCounter<u64>>(operation, size),
        HashMaps::NAME => run::<HashMaps>(operation, size),
        _ => false,
    };
    if is_known { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Returns whether there is such an operation.
fn run<S: Subject>(operation: &str, size: u64) -> bool {
    let ours = entries(1, size);
    let others = entries(2, size);
    let merge = |theirs: &[_]| {
        let mut state = S::build(&ours);
        let message = S::build(theirs);
        let rest = measured(|| state.join(message));
        drop(black_box((state, rest)));
    };
    match operation {
        "build in random order" => drop(black_box(measured(|| S::build(&ours)))),
        "merge of disjoint states" => merge(&others),
        "merge without news" => merge(&ours),
        "merge of one known entry" => merge(&ours[..1]),
        "merge of one new entry" => merge(&others[..1]),
        "increment of the own replica" => {
            let mut state = S::build(&ours);
            let own = ours[ours.len() / 2].0;
            state.increment(own);
            measured(|| state.increment(black_box(own)));
            black_box(state);
        }
        _ => return false,
    }
    true
}

/// Callgrind counts the instructions of this function.
#[inline(never)]
fn measured<T>(operation: impl FnOnce() -> T) -> T {
    operation()
}
