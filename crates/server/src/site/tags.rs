//! The entity tags of the site's files. A tag is a hash of the content, so all nodes give equal files the same tag.

use std::io::{self, BufRead, BufReader};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use sha2::{Digest, Sha256};
use tokio::time::timeout;

use crate::site::assets::File;
use crate::site::memo::Memo;

/// For a file of up to this many bytes, a request always waits for the hash, which takes some milliseconds.
const SHORT_BYTES: u64 = 8 << 20;

/// How long a request waits for the hash of a larger file. After that, the response has the file's date but no ETag.
const HASH_TIMEOUT: Duration = Duration::from_secs(2);

/// The memory for the hashes of short files, and for those of long files: enough for 65,536 files each.
const ALL_BYTES: usize = 64 << 20;

/// The hashes of a folder's files. Large files have their own queue, so that hashing a video does not delay a page.
#[derive(Debug)]
pub(crate) struct Tags {
    short: Arc<Memo<[u8; 32]>>,
    long: Arc<Memo<[u8; 32]>>,
}

impl Default for Tags {
    fn default() -> Self {
        Self { short: Memo::new(ALL_BYTES), long: Memo::new(ALL_BYTES) }
    }
}

impl Tags {
    /// A file's tag; `None` while a long file is still being hashed.
    pub(crate) async fn of(&self, file: &File) -> io::Result<Option<String>> {
        let hash = match file {
            File::Memory(asset) => Some(asset.sha256),
            File::Disk(file) => {
                let path = file.path();
                let make = move |_| Ok((sha256(&path)?, 0));
                if file.length() <= SHORT_BYTES {
                    Some(self.short.value(file, 0, make).wait().await?)
                } else {
                    timeout(HASH_TIMEOUT, self.long.value(file, 0, make).wait())
                        .await
                        .ok()
                        .transpose()?
                }
            }
        };
        Ok(hash.map(|hash| format!("\"{}\"", hex::encode(&hash[..16]))))
    }
}

fn sha256(path: &Path) -> io::Result<[u8; 32]> {
    let mut file = BufReader::with_capacity(64 << 10, std::fs::File::open(path)?);
    let mut hash = Sha256::new();
    while !file.fill_buf()?.is_empty() {
        hash.update(file.buffer());
        file.consume(file.buffer().len());
    }
    Ok(hash.finalize().into())
}
