//! Builds and runs the program `sim` of the package of that name, which runs seeds of the
//! simulation on all cores.

use std::ffi::OsString;

use anyhow::Result;
use clap::Args;

use crate::{process::run_openly, workspace::Workspace};

/// The profile of the root's `Cargo.toml` for simulations. Fuzzing uses it too.
pub(crate) const PROFILE: &str = "simulation";

/// Builds the program with rules that can be broken on purpose. None is broken until an option asks for it, so
/// the test command uses this one build for all its simulations.
const MUTANTS: &str = "--features mutants";

/// Everything after `sim` is for that program, `--help` too.
#[derive(Args)]
#[command(disable_help_flag = true)]
pub(crate) struct Options {
    /// The options of `sim`; `--help` lists them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, value_name = "OPTIONS")]
    options: Vec<OsString>,
}

/// Runs the program with the given options.
///
/// # Errors
/// It can't be built, or a seed fails.
pub(crate) fn run(options: &Options) -> Result<()> {
    let changes_rules =
        options.options.iter().any(|option| option == "--mutants" || option == "--suspicion");
    run_sim(&Workspace::load()?, if changes_rules { MUTANTS } else { "" }, &options.options)
}

/// Runs this many seeds from the first on, of matches and of worlds of counters.
///
/// # Errors
/// Those of [`run`].
pub(crate) fn play_first(seeds: u64) -> Result<()> {
    let workspace = Workspace::load()?;
    let seeds = ["--seeds".into(), seeds.to_string().into()];
    run_sim(&workspace, MUTANTS, &seeds)?;
    run_sim(&workspace, MUTANTS, &[&seeds[..], &["--counter".into()]].concat())
}

/// Breaks rules of the game on purpose, one at a time, and finds a seed that notices each.
///
/// # Errors
/// Those of [`run`]; no seed notices a broken rule.
pub(crate) fn find_mutants() -> Result<()> {
    run_sim(&Workspace::load()?, MUTANTS, &["--mutants".into()])
}

fn run_sim(workspace: &Workspace, features: &str, options: &[OsString]) -> Result<()> {
    let line = format!("run --quiet --package sim --profile {PROFILE} {features} --");
    let mut sim = workspace.cargo(&line);
    sim.args(options);
    run_openly(sim)
}
