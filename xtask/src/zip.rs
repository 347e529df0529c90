//! Packs the app into a zip for static hosting: any file server, or the pages of a code host, with
//! any `PeerServer` for the signalling. docs/OPERATING.md tells what to do with it.

use std::{io::Write as _, path::PathBuf};

use anyhow::{Context, Result, bail, ensure};
use clap::Args;
use fs_err as fs;
use serde_json::json;
use xtask_play::{
    app,
    files::{files_below, has_extension},
    progress,
    workspace::Workspace,
};
use zip::{CompressionMethod, DateTime, ZipWriter, write::SimpleFileOptions};

/// The page, in which the address of the signalling server is.
const PAGE: &str = "index.html";

/// The element that holds the address, up to its value.
const SIGNALLING: &str = r#"name="seesaw-signalling" content=""#;

/// The file that names the ICE servers; the app fetches it beside the page.
const ICE: &str = "ice";

/// The addresses to write into the files.
#[derive(Args, Default)]
pub(crate) struct Options {
    /// The address of a `PeerServer`'s WebSocket with its key, such as
    /// `wss://peers.example/peerjs?key=peerjs` [default: beside the page]
    #[arg(long, value_name = "URL", value_parser = parse_signalling)]
    signalling: Option<String>,

    /// The site has no signalling server: the page offers only the games on one device, and says why
    #[arg(long, conflicts_with = "signalling")]
    no_signalling: bool,

    /// A STUN server, such as `stun:stun.example:3478`; may be given more than once [default: none;
    /// then only players in one network can connect]
    #[arg(long, value_name = "URL")]
    stun: Vec<String>,
}

/// Builds the app, packs it and prints where the zip is.
///
/// # Errors
/// The app can't be built, or an option has no place in the page.
pub(crate) fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    app::build(&workspace)?;
    let zip = progress::step("zip", |_| pack(&workspace, options))?;
    println!("{}", zip.display());
    Ok(())
}

/// Packs the app in `dist/`, and returns the path of the zip.
///
/// # Errors
/// There is no app, or an option has no place in the page.
pub(crate) fn pack(workspace: &Workspace, options: &Options) -> Result<PathBuf> {
    let (dist, path) = (workspace.dist(), workspace.target().join("seesaw.zip"));
    ensure!(dist.join(PAGE).is_file(), "there is no app in {}", dist.display());
    let mut zip = ZipWriter::new(fs::File::create(&path)?);
    let mut add = |name: &str, bytes: &[u8]| -> Result<()> {
        let format = SimpleFileOptions::default()
            .compression_method(CompressionMethod::Deflated)
            .last_modified_time(DateTime::default());
        zip.start_file(name, format)?;
        Ok(zip.write_all(bytes)?)
    };
    let signalling = if options.no_signalling { Some("") } else { options.signalling.as_deref() };
    // In the order of their names, so that the same files always give the same zip.
    for file in files_below(&dist)? {
        // File servers compress by themselves, or not at all.
        if has_extension(&file, &["br", "gz"]) {
            continue;
        }
        let name = file.strip_prefix(&dist)?.to_str().context("a file's name is not UTF-8")?;
        let bytes = fs::read(&file)?;
        match signalling {
            Some(address) if name == PAGE => {
                let page = with_signalling(&String::from_utf8(bytes)?, address)?;
                add(name, page.as_bytes())?;
            }
            _ => add(&name.replace('\\', "/"), &bytes)?,
        }
    }
    add(ICE, ice(&options.stun).as_bytes())?;
    zip.finish()?;
    Ok(path)
}

/// Checks the address before the app is built, which takes minutes.
fn parse_signalling(address: &str) -> Result<String> {
    if address.contains(['"', '<', '&']) || !address.contains("?key=") {
        bail!("`{address}` is not the address of a PeerServer's WebSocket with ?key=…");
    }
    Ok(address.to_owned())
}

/// The page with this address of the signalling server. An empty address means that there is no server.
fn with_signalling(page: &str, address: &str) -> Result<String> {
    let (before, rest) = page.split_once(SIGNALLING).context("the page has no place for it")?;
    let (_, after) = rest.split_once('"').context("the page has no place for it")?;
    Ok(format!("{before}{SIGNALLING}{address}\"{after}"))
}

/// The file with the ICE servers, an `RTCConfiguration`.
fn ice(stun: &[String]) -> String {
    let servers = if stun.is_empty() { json!([]) } else { json!([{ "urls": stun }]) };
    json!({ "iceServers": servers }).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_address_of_the_signalling_server_is_replaced_in_our_page() {
        let page = include_str!("../../index.html");
        let address = "wss://peers.example/peerjs?key=peerjs";
        let written = with_signalling(page, address).unwrap();
        assert!(written.contains(&format!("{SIGNALLING}{address}\"")), "{written}");
        assert_eq!(written.len() - address.len(), page.len() - "peerjs?key=peerjs".len());
        assert!(parse_signalling("wss://peers.example").is_err(), "no key");
        assert!(parse_signalling("\"><script>?key=").is_err());
    }

    #[test]
    fn the_ice_servers_are_a_configuration() {
        assert_eq!(ice(&[]), r#"{"iceServers":[]}"#);
        let stun = ["stun:a.example".to_owned()];
        assert_eq!(ice(&stun), r#"{"iceServers":[{"urls":["stun:a.example"]}]}"#);
    }
}
