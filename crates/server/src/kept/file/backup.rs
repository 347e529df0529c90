//! Writes a backup, which has the same format as a store. The backup is written to a temporary file, and renamed once
//! it is complete and durable.

use std::path::{Path, PathBuf};

use anstream::eprintln;
use redb::{Builder, Database, DatabaseError, ReadableDatabase};

use super::tables::{check_format, has_rooms, initialize, read_history, transact};
use super::{CACHE_BYTES, Fault, builder, catch_damage};
use crate::kept::error::RoomsError;
use crate::kept::history::History;
use crate::kept::index::Room;
use crate::system::whole_file::{Readers, Unfinished};

/// A backup in progress. Dropping it removes the temporary file.
pub(in crate::kept) struct Backup {
    database: Database,
    unfinished: Unfinished,
    path: PathBuf,
    earlier: Earlier,
}

/// The backup that a new one replaces.
enum Earlier {
    None,
    With(History),
    /// It has rooms and no history, so nobody can know whether the store has seen them.
    WithoutHistory,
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
            let earlier = if path.exists() { read_earlier(path, store)? } else { Earlier::None };
            Self::create(path, Readers::Owner, earlier)
        };
        catch_damage(begin).map_err(|fault| unwritten(path, fault))
    }

    /// Begins a new store at `path`, for the rooms of a backup.
    pub(in crate::kept) fn begin_store(path: &Path) -> Result<Self, RoomsError> {
        Self::create(path, Readers::Usual, Earlier::None).map_err(|fault| fault.at(path))
    }

    fn create(path: &Path, readers: Readers, earlier: Earlier) -> Result<Self, Fault> {
        let unfinished = Unfinished::begin(path, readers)?;
        let database = builder().create(unfinished.path())?;
        initialize(&database)?;
        Ok(Self { database, unfinished, path: path.to_owned(), earlier })
    }

    /// Gives the backup the history of its store. Fails unless that store has seen all that the earlier backup has.
    pub(in crate::kept) fn set_history(&self, history: &History) -> Result<(), RoomsError> {
        if let Earlier::With(earlier) = &self.earlier
            && !history.has_seen(earlier)
        {
            return Err(unwritten(&self.path, Fault::Unseen));
        }
        if history.is_empty() && matches!(self.earlier, Earlier::WithoutHistory) {
            eprintln!(
                "the store has no history yet, so each backup keeps the earlier one; if its server is older than this \
                 program, restart that server"
            );
        }
        let written = transact(&self.database, |tables| tables.join_history(history));
        written.map(drop).map_err(|fault| unwritten(&self.path, fault))
    }

    /// Adds rooms to the backup. Returns how many were omitted because they are too large.
    pub(in crate::kept) fn add(&self, rooms: &[Room]) -> Result<u64, RoomsError> {
        let added = transact(&self.database, |tables| tables.add_rooms(rooms));
        added.map(|(omitted, _)| omitted).map_err(|fault| unwritten(&self.path, fault))
    }

    /// Gives the backup its name.
    pub(in crate::kept) fn finish(self) -> Result<(), RoomsError> {
        let Self { mut database, unfinished, path, earlier } = self;
        let finish = || {
            database.compact().map_err(Fault::of)?;
            database.close()?;
            if matches!(earlier, Earlier::None) {
                return Ok(unfinished.finish()?);
            }
            unfinished.inherit_access();
            if matches!(earlier, Earlier::WithoutHistory) {
                let kept = unfinished.move_earlier_aside()?;
                eprintln!(
                    "the earlier backup has no history to compare with the store, so it is kept as {}; delete it once \
                     you know that the store has lost nothing",
                    kept.display()
                );
            }
            Ok(unfinished.replace()?)
        };
        catch_damage(finish).map_err(|fault| unwritten(&path, fault))
    }
}

/// Reads the file that a backup would replace. It must be a cleanly closed store of rooms, and not `store` itself.
fn read_earlier(path: &Path, store: &Path) -> Result<Earlier, Fault> {
    if !path.is_file() || store.canonicalize().ok() == Some(path.canonicalize()?) {
        return Err(Fault::NoBackup);
    }
    let open = || {
        // In its default mode, redb refuses a file that a server has open.
        let database = match Builder::new().set_cache_size(CACHE_BYTES).open_read_only(path) {
            Err(DatabaseError::RepairAborted) => return Err(Fault::NoBackup),
            opened => opened?,
        };
        let transaction = database.begin_read()?;
        if !check_format(&transaction)? {
            return Err(Fault::NoBackup);
        }
        let history = read_history(&transaction)?;
        if history.is_empty() && has_rooms(&transaction)? {
            return Ok(Earlier::WithoutHistory);
        }
        Ok(Earlier::With(history))
    };
    open().map_err(|fault| match fault {
        Fault::Io(_) => fault,
        _ => Fault::NoBackup,
    })
}

fn unwritten(path: &Path, fault: Fault) -> RoomsError {
    RoomsError::new(format!("the file {} can't be written", path.display()), fault)
}
