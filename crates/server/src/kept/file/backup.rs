//! `seesaw-server rooms back-up`: copies a store as it is at one moment, while its server may run. The copy is a store
//! itself, so an operator restores it by putting it in the store's place.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use clap::Subcommand;
use redb::{
    Database, DatabaseError, Key, ReadTransaction, ReadableDatabase, ReadableTable,
    ReadableTableMetadata, TableDefinition, Value, WriteTransaction,
};

use super::tables::{NUMBERS, PIECES, ROOMS, check_format};
use super::{Fault, RoomsError, builder, open_existing, sync_name};

/// The commands for a store of kept rooms.
#[derive(Clone, Debug, Subcommand)]
#[non_exhaustive]
pub enum RoomsCommand {
    /// Copy the store to a new file; the server may run meanwhile. To restore the copy, stop the server and put the
    /// copy in the store's place
    #[command(alias = "backup")]
    #[non_exhaustive]
    BackUp {
        /// The store
        #[arg(long, value_name = "FILE", env = "SEESAW_KEEP_ROOMS")]
        keep_rooms: PathBuf,
        /// The new file
        copy: PathBuf,
    },
}

impl RoomsCommand {
    /// Carries the command out. Returns a line for the operator.
    ///
    /// # Errors
    ///
    /// If the store can't be read, or the copy can't be written.
    pub fn run(&self) -> Result<String, RoomsError> {
        let Self::BackUp { keep_rooms, copy } = self;
        let store = open_to_read(keep_rooms).map_err(|fault| fault.at(keep_rooms))?;
        let snapshot = snapshot(&*store).map_err(|fault| fault.at(keep_rooms))?;
        let rooms = write(&snapshot, copy).map_err(|fault| match fault {
            Fault::Damaged(_) => fault.at(keep_rooms),
            _ => fault.at(copy),
        })?;
        Ok(format!("rooms in {}: {rooms}", copy.display()))
    }
}

fn open_to_read(path: &Path) -> Result<Box<dyn ReadableDatabase>, Fault> {
    match builder().open_read_only(path) {
        // The server has crashed and does not run, so the file needs the repair that the server would make.
        Err(DatabaseError::RepairAborted) => Ok(Box::new(open_existing(path, true)?)),
        opened => Ok(Box::new(opened?)),
    }
}

fn snapshot(store: &dyn ReadableDatabase) -> Result<ReadTransaction, Fault> {
    let snapshot = store.begin_read()?;
    if check_format(&snapshot)? { Ok(snapshot) } else { Err(Fault::Foreign) }
}

/// Writes the copy under another name first, so that a file with the name `copy` is always whole. Returns the number of
/// rooms.
fn write(snapshot: &ReadTransaction, copy: &Path) -> Result<u64, Fault> {
    if copy.exists() {
        return Err(Fault::Exists);
    }
    let unfinished = copy.with_added_extension(format!("{}.unfinished", std::process::id()));
    File::create(&unfinished)?;
    let filled = builder().create(&unfinished).map_err(Fault::of).and_then(|it| fill(snapshot, it));
    match filled {
        Ok(_) => fs::rename(&unfinished, copy).and_then(|()| sync_name(copy))?,
        Err(_) => fs::remove_file(&unfinished)?,
    }
    filled
}

fn fill(snapshot: &ReadTransaction, mut copy: Database) -> Result<u64, Fault> {
    let transaction = copy.begin_write()?;
    copy_table(snapshot, &transaction, NUMBERS)?;
    copy_table(snapshot, &transaction, PIECES)?;
    let rooms = copy_table(snapshot, &transaction, ROOMS)?;
    transaction.commit()?;
    copy.compact().map_err(Fault::of)?;
    copy.close()?;
    Ok(rooms)
}

/// Returns the number of rows.
fn copy_table<K: Key + 'static, V: Value + 'static>(
    from: &ReadTransaction,
    to: &WriteTransaction,
    table: TableDefinition<'_, K, V>,
) -> Result<u64, Fault> {
    let (from, mut to) = (from.open_table(table)?, to.open_table(table)?);
    for row in from.iter()? {
        let (key, value) = row?;
        to.insert(key.value(), value.value())?;
    }
    Ok(to.len()?)
}
