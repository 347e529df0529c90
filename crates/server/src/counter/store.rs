//! The store of the counter's node on the server's disk.

use std::fs::{File, Metadata, OpenOptions, remove_file, rename};
use std::io;
use std::iter::successors;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

use redb::backends::FileBackend;
use tracing::warn;
use uuid::Uuid;
use world_counter::store::{
    Files, LOG_BYTES, Pair, Part, Snapshot, Store, StoreError, has_log_length, may_lack_log,
    snapshot,
};

use crate::system::sandbox::{self, Access};
use crate::system::watched_file::{Displaced, WatchedFile};
use crate::system::whole_file;

/// The maximum number of symbolic links that are followed, as on Linux.
const LINKS: usize = 40;

/// The log size for a node with many counters. The log holds all commits between two checkpoints. If it filled up
/// sooner, the database would rewrite all of its pages several times a second.
pub(super) const LARGE_LOG_BYTES: usize = 8 * LOG_BYTES;

/// The warning about a damaged last record, of which nobody can know whether it was acknowledged.
pub(super) const IGNORED_RECORD: &str = "the store's log ends with a damaged record, whose counts are ignored; if a \
    crash interrupted that write, they were never acknowledged, and otherwise other nodes or a backup may have them";

/// A store with its files.
pub(crate) type DiskStore = Store<StoreFiles>;

/// A store that can't be used.
#[derive(Debug, thiserror::Error)]
#[error("the counter's store {} can't be used", path.display())]
pub struct UnusableStore {
    /// The file of the store.
    pub path: PathBuf,
    /// The reason.
    pub source: StoreError,
}

impl UnusableStore {
    /// Returns a closure for `map_err` that attaches `path` to a store error.
    pub(crate) fn at(path: &Path) -> impl FnOnce(StoreError) -> Self {
        let path = path.to_owned();
        |source| {
            let source = match source {
                StoreError::Io(error) => sandbox::explain(error, &path, Access::Write).into(),
                other => other,
            };
            Self { path, source }
        }
    }
}

/// Opens the store at `path`, which is created if there is none. Returns its rows too.
pub(crate) fn open(path: &Path, log_bytes: usize) -> Result<(DiskStore, Vec<Pair>), UnusableStore> {
    let files = StoreFiles::at(path);
    files.claim_log().map_err(UnusableStore::at(path))?;
    let opened = catch_damage(|| {
        files.check_old_store()?;
        Store::open(files, Uuid::new_v4().as_u128(), log_bytes)
    });
    let (store, pairs) = opened.map_err(UnusableStore::at(path))?;
    if store.has_ignored_record() {
        warn!(store = %path.display(), "{IGNORED_RECORD}");
    }
    Ok((store, pairs))
}

/// The free bytes on the disk of a store, or zero if they are not known.
#[cfg(unix)]
pub(super) fn free_space(path: &Path) -> u64 {
    rustix::fs::statvfs(path).map_or(0, |disk| disk.f_bfree.saturating_mul(disk.f_frsize))
}

/// Free disk space is measured only on Unix.
#[cfg(not(unix))]
pub(super) fn free_space(_: &Path) -> u64 {
    0
}

/// Reads an existing store, which a server may have open.
pub(crate) fn read(path: &Path) -> Result<Snapshot, UnusableStore> {
    let files = StoreFiles::at(path);
    let read = catch_damage(|| {
        files.check_old_store()?;
        snapshot(&files)
    });
    read.map_err(UnusableStore::at(path))
}

/// Runs `work`, and turns a panic into [`StoreError::Damaged`], because redb can panic on a damaged file.
fn catch_damage<T>(work: impl FnOnce() -> Result<T, StoreError>) -> Result<T, StoreError> {
    let unreadable = |_| Err(redb::Error::Corrupted("a page can't be read".to_owned()).into());
    catch_unwind(AssertUnwindSafe(work)).unwrap_or_else(unreadable)
}

/// All files that the store at `path` may have.
pub(crate) fn store_paths(path: &Path) -> [PathBuf; 4] {
    let files = StoreFiles::at(path);
    let at_link = with_ending(path, ".log");
    let at_target = with_ending(&files.database, ".log");
    [files.path(Part::Database), files.path(Part::NewDatabase), at_link, at_target]
}

/// The files of a store. Each further file is named after the database, with a suffix.
///
/// Once the database or the log has lost its name, no file is opened for writing, created or deleted any more, because
/// the names may now belong to another store. An open database still gets its checkpoint, so it needs no log afterwards.
#[derive(Debug)]
pub(crate) struct StoreFiles {
    database: PathBuf,
    log: PathBuf,
    watched_database: WatchedFile,
    watched_log: WatchedFile,
}

impl StoreFiles {
    /// The files of the store at `path`. Symbolic links are followed, so that every path to a store uses the same log.
    fn at(path: &Path) -> Self {
        let target = |link: &PathBuf| Some(link.parent()?.join(link.read_link().ok()?));
        let database = successors(Some(path.to_owned()), target).take(LINKS).last();
        let database = database.unwrap_or_else(|| path.to_owned());
        // Earlier versions kept the log beside the link.
        let logs = [with_ending(path, ".log"), with_ending(&database, ".log")];
        let log =
            logs.into_iter().max_by_key(|log| log.metadata().and_then(|it| it.modified()).ok());
        let log = log.expect("there are two");
        // The next start follows the links again, so the name that counts is the operator's.
        let watched_database = WatchedFile::new(path.to_owned());
        Self { database, watched_database, watched_log: WatchedFile::new(log.clone()), log }
    }

    /// Fails if the database or the log has lost its name since it was opened for writing.
    pub(super) fn check_names(&self) -> Result<(), Displaced> {
        self.watched_database.check()?;
        self.watched_log.check()
    }

    fn watch(&self, part: Part) -> io::Result<()> {
        match part {
            Part::Database => self.watched_database.begin(),
            Part::NewDatabase => Ok(()),
            Part::Log => self.watched_log.begin(),
        }
    }

    /// Fails unless the store may overwrite the file with the name of its log.
    fn claim_log(&self) -> Result<(), StoreError> {
        let Ok(log) = self.log.metadata() else { return Ok(()) };
        let database = self.database.metadata().ok();
        if is_own_output(&log) {
            return Err(StoreError::ForeignLog);
        }
        if log.len() == 0 {
            // A store makes its log only after its database.
            if database.is_none() {
                return Err(StoreError::ForeignLog);
            }
            // A full disk or log rotation leaves an empty log. But a program such as `tee` may be about to write to
            // this file, so the store takes a new one. Where the folder is read-only, the file was made for the store.
            let _ = remove_file(&self.log);
            return Ok(());
        }
        if ![LOG_BYTES, LARGE_LOG_BYTES].into_iter().any(|bytes| has_log_length(log.len(), bytes)) {
            return Err(StoreError::ForeignLog);
        }
        if database.is_none_or(|database| database.len() == 0) {
            return Err(StoreError::LostDatabase);
        }
        Ok(())
    }

    /// Fails if a store of version 0.1.0 has lost its log, which such a store can't tell by itself.
    fn check_old_store(&self) -> Result<(), StoreError> {
        if may_lack_log(self) {
            return Err(StoreError::LostLog(snapshot(self)?.pairs));
        }
        Ok(())
    }

    fn path(&self, part: Part) -> PathBuf {
        match part {
            Part::Database => self.database.clone(),
            Part::NewDatabase => with_ending(&self.database, ".unfinished"),
            Part::Log => self.log.clone(),
        }
    }

    fn open_with(&self, part: Part, options: &OpenOptions) -> io::Result<Option<FileBackend>> {
        match options.open(self.path(part)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            file => backend(file?).map(Some),
        }
    }
}

fn with_ending(path: &Path, ending: &str) -> PathBuf {
    let mut path = path.as_os_str().to_owned();
    path.push(ending);
    path.into()
}

impl Files for StoreFiles {
    type File = FileBackend;

    fn open(&self, part: Part) -> io::Result<Option<FileBackend>> {
        self.check_names().map_err(io::Error::other)?;
        let file = self.open_with(part, OpenOptions::new().read(true).write(true))?;
        if file.is_some() {
            self.watch(part)?;
        }
        Ok(file)
    }

    fn open_to_read(&self, part: Part) -> io::Result<Option<FileBackend>> {
        self.open_with(part, OpenOptions::new().read(true))
    }

    fn create(&self, part: Part) -> io::Result<FileBackend> {
        self.check_names().map_err(io::Error::other)?;
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false);
        let file = options.open(self.path(part))?;
        self.watch(part)?;
        backend(file)
    }

    fn remove(&self, part: Part) -> io::Result<()> {
        self.check_names().map_err(io::Error::other)?;
        remove_file(self.path(part))
    }

    fn install_database(&self) -> io::Result<()> {
        rename(self.path(Part::NewDatabase), self.path(Part::Database))?;
        self.watch(Part::Database)
    }

    fn sync_names(&self) -> io::Result<()> {
        whole_file::sync_name(&self.database)
    }
}

/// Whether the standard output or the standard error of this process goes to `file`.
#[cfg(unix)]
fn is_own_output(file: &Metadata) -> bool {
    use std::os::fd::{AsFd, BorrowedFd};
    use std::os::unix::fs::MetadataExt;
    let goes_there = |output: BorrowedFd<'_>| {
        let output = output.try_clone_to_owned().and_then(|it| File::from(it).metadata());
        output.is_ok_and(|output| output.dev() == file.dev() && output.ino() == file.ino())
    };
    goes_there(io::stdout().as_fd()) || goes_there(io::stderr().as_fd())
}

/// Only Unix tells which file an output goes to.
#[cfg(not(unix))]
fn is_own_output(_: &Metadata) -> bool {
    false
}

fn backend(file: File) -> io::Result<FileBackend> {
    FileBackend::new(file).map_err(io::Error::other)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_store_is_read_while_it_is_open_and_leaves_one_file() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let path = folder.path().join("store");
        assert!(matches!(read(&path).map_err(|error| error.source), Err(StoreError::Missing)));
        let (mut store, pairs) = open(&path, LOG_BYTES).expect("a new store");
        assert_eq!(pairs, []);
        store.commit(vec![(vec![1], Some(vec![1])), (vec![2], Some(vec![1]))]).expect("space");
        store.commit(vec![(vec![1], None), (vec![3], Some(vec![2]))]).expect("space");
        let expected = [(vec![2], vec![1]), (vec![3], vec![2])];
        assert_eq!(read(&path).expect("it can be read while it is open").pairs, expected);
        assert!(
            matches!(open(&path, LOG_BYTES).map(drop), Err(error) if matches!(error.source, StoreError::Locked))
        );
        drop(store);
        let files = folder.path().read_dir().expect("it exists").count();
        assert_eq!(files, 1);
        assert_eq!(read(&path).expect("it is whole without its log").pairs, expected);
    }

    #[cfg(unix)]
    #[test]
    fn a_link_means_the_store_that_it_leads_to() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let path = |name| folder.path().join(name);
        std::os::unix::fs::symlink("store", path("link")).expect("it is writable");
        let (mut store, _) = open(&path("link"), LOG_BYTES).expect("a new store");
        store.commit(vec![(vec![1], Some(vec![2]))]).expect("space");
        let expected = [(vec![1], vec![2])];
        for name in ["link", "store"] {
            assert_eq!(read(&path(name)).expect("it is whole").pairs, expected, "{name}");
        }
        rename(path("store.log"), path("link.log")).expect("it is writable");
        assert_eq!(read(&path("link")).expect("a log beside the link is found").pairs, expected);
    }
}
