//! A deterministic simulator of whole games. It runs real [`game::Session`]s, transports and the real [`broker`] on
//! a simulated network in virtual time. It injects faults, and checks after every step that the game keeps its
//! promises.
//!
//! A seed decides everything: the players, their connections and clocks, how fast their users press keys,
//! and which faults strike when. Every run of a seed is the same, to the last byte, on every
//! machine:
//!
//! ```
//! let report = simulation::run(7);
//! assert_eq!(report.failure, None, "{report}");
//! assert_eq!(simulation::run(7).trace, report.trace);
//! ```
//!
//! The program `sim` runs many seeds on all cores; `cargo xtask sim` builds and runs it.
//!
//! The files, from the bottom up:
//! - [`ids`], [`time`], `practice::random`, [`queue`]: ids, time, random numbers, and the events to come.
//! - [`plan`], [`paths`] and [`fault`]: what a seed decides.
//! - [`environment`], with the [`network`] and its narrow [`uplink`]s, the [`event`]s, the [`trace`] and the tally
//!   ([`report`]).
//! - The parts of the world, each with its own state: [`tabs`], [`connections`], [`signalling`],
//!   [`ledger`]. Together they are the [`scene`].
//! - [`users`], [`byzantine`] and [`checkers`] look at the scene and return what they do or find.
//! - [`shell`] is the browser around any [`program`], and a slow page has a [`workload`].
//! - [`strike`] applies the [`faults`], and [`dispatch`] routes events.
//! - [`world`] drives the game's sessions, and [`simulation`] is the loop.
//! - [`shared`] runs rooms with a shared state in place of games, under the same faults.
//! - [`counter`](mod@counter) simulates the world counter, and has parts of its own.
//! - [`observation`] lets code outside of this crate look at every step.
//! - [`host_losses`] measures how soon a host that died is replaced, and which others lose their place.

mod byzantine;
mod checkers;
mod connections;
pub mod counter;
mod counts;
mod describe;
mod dispatch;
mod environment;
mod event;
mod fault;
mod faults;
mod host_losses;
mod ids;
mod ledger;
#[cfg(test)]
mod lobby_tests;
mod network;
mod observation;
#[cfg(test)]
mod pace_tests;
mod paths;
mod phase;
mod pipe;
mod plan;
mod program;
#[cfg(test)]
mod public_server_tests;
mod queue;
mod report;
mod scene;
mod session_log;
pub mod shared;
mod shell;
mod signalling;
mod simulation;
mod strike;
mod tab;
mod tabs;
mod time;
mod trace;
mod uplink;
mod users;
mod violation;
mod workload;
mod world;

#[cfg(feature = "mutants")]
pub use game::mutants;
pub use host_losses::{
    Death, HostLosses, Succession, run_with_lossy_crowd, run_with_silent_host,
    run_with_stalled_page,
};
pub use ids::TabId;
pub use observation::{Change, Observation, TabView};
pub use report::{Report, Tally};
pub use time::Moment;
pub use violation::{Disagreement, Failure, Forgery, Violation};

use plan::Plan;
use simulation::play;

/// Runs a seed.
#[must_use]
pub fn run(seed: u64) -> Report {
    play(seed, false, None, |rng| Plan::with_everything(rng, seed)).0
}

/// Runs a seed with the same players and faults at a server without a relay, where all have direct paths.
#[must_use]
pub fn run_without_relay(seed: u64) -> Report {
    play(seed, false, None, Plan::new).0
}

/// Runs a seed with the same players and delays, but without faults, losses and byzantine players.
#[must_use]
pub fn run_without_faults(seed: u64) -> Report {
    play(seed, false, None, |rng| Plan::with_everything(rng, seed).without_faults()).0
}

/// As [`run`], and also returns a log with a line for everything that happened.
#[must_use]
pub fn replay(seed: u64) -> (Report, Vec<String>) {
    play(seed, true, None, |rng| Plan::with_everything(rng, seed))
}

/// Runs a seed in which packets are delayed and lost as in any run, but nothing else goes wrong. Three to six
/// players play one round of 5 s. [`Tally::replaced`] counts the false alarms.
///
/// With `verbose`, the log has a line for everything that happened.
#[must_use]
pub fn run_with_only_bad_links(seed: u64, verbose: bool) -> (Report, Vec<String>) {
    play(seed, verbose, None, Plan::with_only_bad_links)
}

/// As [`run`], and calls an observer whenever a tab has changed: a page was opened, its session
/// handled an input, or its page was closed. [`Observation`] says what the observer can read.
///
/// ```
/// let mut hosts = std::collections::BTreeSet::new();
/// let report = simulation::run_observed(7, &mut |observation| {
///     let (changed, _) = observation.changed();
///     let tab = observation.tabs().nth(changed).expect("the tab that changed is one of them");
///     if tab.session().is_some_and(|session| session.is_host()) {
///         hosts.insert(changed);
///     }
/// });
/// assert!(!hosts.is_empty());
/// assert_eq!(report, simulation::run(7));
/// ```
#[must_use]
pub fn run_observed(seed: u64, observer: &mut dyn FnMut(&Observation<'_>)) -> Report {
    play(seed, false, Some(observer), |rng| Plan::with_everything(rng, seed)).0
}
