//! The store of a node of the world counter: rows of a key and a value, in a
//! [redb](https://docs.rs/redb) database with a log beside it.
//!
//! A commit is durable when [`Store::commit`] returns. A crash at any moment leaves either all of it or nothing.
//! A commit goes to the log first, which takes one write and one sync. In redb it would take several pages, two
//! syncs and several times the CPU time. A *checkpoint* moves the logged rows into the database. It happens
//! when the log is full, when the store's owner asks for it, after an error, and when the store is closed. The
//! database records whether it needs its log, so a lost log is reported as an error.
//!
//! The store does its I/O through [`Files`]. The server implements that trait with real files. Tests and the simulation
//! use [`Disk`], which can lose power between any two steps:
//!
//! ```
//! use world_counter::store::{Disk, LOG_BYTES, Store};
//!
//! let disk = Disk::default();
//! let (mut store, rows) = Store::open(disk.clone(), 1, LOG_BYTES)?;
//! assert_eq!(rows, []);
//! store.commit(vec![(b"key".to_vec(), Some(b"value".to_vec()))])?;
//!
//! // The power fails, and nothing remains that was not synced.
//! disk.cut_power_after(0);
//! drop(store);
//! disk.restart(&mut |_| 0);
//!
//! let (_, rows) = Store::open(disk, 2, LOG_BYTES)?;
//! assert_eq!(rows, [(b"key".to_vec(), b"value".to_vec())]);
//! # Ok::<(), world_counter::store::StoreError>(())
//! ```

mod content;
mod disk;
mod error;
mod files;
mod log;
mod pair;
mod snapshot;
mod writer;

pub use disk::{Disk, DiskFile, Trouble};
pub use error::StoreError;
pub use files::{Files, Part};
pub use log::{LOG_BYTES, check_damaged_log, has_log_length};
pub use pair::Pair;
pub use snapshot::{Snapshot, may_lack_log, snapshot};
pub use writer::Store;
