//! The program that the hook in `Trunk.toml` runs.

use clap::Parser;
use xtask_play::trunk_hook::{self, Options};

fn main() -> anyhow::Result<()> {
    trunk_hook::run(&Options::parse())
}
