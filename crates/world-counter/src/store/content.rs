//! All rows that a store held at one moment.

use std::collections::BTreeMap;

use redb::{
    Database, ReadTransaction, ReadableDatabase, ReadableTable, TableDefinition, TableError,
};

use super::error::StoreError;
use super::log::{self, Hash, Logged};
use super::pair::Pair;

/// The version of the database's tables. A database that stores no version is read as version 1.
const VERSION: u8 = 1;

/// The table for [`VERSION`].
const FORMAT: TableDefinition<(), u8> = TableDefinition::new("format");

/// The rows of the node.
const NODE: TableDefinition<&[u8], &[u8]> = TableDefinition::new("node");

/// The start hash of the log that holds the changes since the last checkpoint.
const LOG: TableDefinition<(), Hash> = TableDefinition::new("log");

/// The seal of the log that the database needs, keyed by the current start. A program that does not know this table
/// changes the start when it writes, which invalidates the row.
const NEEDS: TableDefinition<Hash, Hash> = TableDefinition::new("needs");

/// The table that marks the server's other database, which holds kept rooms.
const KEPT_ROOMS: TableDefinition<&str, u64> = TableDefinition::new("seesaw kept rooms");

/// The rows of a database with its log.
pub(super) struct Content {
    /// All rows.
    pub(super) pairs: Vec<Pair>,
    /// The start of the log, which each transaction changes; `None` if the store is new.
    pub(super) start: Option<Hash>,
    /// The rows that are only in the log.
    pub(super) logged: Logged,
    /// Whether the database needs a log that is not there.
    is_log_lost: bool,
    /// Whether the database records when it needs its log. Databases of version 0.1.0 do not.
    pub(super) knows_its_log: bool,
}

impl Content {
    /// Reads the database, and applies the later changes from `log`.
    pub(super) fn read(database: &impl ReadableDatabase, log: &[u8]) -> Result<Self, StoreError> {
        let transaction = database.begin_read().map_err(redb::Error::from)?;
        if holds_only_rooms(&transaction)? {
            return Err(StoreError::KeptRooms);
        }
        let versions = [
            ("database", version(&transaction)?, VERSION),
            ("log", log::version(log), log::VERSION),
        ];
        if let Some((part, found, known)) =
            versions.into_iter().find(|(_, found, known)| found > known)
        {
            return Err(StoreError::Newer { part, found, known });
        }
        Ok(Self::read_tables(&transaction, log)?)
    }

    fn read_tables(transaction: &ReadTransaction, log: &[u8]) -> Result<Self, redb::Error> {
        let start = match existing(transaction.open_table(LOG))? {
            Some(table) => table.get(())?.map(|start| start.value()),
            None => None,
        };
        let needs = existing(transaction.open_table(NEEDS))?;
        let knows_its_log = needs.is_some();
        let needed = match (needs, start) {
            (Some(table), Some(start)) => table.get(start)?.map(|seal| seal.value()),
            _ => None,
        };
        let is_log_lost = needed.is_some_and(|seal| !log.ends_with(&log::ending(&seal)));
        let logged = start.map(|start| log::read(log, start)).unwrap_or_default();
        let mut pairs = BTreeMap::new();
        if let Some(table) = existing(transaction.open_table(NODE))? {
            for pair in table.iter()? {
                let (key, value) = pair?;
                pairs.insert(key.value().to_vec(), value.value().to_vec());
            }
        }
        for (key, value) in logged.rows.iter().cloned() {
            match value {
                Some(value) => pairs.insert(key, value),
                None => pairs.remove(&key),
            };
        }
        Ok(Self { pairs: pairs.into_iter().collect(), start, logged, is_log_lost, knows_its_log })
    }

    /// Returns `self`, or an error if the log is lost or damaged.
    pub(super) fn checked(self) -> Result<Self, StoreError> {
        if self.is_log_lost {
            Err(StoreError::LostLog(self.pairs))
        } else if self.logged.is_damaged {
            Err(StoreError::DamagedLog(self.pairs))
        } else {
            Ok(self)
        }
    }
}

/// Whether this is the database of kept rooms, which would otherwise look like a new store.
fn holds_only_rooms(transaction: &ReadTransaction) -> Result<bool, redb::Error> {
    Ok(existing(transaction.open_table(NODE))?.is_none()
        && existing(transaction.open_table(KEPT_ROOMS))?.is_some())
}

fn version(transaction: &ReadTransaction) -> Result<u8, redb::Error> {
    let Some(table) = existing(transaction.open_table(FORMAT))? else { return Ok(VERSION) };
    Ok(table.get(())?.map_or(VERSION, |version| version.value()))
}

/// Writes rows to the database, with the start of the log that continues them. If `seal` is set, the database also
/// records that it needs the log with that seal.
pub(super) fn write<'a>(
    database: &Database,
    rows: impl Iterator<Item = (&'a Vec<u8>, &'a Option<Vec<u8>>)>,
    start: Hash,
    seal: Option<Hash>,
) -> Result<(), redb::Error> {
    let transaction = database.begin_write()?;
    {
        let mut table = transaction.open_table(NODE)?;
        for (key, value) in rows {
            match value {
                Some(value) => table.insert(key.as_slice(), value.as_slice())?,
                None => table.remove(key.as_slice())?,
            };
        }
        transaction.open_table(LOG)?.insert((), start)?;
        transaction.open_table(FORMAT)?.insert((), VERSION)?;
        let mut needs = transaction.open_table(NEEDS)?;
        needs.pop_first()?;
        if let Some(seal) = seal {
            needs.insert(start, seal)?;
        }
    }
    Ok(transaction.commit()?)
}

/// A table, or `None` if the store is new.
fn existing<T>(table: Result<T, TableError>) -> Result<Option<T>, TableError> {
    match table {
        Err(TableError::TableDoesNotExist(_)) => Ok(None),
        table => table.map(Some),
    }
}
