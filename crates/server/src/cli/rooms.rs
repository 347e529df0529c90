//! The commands of `seesaw-server rooms`. They find the store by the same options and variables as the server.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};

use super::kept::SizeOptions;
use super::nats::NatsOptions;
use super::words::Words;
use crate::kept::{RoomsError, Settings, Shape, back_up, list, remove, restore};
use crate::system::volume::{Stored, VolumeOption};

/// The commands for a store of kept rooms.
#[derive(Clone, Debug, Subcommand)]
pub(crate) enum RoomsCommand {
    /// Check the store, and copy its rooms to a file that only you can read; the server may run meanwhile
    BackUp(BackUpOptions),
    /// Add the rooms of a backup to the store, which loses nothing that it has; stop a server with a file first
    Restore(RestoreOptions),
    /// Print each room's id, size in bytes and last use, sorted by id; the server may run meanwhile
    List(ListOptions),
    /// Remove rooms from the store; stop a server with a file first
    Remove(RemoveOptions),
}

#[derive(Args, Clone, Debug)]
pub(crate) struct BackUpOptions {
    /// The store, unless `--nats` is given
    #[arg(long, value_name = "FILE", env = "SEESAW_KEEP_ROOMS", required_unless_present = "nats")]
    keep_rooms: Option<PathBuf>,
    /// The new file, or `-` for standard output
    copy: PathBuf,
    /// Replace an earlier backup of this name, if the store has seen all that the backup has
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    nats: NatsOptions,
}

#[derive(Args, Clone, Debug)]
pub(crate) struct RestoreOptions {
    /// The store, unless `--nats` is given; either store is created if there is none
    #[arg(long, value_name = "FILE", env = "SEESAW_KEEP_ROOMS", required_unless_present = "nats")]
    keep_rooms: Option<PathBuf>,
    /// The backup, the file of another store, or `-` for standard input
    copy: PathBuf,
    #[command(flatten)]
    nats: NatsOptions,
    #[command(flatten, next_help_heading = "The stream")]
    size: SizeOptions,
    #[command(flatten)]
    volume: VolumeOption,
}

#[derive(Args, Clone, Debug)]
pub(crate) struct ListOptions {
    /// The store, unless `--nats` or a backup is given
    #[arg(long, value_name = "FILE", env = "SEESAW_KEEP_ROOMS", required_unless_present_any = ["nats", "backup"])]
    keep_rooms: Option<PathBuf>,
    /// A backup to list instead of the store, or `-` for standard input
    backup: Option<PathBuf>,
    #[command(flatten)]
    nats: NatsOptions,
}

#[derive(Args, Clone, Debug)]
pub(crate) struct RemoveOptions {
    /// The store, unless `--nats` is given
    #[arg(long, value_name = "FILE", env = "SEESAW_KEEP_ROOMS", required_unless_present = "nats")]
    keep_rooms: Option<PathBuf>,
    /// The rooms' ids, as `rooms list` prints them [default: the ids or the whole lines on standard input]
    #[arg(value_name = "ID")]
    ids: Vec<String>,
    #[command(flatten)]
    nats: NatsOptions,
}

impl RoomsCommand {
    /// As [`Command::check`](super::Command::check).
    pub(super) fn check(&self, words: &Words) -> Result<Option<String>, String> {
        match self {
            Self::Restore(RestoreOptions { keep_rooms: Some(file), nats, volume, .. }) => {
                check_choice(file, nats, words)?;
                if nats.config().is_none() {
                    return volume.check(file, Stored::File);
                }
            }
            Self::List(ListOptions { backup: Some(_), .. })
                if words.is_typed("--keep-rooms") || words.is_typed("--nats") =>
            {
                return Err("name either a store or a backup, and not both".to_owned());
            }
            Self::List(ListOptions { keep_rooms: Some(file), nats, .. })
            | Self::Remove(RemoveOptions { keep_rooms: Some(file), nats, .. }) => {
                check_choice(file, nats, words)?;
            }
            _ => {}
        }
        Ok(None)
    }

    /// Carries the command out. Returns a line for the operator, and prints the progress of a long run to standard
    /// error. The line is empty if the command has used standard output itself.
    pub(crate) fn run(&self) -> Result<String, RoomsError> {
        match self {
            Self::BackUp(BackUpOptions { keep_rooms, copy, replace, nats }) => {
                let file = keep_rooms.clone().unwrap_or_default();
                back_up(&file, stream(nats, Shape::default()).as_ref(), copy, *replace)
            }
            Self::Restore(RestoreOptions { keep_rooms, copy, nats, size, .. }) => {
                let file = keep_rooms.clone().unwrap_or_default();
                restore(&file, stream(nats, size.shape()).as_ref(), copy)
            }
            Self::List(ListOptions { keep_rooms, backup, nats }) => {
                let file = keep_rooms.clone().unwrap_or_default();
                list(&file, stream(nats, Shape::default()).as_ref(), backup.as_deref())?;
                Ok(String::new())
            }
            Self::Remove(RemoveOptions { keep_rooms, ids, nats }) => {
                let file = keep_rooms.clone().unwrap_or_default();
                remove(&file, stream(nats, Shape::default()).as_ref(), ids)?;
                Ok(String::new())
            }
        }
    }
}

/// Fails if the operator has typed the name of a file, and a variable would make the command use the stream instead.
fn check_choice(file: &Path, nats: &NatsOptions, words: &Words) -> Result<(), String> {
    if nats.config().is_none() || !words.is_typed("--keep-rooms") || words.is_typed("--nats") {
        return Ok(());
    }
    Err(format!(
        "`--keep-rooms` names the file {}, but the variable SEESAW_NATS would make this command use the stream; to use \
         the file, unset that variable or make it empty, and to use the stream, leave out `--keep-rooms`",
        file.display()
    ))
}

fn stream(nats: &NatsOptions, shape: Shape) -> Option<Settings> {
    Some(Settings { nats: nats.config()?, login: nats.login(), shape })
}
