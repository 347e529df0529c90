//! Measures speed, memory and traffic. The numbers depend on the machine, and on what else it does; what is
//! compared is measured side by side in one run.

pub(crate) mod callgrind;
pub(crate) mod counts;
mod crdt;
mod library;

use std::{num::NonZeroUsize, path::PathBuf, process::Command};

use anstream::println;
use anyhow::Result;
use clap::{Args, ValueEnum};
use xtask_play::{
    program::{self, BOT, Build, SERVER},
    progress, tools,
    workspace::Workspace,
};

use crate::{
    browser::Firefox, counterparts, dist, e2e, example, load, report, suite::Suite, table::Table,
};

/// The document with the tables of [`Measurement::Crdt`].
const CRDT_PAGE: &str = "crates/crdt/BENCHMARKS.md";

/// The measurements to take, and the place for their tables.
#[derive(Args)]
pub(crate) struct Options {
    /// The measurements to take, one after the other; without any, all of them
    measurements: Vec<Measurement>,
    /// Write the tables of `crdt` into crates/crdt/BENCHMARKS.md; docs/PERFORMANCE.md quotes the others by hand
    #[arg(long)]
    record: bool,
    /// The `dist` folder of another build, which `loading`, `frames`, `show`, `phone` and `players` measure
    /// in turns with this one. If that build speaks another protocol, copy its `seesaw-bot` into the folder. For
    /// `library`, it is another build of `bench/library`
    #[arg(long, value_name = "FOLDER")]
    beside: Option<PathBuf>,
    /// Let these five measure only the cases that have a goal, and each of them once
    #[arg(long)]
    brief: bool,
    /// Let `frames` measure rounds with this twist. The page presses blindly, so most of its presses are refused
    #[arg(long, value_parser = ["light", "arrow", "beat"])]
    twist: Option<String>,
    /// Take each measurement this often, and keep the median of each figure
    #[arg(long, default_value = "1")]
    runs: NonZeroUsize,
    /// Only count instructions and allocations, and compare them with the committed counts, as the test
    /// command does
    #[arg(long, conflicts_with_all = ["measurements", "record", "beside", "brief", "twist", "runs"])]
    short: bool,
    /// Write the counts into the repository
    #[arg(long, requires = "short")]
    accept: bool,
}

/// The measurements, in the order in which they are taken.
#[derive(Clone, Copy, ValueEnum)]
enum Measurement {
    /// The time until the first page works and until the lobby is shown (1 minute)
    Loading,
    /// The frame rate of a round on ordinary devices, and the frames with 2 to 100 players (7 minutes)
    Frames,
    /// The time from a click to the other screens in `examples/shared-counter`, beside bare pages (2 minutes)
    Example,
    /// A kept list beside Yjs: a tick, the opening, the size after removals, and twelve writers (15 minutes)
    Library,
    /// The time from a key to the other screen, with two pages and up to 14 bots (4 minutes)
    Show,
    /// Whether a slow phone keeps up, as host and as guest, direct and relayed (4 minutes)
    Phone,
    /// Games of up to a hundred players, with real connections, also on a slow host (9 minutes)
    Players,
    /// The server's work for games of bots that are all relayed (2 minutes)
    Relay,
    /// The traffic and the CPU time of the proofs of counts (1 minute)
    Proofs,
    /// The CRDTs beside other counters (7 minutes)
    Crdt,
    /// The signalling server beside the official one, `peer` from npm (2 minutes)
    Signalling,
    /// The world counter beside Redis, and how fast changes spread (4 minutes)
    Counter,
    /// A counter for each of 100,000 pages, beside Redis and on three nodes (3 minutes)
    Pages,
    /// The server's memory and disk for 10,000 kept rooms (1 minute)
    Rooms,
    /// Whether the server leaks memory or open files when it repeats its daily work (8 minutes)
    Soak,
}

/// Takes measurements. One that fails does not keep the others from running.
///
/// # Errors
/// Something can't be installed or built, or a measurement fails.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    if options.short {
        return counts::check(&workspace, options.accept);
    }
    let chosen = match &*options.measurements {
        [] => Measurement::value_variants(),
        chosen => chosen,
    };
    let names: Vec<_> = chosen.iter().filter_map(Measurement::to_possible_value).collect();
    let mut suite = Suite::new(&workspace);
    for (measurement, name) in chosen.iter().zip(&names) {
        let name = name.get_name();
        suite.open(name, || {
            let runs = (0..options.runs.get()).map(|_| measurement.take(&workspace, name, options));
            let tables = Table::medians(&runs.collect::<Result<Vec<_>>>()?);
            if options.runs.get() > 1 {
                println!("The medians of {} runs:", options.runs);
                report::print(&tables);
            }
            let is_recorded = options.record && matches!(measurement, Measurement::Crdt);
            if options.record && !is_recorded {
                println!("Copy the headline figures of `{name}` into docs/PERFORMANCE.md.");
            }
            report::save(&workspace, name, &tables, is_recorded.then_some(CRDT_PAGE))
        });
    }
    suite.finish()
}

impl Measurement {
    fn take(self, workspace: &Workspace, name: &str, options: &Options) -> Result<Vec<Table>> {
        let mut program = match self {
            Self::Loading => self.in_browsers(workspace, name)?,
            Self::Example => {
                let dist = progress::step("the example", |step| {
                    example::build(step, workspace, example::SHARED_COUNTER)
                })?;
                let mut program = self.in_browsers(workspace, name)?;
                program.env("SEESAW_EXAMPLE", dist);
                program
            }
            Self::Library => {
                let mut program = self.in_browsers(workspace, name)?;
                progress::step("the two pages", |step| {
                    library::build_for(step, workspace, &mut program)
                })?;
                if let Some(folder) = &options.beside {
                    program.arg(folder.canonicalize()?);
                }
                program
            }
            Self::Show | Self::Phone | Self::Frames | Self::Players | Self::Relay => {
                let mut program = self.in_browsers(workspace, name)?;
                program.env("SEESAW_BOT", program::build(workspace, BOT, Build::Release)?);
                program
            }
            Self::Proofs => {
                workspace.cargo("run --quiet --release --package bot --example proof_cost")
            }
            Self::Crdt => return crdt::measure(workspace),
            Self::Signalling => {
                let official =
                    progress::step("PeerServer", |step| tools::obtain_peer_server(step, workspace));
                load::measurement(workspace, name, &[official?])?
            }
            Self::Counter => {
                let [redis, nats] =
                    progress::step("Redis and NATS", counterparts::obtain_for_counter)?;
                let webdis = progress::step("Webdis", counterparts::obtain_webdis)?;
                load::measurement(workspace, name, &[redis, nats, webdis])?
            }
            Self::Pages => {
                let others = progress::step("Redis and NATS", counterparts::obtain_for_counter)?;
                load::measurement(workspace, name, &others)?
            }
            Self::Rooms | Self::Soak => load::measurement(workspace, name, &[])?,
        };
        if matches!(self, Self::Frames) {
            let firefox = progress::step("Firefox", |step| Firefox::obtain(step, workspace))?;
            firefox.pass_to(&mut program);
            if let Some(twist) = &options.twist {
                program.env("SEESAW_TWIST", twist);
            }
        }
        if matches!(self, Self::Loading | Self::Frames | Self::Show | Self::Phone | Self::Players) {
            if options.brief {
                program.arg("--brief");
            }
            if let Some(folder) = &options.beside {
                program.arg(folder.canonicalize()?);
            }
        }
        report::measure(program)
    }

    /// The command for a measurement that runs in browsers.
    fn in_browsers(self, workspace: &Workspace, name: &str) -> Result<Command> {
        let server = match self {
            Self::Relay | Self::Players => dist::build_server(workspace)?,
            // These give the server so little work that it need not be optimised.
            _ => program::build(workspace, SERVER, Build::Tested)?,
        };
        e2e::program(workspace, name, server)
    }
}
