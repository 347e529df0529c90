//! The soak test's downloads.

use std::collections::BTreeSet;
use std::fs;

use anyhow::{Result, ensure};
use harness::http::Response;

use super::target::Target;

/// Visitors use these in turn. The packaged server must decompress the WebAssembly for the last one.
const ENCODINGS: [&str; 3] = ["br", "gzip", "identity"];

const LARGE_FILE: &str = "film.mp4";
const LARGE_FILE_BYTES: usize = 20_000_000;

/// Downloads the game's page, and the scripts, styles and WebAssembly that it names.
pub(super) async fn game(target: &Target, visitor: u32) -> Result<()> {
    let page = target.send(visitor, target.request("GET", "/"), b"").await?;
    let is_file = |word: &&str| [".js", ".css", ".wasm"].iter().any(|end| word.ends_with(end));
    let files: BTreeSet<_> = page.text().split(['"', '\'', ' ']).filter(is_file).collect();
    ensure!(files.iter().any(|file| file.ends_with(".wasm")), "the page names no WebAssembly");

    let encoding = ENCODINGS[visitor as usize % ENCODINGS.len()];
    for file in files {
        let path = format!("/{}", file.trim_start_matches(['.', '/']));
        let request = target.request("GET", &path).header("Accept-Encoding", encoding);
        target.send(visitor, request, b"").await?;
    }
    Ok(())
}

pub(super) fn write_large_file(target: &Target) -> Result<()> {
    Ok(fs::write(target.site.join(LARGE_FILE), vec![7; LARGE_FILE_BYTES])?)
}

/// Cancels one download of the large file, and completes another.
pub(super) async fn large_file(target: &Target, visitor: u32) -> Result<()> {
    let request = || target.request("GET", &format!("/{LARGE_FILE}"));
    let mut cancelled = target.connect_tcp(visitor).await?;
    request().send(&mut cancelled, b"").await?;
    Response::read_head(&mut cancelled).await?;
    drop(cancelled);

    let length = target.send(visitor, request(), b"").await?.body.len();
    ensure!(length == LARGE_FILE_BYTES, "the download has {length} bytes");
    Ok(())
}
