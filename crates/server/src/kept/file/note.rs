//! Marks a store as unused, with the file `FILE.unused`, once its rooms have moved to NATS. A server or a backup
//! without NATS then refuses the store, instead of taking an outdated or a missing file for the present rooms.
//!
//! The note has the [`History`] of the moved rooms. The streams of all NATS servers have the same name, so only that
//! history identifies the stream that got the rooms, or a stream that was restored from it.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::Fault;
use crate::kept::error::RoomsError;
use crate::kept::history::History;
use crate::system::whole_file;

/// The first line. The second line is the history in postcard's encoding, in hexadecimal.
const HEADING: &str =
    "The rooms of this store have moved to the JetStream stream that has seen this history:";

pub(in crate::kept) enum Note {
    Moved(History),
    /// A note that does not say where the rooms are: it is unreadable, or has a text of the versions up to 0.1.15.
    Vague,
}

/// The note of a store, if there is one.
pub(in crate::kept) fn read(store: &Path) -> Option<Note> {
    let history = fs::read(path(store)).ok().and_then(|bytes| decode(&bytes));
    exists(store).then(|| history.map_or(Note::Vague, Note::Moved))
}

fn decode(bytes: &[u8]) -> Option<History> {
    let digits = bytes.strip_prefix(HEADING.as_bytes())?.trim_ascii();
    postcard::from_bytes(&hex::decode(digits).ok()?).ok()
}

pub(in crate::kept) fn leave(store: &Path, moved: &History) -> Result<(), RoomsError> {
    let note = path(store);
    let history = postcard::to_allocvec(moved).expect("plain data is always encodable");
    let text = format!("{HEADING}\n{}\n", hex::encode(history));
    whole_file::write(&note, text.as_bytes()).map_err(|error| Fault::Io(error).at(&note))
}

pub(in crate::kept) fn remove(store: &Path) -> Result<(), RoomsError> {
    let note = path(store);
    match fs::remove_file(&note) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(Fault::Io(error).at(&note)),
        _ => Ok(()),
    }
}

pub(in crate::kept) fn exists(store: &Path) -> bool {
    path(store).exists()
}

fn path(store: &Path) -> PathBuf {
    store.with_added_extension("unused")
}
