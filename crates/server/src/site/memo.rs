//! Caches values that are computed from a folder's files, so that the work is done once for each version of a file.
//!
//! A value is evicted only when its file has changed or is gone. So no sequence of requests can thrash the cache, and
//! slow downloads can't keep evicted values alive beyond the memory limit.

use std::collections::HashMap;
use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::sync::{Semaphore, watch};
use tokio::task::spawn_blocking;

use crate::site::folder::{DiskFile, Version};

/// The fixed charge for a slot, excluding its value, in bytes. This bounds the number of slots.
const SLOT_BYTES: usize = 1_024;

/// The minimum time between two searches for the values of files that are gone.
const SWEEP_INTERVAL: Duration = Duration::from_secs(10);

/// A file's path, and a number that distinguishes several values computed from that file.
type Key = (PathBuf, u8);

/// A cache of values computed from files. They are computed one at a time, on a thread that serves no requests.
#[derive(Debug)]
pub(crate) struct Memo<V> {
    max_bytes: usize,
    turn: Semaphore,
    state: Mutex<State<V>>,
}

#[derive(Debug)]
struct State<V> {
    slots: HashMap<Key, Slot<V>>,
    /// The sum of the slots' bytes.
    bytes: usize,
    swept: Option<Instant>,
}

#[derive(Debug)]
struct Slot<V> {
    version: Version,
    promise: Promise<V>,
    bytes: usize,
}

/// A value that may still be being computed.
#[derive(Clone, Debug)]
pub(crate) struct Promise<V>(watch::Receiver<Option<Result<V, ErrorKind>>>);

impl<V: Clone> Promise<V> {
    /// The value, if it is ready.
    pub(crate) fn peek(&self) -> Option<V> {
        self.0.borrow().clone()?.ok()
    }

    pub(crate) async fn wait(mut self) -> io::Result<V> {
        let made = self.0.wait_for(Option::is_some).await.map_err(io::Error::other)?;
        Ok(made.clone().expect("it was waited for")?)
    }
}

impl<V: Clone + Send + Sync + 'static> Memo<V> {
    pub(crate) fn new(max_bytes: usize) -> Arc<Self> {
        let state = Mutex::new(State { slots: HashMap::new(), bytes: 0, swept: None });
        Arc::new(Self { max_bytes, turn: Semaphore::new(1), state })
    }

    /// Returns the cached value for `file` and `kind`, or starts computing it with `make`.
    ///
    /// `make` gets the cache's free space in bytes, and returns the value and its size. An error, or a value that does
    /// not fit, is passed to the callers that are waiting for it, but is not cached.
    pub(crate) fn value(
        self: &Arc<Self>,
        file: &DiskFile,
        kind: u8,
        make: impl FnOnce(usize) -> io::Result<(V, usize)> + Send + 'static,
    ) -> Promise<V> {
        let key = (file.path(), kind);
        let version = file.version;
        let mut state = self.state();
        if let Some(slot) = state.slots.get(&key).filter(|slot| slot.version == version) {
            return slot.promise.clone();
        }
        let (sender, receiver) = watch::channel(None);
        state.remove(&key);
        let has_slot = state.bytes + SLOT_BYTES <= self.max_bytes;
        if has_slot {
            let slot = Slot { version, promise: Promise(receiver.clone()), bytes: SLOT_BYTES };
            state.insert(key.clone(), slot);
        }
        let memo = Arc::clone(self);
        tokio::spawn(async move {
            // Give up if the channel closes first: the value then has no slot, and no request is waiting for it.
            let _turn = tokio::select! {
                turn = memo.turn.acquire() => turn,
                () = sender.closed() => return,
            };
            let inner = Arc::clone(&memo);
            let made = spawn_blocking(move || {
                inner.sweep();
                let space = inner.max_bytes - inner.state().bytes;
                make(if has_slot { space } else { 0 })
            });
            let made = made.await.unwrap_or_else(|panic| Err(io::Error::other(panic)));
            memo.settle(key, version, made.as_ref().ok().map(|(_, bytes)| *bytes));
            sender.send_replace(Some(made.map(|(value, _)| value).map_err(|error| error.kind())));
        });
        Promise(receiver)
    }

    /// Charges the size of a value to its slot, or gives the slot up if there is no value or no space.
    fn settle(&self, key: Key, version: Version, bytes: Option<usize>) {
        let mut state = self.state();
        if state.slots.get(&key).is_some_and(|slot| slot.version == version)
            && let Some(slot) = state.remove(&key)
            && let Some(bytes) = bytes.map(|bytes| bytes + SLOT_BYTES)
            && state.bytes + bytes <= self.max_bytes
        {
            state.insert(key, Slot { bytes, ..slot });
        }
    }

    /// Evicts the values of files that have changed or are gone. They would otherwise pile up, because each build of an
    /// application has new file names.
    fn sweep(&self) {
        let mut state = self.state();
        if state.swept.is_some_and(|at| at.elapsed() < SWEEP_INTERVAL) {
            return;
        }
        state.swept = Some(Instant::now());
        let known: Vec<_> = state.slots.iter().map(|(key, it)| (key.clone(), it.version)).collect();
        drop(state);
        for (key, version) in known {
            if !key.0.metadata().is_ok_and(|file| Version::of(&file) == version) {
                self.settle(key, version, None);
            }
        }
    }

    fn state(&self) -> MutexGuard<'_, State<V>> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl<V> State<V> {
    fn insert(&mut self, key: Key, slot: Slot<V>) {
        self.bytes += slot.bytes;
        self.slots.insert(key, slot);
    }

    fn remove(&mut self, key: &Key) -> Option<Slot<V>> {
        self.slots.remove(key).inspect(|slot| self.bytes -= slot.bytes)
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[tokio::test]
    async fn a_value_is_made_once_for_each_version_while_there_is_space() {
        let folder = tempfile::tempdir().unwrap();
        let write = |name, text| fs::write(folder.path().join(name), text).unwrap();
        let memo = Memo::new(10 * SLOT_BYTES);
        let value = async |name, new: u8| {
            let file = DiskFile::find(folder.path(), name).await.unwrap().unwrap();
            memo.value(&file, 0, move |_| Ok((new, 5 * SLOT_BYTES))).wait().await.unwrap()
        };
        write("a", "old");
        assert_eq!(tokio::join!(value("a", 1), value("a", 1), value("a", 1)), (1, 1, 1));
        assert_eq!(value("a", 2).await, 1);
        write("a", "newer");
        assert_eq!(value("a", 3).await, 3);
        assert_eq!(value("a", 4).await, 3);

        write("b", "");
        assert_eq!(value("b", 5).await, 5);
        assert_eq!(value("b", 6).await, 6);
        assert_eq!(value("a", 7).await, 3);
        fs::remove_file(folder.path().join("a")).unwrap();
        memo.state().swept = None;
        assert_eq!(value("b", 8).await, 8);
        assert_eq!(value("b", 9).await, 8);
    }
}
