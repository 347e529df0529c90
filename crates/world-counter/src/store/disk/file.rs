//! A file of the disk in memory, and which of its sectors are not durable yet.

use core::ops::{Bound, Range};
use std::collections::BTreeMap;
use std::io;

use redb::{BackendError, StorageBackend};

use super::{Disk, FileId, Need, State};

/// The bytes that a disk writes at once, usually whole.
const SECTOR_BYTES: usize = 512;

type Sector = [u8; SECTOR_BYTES];

/// The bytes of a file, as programs read them.
#[derive(Clone, Debug, Default)]
pub(super) struct Contents {
    bytes: Vec<u8>,
    /// The sectors that have changed since the last sync, each with its previous contents since that sync, oldest
    /// first.
    changed: BTreeMap<usize, Vec<Sector>>,
    /// The lengths that the file had since the last sync, without the present one.
    lengths: Vec<usize>,
}

impl Contents {
    fn set_len(&mut self, length: usize) {
        self.note(length.min(self.bytes.len())..self.bytes.len());
        self.lengths.push(self.bytes.len());
        self.bytes.resize(length, 0);
    }

    fn write(&mut self, offset: usize, data: &[u8]) {
        let end = offset + data.len();
        if end > self.bytes.len() {
            self.set_len(end);
        }
        self.note(offset..end);
        self.bytes[offset..end].copy_from_slice(data);
    }

    fn sync(&mut self) {
        self.changed.clear();
        self.lengths.clear();
    }

    /// Saves the current content of the sectors in `range`. Call this before changing them.
    fn note(&mut self, range: Range<usize>) {
        for sector in range.start / SECTOR_BYTES..range.end.div_ceil(SECTOR_BYTES) {
            let content = self.sector(sector);
            self.changed.entry(sector).or_default().push(content);
        }
    }

    /// The content of a sector, padded with zeros beyond the end of the file.
    fn sector(&self, number: usize) -> Sector {
        let mut sector = [0; SECTOR_BYTES];
        let bytes = self.bytes.get(number * SECTOR_BYTES..).unwrap_or_default();
        let length = bytes.len().min(SECTOR_BYTES);
        sector[..length].copy_from_slice(&bytes[..length]);
        sector
    }

    /// Simulates a power failure. `choose` decides which of the changes since the last sync survive.
    pub(super) fn lose_power(&mut self, choose: &mut dyn FnMut(u64) -> u64) {
        // Make the two common outcomes likely: with 0 no change survives, and with 1 all changes do.
        let fate = choose(4);
        if fate != 1 {
            let mut choose = |count: usize| match fate {
                0 => 0,
                _ => usize::try_from(choose(count as u64)).expect("it is less than `count`"),
            };
            let length = pick(&self.lengths, self.bytes.len(), &mut choose);
            for (number, versions) in core::mem::take(&mut self.changed) {
                let sector = tear(&versions, self.sector(number), &mut choose);
                let start = number * SECTOR_BYTES;
                let end = start + SECTOR_BYTES;
                self.bytes.resize(self.bytes.len().max(end), 0);
                self.bytes[start..end].copy_from_slice(&sector);
            }
            self.bytes.resize(length, 0);
        }
        self.sync();
    }
}

/// Chooses one of the `former` values or the `present` value. A choice of zero gives the oldest.
fn pick<T: Copy>(former: &[T], present: T, choose: &mut dyn FnMut(usize) -> usize) -> T {
    former.get(choose(former.len() + 1)).copied().unwrap_or(present)
}

/// The content of a sector after the power has failed: one version, or the beginning of one and the end
/// of another.
fn tear(former: &[Sector], present: Sector, choose: &mut dyn FnMut(usize) -> usize) -> Sector {
    let mut sector = pick(former, present, choose);
    if choose(4) == 1 {
        let beginning = ..choose(SECTOR_BYTES);
        sector[beginning].copy_from_slice(&pick(former, present, choose)[beginning]);
    }
    sector
}

/// An open file of a [`Disk`].
#[derive(Debug)]
pub struct DiskFile {
    pub(super) disk: Disk,
    pub(super) file: FileId,
    /// The disk's `life` (its number of restarts) when the file was opened.
    pub(super) life: u64,
}

impl DiskFile {
    fn with<T>(&self, act: impl FnOnce(&mut State) -> io::Result<T>) -> io::Result<T> {
        let mut state = self.disk.state();
        state.check_power()?;
        if state.life != self.life {
            return Err(io::Error::other("the file was opened before the power failed"));
        }
        act(&mut state)
    }

    /// Takes a step that changes the contents up to offset `end`. The change is applied even if the step fails, unless
    /// the disk is full.
    fn change(&self, end: usize, change: impl FnOnce(&mut Contents)) -> io::Result<()> {
        self.with(|state| {
            let is_longer = end > state.contents(self.file)?.bytes.len();
            let taken = state.step(if is_longer { Need::More } else { Need::InPlace });
            let is_full =
                taken.as_ref().is_err_and(|error| error.kind() == io::ErrorKind::StorageFull);
            if !is_full {
                change(state.contents(self.file)?);
            }
            taken
        })
    }
}

impl State {
    fn contents(&mut self, file: FileId) -> io::Result<&mut Contents> {
        self.files.get_mut(&file).ok_or_else(|| io::ErrorKind::NotFound.into())
    }
}

fn index(offset: u64) -> io::Result<usize> {
    usize::try_from(offset).map_err(io::Error::other)
}

impl StorageBackend for DiskFile {
    fn len(&self) -> io::Result<u64> {
        self.with(|state| Ok(state.contents(self.file)?.bytes.len() as u64))
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let start = index(offset)?;
        self.with(|state| {
            let bytes = state.contents(self.file)?.bytes.get(start..start + out.len());
            out.copy_from_slice(bytes.ok_or(io::ErrorKind::UnexpectedEof)?);
            Ok(())
        })
    }

    fn set_len(&self, length: u64) -> io::Result<()> {
        let length = index(length)?;
        self.change(length, |contents| contents.set_len(length))
    }

    fn sync_data(&self) -> io::Result<()> {
        self.with(|state| {
            state.step(Need::Nothing)?;
            state.contents(self.file)?.sync();
            Ok(())
        })
    }

    fn write(&self, offset: u64, data: &[u8]) -> io::Result<()> {
        let start = index(offset)?;
        self.change(start + data.len(), |contents| contents.write(start, data))
    }

    // Only one store uses a disk, so locking always succeeds.

    fn try_lock_range(&self, _: Bound<u64>, _: Bound<u64>) -> Result<bool, BackendError> {
        Ok(true)
    }

    fn try_lock_shared_range(&self, _: Bound<u64>, _: Bound<u64>) -> Result<bool, BackendError> {
        Ok(true)
    }

    fn lock_range(&self, _: Bound<u64>, _: Bound<u64>) -> Result<(), BackendError> {
        Ok(())
    }

    fn lock_shared_range(&self, _: Bound<u64>, _: Bound<u64>) -> Result<(), BackendError> {
        Ok(())
    }

    fn unlock_range(&self, _: Bound<u64>, _: Bound<u64>) -> Result<(), BackendError> {
        Ok(())
    }

    fn query_lock_range(&self, _: Bound<u64>, _: Bound<u64>) -> Result<bool, BackendError> {
        Ok(false)
    }
}
