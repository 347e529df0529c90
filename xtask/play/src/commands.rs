//! The commands that this package runs by itself.

use std::ffi::OsString;

use anyhow::Result;
use clap::Parser;

use crate::{app, play, trunk, workspace::Workspace};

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
    /// Install trunk and its tools, and run trunk on the game, or with `--config FOLDER` on another page
    #[command(disable_help_flag = true)]
    Trunk {
        /// Trunk's arguments, such as `serve --open`
        #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
        words: Vec<OsString>,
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
            Self::Trunk { words } => trunk::run(words),
        }
    }
}
