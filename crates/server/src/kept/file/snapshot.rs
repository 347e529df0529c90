//! Checks a whole store or backup, and reads a consistent snapshot of it. A server may run meanwhile, and the file is
//! never changed.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use redb::{Builder, Database, DatabaseError, ReadOnlyDatabase, ReadTransaction, ReadableDatabase};

use super::overlay::{Header, Overlay};
use super::tables::{
    check_format, list_rooms, read_history, read_receipts, read_rooms, stored_bytes,
};
use super::{CACHE_BYTES, Fault, builder, catch_damage};
use crate::kept::error::RoomsError;
use crate::kept::history::History;
use crate::kept::index::Room;
use crate::kept::listing::Listed;
use crate::kept::progress::Progress;
use crate::kept::receipts::Receipts;

pub(in crate::kept) struct Snapshot {
    path: PathBuf,
    /// For a backup, the name that the operator has given on the command line. Errors show it instead of `path`.
    backup_name: Option<PathBuf>,
    checked: ReadTransaction,
    _database: Database,
    /// Keeps a server from reusing the pages of the snapshot. `None` for the store of a crashed server.
    pin: Option<(ReadTransaction, ReadOnlyDatabase)>,
    header: Header,
    pub(in crate::kept) bytes: u64,
    pub(in crate::kept) history: History,
    pub(in crate::kept) receipts: Receipts,
}

impl Snapshot {
    pub(in crate::kept) fn open(path: &Path) -> Result<Self, RoomsError> {
        catch_damage(|| Self::check(path)).map_err(|fault| fault.at(path))
    }

    /// Opens the backup at `path`. Errors refer to it as `name`.
    pub(in crate::kept) fn open_backup(path: &Path, name: &Path) -> Result<Self, RoomsError> {
        let snapshot = catch_damage(|| Self::check(path)).map_err(|fault| fault.at_backup(name))?;
        Ok(Self { backup_name: Some(name.to_owned()), ..snapshot })
    }

    fn check(path: &Path) -> Result<Self, Fault> {
        let pin = match builder().open_read_only(path) {
            Err(DatabaseError::RepairAborted) => None,
            opened => {
                let database = opened?;
                Some((database.begin_read()?, database))
            }
        };
        let progress = Arc::new(Progress::new("checked", path.metadata()?.len()));
        let header = Header::read(path)?;
        let database = Builder::new()
            .set_cache_size(CACHE_BYTES)
            .set_check_integrity_on_open(true)
            .create_with_backend(Overlay::open(path, header.clone(), &progress)?)?;
        let checked = database.begin_read()?;
        if !check_format(&checked)? {
            return Err(Fault::Foreign);
        }
        let bytes = stored_bytes(&checked)?;
        let history = read_history(&checked)?;
        let receipts = read_receipts(&checked)?.unwrap_or_default();
        Ok(Self {
            path: path.to_owned(),
            backup_name: None,
            checked,
            _database: database,
            pin,
            header,
            bytes,
            history,
            receipts,
        })
    }

    pub(in crate::kept) fn rooms(
        &self,
    ) -> Result<impl Iterator<Item = Result<Room, RoomsError>>, RoomsError> {
        let explain = |fault| self.explain(fault);
        let rooms = read_rooms(&self.checked).map_err(explain)?;
        Ok(rooms.map(move |room| self.check_unchanged().and(room).map_err(explain)))
    }

    /// All rooms, in the order of their keys.
    pub(in crate::kept) fn list(&self) -> Result<Vec<Listed>, RoomsError> {
        let rooms = catch_damage(|| list_rooms(&self.checked));
        self.check_unchanged().and(rooms).map_err(|fault| self.explain(fault))
    }

    fn explain(&self, fault: Fault) -> RoomsError {
        match &self.backup_name {
            Some(name) => fault.at_backup(name),
            None => fault.at(&self.path),
        }
    }

    /// Fails if the snapshot is not pinned and the file has changed. A server has then started, and may have
    /// overwritten the pages that were read.
    fn check_unchanged(&self) -> Result<(), Fault> {
        if self.pin.is_some() || Header::read(&self.path)? == self.header {
            Ok(())
        } else {
            Err(Fault::Started)
        }
    }
}
