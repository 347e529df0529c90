//! Writes a backup, which has the same format as a store. The backup is written to a temporary file, and renamed once
//! it is complete and durable.

use std::path::{Path, PathBuf};

use redb::{Builder, Database, DatabaseError, ReadOnlyDatabase, ReadableDatabase};

use super::tables::{add_rooms, check_format, count_lacking, initialize};
use super::{CACHE_BYTES, Fault, builder, catch_damage};
use crate::kept::error::RoomsError;
use crate::kept::index::Room;
use crate::system::whole_file::{Readers, Unfinished};

/// A backup in progress. Dropping it removes the temporary file.
pub(in crate::kept) struct Backup {
    database: Database,
    unfinished: Unfinished,
    path: PathBuf,
    /// The backup that this one replaces.
    earlier: Option<ReadOnlyDatabase>,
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
            if path.exists() && !replaces {
                return Err(Fault::Exists);
            }
            let earlier = if path.exists() { Some(open_earlier(path, store)?) } else { None };
            Self::create(path, Readers::Owner, earlier)
        };
        catch_damage(begin).map_err(|fault| unwritten(path, fault))
    }

    /// Begins a new store at `path`, for the rooms of a backup.
    pub(in crate::kept) fn begin_store(path: &Path) -> Result<Self, RoomsError> {
        Self::create(path, Readers::Usual, None).map_err(|fault| fault.at(path))
    }

    fn create(
        path: &Path,
        readers: Readers,
        earlier: Option<ReadOnlyDatabase>,
    ) -> Result<Self, Fault> {
        let unfinished = Unfinished::begin(path, readers)?;
        let database = builder().create(unfinished.path())?;
        initialize(&database)?;
        Ok(Self { database, unfinished, path: path.to_owned(), earlier })
    }

    /// Adds rooms to the backup. Returns how many were omitted because they are too large.
    pub(in crate::kept) fn add(&self, rooms: &[Room]) -> Result<u64, RoomsError> {
        add_rooms(&self.database, rooms).map_err(|fault| unwritten(&self.path, fault))
    }

    /// Gives the backup its name, unless most rooms of an earlier backup would vanish.
    pub(in crate::kept) fn finish(self) -> Result<(), RoomsError> {
        let Self { mut database, unfinished, path, earlier } = self;
        let finish = || {
            let replaces = earlier.is_some();
            if let Some(earlier) = earlier {
                let (lacking, all) =
                    count_lacking(&database.begin_read()?, &earlier.begin_read()?)?;
                if 2 * lacking > all {
                    return Err(Fault::Shrunk { lacking, all });
                }
            }
            database.compact().map_err(Fault::of)?;
            database.close()?;
            Ok(if replaces { unfinished.replace() } else { unfinished.finish() }?)
        };
        catch_damage(finish).map_err(|fault| unwritten(&path, fault))
    }
}

/// Opens the file that a backup would replace. It must be a cleanly closed store of rooms, and not `store` itself.
fn open_earlier(path: &Path, store: &Path) -> Result<ReadOnlyDatabase, Fault> {
    if !path.is_file() || store.canonicalize().ok() == Some(path.canonicalize()?) {
        return Err(Fault::NoBackup);
    }
    let open = || {
        // In its default mode, redb refuses a file that a server has open.
        let database = match Builder::new().set_cache_size(CACHE_BYTES).open_read_only(path) {
            Err(DatabaseError::RepairAborted) => return Err(Fault::NoBackup),
            opened => opened?,
        };
        let has_format = check_format(&database.begin_read()?)?;
        if has_format { Ok(database) } else { Err(Fault::NoBackup) }
    };
    open().map_err(|fault| match fault {
        Fault::Io(_) => fault,
        _ => Fault::NoBackup,
    })
}

fn unwritten(path: &Path, fault: Fault) -> RoomsError {
    RoomsError::new(format!("the file {} can't be written", path.display()), fault)
}
