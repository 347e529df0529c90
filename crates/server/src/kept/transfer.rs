//! Copies rooms from either store into a backup, and from a backup into either store. The store is the stream if
//! there are settings for it, and otherwise the file.

use std::panic::resume_unwind;
use std::path::Path;
use std::thread;

use anstream::eprintln;
use tracing::{info, warn};

use super::error::RoomsError;
use super::file::note::{self, Note};
use super::file::{Backup, FileStore, Snapshot};
use super::history::History;
use super::index::Room;
use super::jetstream::{Archive, Settings};
use super::pipe::Spool;
use super::progress::Progress;

/// A batch of rooms is written when it reaches this many bytes, or [`BATCH_ROOMS`] rooms.
const BATCH_BYTES: usize = 8 << 20;
const BATCH_ROOMS: usize = 256;

#[derive(Debug, thiserror::Error)]
#[error(
    "together with the pieces that the store has, they would be larger than a room can be; they stay as they are, and \
     all other rooms are copied"
)]
struct TooLarge;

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
    let rooms = if let Some(settings) = stream {
        let store = Archive::open(settings, false)?;
        backup.set_history(&store.history)?;
        copy(store.rooms(), store.bytes, add)?
    } else {
        note::check_for_backup(file)?;
        let store = Snapshot::open(file)?;
        backup.set_history(&store.history)?;
        copy(store.rooms()?, store.bytes, add)?
    };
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
    let spool = Spool::of_input(from, file)?;
    let backup =
        Snapshot::open_backup(&spool.as_ref().map_or_else(|| from.into(), Spool::path), from)?;
    if let Some(settings) = stream {
        let store = Archive::open(settings, true)?;
        let rooms = add_to_stream(&backup, &store)?;
        return Ok(format!("rooms restored to the stream {}: {rooms}", store.name()));
    }
    let rooms = if file.exists() {
        let mut store = FileStore::open_whole(file.to_owned())?;
        let rooms = copy(backup.rooms()?, backup.bytes, |rooms| store.add(rooms))?;
        store.join(&backup.history)?;
        rooms
    } else {
        let store = Backup::begin_store(file)?;
        store.set_history(&backup.history)?;
        let rooms = copy(backup.rooms()?, backup.bytes, |rooms| store.add(rooms))?;
        store.finish()?;
        rooms
    };
    note::remove(file)?;
    Ok(format!("rooms restored to {}: {rooms}", file.display()))
}

/// Adds the rooms of a node's `file` to the stream, unless there is no such file or it has a note. Returns the history
/// that the node's stream must have seen, if that is known.
pub(super) fn move_to_stream(
    file: &Path,
    settings: &Settings,
) -> Result<Option<History>, RoomsError> {
    let has_content = file.metadata().is_ok_and(|it| it.is_file() && it.len() > 0);
    match note::read(file) {
        Some(Note::Moved(history)) => return Ok(Some(history)),
        _ if !has_content => return Ok(None),
        Some(Note::Vague) => {
            warn!(
                file = %file.display(),
                "this file is not used, and its note does not say which stream has its rooms; if rooms are missing, \
                 add them with `rooms restore --nats URL FILE`, and otherwise delete the file"
            );
            return Ok(None);
        }
        None => {}
    }
    let copy_rooms = || {
        // This fails while another server still changes the rooms.
        drop(FileStore::open_whole(file.to_owned())?);
        let old = Snapshot::open(file)?;
        let rooms = add_to_stream(&old, &Archive::open(settings, true)?)?;
        Ok::<_, RoomsError>((rooms, old.history))
    };
    // The archive has a runtime of its own, which can't run on a thread of the server's runtime.
    let copied = thread::scope(|scope| scope.spawn(copy_rooms).join());
    let (rooms, history) = copied.unwrap_or_else(|panic| resume_unwind(panic)).map_err(|cause| {
        let what = format!(
            "the rooms of {} must move to JetStream first (to start without them, move that file away)",
            file.display()
        );
        RoomsError::new(what, cause)
    })?;
    info!(rooms, file = %file.display(), "the rooms have moved from the file to JetStream");
    // No stream lacks the rooms of an empty file.
    let history = if rooms == 0 { History::default() } else { history };
    note::leave(file, &history)?;
    Ok(Some(history))
}

/// Adds all rooms of `from` to the stream, and then their history. Returns the number of rooms.
fn add_to_stream(from: &Snapshot, stream: &Archive) -> Result<u64, RoomsError> {
    let rooms = copy(from.rooms()?, from.bytes, |rooms| stream.add(rooms))?;
    stream.join(&from.history)?;
    Ok(rooms)
}

/// Passes the rooms in batches to `add`, which returns how many of them it has omitted. Returns the total number of
/// rooms, or an error at the end if any room was omitted.
fn copy(
    rooms: impl Iterator<Item = Result<Room, RoomsError>>,
    total_bytes: u64,
    mut add: impl FnMut(&[Room]) -> Result<u64, RoomsError>,
) -> Result<u64, RoomsError> {
    let progress = Progress::new("copied", total_bytes);
    let mut batch = Vec::new();
    let mut batch_bytes = 0;
    let mut count = 0;
    let mut omitted = 0;
    for room in rooms {
        let room = room?;
        let bytes = room.pieces.iter().map(|piece| piece.bytes.len()).sum::<usize>();
        batch_bytes += bytes;
        count += 1;
        batch.push(room);
        if batch_bytes >= BATCH_BYTES || batch.len() >= BATCH_ROOMS {
            omitted += add(&batch)?;
            batch = Vec::new();
            batch_bytes = 0;
        }
        progress.add(bytes);
    }
    match omitted + add(&batch)? {
        0 => Ok(count),
        some => Err(RoomsError::new(format!("{some} of {count} rooms are left out"), TooLarge)),
    }
}
