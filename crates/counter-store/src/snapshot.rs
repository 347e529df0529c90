//! Reads a store without a lock and without a change, also while a server writes to it.
//!
//! Files that were all read while the database stayed the same are what a crash at that moment would
//! have left. redb checks and repairs such a database, which it does here with a copy in memory.

use std::io;

use redb::backends::InMemoryBackend;
use redb::{Database, StorageBackend};

use crate::content::{Content, Pair};
use crate::error::StoreError;
use crate::files::{Files, Part, bytes};

/// How often the files are read. A busy server changes its database a few times a second, and
/// reading takes milliseconds.
const ATTEMPTS: usize = 100;

/// The rows of an existing store, after a check of the whole file. A server may have it open. It needs
/// no permission to write, and changes no byte.
///
/// # Errors
/// There is no store, it is damaged, or its files can't be read.
pub fn read(files: &impl Files) -> Result<Vec<Pair>, StoreError> {
    for _ in 0..ATTEMPTS {
        match attempt(files) {
            Ok(Some(content)) => return Ok(content.checked()?.pairs),
            Ok(None) => {}
            // A file has become shorter.
            Err(StoreError::Io(error)) if error.kind() == io::ErrorKind::UnexpectedEof => {}
            Err(error) => return Err(error),
        }
    }
    Err(StoreError::Changing)
}

/// `None` if a server has changed the files meanwhile.
fn attempt(files: &impl Files) -> Result<Option<Content>, StoreError> {
    let database = bytes(files, Part::Database)?;
    let log = bytes(files, Part::Log)?;
    if database.is_empty() {
        return Err(StoreError::Missing);
    }
    if database != bytes(files, Part::Database)? {
        return Ok(None);
    }
    let content = in_memory(&database, &log).map_err(|error| match error {
        // Memory does not fail: the database refers to bytes that it does not have.
        StoreError::Io(error) => StoreError::Damaged(Box::new(redb::Error::Io(error))),
        error => error,
    })?;
    // A log that is written while it is read may look damaged.
    let is_doubtful = content.logged.is_damaged && log != bytes(files, Part::Log)?;
    Ok((!is_doubtful).then_some(content))
}

fn in_memory(database: &[u8], log: &[u8]) -> Result<Content, StoreError> {
    let copy = InMemoryBackend::new();
    copy.set_len(database.len() as u64)?;
    copy.write(0, database)?;
    let copy = Database::builder().set_check_integrity_on_open(true).create_with_backend(copy)?;
    Content::read(&copy, log)
}
