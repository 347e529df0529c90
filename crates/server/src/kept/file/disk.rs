//! Estimates the disk space that is left for rooms, and decides whether the disk counts as full. The file does not
//! shrink when rooms are deleted, so its free pages count as space too.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// The disk space that is reserved for compactions and for the server's other files.
const SPARE_BYTES: u64 = 4 << 20;

/// A disk is full if the rooms can't grow by this many bytes.
const MIN_BYTES: u64 = 64 << 10;

/// Counting the file's pages reads all of them. If a count exceeds this duration, the next count is delayed by ten
/// times the excess, so that a large store spends most of its time on requests.
const QUICK_COUNT: Duration = Duration::from_millis(250);

/// The disk of a store's file.
pub(super) struct Disk {
    file: PathBuf,
    /// The size of the file's free pages at the last count, minus what the rooms may have used since.
    reusable_bytes: u64,
    /// Whether the file has changed since the last count.
    is_changed: bool,
    next_count: Instant,
    /// The space that was available when a change was last refused for lack of space. Cleared when the rooms grow
    /// again.
    lacking: Option<u64>,
}

impl Disk {
    pub(super) fn new(file: PathBuf) -> Self {
        Self {
            file,
            reusable_bytes: 0,
            is_changed: true,
            next_count: Instant::now(),
            lacking: None,
        }
    }

    /// By how many bytes the rooms can grow. A piece can take twice its length, because redb rounds a page up to a
    /// power of two.
    pub(super) fn space(&self) -> u64 {
        let free = usage(&self.file).map_or(u64::MAX, |usage| usage.free_bytes);
        free.saturating_add(self.reusable_bytes).saturating_sub(SPARE_BYTES) / 2
    }

    pub(super) fn is_full(&self) -> bool {
        self.space() < self.lacking.unwrap_or(0) + MIN_BYTES
    }

    /// Whether the file's pages should be counted before the rooms grow by `bytes`. Returning `true` clears
    /// `is_changed`, so the caller must then do the count.
    pub(super) fn begins_count(&mut self, bytes: u64) -> bool {
        let is_short = self.space() < bytes.max(self.lacking.unwrap_or(0)) + MIN_BYTES;
        is_short && Instant::now() >= self.next_count && std::mem::take(&mut self.is_changed)
    }

    /// Records how many bytes of the file are in use, and how long counting them took.
    pub(super) fn record_count(&mut self, used_bytes: u64, took: Duration) {
        let file_bytes = usage(&self.file).map_or(0, |usage| usage.file_bytes);
        self.reusable_bytes = file_bytes.saturating_sub(used_bytes);
        self.next_count = Instant::now() + 10 * took.saturating_sub(QUICK_COUNT);
    }

    /// Records the size of all rooms before and after a transaction.
    pub(super) fn record_sizes(&mut self, before: u64, after: u64) {
        self.is_changed |= before != after;
        if after > before {
            self.reusable_bytes = self.reusable_bytes.saturating_sub(2 * (after - before));
            self.lacking = None;
        }
    }

    /// Records whether a change has just been refused for lack of space.
    pub(super) fn set_lacking(&mut self, is_lacking: bool) {
        self.lacking = is_lacking.then(|| self.space());
    }
}

struct Usage {
    free_bytes: u64,
    /// The disk space that the file occupies. The file is sparse, so this is less than its length.
    file_bytes: u64,
}

/// The disk's free space and the file's size on disk, or `None` if the system does not report them.
#[cfg(unix)]
fn usage(file: &Path) -> Option<Usage> {
    use std::os::unix::fs::MetadataExt;
    // Some network and user-space file systems report no size at all.
    let disk = rustix::fs::statvfs(file).ok().filter(|disk| disk.f_blocks > 0)?;
    let free_bytes = disk.f_bavail.saturating_mul(disk.f_frsize);
    Some(Usage { free_bytes, file_bytes: file.metadata().ok()?.blocks() * 512 })
}

#[cfg(not(unix))]
fn usage(_: &Path) -> Option<Usage> {
    None
}
