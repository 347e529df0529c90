//! Lists and removes rooms for an operator who clears a full store. The store is the stream if there are settings for
//! it, and otherwise the file.

use std::fmt::Display;
use std::io::{stdin, stdout};
use std::path::Path;

use bytesize::ByteSize;

use super::error::RoomsError;
use super::file::{FileStore, Snapshot, moved};
use super::index::{Removal, RoomKey};
use super::jetstream::{Archive, Settings};
use super::listing::read_ids;
use super::pipe::Spool;
use crate::system::report;

/// How many rooms are removed in one step. A file's transaction needs free space in proportion to its size.
const BATCH_ROOMS: usize = 256;

/// Prints the rooms of `backup`, or else those of the store, in the order of their ids.
///
/// The whole list is read first. A slow reader of the output would otherwise hold a snapshot of a running server's
/// file, which makes that file grow.
pub(crate) fn list(
    file: &Path,
    stream: Option<&Settings>,
    backup: Option<&Path>,
) -> Result<(), RoomsError> {
    let rooms = if let Some(backup) = backup {
        let spool = Spool::of_input(backup, file)?;
        let path = spool.as_ref().map_or_else(|| backup.into(), Spool::path);
        Snapshot::open_backup(&path, backup)?.list()?
    } else if let Some(settings) = stream {
        Archive::open(settings, false)?.list()?
    } else {
        moved::check_for_command(file)?;
        Snapshot::open(file)?.list()?
    };
    print(rooms)
}

/// Removes the rooms that `arguments` or the standard input name, and prints what has happened.
pub(crate) fn remove(
    file: &Path,
    stream: Option<&Settings>,
    arguments: &[String],
) -> Result<(), RoomsError> {
    let ids = read_ids(arguments, stdin())
        .map_err(|cause| RoomsError::new("no room is removed".to_owned(), cause))?;
    let ids = Vec::from_iter(ids);
    if let Some(settings) = stream {
        let store = Archive::open(settings, false)?;
        remove_with(&ids, |batch| store.remove(batch))
    } else {
        moved::check_for_command(file)?;
        let mut store = FileStore::open_existing(file)?;
        remove_with(&ids, |batch| store.remove(batch))
    }
}

/// Passes the ids in batches to `remove`, and prints the outcome.
fn remove_with(
    ids: &[RoomKey],
    mut remove: impl FnMut(&[RoomKey]) -> Result<Vec<Removal>, RoomsError>,
) -> Result<(), RoomsError> {
    let mut lines = Vec::new();
    let mut removed = 0_u64;
    let mut freed = 0;
    for batch in ids.chunks(BATCH_ROOMS) {
        for (id, removal) in batch.iter().map(hex::encode).zip(remove(batch)?) {
            match removal {
                Removal::Freed(bytes) => {
                    removed += 1;
                    freed += bytes;
                }
                Removal::Missing => lines.push(format!("{id} is not in the store")),
                Removal::Changed => {
                    lines.push(format!("{id} stays, because it has changed meanwhile"));
                }
            }
        }
    }
    lines.push(format!("rooms removed: {removed}, which has freed {}", ByteSize(freed)));
    print(lines)
}

fn print(lines: Vec<impl Display>) -> Result<(), RoomsError> {
    let what = "the command's report can't be written to standard output";
    report::print(stdout(), lines).map_err(|cause| RoomsError::new(what.to_owned(), cause))
}
