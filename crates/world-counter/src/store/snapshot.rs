//! Reads a store without locking or changing it, even while a server writes to it.
//!
//! If the database did not change while its files were read, the copies equal what a crash at that moment would have
//! left. redb can check and repair such a database, and here it does so in memory.

use std::io;

use redb::backends::InMemoryBackend;
use redb::{Database, DatabaseError, StorageBackend};

use super::content::Content;
use super::error::StoreError;
use super::files::{Files, Part, bytes};
use super::pair::Pair;

/// The maximum number of attempts to get a consistent copy. A busy server changes its database a few times a second,
/// and one attempt takes milliseconds.
const ATTEMPTS: usize = 100;

/// What a store held at one moment.
#[derive(Debug)]
pub struct Snapshot {
    /// All rows.
    pub pairs: Vec<Pair>,
    /// Whether a damaged record at the end of the log was ignored.
    pub has_ignored_record: bool,
}

/// Reads the rows of an existing store, after checking the whole file. A server may have the store open. This function
/// writes nothing and needs no write permission.
///
/// # Errors
/// There is no store, it is damaged, or its files can't be read.
pub fn snapshot(files: &impl Files) -> Result<Snapshot, StoreError> {
    for _ in 0..ATTEMPTS {
        match attempt(files) {
            Ok(Some(content)) => {
                let Content { pairs, logged, .. } = content.checked()?;
                return Ok(Snapshot { pairs, has_ignored_record: logged.has_ignored_record });
            }
            Ok(None) => {}
            // A file shrank while it was being read, so try again.
            Err(StoreError::Io(error)) if error.kind() == io::ErrorKind::UnexpectedEof => {}
            Err(error) => return Err(error),
        }
    }
    Err(StoreError::Changing)
}

/// Whether the store is of version 0.1.0, was not closed cleanly, and has no log. Such a database does not record
/// whether it needs a log, but it most likely does.
#[must_use]
pub fn may_lack_log(files: &impl Files) -> bool {
    let check = || {
        if !bytes(files, Part::Log)?.is_empty() {
            return Ok(false);
        }
        let database = bytes(files, Part::Database)?;
        let opened = Database::builder().open_read_only_with_backend(copy(&database)?);
        if !matches!(opened, Err(DatabaseError::RepairAborted)) {
            return Ok(false);
        }
        in_memory(&database, &[]).map(|content| !content.knows_its_log && !content.pairs.is_empty())
    };
    // Errors are ignored here, because opening the store reports them.
    check().unwrap_or(false)
}

/// Reads the store once. Returns `None` if a server changed the files during the read.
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
        // Memory does not fail, so an I/O error means that the database refers to bytes beyond its end.
        StoreError::Io(error) => StoreError::Damaged(Box::new(redb::Error::Io(error))),
        error => error,
    })?;
    // A log that is written while it is read may look damaged.
    if content.logged.has_ignored_record && log != bytes(files, Part::Log)? {
        return Ok(None);
    }
    Ok(Some(content))
}

fn in_memory(database: &[u8], log: &[u8]) -> Result<Content, StoreError> {
    let mut builder = Database::builder();
    let database =
        builder.set_check_integrity_on_open(true).create_with_backend(copy(database)?)?;
    Content::read(&database, log)
}

fn copy(bytes: &[u8]) -> io::Result<InMemoryBackend> {
    let copy = InMemoryBackend::new();
    copy.set_len(bytes.len() as u64)?;
    copy.write(0, bytes)?;
    Ok(copy)
}
