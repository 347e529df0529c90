//! Compresses those files of a folder that have no compressed copy beside them, as after `trunk build`.

use std::fs::File;
use std::io::{self, Read};
use std::sync::Arc;
use std::time::Duration;

use axum::body::Bytes;
use brotli::enc::BrotliEncoderParams;
use flate2::Compression;
use flate2::read::GzEncoder;
use tokio::time::timeout;

use crate::site::assets::Asset;
use crate::site::encoding::Encoding;
use crate::site::folder::DiskFile;
use crate::site::memo::{Memo, Promise};

/// The longest file that gets a copy in gzip, in bytes. The WebAssembly of a development build fits.
const GZIP_BYTES: u64 = 64 << 20;

/// The maximum size of a file that gets a brotli copy, in bytes. Compressing such a file takes about ten seconds.
const BROTLI_BYTES: u64 = 4 << 20;

/// The memory for the copies in gzip, and for those in brotli, in bytes. Further files are sent as they are.
const ALL_BYTES: [usize; 2] = [32 << 20, 16 << 20];

/// The best quality would take minutes in a development build of the server.
const BROTLI_QUALITY: i32 = if cfg!(debug_assertions) { 5 } else { 11 };

/// How long a request waits for a copy. It then gets the file as it is.
const COMPRESSION_TIMEOUT: Duration = Duration::from_secs(5);

/// A compressed copy, or `None` if the copy would be no smaller than the file or would not fit into the cache.
type Smaller = Option<Asset>;

/// The copies in both encodings. Each has its own queue, because brotli takes a hundred times as long as gzip.
#[derive(Debug)]
pub(crate) struct Copies {
    gzip: Arc<Memo<Smaller>>,
    brotli: Arc<Memo<Smaller>>,
}

impl Default for Copies {
    fn default() -> Self {
        let [gzip, brotli] = ALL_BYTES.map(Memo::new);
        Self { gzip, brotli }
    }
}

impl Copies {
    /// Returns the most preferred copy that is ready. If none is ready, waits for the copy that is fastest to make.
    /// `None` means that the file should be sent uncompressed.
    pub(crate) async fn best(
        &self,
        file: &DiskFile,
        preferred: &[Encoding],
    ) -> Option<(Encoding, Asset)> {
        let promise = |encoding: &Encoding| Some((*encoding, self.promise(file, *encoding)?));
        let promises: Vec<_> = preferred.iter().filter_map(promise).collect();
        let ready = promises.iter().find_map(|(encoding, it)| Some((*encoding, it.peek()??)));
        if ready.is_some() {
            return ready;
        }
        let (encoding, soonest) = promises.into_iter().max_by_key(|it| it.0 == Encoding::Gzip)?;
        // A read error is ignored here, because sending the uncompressed file will report it.
        Some((encoding, timeout(COMPRESSION_TIMEOUT, soonest.wait()).await.ok()?.ok()??))
    }

    fn promise(&self, file: &DiskFile, encoding: Encoding) -> Option<Promise<Smaller>> {
        let (memo, compress): (_, fn(File, usize) -> _) = match encoding {
            Encoding::Gzip if file.length() <= GZIP_BYTES => (&self.gzip, gzip),
            Encoding::Brotli if file.length() <= BROTLI_BYTES => (&self.brotli, brotli),
            _ => return None,
        };
        let path = file.path();
        let length = usize::try_from(file.length()).ok()?;
        Some(memo.value(file, 0, move |space| {
            let space = space.min(length);
            if space == 0 {
                return Ok((None, 0));
            }
            let copy: Vec<u8> = compress(File::open(path)?, space)?;
            let length = copy.len();
            let cached = || (Some(Bytes::from(copy.into_boxed_slice()).into()), length);
            Ok(if length < space { cached() } else { (None, 0) })
        }))
    }
}

/// Compresses a file, and gives up once the copy has `space` bytes.
fn gzip(file: File, space: usize) -> io::Result<Vec<u8>> {
    let mut copy = Vec::new();
    let encoder = GzEncoder::new(file.take(GZIP_BYTES), Compression::default());
    encoder.take(space as u64).read_to_end(&mut copy)?;
    Ok(copy)
}

/// Compresses a file. The space limit is ignored, because only small files get a brotli copy.
fn brotli(file: File, _space: usize) -> io::Result<Vec<u8>> {
    let parameters = BrotliEncoderParams { quality: BROTLI_QUALITY, ..Default::default() };
    let mut copy = Vec::new();
    brotli::BrotliCompress(&mut file.take(BROTLI_BYTES), &mut copy, &parameters)?;
    Ok(copy)
}
