//! Writes a backup, which has the same format as a store. The backup is written to a temporary file, and renamed once
//! it is complete and durable.

use std::path::{Path, PathBuf};

use redb::{Builder, Database, DatabaseError, ReadableDatabase};
use tempfile::TempPath;

use super::tables::{add_rooms, check_format, initialize};
use super::{Fault, builder, catch_damage, sync_name};
use crate::kept::error::RoomsError;
use crate::kept::index::Room;

/// A backup in progress. Dropping it removes the temporary file.
pub(in crate::kept) struct Backup {
    database: Database,
    unfinished: TempPath,
    path: PathBuf,
}

impl Backup {
    /// Begins a backup of `store` at `path`. Fails if `path` exists, unless `replaces` is set and the file is an
    /// earlier backup.
    pub(in crate::kept) fn begin(
        path: &Path,
        store: &Path,
        replaces: bool,
    ) -> Result<Self, RoomsError> {
        let begin = || {
            if path.exists() {
                if !replaces {
                    return Err(Fault::Exists);
                }
                check_is_backup(path, store)?;
            }
            // `tempfile` creates the file so that only its owner can read it.
            let unfinished = tempfile::Builder::new()
                .prefix(path.with_added_extension("unfinished-").file_name().unwrap_or_default())
                .tempfile_in(path.parent().unwrap_or(path))?
                .into_temp_path();
            let database = builder().create(&unfinished)?;
            initialize(&database)?;
            Ok(Self { database, unfinished, path: path.to_owned() })
        };
        catch_damage(begin).map_err(|fault| unwritten(path, fault))
    }

    /// Adds rooms to the backup. Returns how many were omitted because they are too large.
    pub(in crate::kept) fn add(&self, rooms: &[Room]) -> Result<u64, RoomsError> {
        add_rooms(&self.database, rooms).map_err(|fault| unwritten(&self.path, fault))
    }

    pub(in crate::kept) fn finish(self) -> Result<(), RoomsError> {
        let Self { mut database, unfinished, path } = self;
        let finish = || {
            database.compact().map_err(Fault::of)?;
            database.close()?;
            unfinished.persist(&path).map_err(|failed| failed.error)?;
            Ok(sync_name(&path)?)
        };
        finish().map_err(|fault| unwritten(&path, fault))
    }
}

/// Checks that `path` is safe to replace: it must be a cleanly closed store of rooms, and not `store` itself.
fn check_is_backup(path: &Path, store: &Path) -> Result<(), Fault> {
    if !path.is_file() || store.canonicalize().ok() == Some(path.canonicalize()?) {
        return Err(Fault::NoBackup);
    }
    // In its default mode, redb refuses a file that a server has open.
    let format = match Builder::new().open_read_only(path) {
        Err(DatabaseError::RepairAborted) => Err(Fault::NoBackup),
        opened => opened.map_err(Fault::of).and_then(|it| check_format(&it.begin_read()?)),
    };
    match format {
        Ok(true) => Ok(()),
        Err(fault @ Fault::Io(_)) => Err(fault),
        _ => Err(Fault::NoBackup),
    }
}

fn unwritten(path: &Path, fault: Fault) -> RoomsError {
    RoomsError::new(format!("the backup {} can't be written", path.display()), fault)
}
