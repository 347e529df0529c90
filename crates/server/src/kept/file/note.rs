//! Marks a store as unused, with the file `FILE.unused`, once its rooms have moved to NATS. They then move no second
//! time, and neither a backup nor a server takes the outdated rooms of the file for the present ones.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use super::Fault;
use crate::kept::error::RoomsError;
use crate::system::whole_file;

const TEXT: &str = "The rooms of this store have moved to JetStream.\n";

/// Whether the rooms have moved. Up to version 0.1.14, a node left a note with another text, and moved nothing.
pub(in crate::kept) fn says_moved(store: &Path) -> bool {
    fs::read(path(store)).is_ok_and(|text| text == TEXT.as_bytes())
}

pub(in crate::kept) fn leave(store: &Path) -> Result<(), RoomsError> {
    let note = path(store);
    whole_file::write(&note, TEXT.as_bytes()).map_err(|error| Fault::Io(error).at(&note))
}

pub(in crate::kept) fn remove(store: &Path) -> Result<(), RoomsError> {
    let note = path(store);
    match fs::remove_file(&note) {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(Fault::Io(error).at(&note)),
        _ => Ok(()),
    }
}

/// Fails if the store has the note, with the advice for a backup.
pub(in crate::kept) fn check_for_backup(store: &Path) -> Result<(), RoomsError> {
    if exists(store) { Err(Fault::Unused(path(store)).at(store)) } else { Ok(()) }
}

/// Fails if the store has the note, with the advice for a server.
pub(in crate::kept) fn check_for_server(store: &Path) -> Result<(), RoomsError> {
    if exists(store) { Err(Fault::Outdated(path(store)).at(store)) } else { Ok(()) }
}

fn exists(store: &Path) -> bool {
    path(store).exists()
}

fn path(store: &Path) -> PathBuf {
    store.with_added_extension("unused")
}
