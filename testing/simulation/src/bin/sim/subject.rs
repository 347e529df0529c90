//! The subjects of a simulation: a match, or a world of counter nodes.

use std::time::Duration;

use crate::summary;

/// A kind of simulation.
pub(crate) trait Subject {
    /// How often things happened in a run, or in several.
    type Tally: Default + Send;

    /// Runs a seed.
    fn run(seed: u64) -> Played<Self::Tally>;

    /// Adds the tally of other seeds.
    fn add(tally: &mut Self::Tally, other: &Self::Tally);

    /// The table that is printed after many seeds.
    fn summary(seeds: u64, elapsed: Duration, tally: &Self::Tally) -> String;

    /// Runs a seed. Returns a line for everything that happened, and the result.
    fn replay(seed: u64) -> (Vec<String>, Played<Self::Tally>);
}

/// The result of one seed.
pub(crate) struct Played<T> {
    pub(crate) trace: u64,
    pub(crate) tally: T,
    /// The line to print about it.
    pub(crate) line: String,
    /// Whether no promise was broken.
    pub(crate) is_sound: bool,
}

/// Whole matches, with sessions of the game.
pub(crate) struct Matches;

/// Worlds of counter nodes and their clients.
pub(crate) struct Counters;

/// Makes a subject of a module. All simulations have the same functions, and alike reports.
macro_rules! subject {
    ($subject:ty, $($module:ident)::+, $summary:path) => {
        impl Subject for $subject {
            type Tally = $($module)::+::Tally;

            fn run(seed: u64) -> Played<Self::Tally> {
                $($module)::+::run(seed).into()
            }

            fn add(tally: &mut Self::Tally, other: &Self::Tally) {
                tally.add(other);
            }

            fn summary(seeds: u64, elapsed: Duration, tally: &Self::Tally) -> String {
                $summary(seeds, elapsed, tally)
            }

            fn replay(seed: u64) -> (Vec<String>, Played<Self::Tally>) {
                let (report, lines) = $($module)::+::replay(seed);
                (lines, report.into())
            }
        }

        impl From<$($module)::+::Report> for Played<$($module)::+::Tally> {
            fn from(report: $($module)::+::Report) -> Self {
                Self {
                    line: report.to_string(),
                    is_sound: report.failure.is_none(),
                    trace: report.trace,
                    tally: report.tally,
                }
            }
        }
    };
}

subject!(Matches, simulation, summary::of_matches);
subject!(Counters, simulation::counter, summary::of_counters);

/// Short matches in which only the links are bad. A seed also fails if a player claims the host's place unasked.
pub(crate) struct FalseAlarms;

impl FalseAlarms {
    fn play(seed: u64, verbose: bool) -> (Vec<String>, Played<simulation::Tally>) {
        let (report, lines) = simulation::run_with_only_bad_links(seed, verbose);
        let mut played = Played::from(report);
        if played.is_sound && played.tally.replaced > 0 {
            played.line = format!("seed {seed} had a false alarm");
            played.is_sound = false;
        }
        (lines, played)
    }
}

impl Subject for FalseAlarms {
    type Tally = simulation::Tally;

    fn run(seed: u64) -> Played<Self::Tally> {
        Self::play(seed, false).1
    }

    fn add(tally: &mut Self::Tally, other: &Self::Tally) {
        tally.add(other);
    }

    fn summary(seeds: u64, elapsed: Duration, tally: &Self::Tally) -> String {
        summary::of_matches(seeds, elapsed, tally)
    }

    fn replay(seed: u64) -> (Vec<String>, Played<Self::Tally>) {
        Self::play(seed, true)
    }
}

/// Rooms with a shared state.
pub(crate) struct Rooms;

impl Subject for Rooms {
    type Tally = simulation::Tally;

    fn run(seed: u64) -> Played<Self::Tally> {
        simulation::shared::run(seed).into()
    }

    fn add(tally: &mut Self::Tally, other: &Self::Tally) {
        tally.add(other);
    }

    fn summary(seeds: u64, elapsed: Duration, tally: &Self::Tally) -> String {
        // Many rows count what only a game does.
        let table = summary::of_matches(seeds, elapsed, tally);
        Vec::from_iter(table.lines().filter(|row| !row.trim_start().starts_with("0  "))).join("\n")
    }

    fn replay(seed: u64) -> (Vec<String>, Played<Self::Tally>) {
        let (report, lines) = simulation::shared::replay(seed);
        (lines, report.into())
    }
}
