//! The operations of a file system that a store needs.

use core::fmt::Debug;
use std::io;

use redb::StorageBackend;

/// A file of a store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Part {
    /// The database, which exists as long as the store does.
    Database,
    /// A database that is being made.
    NewDatabase,
    /// The log. It exists while the store is open, and after a crash.
    Log,
}

/// The files of a store, and the folder that has them.
pub trait Files: Debug {
    /// An open file. redb's own interface to a file is used for the log too.
    type File: StorageBackend;

    /// Opens a file to read and to write it. Returns `None` if there is none.
    ///
    /// # Errors
    /// The operating system refuses.
    fn open(&self, part: Part) -> io::Result<Option<Self::File>>;

    /// Opens a file that is only read. Returns `None` if there is none.
    ///
    /// # Errors
    /// The operating system refuses.
    fn open_to_read(&self, part: Part) -> io::Result<Option<Self::File>> {
        self.open(part)
    }

    /// Opens a file to read and to write it. If there is none, an empty one is made.
    ///
    /// # Errors
    /// The operating system refuses.
    fn create(&self, part: Part) -> io::Result<Self::File>;

    /// Deletes a file. A crash may undo that until the names are synced.
    ///
    /// # Errors
    /// The operating system refuses, or there is no such file.
    fn remove(&self, part: Part) -> io::Result<()>;

    /// Renames the new database to its final name. A crash may undo the rename until the names are synced.
    ///
    /// # Errors
    /// The operating system refuses, or there is no new database.
    fn install_database(&self) -> io::Result<()>;

    /// Waits until the names of the files are durable. Their contents are not part of that.
    ///
    /// # Errors
    /// The operating system refuses.
    fn sync_names(&self) -> io::Result<()>;
}

/// Reads a whole file. A missing file reads as empty.
pub(super) fn bytes(files: &impl Files, part: Part) -> io::Result<Vec<u8>> {
    let Some(file) = files.open_to_read(part)? else { return Ok(Vec::new()) };
    let length = usize::try_from(file.len()?).map_err(io::Error::other)?;
    let mut bytes = vec![0; length];
    file.read(0, &mut bytes)?;
    Ok(bytes)
}
