//! A deterministic simulator of the world counter: real [`world_counter::Node`]s with their real
//! [stores](world_counter::store::Store), on machines with disks, clocks and a bus that fail in every way,
//! with clients that come and go, and checkers that hold every run to the promises of
//! `docs/COUNTER.md`.
//!
//! A seed decides everything. Every run of a seed is the same, on every machine:
//!
//! ```
//! let report = simulation::counter::run(7);
//! assert_eq!(report.failure, None, "{report}");
//! assert_eq!(simulation::counter::run(7).trace, report.trace);
//! ```
//!
//! `cargo xtask sim --counter` runs many seeds on all cores.
//!
//! The files, from the bottom up: `trace` and `report`; `plan`, what a seed decides;
//! `machine`, `network` and `clients`, the parts of the world; `ledger`, what the clients know;
//! `world`, which connects them; `checks`; and `simulation`, the loop with the faults.

mod checks;
mod clients;
mod event;
mod ledger;
mod machine;
mod network;
mod plan;
mod report;
mod simulation;
mod trace;
mod world;

pub use report::{Report, Tally, Violation};
#[cfg(feature = "mutants")]
pub use world_counter::mutants;

use self::simulation::Simulation;
use plan::Plan;
use practice::random::Rng;

// The counter does not depend on the game, but must accept every press that the game accepts.
const _: () =
    assert!(world_counter::limits::PRESSES_PER_SECOND == game::limits::PRESSES_PER_SECOND);

/// Runs a seed.
#[must_use]
pub fn run(seed: u64) -> Report {
    play(seed, false, |plan| plan).0
}

/// Runs a seed with the same clients and delays, but nothing is lost and nothing fails.
#[must_use]
pub fn run_without_faults(seed: u64) -> Report {
    play(seed, false, Plan::without_faults).0
}

/// As [`run`], and also returns a log with a line for everything that happened.
#[must_use]
pub fn replay(seed: u64) -> (Report, Vec<String>) {
    play(seed, true, |plan| plan)
}

fn play(seed: u64, is_verbose: bool, change: impl FnOnce(Plan) -> Plan) -> (Report, Vec<String>) {
    let mut rng = Rng::new(seed);
    let plan = change(Plan::new(&mut rng));
    Simulation::new(seed, &plan, rng, is_verbose).run()
}
