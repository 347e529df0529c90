//! A back-up on standard output or input. A back-up is a database, which can't be written or read from front to back, so
//! it passes through a temporary file.

use std::fs::File;
use std::io::{self, IsTerminal, Read, Write};
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use super::error::RoomsError;

/// The temporary file, which is removed when this is dropped.
pub(super) struct Spool(TempDir);

impl Spool {
    /// A place for the back-up of `store`, if `to` names standard output.
    pub(super) fn for_output(to: &Path, store: &Path) -> Result<Option<Self>, RoomsError> {
        if to != "-" && to != "/dev/stdout" {
            Ok(None)
        } else if io::stdout().is_terminal() {
            Err(unwritten(io::Error::other("it is a terminal; add `> FILE`, or name a file")))
        } else {
            Self::new(store).map(Some).map_err(unwritten)
        }
    }

    /// The back-up for `store`, if `from` names standard input or another pipe.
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
            // Only its owner can read a temporary file.
            let mut file = tempfile::NamedTempFile::new_in(&spool.0)?.persist(spool.path())?;
            // Without any input, `-` may be the name that version 0.1.6 gave a back-up.
            io::Result::Ok(
                (io::copy(&mut input, &mut file)? > 0 || !from.is_file()).then_some(spool),
            )
        };
        read().map_err(|error| RoomsError::unrestorable(from.display(), error))
    }

    /// The container image has no folder for temporary files, and may write only beside its `store`.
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
    RoomsError::new("the back-up can't be written to standard output".to_owned(), cause)
}
