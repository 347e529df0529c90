//! Moves the rooms of a node's file to the stream, once.

use std::error::Error;
use std::panic::resume_unwind;
use std::path::Path;
use std::thread;

use tracing::{info, warn};

use super::copy::add_to_stream;
use super::error::RoomsError;
use super::file::note::{self, Note};
use super::file::{FileStore, Snapshot, moved};
use super::fork::{self, Fork, Relation};
use super::history::History;
use super::jetstream::{Archive, Moved, Settings};

/// Adds the rooms of a node's `file` to the stream, unless there is no such file or it has a note. Returns what the
/// node's stream must have seen, if that is known.
pub(super) fn move_to_stream(
    file: &Path,
    settings: &Settings,
) -> Result<Option<Moved>, RoomsError> {
    let note = match note::read(file) {
        Some(note) => note,
        None if !moved::has_content(file) => return Ok(None),
        None => {
            // The archive has a runtime of its own, which can't run on a thread of the server's runtime.
            let copied = thread::scope(|scope| scope.spawn(|| copy_rooms(file, settings)).join());
            let history = copied.unwrap_or_else(|panic| resume_unwind(panic)).map_err(|cause| {
                let what = format!("the rooms of {} must move to JetStream first", file.display());
                RoomsError::new(what, cause)
            })?;
            note::leave(file, &history)?;
            Note::Moved(history)
        }
    };
    rename_outdated(file);

    let outdated = moved::outdated_file(file);
    if let Note::Moved(history) = note {
        return Ok(Some(Moved { file: file.to_owned(), outdated, history }));
    }
    if let Some(outdated) = outdated {
        warn!(
            file = %outdated.display(),
            "this file is not used, and its note does not say which stream has its rooms; if rooms are missing, add \
             them with `rooms restore --nats URL FILE`, and otherwise delete the file"
        );
    }
    Ok(None)
}

/// Renames a file whose rooms have moved. A failure does not stop a start, because the note guards the file meanwhile.
pub(super) fn rename_outdated(file: &Path) {
    match moved::finish_rename(file) {
        Ok(None) => {}
        Ok(Some(renamed)) => info!(file = %renamed.display(), "the outdated store has a new name"),
        Err(error) => {
            let causes = std::iter::successors(error.source(), |cause| (*cause).source());
            let cause = causes.map(ToString::to_string).collect::<Vec<_>>().join(": ");
            warn!(file = %file.display(), cause, "the outdated store keeps its name");
        }
    }
}

/// Returns the history that a stream with the rooms of `file` has seen.
fn copy_rooms(file: &Path, settings: &Settings) -> Result<History, RoomsError> {
    // This fails while another server still changes the rooms.
    drop(FileStore::open_whole(file.to_owned())?);
    let old = Snapshot::open(file)?;
    let stream = Archive::open(settings, true)?;
    match fork::relation(&old, &stream)? {
        // The file has lost its note, or was restored from a backup of the stream. It could only add deleted pieces.
        Relation::Seen => {
            info!(file = %file.display(), "the stream has seen all that the file has, so nothing is copied");
        }
        Relation::Separate => {
            let rooms = add_to_stream(&old, &stream)?;
            info!(rooms, file = %file.display(), "the rooms have moved from the file to JetStream");
        }
        Relation::Forked => {
            let fork = Fork::AtStart { file: file.to_owned(), stream: stream.name().to_owned() };
            return Err(RoomsError::new("nothing is copied".to_owned(), fork));
        }
    }
    // No stream lacks the rooms of an empty file.
    let is_empty = old.rooms()?.next().is_none();
    Ok(if is_empty { History::default() } else { old.history })
}
