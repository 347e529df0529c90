//! The commands of `seesaw-server rooms`. They find the store by the same options and variables as the server.

use std::panic::resume_unwind;
use std::path::PathBuf;
use std::thread;

use clap::builder::ArgPredicate;
use clap::{Args, Subcommand};

use super::kept::SizeOptions;
use super::nats::NatsOptions;
use crate::kept::{RoomsError, Settings, Shape, back_up, restore};

/// The commands for a store of kept rooms.
#[derive(Clone, Debug, Subcommand)]
#[non_exhaustive]
pub enum RoomsCommand {
    /// Check the store, and copy its rooms to a file that only you can read; the server may run meanwhile
    #[command(alias = "backup")]
    #[non_exhaustive]
    BackUp {
        /// The store, unless `--nats` is given
        #[arg(
            long,
            value_name = "FILE",
            env = "SEESAW_KEEP_ROOMS",
            required = false,
            required_unless_present = "nats",
            default_value_if("nats", ArgPredicate::IsPresent, "nats")
        )]
        keep_rooms: PathBuf,
        /// The new file, or `-` for standard output
        copy: PathBuf,
        /// The further options.
        #[command(flatten)]
        options: BackUpOptions,
    },
    /// Add the rooms of a backup to the store, which loses nothing that it has; stop a server with a file first
    #[non_exhaustive]
    Restore(RestoreOptions),
}

/// The further options of [`RoomsCommand::BackUp`].
#[derive(Args, Clone, Debug)]
pub struct BackUpOptions {
    /// Replace an earlier backup of this name, once the new one is whole
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    nats: NatsOptions,
}

/// The options of [`RoomsCommand::Restore`].
#[derive(Args, Clone, Debug)]
pub struct RestoreOptions {
    /// The store, unless `--nats` is given; either store is created if there is none
    #[arg(long, value_name = "FILE", env = "SEESAW_KEEP_ROOMS", required_unless_present = "nats")]
    keep_rooms: Option<PathBuf>,
    /// The backup, the file of another store, or `-` for standard input
    copy: PathBuf,
    #[command(flatten)]
    nats: NatsOptions,
    #[command(flatten, next_help_heading = "A new stream")]
    size: SizeOptions,
}

impl RoomsCommand {
    /// Carries the command out. Returns a line for the operator, and prints the progress of a long run to standard
    /// error. The line is empty if the backup itself went to standard output.
    ///
    /// # Errors
    ///
    /// If the store or the backup is damaged, or can't be read or written.
    pub fn run(&self) -> Result<String, RoomsError> {
        let run = || match self {
            Self::BackUp { keep_rooms, copy, options: BackUpOptions { replace, nats } } => {
                back_up(keep_rooms, stream(nats, Shape::default()).as_ref(), copy, *replace)
            }
            Self::Restore(RestoreOptions { keep_rooms, copy, nats, size }) => restore(
                &keep_rooms.clone().unwrap_or_default(),
                stream(nats, size.shape()).as_ref(),
                copy,
            ),
        };
        // The caller's thread may belong to a runtime, in which no second runtime can be started.
        thread::scope(|scope| scope.spawn(run).join()).unwrap_or_else(|panic| resume_unwind(panic))
    }
}

fn stream(nats: &NatsOptions, shape: Shape) -> Option<Settings> {
    Some(Settings { nats: nats.config()?, login: nats.login(), shape })
}
