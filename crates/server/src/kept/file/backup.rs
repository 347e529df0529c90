//! Writes a backup, which has the same format as a store. The backup is written to a temporary file, and renamed once
//! it is complete and durable.

use std::path::{Path, PathBuf};

use redb::Database;

use super::earlier::Earlier;
use super::tables::{Dates, initialize, transact};
use super::{Fault, builder, catch_damage};
use crate::kept::error::RoomsError;
use crate::kept::history::History;
use crate::kept::index::Room;
use crate::kept::receipts::{Proof, Receipts};
use crate::system::whole_file::{Readers, Unfinished};

/// A backup in progress. Dropping it removes the temporary file.
pub(in crate::kept) struct Backup {
    database: Database,
    unfinished: Unfinished,
    path: PathBuf,
    earlier: Option<Earlier>,
    dates: Dates,
}

/// A complete backup that does not have its name yet. Dropping it removes the temporary file.
pub(in crate::kept) struct Complete {
    unfinished: Unfinished,
    path: PathBuf,
    pub(in crate::kept) replacement: Replacement,
}

/// What a backup replaces when it gets its name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::kept) enum Replacement {
    Nothing,
    /// An earlier backup that the store has seen.
    Seen,
    /// An earlier backup that has rooms and no history.
    WithoutHistory,
    /// An earlier backup for which the store has no receipt, and need not have one.
    Unproven,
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
            let earlier = if path.exists() { Some(Earlier::read(path, store)?) } else { None };
            Self::create(path, Readers::Owner, earlier, Dates::Kept)
        };
        catch_damage(begin).map_err(|fault| unwritten(path, fault))
    }

    /// Begins a new store at `path`, for the rooms of a backup.
    pub(in crate::kept) fn begin_store(path: &Path) -> Result<Self, RoomsError> {
        Self::create(path, Readers::Usual, None, Dates::Renewed).map_err(|fault| fault.at(path))
    }

    fn create(
        path: &Path,
        readers: Readers,
        earlier: Option<Earlier>,
        dates: Dates,
    ) -> Result<Self, Fault> {
        let unfinished = Unfinished::begin(path, readers)?;
        let database = builder().create(unfinished.path())?;
        initialize(&database)?;
        Ok(Self { database, unfinished, path: path.to_owned(), earlier, dates })
    }

    /// Fails if a store with this history and these receipts has not seen all that the earlier backup has.
    pub(in crate::kept) fn check(
        &self,
        history: &History,
        receipts: &Receipts,
    ) -> Result<Replacement, RoomsError> {
        let Some(earlier) = &self.earlier else { return Ok(Replacement::Nothing) };
        match (earlier.judge(history, receipts), earlier) {
            (Proof::Seen, _) => Ok(Replacement::Seen),
            (Proof::Unknown, Earlier::WithoutHistory) => Ok(Replacement::WithoutHistory),
            (Proof::Unknown, _) => Ok(Replacement::Unproven),
            (Proof::Unseen, _) => Err(unwritten(&self.path, Fault::Unseen)),
        }
    }

    /// Adds rooms to the backup. Returns how many were omitted because they are too large.
    pub(in crate::kept) fn add(&self, rooms: &[Room]) -> Result<u64, RoomsError> {
        let added = transact(&self.database, |tables| tables.add_rooms(rooms, self.dates));
        added.map(|(omitted, _)| omitted).map_err(|fault| unwritten(&self.path, fault))
    }

    /// Gives the backup the history and the receipts of its store, and closes it. Fails as [`check`](Self::check) does.
    pub(in crate::kept) fn complete(
        self,
        history: &History,
        receipts: &Receipts,
    ) -> Result<Complete, RoomsError> {
        let replacement = self.check(history, receipts)?;
        let Self { mut database, unfinished, path, .. } = self;
        let close = || {
            transact(&database, |tables| tables.join(history, receipts))?;
            database.compact().map_err(Fault::of)?;
            Ok(database.close()?)
        };
        catch_damage(close).map_err(|fault| unwritten(&path, fault))?;
        if replacement != Replacement::Nothing {
            unfinished.inherit_access();
        }
        Ok(Complete { unfinished, path, replacement })
    }
}

impl Complete {
    /// Gives the backup its name. The caller must first keep an earlier backup that the store may not have seen.
    pub(in crate::kept) fn finish(self) -> Result<(), RoomsError> {
        let Self { unfinished, path, replacement } = self;
        let named = match replacement {
            Replacement::Nothing => unfinished.finish(),
            _ => unfinished.replace(),
        };
        named.map_err(|error| unwritten(&path, error.into()))
    }
}

fn unwritten(path: &Path, fault: Fault) -> RoomsError {
    RoomsError::new(format!("the file {} can't be written", path.display()), fault)
}
