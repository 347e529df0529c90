//! Copies rooms from either store into a backup, and from a backup into either store. The store is the stream if
//! there are settings for it, and otherwise the file.

use std::fs;
use std::path::Path;

use anstream::eprintln;

use super::copy::{add_to_file, add_to_stream, copy};
use super::error::RoomsError;
use super::file::note::{self, Note};
use super::file::{Backup, FileStore, Replacement, Snapshot, moved};
use super::fork;
use super::history::History;
use super::index::Room;
use super::jetstream::{Archive, Settings};
use super::pipe::Spool;
use crate::system::whole_file;

/// Copies all rooms into the backup `to`. Returns a summary for the operator, which is empty if the backup itself went
/// to standard output.
pub(crate) fn back_up(
    file: &Path,
    stream: Option<&Settings>,
    to: &Path,
    replaces: bool,
) -> Result<String, RoomsError> {
    let spool = Spool::for_output(to, file)?;
    let backup =
        Backup::begin(&spool.as_ref().map_or_else(|| to.into(), Spool::path), file, replaces)?;
    let add = |rooms: &[Room]| backup.add(rooms);
    let (rooms, history, receipts) = if let Some(settings) = stream {
        let store = Archive::open(settings, false)?;
        fork::check_for_backup(file, &store)?;
        backup.check(&store.history, &store.receipts)?;
        let rooms = copy(store.rooms(), store.bytes, add)?;
        let receipts = store.leave_receipt()?;
        (rooms, store.history, receipts)
    } else {
        moved::check_for_command(file)?;
        let store = Snapshot::open(file)?;
        backup.check(&store.history, &store.receipts)?;
        let rooms = copy(store.rooms()?, store.bytes, add)?;
        (rooms, store.history, store.receipts)
    };

    let backup = backup.complete(&history, &receipts)?;
    match backup.replacement {
        Replacement::Nothing | Replacement::Seen => {}
        Replacement::WithoutHistory => keep_without_history(to, &history)?,
        Replacement::Unproven => keep_unproven(to)?,
    }
    backup.finish()?;

    let Some(spool) = spool else { return Ok(format!("rooms in {}: {rooms}", to.display())) };
    spool.send()?;
    eprintln!("rooms in the backup: {rooms}");
    Ok(String::new())
}

/// Adds the rooms of the backup `from` to the store. Returns a summary for the operator.
pub(crate) fn restore(
    file: &Path,
    stream: Option<&Settings>,
    from: &Path,
) -> Result<String, RoomsError> {
    moved::check_for_restore(from)?;
    let names_store = from.canonicalize().is_ok_and(|from| file.canonicalize().ok() == Some(from));
    let renamed = moved::finish_rename(file)?;
    if let Some(renamed) = &renamed {
        eprintln!("the outdated file {} is now {}", file.display(), renamed.display());
    }
    // The operator may have named the outdated file by the name that it has just lost.
    let from = match renamed.as_deref() {
        Some(renamed) if names_store => renamed,
        _ => from,
    };

    let spool = Spool::of_input(from, file)?;
    let backup =
        Snapshot::open_backup(&spool.as_ref().map_or_else(|| from.into(), Spool::path), from)?;
    if let Some(settings) = stream {
        let store = Archive::open(settings, true)?;
        let rooms = add_to_stream(&backup, &store)?;
        return Ok(format!("rooms restored to the stream {}: {rooms}", store.name()));
    }
    let warning = warning_about_age(&backup, file);
    let rooms = if file.exists() {
        add_to_file(&backup, FileStore::open_whole(file.to_owned())?)?
    } else {
        let store = Backup::begin_store(file)?;
        let rooms = copy(backup.rooms()?, backup.bytes, |rooms| store.add(rooms))?;
        store.complete(&backup.history, &backup.receipts)?.finish()?;
        rooms
    };
    if let Some(warning) = warning {
        eprintln!("{warning}");
    }
    // This comes last, so that no server starts without the rooms.
    note::remove(file)?;
    Ok(format!("rooms restored to {}: {rooms}", file.display()))
}

/// The warning for a move back to `file` with a backup that has not seen all that moved from the file to the stream.
fn warning_about_age(backup: &Snapshot, file: &Path) -> Option<String> {
    let Some(Note::Moved(history)) = note::read(file) else { return None };
    if backup.history.has_seen(&history) {
        return None;
    }
    let mut warning = "warning: this backup is older than the move to JetStream, so rooms may be missing; restore a \
                       backup of the stream too"
        .to_owned();
    if let Some(outdated) = moved::outdated_file(file) {
        warning += &format!(
            ", or if there is none, restore {}, which has the rooms as they were at the move",
            outdated.display()
        );
    }
    Some(warning)
}

/// Gives another name to an earlier backup without a history. `history` is that of the store.
fn keep_without_history(earlier: &Path, history: &History) -> Result<(), RoomsError> {
    let kept = whole_file::move_aside(earlier).map_err(|error| unkept(earlier, error))?;
    eprintln!(
        "the earlier backup has no history to compare with the store, so it is kept as {}; delete it once you know \
         that the store has lost nothing",
        kept.display()
    );
    if history.is_empty() {
        eprintln!(
            "the store has no history yet, so each backup keeps the earlier one; if its server is older than this \
             program, restart that server"
        );
    }
    Ok(())
}

/// Keeps the rooms of an earlier backup in `NAME.unproven`. All unproven backups of one name share that file, so that a
/// stream which takes no receipts does not cause another copy each night.
fn keep_unproven(earlier: &Path) -> Result<(), RoomsError> {
    let earlier = whole_file::target(earlier);
    let kept = earlier.with_added_extension("unproven");
    let merge = || {
        let backup = Snapshot::open_backup(&earlier, &earlier)?;
        add_to_file(&backup, FileStore::open_whole(kept.clone())?)
    };
    if kept.exists()
        && let Err(error) = merge()
    {
        // A room may have grown too large, or a file may be damaged. Both files then stay.
        let aside = whole_file::move_aside(&kept).map_err(|error| unkept(&kept, error))?;
        eprintln!("{error}, so {} is now {}", kept.display(), aside.display());
    }
    if !kept.exists() {
        let renamed = fs::rename(&earlier, &kept).and_then(|()| whole_file::sync_name(&kept));
        renamed.map_err(|error| unkept(&earlier, error))?;
    }
    eprintln!(
        "no receipt proves that the store has seen the earlier backup, so its rooms are kept in {}; delete that file \
         once you know that the store has lost nothing",
        kept.display()
    );
    Ok(())
}

fn unkept(earlier: &Path, cause: std::io::Error) -> RoomsError {
    RoomsError::new(format!("the earlier backup {} can't be renamed", earlier.display()), cause)
}
