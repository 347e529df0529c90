//! The project's own commands, run as `cargo xtask <command>`. To add a command, write a module,
//! add a variant to [`Command`] and a line to [`main`].
//!
//! | Modules | Purpose |
//! | --- | --- |
//! | `test`, `e2e_tests`, `e2e`, `bench`, `sim`, `fuzz`, `mutation`, `size`, `zip`, `dist`, `installations`, `setup` | the commands |
//! | `packages`, `browser`, `counterparts` | obtain the programs that the commands run |
//! | `invariants` | the rules about dependencies and sources that the test command enforces |
//! | `suite`, `table`, `report` | shared helpers |
//!
//! The commands `play`, `app` and `trunk`, and further helpers, are in the package [`xtask_play`].

mod bench;
mod browser;
mod counterparts;
mod dist;
mod e2e;
mod e2e_tests;
mod example;
mod fuzz;
mod installations;
mod invariants;
mod load;
mod mutation;
mod packages;
mod release;
mod report;
mod setup;
mod sim;
mod size;
mod suite;
mod table;
mod test;
mod zip;

use anyhow::Result;
use clap::{Parser, Subcommand};
use xtask_play::{commands::GameCommand, workspace::Workspace};

/// The commands of the Seesaw project.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Subcommand)]
enum Command {
    #[command(flatten)]
    Game(GameCommand),
    /// Run the usual checks and tests; with --all, the slow ones too
    Test(test::Options),
    /// Check the rules about dependencies and sources, in a second
    Invariants,
    /// Run the end-to-end tests in real browsers
    E2e(e2e_tests::Options),
    /// Measure speed, memory and traffic; the numbers depend on the machine
    Bench(bench::Options),
    /// Take pictures of every page in every state
    Screenshots(e2e::ScreenshotOptions),
    /// Simulate matches with injected faults, and check the game's promises in each
    Sim(sim::Options),
    /// Fuzz the decoders and the session
    Fuzz(fuzz::Options),
    /// Change the CRDTs and the game in one place at a time, and look for a test that notices
    Mutate(mutation::Options),
    /// Measure what a player downloads until the first page and until the lobby, and enforce the budgets
    Size,
    /// Pack the app into a zip for static hosting, with any PeerServer
    Zip(zip::Options),
    /// Make the archive and the Debian package, with their checksums, in target/packages
    Dist,
    /// Install the game in each way, and let two browsers play a round on it
    Installations(installations::Options),
    /// Install the build tools and the browsers, and print where they are
    Setup,
}

fn main() -> Result<()> {
    match &Cli::parse().command {
        Command::Game(command) => command.run(),
        Command::Test(options) => test::run(options),
        Command::Invariants => invariants::check(&Workspace::load()?),
        Command::E2e(options) => e2e_tests::run(options),
        Command::Bench(options) => bench::run(options),
        Command::Screenshots(options) => e2e::take_screenshots(options),
        Command::Sim(options) => sim::run(options),
        Command::Fuzz(options) => fuzz::run(options),
        Command::Mutate(options) => mutation::run(options),
        Command::Size => size::run(),
        Command::Zip(options) => zip::run(options),
        Command::Dist => dist::run(),
        Command::Installations(options) => installations::run(options),
        Command::Setup => setup::run(),
    }
}
