//! Packs the app into a zip for static hosting: any file server, or the pages of a code host, with
//! any `PeerServer` for the signalling. docs/OPERATING.md tells what to do with it.

use std::{io::Write as _, net::Ipv6Addr, num::NonZeroU16, path::PathBuf};

use anstream::println;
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
    /// `wss://peers.example/peerjs?key=peerjs` [default: beside the page; if the site has no
    /// server there, the page offers public ones]
    #[arg(long, value_name = "URL", value_parser = parse_signalling)]
    signalling: Option<String>,

    /// The site has no signalling server: the page offers only the games on one device, and says why
    #[arg(long, conflicts_with = "signalling")]
    no_signalling: bool,

    /// A STUN server, such as `stun.example:3478`; may be given more than once, or with commas
    /// [default: none; then only players in one network can connect]
    #[arg(long, value_name = "URL")]
    stun: Vec<String>,
}

/// Builds the app, packs it and prints where the zip is.
///
/// # Errors
/// The app can't be built, or an option has no place in the page.
pub(crate) fn run(options: &Options) -> Result<()> {
    for entry in entries(&options.stun).filter(|entry| stun_url(entry).is_none()) {
        println!(
            "! `--stun {entry}` is left out, because it is not HOST:PORT or stun:HOST:PORT. A TURN server needs \
             credentials, which you can write into the zip's file `{ICE}`."
        );
    }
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
    let dist = workspace.dist();
    let path = workspace.target().join("seesaw.zip");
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

/// The file with the ICE servers, an `RTCConfiguration`. Without a server it has no list, because even an empty list
/// would keep the public STUN server from a player who accepts public servers.
fn ice(stun: &[String]) -> String {
    let stun: Vec<_> = entries(stun).filter_map(stun_url).collect();
    if stun.is_empty() {
        return json!({}).to_string();
    }
    json!({ "iceServers": [{ "urls": stun }] }).to_string()
}

fn entries(values: &[String]) -> impl Iterator<Item = &str> {
    values.iter().flat_map(|value| value.split(',')).flat_map(str::split_whitespace)
}

/// The URL of a STUN server as browsers take it (RFC 7064), if `entry` names such a server.
fn stun_url(entry: &str) -> Option<String> {
    let entry = entry.trim_matches(['"', '\'']).to_lowercase();
    let (scheme, address) = match entry.split_once(':') {
        Some((scheme @ ("stun" | "stuns"), address)) => (scheme, address.trim_matches('/')),
        _ => ("stun", &*entry),
    };
    let has_port = |(_, port): &(&str, &str)| port.parse::<NonZeroU16>().is_ok();
    let host = address.rsplit_once(':').filter(has_port).map_or(address, |(host, _)| host);
    let is_host = match host.strip_prefix('[').and_then(|rest| rest.strip_suffix(']')) {
        Some(ipv6) => ipv6.parse::<Ipv6Addr>().is_ok(),
        None => {
            !host.is_empty()
                && host.chars().all(|it| it.is_ascii_alphanumeric() || ".-_".contains(it))
        }
    };
    is_host.then(|| format!("{scheme}:{address}"))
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
    fn a_stun_server_may_be_written_in_each_usual_way() {
        for entry in ["a.example:3478", " stun:a.example:3478,", "STUN://A.example:3478/"] {
            assert!(ice(&[entry.to_owned()]).contains(r#"["stun:a.example:3478"]"#), "{entry}");
        }
        for url in ["stuns:a.example", "stun:[::1]", "stun:[::1]:3478", "stun:192.0.2.1:443"] {
            assert_eq!(stun_url(url).as_deref(), Some(url));
        }
        for entry in ["turn:a.example:3478", "https://a.example", "stun:", "a.example:70000"] {
            assert_eq!(stun_url(entry), None, "{entry}");
        }
    }

    #[test]
    fn the_ice_servers_are_a_configuration() {
        assert_eq!(ice(&[]), "{}");
        let stun = ["stun:a.example".to_owned()];
        assert_eq!(ice(&stun), r#"{"iceServers":[{"urls":["stun:a.example"]}]}"#);
    }
}
