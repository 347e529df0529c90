//! The store: commits go to the log, and from there to the database.

use std::io;

use crate::Row;
use redb::{Builder, ConcurrencyMode, Database, StorageBackend};

use super::content::{self, Content};
use super::error::StoreError;
use super::files::{Files, Part, bytes};
use super::log::{Hash, Log, Starts};
use super::pair::Pair;

/// How much of the file redb keeps in memory, in bytes. The rows of 100,000 counters fit.
const CACHE_BYTES: usize = 16 * 1024 * 1024;

/// The store of a node. No other process can write to it while it is open.
#[derive(Debug)]
pub struct Store<F: Files> {
    files: F,
    log_bytes: usize,
    starts: Starts,
    /// `None` after a database error, until the next commit reopens the file. Other programs can open it meanwhile.
    database: Option<Database>,
    /// The starts of the last successful transaction and of the last attempted transaction. The database has one of
    /// them, unless another program has written to it.
    own_starts: [Option<Hash>; 2],
    /// Whether the database could not be made yet, because the disk is full.
    is_new: bool,
    /// `None` after an error, until the next checkpoint.
    log: Option<Log<F::File>>,
    /// Whether the database records that it needs the log. Commits go to the log only while this is set.
    needs_log: bool,
    /// The rows that are in the log and not in the database, oldest first. The size of the log bounds them.
    logged: Vec<Row>,
    has_ignored_record: bool,
}

/// Whether the database needs the log for further commits after a checkpoint, or is complete without it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Then {
    Log,
    Rest,
}

impl<F: Files> Store<F> {
    /// Opens the store, which is created if there is none. Returns its rows too. `run` is a number that
    /// was never used before. `log_bytes` is the size of the log, usually [`LOG_BYTES`](super::LOG_BYTES).
    ///
    /// # Errors
    /// Another process has the store open, the store is damaged or has a newer format, its log is lost, or its files
    /// can't be read and written. A full disk is reported by the next [`Store::commit`] instead.
    pub fn open(files: F, run: u128, log_bytes: usize) -> Result<(Self, Vec<Pair>), StoreError> {
        let database = match files.open(Part::Database)? {
            Some(file) => Some(builder().create_with_backend(file)?),
            None => unless_full(create(&files))?,
        };
        let (pairs, logged, start) = match &database {
            Some(database) => {
                let content = Content::read(database, &bytes(&files, Part::Log)?)?.checked()?;
                (content.pairs, content.logged, content.start)
            }
            None => Default::default(),
        };
        let starts = Starts::new(run);
        let is_new = database.is_none();
        let own_starts = [start, None];
        let mut store = Self {
            files,
            log_bytes,
            starts,
            database,
            own_starts,
            is_new,
            log: None,
            needs_log: false,
            logged: logged.rows,
            has_ignored_record: logged.has_ignored_record,
        };
        unless_full(store.take_over(&[], Then::Rest))?;
        Ok((store, pairs))
    }

    /// The files that were given to [`Store::open`].
    pub const fn files(&self) -> &F {
        &self.files
    }

    /// Whether [`Store::open`] has ignored a damaged record at the end of the log.
    pub const fn has_ignored_record(&self) -> bool {
        self.has_ignored_record
    }

    /// Writes all rows, and waits until they are durable. After a crash, none of them or all are stored.
    ///
    /// # Errors
    /// A file can't be written. A crash before the next successful commit leaves none of the rows or all.
    pub fn commit(&mut self, rows: Vec<Row>) -> Result<(), StoreError> {
        if self.log.is_some() && !self.needs_log {
            // The database must record that it needs the log before any commit relies on the log.
            self.take_over(&[], Then::Log)?;
        }
        if !self.needs_log {
            // There is no usable log, so write to the database.
            return self.take_over(&rows, Then::Log);
        }

        // Take the log out, so that it is not used again if appending fails.
        let Some(mut log) = self.log.take() else {
            return self.take_over(&rows, Then::Log);
        };
        let has_space = log.append(&rows)?;
        self.log = Some(log);
        if !has_space {
            return self.take_over(&rows, Then::Log);
        }
        self.logged.extend(rows);
        Ok(())
    }

    /// Moves the logged rows to the database. Further commits go to the log as before.
    ///
    /// # Errors
    /// A file can't be written. The rows stay in the log.
    pub fn checkpoint(&mut self) -> Result<(), StoreError> {
        self.take_over(&[], Then::Log)
    }

    /// Moves the logged rows to the database, which is then complete without its log. The next commit takes longer.
    ///
    /// # Errors
    /// A file can't be written. The rows stay in the log.
    pub fn rest(&mut self) -> Result<(), StoreError> {
        let is_resting = self.database.is_some() && self.logged.is_empty() && !self.needs_log;
        if is_resting { Ok(()) } else { self.take_over(&[], Then::Rest) }
    }

    /// Moves the logged rows to the database, adds `rows`, and begins an empty log.
    fn take_over(&mut self, rows: &[Row], then: Then) -> Result<(), StoreError> {
        let is_there = |log: &Log<F::File>| matches!(self.files.open_to_read(Part::Log), Ok(Some(file)) if log.is_in(&file));
        let log = self.log.take().filter(is_there);
        let database = match self.database.take() {
            Some(database) => database,
            None => self.reopen()?,
        };
        let start = self.starts.next();
        // The database may depend only on a log that is already durable, or a crash would look like a lost log.
        let seal = if then == Then::Log { log.as_ref().map(Log::seal) } else { None };
        // Write in key order: otherwise a database that outgrows its cache reads and writes a page for each row. The
        // sort is stable, so the newest row of a key comes first and is kept.
        let newest_first = self.logged.iter().chain(rows).rev();
        let mut all: Vec<_> = newest_first.map(|(key, value)| (key, value)).collect();
        all.sort_by_cached_key(|(key, _)| (beginning(key), key.as_slice()));
        all.dedup_by_key(|(key, _)| *key);
        self.own_starts[1] = Some(start);
        content::write(&database, all.into_iter(), start, seal)?;
        self.own_starts[0] = Some(start);
        self.database = Some(database);
        self.logged.clear();
        self.needs_log = seal.is_some();
        // Without a log the store works too, only slower.
        self.log = log.map(|log| log.restarted(start)).or_else(|| self.begin_log(start).ok());
        Ok(())
    }

    /// Reopens the database, as redb requires after an error. The failed transaction may have been stored after all. In
    /// that case the database already has the logged rows, and they must not overwrite the transaction's newer rows.
    fn reopen(&mut self) -> Result<Database, StoreError> {
        let database = if self.is_new && self.files.open(Part::Database)?.is_none() {
            create(&self.files)?
        } else {
            builder().create_with_backend(existing(&self.files)?)?
        };
        self.is_new = false;
        let content = Content::read(&database, &bytes(&self.files, Part::Log)?)?.checked()?;
        if !self.own_starts.contains(&content.start) {
            return Err(StoreError::Replaced);
        }
        self.own_starts[0] = content.start;
        self.logged = content.logged.rows;
        Ok(database)
    }

    fn begin_log(&mut self, start: Hash) -> io::Result<Log<F::File>> {
        let file = self.files.create(Part::Log)?;
        let log = Log::begin(file, self.log_bytes, start, self.starts.next())?;
        self.files.sync_names()?;
        Ok(log)
    }
}

impl<F: Files> Drop for Store<F> {
    /// Makes a checkpoint and deletes the log. If the checkpoint fails, the log is read at the next start.
    fn drop(&mut self) {
        if self.rest().is_ok() {
            self.log = None;
            let _ = self.files.remove(Part::Log);
        }
    }
}

/// The first 16 bytes of a key, as a number with the same order. Sorting by it avoids most comparisons of whole keys.
fn beginning(key: &[u8]) -> u128 {
    u128::from_be_bytes(core::array::from_fn(|at| key.get(at).copied().unwrap_or(0)))
}

/// Turns the error of a full disk or an exceeded quota into `None`.
fn unless_full<T>(result: Result<T, StoreError>) -> Result<Option<T>, StoreError> {
    use io::ErrorKind::{QuotaExceeded, StorageFull};
    match result {
        Err(StoreError::Io(error)) if matches!(error.kind(), StorageFull | QuotaExceeded) => {
            Ok(None)
        }
        result => result.map(Some),
    }
}

fn builder() -> Builder {
    let mut builder = Database::builder();
    // Only one process writes.
    builder.set_cache_size(CACHE_BYTES).set_concurrency_mode(ConcurrencyMode::SingleWriter);
    // A flipped bit would become a count that all nodes keep for ever.
    builder.set_check_integrity_on_open(true);
    builder
}

/// Creates a database under a temporary name, and renames it when it is complete. redb can't open a database whose
/// creation was interrupted by a crash.
fn create(files: &impl Files) -> Result<Database, StoreError> {
    let file = files.create(Part::NewDatabase)?;
    file.set_len(0)?;
    let database = builder().create_with_backend(file)?;
    files.install_database()?;
    files.sync_names()?;
    Ok(database)
}

/// The file of a database that must exist.
fn existing<F: Files>(files: &F) -> Result<F::File, StoreError> {
    files.open(Part::Database)?.ok_or(StoreError::Missing)
}
