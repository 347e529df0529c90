//! A storage backend for redb that reads a file, but keeps all writes in memory. It lets redb check a file without
//! modifying it, although redb verifies checksums only in a writable database.

use std::fs::File;
use std::io::{self, ErrorKind, Read, Seek, SeekFrom};
use std::ops::Bound;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};

use redb::StorageBackend;
use redb::backends::FileBackend;

use crate::kept::progress::Progress;

/// The length of a database's first page. It names the newest commit, and is the only page that a server overwrites
/// while a reader needs it.
const HEADER_BYTES: usize = 4_096;

#[derive(Debug)]
pub(super) struct Overlay {
    content: Mutex<Content>,
    reads: Weak<Progress>,
}

#[derive(Debug)]
struct Content {
    file: File,
    length: u64,
    /// Each write with its offset, the oldest first. Opening and closing a database writes a few pages.
    writes: Vec<(u64, Vec<u8>)>,
}

impl Overlay {
    /// Opens a view of the file as of the commit in `header`. Each read is reported to `reads`, until the caller drops
    /// that `Arc`.
    pub(super) fn open(path: &Path, header: Header, reads: &Arc<Progress>) -> io::Result<Self> {
        let file = File::open(path)?;
        let content =
            Mutex::new(Content { file, length: header.length, writes: vec![(0, header.page)] });
        Ok(Self { content, reads: Arc::downgrade(reads) })
    }

    fn content(&self) -> MutexGuard<'_, Content> {
        self.content.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl StorageBackend for Overlay {
    fn len(&self) -> io::Result<u64> {
        Ok(self.content().length)
    }

    fn read(&self, offset: u64, out: &mut [u8]) -> io::Result<()> {
        let Content { file, length, writes } = &mut *self.content();
        if offset.saturating_add(out.len() as u64) > *length {
            return Err(ErrorKind::UnexpectedEof.into());
        }
        let distance =
            |to: u64, from| usize::try_from(to.saturating_sub(from)).unwrap_or(usize::MAX);
        // Don't read the header from the file, which Windows refuses during a commit. `writes` has a copy of it.
        let skipped = distance(HEADER_BYTES as u64, offset).min(out.len());
        file.seek(SeekFrom::Start(offset + skipped as u64))?;
        file.chain(io::repeat(0)).read_exact(&mut out[skipped..])?;
        for (at, written) in writes {
            let to = out.get_mut(distance(*at, offset)..);
            let from = written.get(distance(offset, *at)..);
            if let Some((to, from)) = to.zip(from) {
                let common = to.len().min(from.len());
                to[..common].copy_from_slice(&from[..common]);
            }
        }
        if let Some(progress) = self.reads.upgrade() {
            progress.add(out.len());
        }
        Ok(())
    }

    fn set_len(&self, length: u64) -> io::Result<()> {
        self.content().length = length;
        Ok(())
    }

    fn sync_data(&self) -> io::Result<()> {
        Ok(())
    }

    fn write(&self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.content().writes.push((offset, bytes.to_vec()));
        Ok(())
    }
}

/// The first page of a database, which changes with each commit, and the length of the file at that moment.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Header {
    page: Vec<u8>,
    length: u64,
}

impl Header {
    pub(super) fn read(path: &Path) -> Result<Self, redb::DatabaseError> {
        let file = FileBackend::new(File::open(path)?)?;
        let mut page = vec![0; HEADER_BYTES];
        // redb locks the header's bytes while it writes them.
        file.lock_shared_range(Bound::Included(0), Bound::Excluded(HEADER_BYTES as u64))?;
        let length = file.read(0, &mut page).and_then(|()| file.len());
        file.close()?;
        Ok(Self { page, length: length? })
    }
}
