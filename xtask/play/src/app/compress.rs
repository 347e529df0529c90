//! Compresses what a browser downloads, once and at the highest quality, so that the server only
//! has to send it.

use std::{
    ffi::OsString,
    io::Write,
    path::{Path, PathBuf},
};

use anyhow::Result;
use brotli::enc::BrotliEncoderParams;
use flate2::{Compression, write::GzEncoder};
use fs_err as fs;

use crate::files::{files_below, has_extension};

/// The extensions of files that shrink; pictures are compressed already.
const COMPRESSIBLE: [&str; 8] = ["css", "html", "js", "json", "svg", "txt", "wasm", "webmanifest"];

/// Writes `<file>.gz` beside each file below `folder`, and also `<file>.br` if `with_brotli` is set. A copy that is not
/// smaller than its file is skipped. Brotli takes a hundred times as long as gzip.
///
/// # Errors
/// A file can't be read or written.
pub fn compress_below(folder: &Path, with_brotli: bool) -> Result<()> {
    for file in files_below(folder)? {
        if !has_extension(&file, &COMPRESSIBLE) {
            continue;
        }
        let bytes = fs::read(&file)?;
        let mut copies = Vec::new();
        if with_brotli {
            copies.push(("br", brotli(&bytes)?));
        }
        copies.push(("gz", gzip(&bytes)?));
        for (extension, compressed) in copies {
            if compressed.len() < bytes.len() {
                fs::write(with_extension_added(&file, extension), compressed)?;
            }
        }
    }
    Ok(())
}

/// `file` with one more extension.
pub fn with_extension_added(file: &Path, extension: &str) -> PathBuf {
    let mut name = OsString::from(file);
    name.push(".");
    name.push(extension);
    name.into()
}

/// Compresses at the highest quality, which is the encoder's default.
fn brotli(mut bytes: &[u8]) -> Result<Vec<u8>> {
    let mut compressed = Vec::new();
    brotli::BrotliCompress(&mut bytes, &mut compressed, &BrotliEncoderParams::default())?;
    Ok(compressed)
}

/// Writes no time stamp, so that equal input gives equal output.
fn gzip(bytes: &[u8]) -> Result<Vec<u8>> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(bytes)?;
    Ok(encoder.finish()?)
}

#[cfg(test)]
mod tests {
    use std::io::Read as _;

    use super::*;

    #[test]
    fn both_formats_decompress_to_the_original() {
        let page = "<p>seesaw</p>".repeat(100);
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("index.html"), &page).unwrap();
        compress_below(folder.path(), true).unwrap();

        let mut read = Vec::new();
        let br = fs::read(folder.path().join("index.html.br")).unwrap();
        brotli::BrotliDecompress(&mut &br[..], &mut read).unwrap();
        assert_eq!(read, page.as_bytes());

        let mut read = String::new();
        let gz = fs::read(folder.path().join("index.html.gz")).unwrap();
        flate2::read::GzDecoder::new(&gz[..]).read_to_string(&mut read).unwrap();
        assert_eq!(read, page);
    }

    #[test]
    fn a_file_that_would_not_shrink_gets_no_copies() {
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("tiny.txt"), "x").unwrap();
        fs::write(folder.path().join("picture.png"), "x".repeat(1_000)).unwrap();
        compress_below(folder.path(), true).unwrap();
        assert_eq!(files_below(folder.path()).unwrap().len(), 2);
    }
}
