//! Writes a backup to standard output, or reads one from standard input. A backup is a database and needs random
//! access, so it passes through a temporary file.

use std::fs::File;
use std::io::{self, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use super::error::RoomsError;

/// The temporary file, which is removed when this is dropped.
pub(super) struct Spool(TempDir);

impl Spool {
    /// Creates a temporary location for the backup of `store`. Returns `None` unless `to` names standard output.
    pub(super) fn for_output(to: &Path, store: &Path) -> Result<Option<Self>, RoomsError> {
        if to != "-" && to != "/dev/stdout" {
            Ok(None)
        } else if io::stdout().is_terminal() {
            Err(unwritten(io::Error::other("it is a terminal; add `> FILE`, or name a file")))
        } else {
            Self::new(store).map(Some).map_err(unwritten)
        }
    }

    /// Copies the backup for `store` into a temporary file. Returns `None` unless `from` names standard input or
    /// another pipe.
    pub(super) fn of_input(from: &Path, store: &Path) -> Result<Option<Self>, RoomsError> {
        let read = || {
            let mut input: Box<dyn Read> = if from == "-" && !io::stdin().is_terminal() {
                Box::new(io::stdin())
            } else if is_pipe(from) {
                Box::new(File::open(from)?)
            } else {
                return Ok(None);
            };
            let spool = Self::new(store)?;
            // `tempfile` creates the file so that only its owner can read it.
            let mut file = tempfile::NamedTempFile::new_in(&spool.0)?.persist(spool.path())?;
            io::copy(&mut input, &mut file)?;
            io::Result::Ok(Some(spool))
        };
        read().map_err(|error| RoomsError::unreadable(from.display(), error))
    }

    /// Creates the temporary folder. Falls back to the folder of `store`, because the container image has no folder for
    /// temporary files, and can write only there.
    fn new(store: &Path) -> io::Result<Self> {
        let beside_store = |error| TempDir::new_in(store.parent().ok_or(error)?);
        TempDir::new().or_else(beside_store).map(Self)
    }

    pub(super) fn path(&self) -> PathBuf {
        self.0.path().join("rooms")
    }

    /// Copies the file to standard output.
    pub(super) fn send(self) -> Result<(), RoomsError> {
        let mut output = io::stdout();
        let copied = File::open(self.path()).and_then(|mut file| io::copy(&mut file, &mut output));
        copied.and_then(|_| output.flush()).map_err(unwritten)
    }
}

#[cfg(unix)]
fn is_pipe(path: &Path) -> bool {
    use std::os::unix::fs::FileTypeExt;
    path.metadata().is_ok_and(|file| file.file_type().is_fifo())
}

#[cfg(not(unix))]
fn is_pipe(_: &Path) -> bool {
    false
}

fn unwritten(cause: io::Error) -> RoomsError {
    RoomsError::new("the backup can't be written to standard output".to_owned(), cause)
}
