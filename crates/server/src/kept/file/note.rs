//! Marks a store as unused, with the file `FILE.unused`, once its server has moved to NATS. A nightly backup that still
//! reads the store then fails, instead of silently copying outdated rooms.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use tracing::warn;

use super::Fault;
use crate::kept::error::RoomsError;

const TEXT: &str = "with `--nats` the rooms are in JetStream, and this store is not used; `seesaw-server rooms restore \
                    --nats URL FILE` adds its rooms there";

/// Writes the note, if the store's file exists.
pub(in crate::kept) fn leave(store: &Path) {
    if store.is_file() {
        warn!(file = %store.display(), "{TEXT}");
        if let Err(error) = fs::write(path(store), format!("{TEXT}\n")) {
            warn!(%error, "the store can't be marked as unused; make sure that `rooms back-up` gets `--nats` too");
        }
    }
}

pub(super) fn remove(store: &Path) {
    if let Err(error) = fs::remove_file(path(store))
        && error.kind() != ErrorKind::NotFound
    {
        warn!(%error, note = %path(store).display(), "backups fail until this note is removed");
    }
}

/// Fails if the store has the note.
pub(in crate::kept) fn check_absent(store: &Path) -> Result<(), RoomsError> {
    if path(store).exists() { Err(Fault::Unused(path(store)).at(store)) } else { Ok(()) }
}

fn path(store: &Path) -> PathBuf {
    store.with_added_extension("unused")
}
