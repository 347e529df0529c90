//! The store of a single server: a [redb](https://docs.rs/redb) database in one file.
//!
//! This module opens the file. [`tables`] reads and changes rooms within a transaction, [`worker`] owns the store on a
//! thread of its own, [`snapshot`] reads a store while its server runs, [`backup`] writes a copy, and [`moved`]
//! takes a store out of use.

mod backup;
mod disk;
mod earlier;
pub(super) mod moved;
pub(super) mod note;
mod overlay;
mod snapshot;
mod tables;
mod worker;

use std::io::{self, ErrorKind};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

use redb::{Builder, ConcurrencyMode, Database, ReadableDatabase};

pub(super) use self::backup::{Backup, Replacement};
pub(super) use self::snapshot::Snapshot;
use self::tables::{Dates, Tables, Totals};
pub(super) use self::worker::start;
use super::error::RoomsError;
use super::history::{History, RunId};
use super::index::{FORMAT, Removal, Room, RoomKey, UnreadableIndex};
use super::receipts::Receipts;
use crate::system::sandbox::{self, Access};
use crate::system::watched_file::{Displaced, WatchedFile};
use crate::system::whole_file::{Readers, Unfinished};

/// The size of redb's cache. The system caches the file too.
const CACHE_BYTES: usize = 16 << 20;

/// The maximum size of a file that is checked before the server starts. A larger file is checked afterwards, on the
/// store's thread, so that the check delays only kept rooms and not the signalling.
const QUICKLY_CHECKED_BYTES: u64 = 16 << 20;

/// What is wrong with a store.
#[derive(Debug, thiserror::Error)]
enum Fault {
    #[error("the file is something else; name a new file, or one that `--keep-rooms` has made")]
    Foreign,
    #[error("the file has format {0}, and this program reads format {FORMAT}; use a newer version")]
    Newer(u64),
    #[error(
        "another server has the file open; stop that server first, or let several nodes share their rooms with `--nats`"
    )]
    InUse,
    #[error(
        "the file is damaged; put a backup in its place, or remove it and let the pages fill a new one"
    )]
    Damaged(#[source] Option<Box<redb::Error>>),
    #[error("this backup is damaged; copy it again, or take an earlier one")]
    DamagedBackup(#[source] Option<Box<redb::Error>>),
    #[error(
        "this backup is damaged, or the file is something else; unpack it first if it is compressed"
    )]
    ForeignBackup,
    #[error(
        "the file exists already; name a new file, or give `--replace` to replace an earlier backup"
    )]
    Exists,
    #[error(
        "`--replace` replaces only an earlier backup, and this is a server's store, damaged, or something else; name \
         another file, or move a damaged backup aside"
    )]
    NoBackup,
    #[error(
        "the store has not seen all that this earlier backup has, as after a loss or a rollback, so the backup stays; \
         add the backup to the store with `rooms restore`, or move the backup aside if it is the copy of a store that \
         you have left"
    )]
    Unseen,
    #[error("a server has started with the file while it was read; run the command again")]
    Started,
    #[error(
        "its server now keeps the rooms in JetStream, so give this command `--nats` too{}",
        name_outdated(.0.as_deref())
    )]
    Unused(Option<PathBuf>),
    #[error(
        "its rooms have moved to JetStream, and may have changed there; give `--nats`, or bring them back with `rooms \
         back-up --nats` and `rooms restore`{}",
        name_outdated(.0.as_deref())
    )]
    Outdated(Option<PathBuf>),
    #[error("its rooms have moved to JetStream, and the outdated file is now {}", .0.display())]
    Renamed(PathBuf),
    #[error(
        "its rooms have moved to JetStream, and the outdated file can't be renamed; give the file another name, or let \
         this program write to its folder"
    )]
    NotRenamed(#[source] io::Error),
    #[error(transparent)]
    Displaced(#[from] Displaced),
    #[error(transparent)]
    Index(#[from] UnreadableIndex),
    // Not `transparent`, so that `main` can find a permission error in the chain of causes.
    #[error("reading or writing failed")]
    Io(#[source] io::Error),
    #[error(transparent)]
    Database(Box<redb::Error>),
}

impl Fault {
    fn at(self, path: &Path) -> RoomsError {
        let fault = match self {
            Self::Io(error) => Self::Io(sandbox::explain(error, path, Access::Write)),
            fault => fault,
        };
        RoomsError::unusable(path.display(), fault)
    }

    /// As [`at`](Self::at), with the advice that suits a backup.
    fn at_backup(self, name: &Path) -> RoomsError {
        let fault = match self {
            Self::Damaged(cause) => Self::DamagedBackup(cause),
            Self::Foreign => Self::ForeignBackup,
            fault => fault,
        };
        RoomsError::unreadable(name.display(), fault)
    }

    fn is_lack_of_space(&self) -> bool {
        use ErrorKind::{FileTooLarge, QuotaExceeded, StorageFull};
        matches!(self, Self::Io(error) if matches!(error.kind(), StorageFull | QuotaExceeded | FileTooLarge))
    }

    /// This fault and its cause, for the log.
    fn explain(&self) -> String {
        std::error::Error::source(self)
            .map_or_else(|| self.to_string(), |it| format!("{self}: {it}"))
    }

    fn of(error: impl Into<redb::Error>) -> Self {
        match error.into() {
            redb::Error::DatabaseAlreadyOpen => Self::InUse,
            redb::Error::TableTypeMismatch { .. } => Self::Foreign,
            redb::Error::Io(error) if error.kind() == ErrorKind::InvalidData => Self::Foreign,
            redb::Error::Io(error) if error.kind() != ErrorKind::UnexpectedEof => Self::Io(error),
            error @ (redb::Error::Corrupted(_) | redb::Error::Io(_)) => {
                Self::Damaged(Some(Box::new(error)))
            }
            error => Self::Database(Box::new(error)),
        }
    }
}

/// The end of a refusal of a store that has moved, which names the outdated file if it still exists.
fn name_outdated(file: Option<&Path>) -> String {
    let Some(file) = file else { return String::new() };
    format!(
        "; only if the stream and its backups are lost, restore the rooms from before the move, which are in {}",
        file.display()
    )
}

/// Lets `?` convert each of redb's errors.
macro_rules! faults_from {
    ($($error:ty),*) => {$(
        impl From<$error> for Fault {
            fn from(error: $error) -> Self {
                Self::of(error)
            }
        }
    )*};
}

faults_from!(
    io::Error,
    redb::CommitError,
    redb::DatabaseError,
    redb::StorageError,
    redb::TableError,
    redb::TransactionError
);

/// A store's file.
pub(super) struct FileStore {
    path: PathBuf,
    watched: WatchedFile,
    /// `None` after a fault, because redb must then be opened again.
    database: Option<Database>,
    /// Whether the whole file has been checked since the server started.
    is_checked: bool,
    /// Each opening of the database begins a run, because the file may have been overwritten meanwhile.
    run: RunId,
}

impl FileStore {
    /// Opens the store, which is created if there is none. A full disk does not keep the server from
    /// starting: the store is opened when there is space.
    pub(super) fn open(path: PathBuf) -> Result<Self, RoomsError> {
        let watched = WatchedFile::new(path.clone());
        let mut store =
            Self { path, watched, database: None, is_checked: false, run: RunId::random() };
        match store.database().map(drop) {
            Err(fault) if !fault.is_lack_of_space() => Err(fault.at(&store.path)),
            _ => Ok(store),
        }
    }

    /// Opens and checks the store for a command, which adds or reads rooms. Afterwards its history covers all its rooms.
    #[expect(
        clippy::redundant_closure_for_method_calls,
        reason = "the method's path fixes the tables' lifetime"
    )]
    pub(super) fn open_whole(path: PathBuf) -> Result<Self, RoomsError> {
        let mut store = Self::open(path)?;
        store.change(|tables| tables.adopt_rooms())?;
        Ok(store)
    }

    /// As [`open_whole`](Self::open_whole), but fails if there is no such file.
    pub(super) fn open_existing(path: &Path) -> Result<Self, RoomsError> {
        path.metadata().map_err(|error| Fault::Io(error).at(path))?;
        Self::open_whole(path.to_owned())
    }

    /// Removes rooms in one transaction.
    pub(super) fn remove(&mut self, rooms: &[RoomKey]) -> Result<Vec<Removal>, RoomsError> {
        self.change(|tables| {
            let mut removals = Vec::new();
            for room in rooms {
                removals.push(tables.remove_room(*room)?);
            }
            Ok(removals)
        })
    }

    /// Adds the rooms of a backup. Returns how many are omitted as too large.
    pub(super) fn add(&mut self, rooms: &[Room]) -> Result<u64, RoomsError> {
        self.change(|tables| tables.add_rooms(rooms, Dates::Renewed))
    }

    /// Records that all rooms of a backup with this history and these receipts have been added.
    pub(super) fn join(
        &mut self,
        history: &History,
        receipts: &Receipts,
    ) -> Result<(), RoomsError> {
        self.change(|tables| tables.join(history, receipts))
    }

    /// Runs a command's `work` in one transaction, after a check of the file.
    fn change<T>(
        &mut self,
        work: impl FnOnce(&mut Tables<'_>) -> Result<T, Fault>,
    ) -> Result<T, RoomsError> {
        let outcome = catch_damage(|| {
            self.check()?;
            self.transact(work)
        });
        outcome.map(|(outcome, _)| outcome).map_err(|fault| fault.at(&self.path))
    }

    /// Runs `work` in one transaction, which also records its changes in the history.
    fn transact<T>(
        &mut self,
        work: impl FnOnce(&mut Tables<'_>) -> Result<T, Fault>,
    ) -> Result<(T, Totals), Fault> {
        // Opening the database changes the run, so it comes first.
        self.database()?;
        let run = self.run;
        tables::transact(self.database()?, |tables| {
            let outcome = work(tables)?;
            tables.record_changes(run)?;
            Ok(outcome)
        })
    }

    /// The database, which is opened if necessary. Fails for good once the file has lost its name.
    fn database(&mut self) -> Result<&Database, Fault> {
        self.watched.check()?;
        let database = match self.database.take() {
            Some(database) => database,
            None => self.begin_run()?,
        };
        self.watched.begin()?;
        Ok(self.database.insert(database))
    }

    /// Opens or creates the database.
    fn begin_run(&mut self) -> Result<Database, Fault> {
        self.run = RunId::random();
        match self.path.metadata().map(|file| file.len()) {
            Err(_) => {
                let database = create(&self.path)?;
                self.is_checked = true;
                Ok(database)
            }
            Ok(0) => fill_empty(&self.path),
            Ok(bytes) => {
                let checks = !self.is_checked && bytes <= QUICKLY_CHECKED_BYTES;
                let database = open_database(&self.path, checks)?;
                self.is_checked |= checks;
                Ok(database)
            }
        }
    }

    /// Checks the whole file, unless that happened when it was opened.
    fn check(&mut self) -> Result<(), Fault> {
        if !self.is_checked
            && let Some(database) = &mut self.database
        {
            database.check_integrity()?;
            self.is_checked = true;
        }
        Ok(())
    }
}

/// Runs `work`, and turns a panic into [`Fault::Damaged`], because redb can panic on a damaged file.
fn catch_damage<T>(work: impl FnOnce() -> Result<T, Fault>) -> Result<T, Fault> {
    catch_unwind(AssertUnwindSafe(work)).unwrap_or(Err(Fault::Damaged(None)))
}

fn builder() -> Builder {
    let mut builder = Builder::new();
    // This mode lets another process read the file for a backup.
    builder.set_concurrency_mode(ConcurrencyMode::SingleWriter).set_cache_size(CACHE_BYTES);
    builder
}

fn open_database(path: &Path, checks_all: bool) -> Result<Database, Fault> {
    // Check the format read-only first, because opening another program's database for writing would modify it. If this
    // open fails, the open below reports the error, or repairs the file after a crash.
    if let Ok(database) = builder().open_read_only(path) {
        tables::check_format(&database.begin_read()?)?;
    }
    let database = builder().set_check_integrity_on_open(checks_all).open(path)?;
    if !tables::check_format(&database.begin_read()?)? {
        tables::initialize(&database)?;
    }
    Ok(database)
}

/// Creates a store. redb can't open a database whose creation was interrupted, so the file gets its name last.
fn create(path: &Path) -> Result<Database, Fault> {
    let unfinished = Unfinished::begin(path, Readers::Usual)?;
    fill_empty(unfinished.path())?.close()?;
    unfinished.finish()?;
    open_database(path, false)
}

/// Makes a store of an empty file. An operator may have made that file, in a folder where the server can make none.
fn fill_empty(path: &Path) -> Result<Database, Fault> {
    let database = builder().create(path).map_err(Fault::of).or_else(|fault| {
        if fault.is_lack_of_space() {
            // Truncate the file, because a partial header would look like another program's file.
            std::fs::File::create(path)?;
        }
        Err(fault)
    })?;
    tables::initialize(&database)?;
    Ok(database)
}
