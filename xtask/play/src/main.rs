//! The program behind `cargo xtask`. It runs a [`GameCommand`] itself, and compiles the package `xtask` only for the
//! other commands.

use std::env;

use anyhow::{Context, Result};
use clap::{Parser, Subcommand};
use xtask_play::{
    commands::GameCommand,
    process::{command, hand_over},
};

fn main() -> Result<()> {
    let name = env::args_os().nth(1).unwrap_or_default();
    if GameCommand::has_subcommand(&name.to_string_lossy()) {
        return GameCommand::parse().run();
    }
    let cargo = env::var_os("CARGO").unwrap_or("cargo".into());
    let mut xtask = command(cargo, "run --package xtask --");
    xtask.args(env::args_os().skip(1));
    hand_over(xtask).context("can't run cargo")
}
