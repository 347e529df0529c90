//! Reads the backup that a new one would replace, and judges whether the store has seen all of it.

use std::path::Path;

use redb::{Builder, DatabaseError, ReadableDatabase};

use super::tables::{check_format, has_rooms, read_history, read_receipts};
use super::{CACHE_BYTES, Fault};
use crate::kept::history::History;
use crate::kept::receipts::{Proof, Receipts};

/// What is known about an earlier backup.
pub(super) enum Earlier {
    /// The file has no rooms and no history, so nothing can be lost.
    Empty,
    /// The file has rooms and no history, as up to version 0.1.15.
    WithoutHistory,
    /// The receipts are `None` in a file of version 0.1.16, which does not say whether its store was a stream.
    With(History, Option<Receipts>),
}

impl Earlier {
    /// Reads the file at `path`. It must be empty or a cleanly closed store of rooms, and must not be `store` itself.
    pub(super) fn read(path: &Path, store: &Path) -> Result<Self, Fault> {
        if !path.is_file() || store.canonicalize().ok() == Some(path.canonicalize()?) {
            return Err(Fault::NoBackup);
        }
        if path.metadata()?.len() == 0 {
            return Ok(Self::Empty);
        }
        Self::open(path).map_err(|fault| match fault {
            Fault::Io(_) => fault,
            _ => Fault::NoBackup,
        })
    }

    fn open(path: &Path) -> Result<Self, Fault> {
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
        if history.is_empty() {
            return Ok(if has_rooms(&transaction)? { Self::WithoutHistory } else { Self::Empty });
        }
        Ok(Self::With(history, read_receipts(&transaction)?))
    }

    /// Whether a store with this history and these receipts has seen all that the earlier backup has.
    pub(super) fn judge(&self, history: &History, receipts: &Receipts) -> Proof {
        match self {
            Self::Empty => Proof::Seen,
            Self::WithoutHistory => Proof::Unknown,
            Self::With(earlier, _) if !history.has_seen(earlier) => Proof::Unseen,
            Self::With(_, Some(earlier)) => receipts.prove(earlier),
            // Without receipts, no stream is involved, and the history of files is exact.
            Self::With(_, None) if receipts.is_empty() => Proof::Seen,
            Self::With(_, None) => Proof::Unknown,
        }
    }
}
