//! Recognises a file that has *forked* from the stream: it was restored from a backup of the stream, and has changed
//! since. That happens when the rooms move back to a file, and when somebody serves a test restore. The histories can't
//! tell which of the two stores is in use, and a merge would bring back what either has deleted. So the operator decides.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use tracing::warn;

use super::error::RoomsError;
use super::file::{Snapshot, note};
use super::jetstream::Archive;
use super::receipts::Proof;

/// How a file is related to the stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Relation {
    /// The stream has seen all that the file has.
    Seen,
    /// The file has changes that the stream lacks, and has got nothing from the stream.
    Separate,
    /// The file has the stream's run, and changes that the stream lacks.
    Forked,
}

/// The refusal of a forked file.
#[derive(Debug, thiserror::Error)]
pub(super) enum Fork {
    #[error(
        "the file was restored from this stream and has changes that the stream lacks, as after a move back to the file \
         or a test restore that was served, so a merge could bring removed data back; to keep only the stream's rooms, \
         move the file aside; to keep the rooms of both, run `rooms restore --nats URL {}`; to keep only the file's \
         rooms, delete the stream {stream} if no node uses it",
        file.display()
    )]
    AtStart { file: PathBuf, stream: String },
    #[error(
        "{} was restored from this stream and has changes that the stream lacks; if the rooms have moved back to that \
         file, run this command without `--nats` and SEESAW_NATS, and if the file is only a test restore, move it aside",
        .0.display()
    )]
    AtBackup(PathBuf),
}

pub(super) fn relation(file: &Snapshot, stream: &Archive) -> Result<Relation, RoomsError> {
    let has_receipts = stream.receipts.prove(&file.receipts) == Proof::Seen;
    if has_receipts && stream.history.has_seen(&file.history) {
        return Ok(Relation::Seen);
    }
    let has_run = stream.run()?.is_some_and(|run| file.history.changes(run) > 0);
    Ok(if has_run { Relation::Forked } else { Relation::Separate })
}

/// Fails if `file` has forked from the stream that is about to be backed up.
pub(super) fn check_for_backup(file: &Path, stream: &Archive) -> Result<(), RoomsError> {
    let is_absent = match file.metadata() {
        Ok(file) => file.len() == 0,
        Err(error) => error.kind() == ErrorKind::NotFound,
    };
    if is_absent || note::exists(file) {
        return Ok(());
    }
    let snapshot = match Snapshot::open(file) {
        Ok(snapshot) => snapshot,
        Err(error) => {
            // A file that nobody may need must not cost the stream its backup.
            warn!(
                error = &error as &dyn std::error::Error,
                "this backup can't check whether the rooms have moved back to their file"
            );
            return Ok(());
        }
    };
    if relation(&snapshot, stream)? == Relation::Forked {
        let what = format!("the stream {} may be outdated, and is not backed up", stream.name());
        return Err(RoomsError::new(what, Fork::AtBackup(file.to_owned())));
    }
    Ok(())
}
