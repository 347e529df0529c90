//! A disk in memory for tests and simulations. Its power can fail between any two steps of a store, and
//! it forgets or tears what was not synced.

mod file;

use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use self::file::Contents;
pub use self::file::DiskFile;
use super::files::{Files, Part};

/// The number of a file. A new file gets a new number, even if it reuses a name.
type FileId = u64;

/// A disk that has the files of one store. Clones are the same disk.
#[derive(Clone, Debug, Default)]
pub struct Disk(Arc<Mutex<State>>);

/// A fault of a disk that has power.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Trouble {
    /// Nothing.
    #[default]
    None,
    /// There is no space. Whatever is written fails, and has no effect.
    Full,
    /// There is no more space. The files can be overwritten in place, as on most file systems.
    FullInPlace,
    /// One in this many steps fails. What it should have written may be on the disk or not.
    Errors(u64),
}

#[derive(Clone, Debug, Default)]
struct State {
    files: BTreeMap<FileId, Contents>,
    names: BTreeMap<Part, FileId>,
    /// The value of `names` at the last sync.
    synced_names: BTreeMap<Part, FileId>,
    /// The number of the next file.
    next: FileId,
    trouble: Trouble,
    /// How many steps were taken: all changes of files and names, and all syncs.
    steps: u64,
    /// After how many steps the power fails.
    last_step: Option<u64>,
    /// Rises with each restart. Files that were opened before can't be used any more.
    life: u64,
}

impl Disk {
    /// Makes the power fail after `steps` further steps: changes of files and names, and syncs. From then
    /// on everything fails.
    pub fn cut_power_after(&self, steps: u64) {
        let mut state = self.state();
        state.last_step = Some(state.steps + steps);
    }

    /// Switches the power on again, and closes all files. Each unsynced sector keeps its old content, its new content
    /// or a mixture, and each unsynced name may or may not exist. `choose(n)` makes these decisions by returning a
    /// number below `n`. If it always returns zero, everything unsynced is lost.
    pub fn restart(&self, choose: &mut dyn FnMut(u64) -> u64) {
        let mut state = self.state();
        for part in [Part::Database, Part::NewDatabase, Part::Log] {
            let old = state.synced_names.get(&part).copied();
            let new = state.names.get(&part).copied();
            let kept = if old == new || choose(2) == 0 { old } else { new };
            match kept {
                Some(file) => state.names.insert(part, file),
                None => state.names.remove(&part),
            };
        }
        let State { files, names, synced_names, .. } = &mut *state;
        synced_names.clone_from(names);
        files.retain(|file, _| names.values().any(|named| named == file));
        for file in files.values_mut() {
            file.lose_power(choose);
        }
        state.last_step = None;
        state.life += 1;
    }

    /// Changes what is wrong with the disk.
    pub fn set_trouble(&self, trouble: Trouble) {
        self.state().trouble = trouble;
    }

    /// The present fault of the disk.
    #[must_use]
    pub fn trouble(&self) -> Trouble {
        self.state().trouble
    }

    /// How many steps were taken.
    #[must_use]
    pub fn steps(&self) -> u64 {
        self.state().steps
    }

    /// Another disk with everything that this one has synced.
    #[must_use]
    pub fn synced_copy(&self) -> Self {
        let copy = Self(Arc::new(Mutex::new(self.state().clone())));
        copy.set_trouble(Trouble::None);
        copy.restart(&mut |_| 0);
        copy
    }

    /// Locks the state. Poisoning is ignored, because nothing panics while the lock is held.
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn file(&self, file: FileId, life: u64) -> DiskFile {
        DiskFile { disk: self.clone(), file, life }
    }
}

impl Files for Disk {
    type File = DiskFile;

    fn open(&self, part: Part) -> io::Result<Option<DiskFile>> {
        let state = self.state();
        state.check_power()?;
        Ok(state.names.get(&part).map(|file| self.file(*file, state.life)))
    }

    fn create(&self, part: Part) -> io::Result<DiskFile> {
        if let Some(file) = self.open(part)? {
            return Ok(file);
        }
        let mut state = self.state();
        state.step(Need::More)?;
        let file = state.next;
        state.next += 1;
        state.files.insert(file, Contents::default());
        state.names.insert(part, file);
        Ok(self.file(file, state.life))
    }

    fn remove(&self, part: Part) -> io::Result<()> {
        let mut state = self.state();
        state.step(Need::Nothing)?;
        state.names.remove(&part).map(drop).ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn install_database(&self) -> io::Result<()> {
        let mut state = self.state();
        state.step(Need::Nothing)?;
        let file = state.names.remove(&Part::NewDatabase).ok_or(io::ErrorKind::NotFound)?;
        state.names.insert(Part::Database, file);
        Ok(())
    }

    fn sync_names(&self) -> io::Result<()> {
        let mut state = self.state();
        state.step(Need::Nothing)?;
        state.synced_names = state.names.clone();
        Ok(())
    }
}

/// The disk space that a step needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    Nothing,
    /// Only the space that the file already occupies.
    InPlace,
    More,
}

impl State {
    fn check_power(&self) -> io::Result<()> {
        match self.last_step {
            Some(last) if self.steps >= last => Err(io::Error::other("the power has failed")),
            _ => Ok(()),
        }
    }

    /// Takes a step, unless it fails.
    fn step(&mut self, need: Need) -> io::Result<()> {
        self.check_power()?;
        self.steps += 1;
        match self.trouble {
            Trouble::Full if need > Need::Nothing => Err(io::ErrorKind::StorageFull.into()),
            Trouble::FullInPlace if need > Need::InPlace => Err(io::ErrorKind::StorageFull.into()),
            Trouble::Errors(every) if self.steps.is_multiple_of(every) => {
                Err(io::Error::other("the disk has failed"))
            }
            _ => Ok(()),
        }
    }
}
