//! The commands that this package runs by itself.

use anyhow::Result;
use clap::Parser;

use crate::{app, play, workspace::Workspace};

/// A command that builds the game.
#[derive(Parser)]
#[command(name = "cargo xtask", bin_name = "cargo xtask")]
pub enum GameCommand {
    /// Build the game, serve it and open it in the browser
    Play(play::Options),
    /// Build the app into dist/, as it is released
    App {
        /// Build it quickly and larger, as `play` does
        #[arg(long)]
        plain: bool,
    },
}

impl GameCommand {
    /// Runs the command.
    ///
    /// # Errors
    /// A build fails, or the server does.
    pub fn run(&self) -> Result<()> {
        match self {
            Self::Play(options) => play::run(options),
            Self::App { plain: false } => app::build(&Workspace::load()?),
            Self::App { plain: true } => app::build_plain(&Workspace::load()?),
        }
    }
}
