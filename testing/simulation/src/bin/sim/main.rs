//! Runs seeds of the simulation on all cores, and says what happened in them and which of them
//! ended with a violation. `cargo xtask sim` builds and runs this program in the profile
//! `simulation`, which is optimised and still checks arithmetic.

mod crowd;
mod mutants;
mod seeds;
mod subject;
mod summary;
mod suspicion;

use std::{ops::Range, process::ExitCode};

use anstream::{eprintln, println};
use anyhow::{Result, bail};
use clap::Parser;
use simulation::shared::Traffic;

use subject::{Counters, FalseAlarms, Matches, Rooms, Subject};

/// How many violations are printed again at the end.
const SHOWN: usize = 20;

/// The budget of `--traffic`.
const LINK_BYTES: usize = 10_000;

/// Run simulated matches, or worlds of counters, in which everything goes wrong, and check them for
/// violations
#[derive(Parser)]
#[command(name = "sim")]
struct Options {
    /// Run worlds of counter nodes and clients in place of matches
    #[arg(long)]
    counter: bool,
    /// Run rooms with a shared state in place of matches
    #[arg(long, conflicts_with_all = ["counter", "mutants", "suspicion", "false_alarms", "crowd"])]
    shared: bool,
    /// Measure the bytes of new links in a room of 20 with a list of 10,000 rows, and fail above 10 kB
    #[arg(long, exclusive = true)]
    traffic: bool,
    /// How many seeds to run
    #[arg(long, default_value_t = 2_000)]
    seeds: u64,
    /// The first seed
    #[arg(long, default_value_t = 0)]
    from: u64,
    /// Run only this seed, and print a log of everything that happens
    #[arg(long, conflicts_with_all = ["seeds", "from"])]
    replay: Option<u64>,
    /// Print the hash of each seed's trace. A change that keeps the behaviour keeps all of them
    #[arg(long, conflicts_with = "replay")]
    traces: bool,
    /// Break one rule of the game after another, and check that seeds find it
    #[arg(long, conflicts_with = "replay")]
    mutants: bool,
    /// Compare how soon a silent host is replaced, and how often by mistake, for several limits of its silence
    #[arg(long, conflicts_with_all = ["replay", "mutants", "counter"])]
    suspicion: bool,
    /// Run short matches in which only the links are bad, and fail if a player claims the host's place unasked
    #[arg(long, conflicts_with_all = ["mutants", "counter", "suspicion"])]
    false_alarms: bool,
    /// Run matches of this many relayed players who lose a tenth of their packets, and fail if a living host
    /// is replaced
    #[arg(long, value_name = "PLAYERS", value_parser = clap::value_parser!(u8).range(2..=128))]
    #[arg(conflicts_with_all = ["mutants", "counter", "suspicion", "false_alarms", "traces"])]
    crowd: Option<u8>,
}

fn main() -> ExitCode {
    match run(&Options::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

fn run(options: &Options) -> Result<()> {
    match options {
        &Options { crowd: Some(players), replay, from, seeds, .. } => {
            let (first, count) = replay.map_or((from, seeds), |seed| (seed, 1));
            crowd::run(players.into(), first..first.saturating_add(count), replay.is_some())
        }
        Options { traffic: true, .. } => print_traffic(),
        Options { counter: true, .. } => run_subject::<Counters>(options),
        Options { shared: true, .. } => run_subject::<Rooms>(options),
        Options { false_alarms: true, .. } => run_subject::<FalseAlarms>(options),
        _ => run_subject::<Matches>(options),
    }
}

fn print_traffic() -> Result<()> {
    let Traffic { joining, return_of_a_guest, change_of_host, .. } = simulation::shared::traffic();
    println!("| occasion | most bytes that a page sends over one link |\n| --- | ---: |");
    println!("| a newcomer joins | {joining} |");
    println!("| a guest returns with one change | {return_of_a_guest} |");
    println!("| a change of host while somebody edits | {change_of_host} |");
    if return_of_a_guest.max(change_of_host) > LINK_BYTES {
        bail!("a link between pages that lack little has cost more than {LINK_BYTES} bytes");
    }
    Ok(())
}

fn run_subject<S: Subject>(options: &Options) -> Result<()> {
    let seeds = options.from..options.from.saturating_add(options.seeds);
    match options.replay {
        _ if options.suspicion => suspicion::run(&seeds),
        _ if options.mutants => mutants::run(options.counter, &seeds),
        Some(seed) => replay::<S>(seed),
        None if options.traces => {
            print_traces::<S>(seeds);
            Ok(())
        }
        None => run_all::<S>(seeds),
    }
}

fn replay<S: Subject>(seed: u64) -> Result<()> {
    let (lines, played) = S::replay(seed);
    for line in lines {
        println!("{line}");
    }
    if !played.is_sound {
        bail!("{}", played.line);
    }
    println!("{}", played.line);
    Ok(())
}

fn print_traces<S: Subject>(seeds: Range<u64>) {
    for (seed, (trace, is_sound)) in seeds.clone().zip(seeds::traces::<S>(seeds)) {
        println!("{seed} {trace:016x}{}", if is_sound { "" } else { " ✗" });
    }
}

fn run_all<S: Subject>(seeds: Range<u64>) -> Result<()> {
    let count = seeds.end - seeds.start;
    let (outcome, elapsed) = seeds::run::<S>(seeds);
    println!("{}", S::summary(count, elapsed, &outcome.tally));
    for failure in outcome.failures.iter().take(SHOWN) {
        println!("✗ {failure}");
    }
    match outcome.failures.len() {
        0 => Ok(()),
        failed => bail!("{failed} of {count} seeds failed; `--replay <seed>` prints a log"),
    }
}
