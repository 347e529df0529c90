//! Adds the rooms of one store or backup to another, in batches.

use super::error::RoomsError;
use super::file::{FileStore, Snapshot};
use super::index::Room;
use super::jetstream::Archive;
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

/// Adds all rooms of `from` to the stream, and then their history. Returns the number of rooms.
pub(super) fn add_to_stream(from: &Snapshot, stream: &Archive) -> Result<u64, RoomsError> {
    let rooms = copy(from.rooms()?, from.bytes, |rooms| stream.add(rooms))?;
    stream.join(&from.history, &from.receipts)?;
    Ok(rooms)
}

/// As [`add_to_stream`], for a file.
pub(super) fn add_to_file(from: &Snapshot, mut store: FileStore) -> Result<u64, RoomsError> {
    let rooms = copy(from.rooms()?, from.bytes, |rooms| store.add(rooms))?;
    store.join(&from.history, &from.receipts)?;
    Ok(rooms)
}

/// Passes the rooms in batches to `add`, which returns how many of them it has omitted. Returns the total number of
/// rooms, or an error at the end if any room was omitted.
pub(super) fn copy(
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
