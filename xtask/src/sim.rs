//! Builds and runs the program `sim`, which runs many seeds of the simulation on all cores.

mod edits;

use std::{ffi::OsString, path::Path, process::Command};

use anyhow::Result;
use clap::Args;
use xtask_play::{process::run_openly, workspace::Workspace};

/// The profile of the root's `Cargo.toml` for simulations. Fuzzing uses it too.
pub(crate) const PROFILE: &str = "simulation";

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
    let workspace = Workspace::load()?;
    let cargo = if changes_rules {
        in_edited_copy(&workspace, "run")?
    } else {
        workspace.cargo(&format!("run {}", sim_line()))
    };
    run_sim(cargo, &options.options)
}

/// Runs the first `seeds` seeds of matches, rooms and counters, and checks a room's traffic. It uses the edited copy,
/// whose edits are off by default, so that `cargo xtask test --all` needs one build for all its simulations.
///
/// # Errors
/// Those of [`run`].
pub(crate) fn play_first(seeds: u64) -> Result<()> {
    let workspace = Workspace::load()?;
    let seeds = ["--seeds".into(), seeds.to_string().into()];
    run_sim(in_edited_copy(&workspace, "run")?, &seeds)?;
    for subject in ["--shared", "--counter"] {
        run_sim(in_edited_copy(&workspace, "run")?, &[&seeds[..], &[subject.into()]].concat())?;
    }
    run_sim(in_edited_copy(&workspace, "run")?, &["--traffic".into()])
}

/// Breaks rules of the game on purpose, one at a time, and finds a seed that notices each.
///
/// # Errors
/// Those of [`run`]; no seed notices a broken rule.
pub(crate) fn find_mutants() -> Result<()> {
    run_sim(in_edited_copy(&Workspace::load()?, "run")?, &["--mutants".into()])
}

/// Breaks rules of the counter in the same way. The failing seed must also name the broken promise.
///
/// # Errors
/// Those of [`find_mutants`].
pub(crate) fn find_counter_mutants() -> Result<()> {
    let test = "test --test counter_mutants";
    run_openly(in_edited_copy(&Workspace::load()?, test)?)
}

fn sim_line() -> String {
    format!("--quiet --package simulation --profile {PROFILE}")
}

/// A command of cargo for `sim`, in the copy of the workspace that has the [`edits`].
fn in_edited_copy(workspace: &Workspace, command: &str) -> Result<Command> {
    let folder = workspace.scratch().join("broken-rules");
    let copy = folder.join("workspace");
    let packages = workspace.packages();
    let members = packages.iter().filter_map(|it| it.manifest_path.as_std_path().parent());
    edits::copy(workspace.root(), &members.collect::<Vec<&Path>>(), &copy)?;
    let mut cargo = workspace.cargo(&format!("{command} {} --features mutants", sim_line()));
    cargo.current_dir(copy).env("CARGO_TARGET_DIR", folder.join("target"));
    Ok(cargo)
}

fn run_sim(mut cargo: Command, options: &[OsString]) -> Result<()> {
    cargo.arg("--").args(options);
    run_openly(cargo)
}
