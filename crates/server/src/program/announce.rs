//! The start-up message: where the game can be opened, on this machine and by others. Scripts read its
//! first line to find the port.

use std::io::{self, Write};

use qrcode::QrCode;
use qrcode::render::unicode::Dense1x2;

use crate::net::addresses;
use crate::service::Server;
use crate::system::container;

/// The port on which a public authority checks a domain (RFC 8555, section 8.3).
const CHALLENGE_PORT: u16 = 80;

const IN_CONTAINER: &str = "In a container, this server can't see the address that players open.\n\
    That is usually the address of the container's host, with the port that you have published.\n\
    Name it in `--public-url` (SEESAW_PUBLIC_URL) to put it into the lobby's link.";

/// Writes the server's addresses to `out`.
///
/// The first line is for programs: `listening on ` and the address for this machine. It is followed by the public URL
/// or, if there is none, by the addresses on the local network. `with_qr` adds a QR code of the first of those.
pub(super) fn announce(out: &mut impl Write, server: &Server, with_qr: bool) -> io::Result<()> {
    let scheme = addresses::scheme(server.uses_tls());
    let path = server.path().as_str();
    let listening = server.local_addr();
    writeln!(out, "listening on {}{path}", addresses::local_origin(scheme, listening))?;
    out.flush()?;
    if let Some((heading, urls)) = for_others(server, container::has_own_network()) {
        writeln!(out, "\n{heading}")?;
        for url in &urls {
            writeln!(out, "  {url}")?;
        }
        if with_qr && let Some(first) = urls.first() {
            writeln!(out, "\n{}", qr_code(first))?;
        }
    }
    out.flush()
}

/// A heading and the known URLs at which other machines reach the server. `None` if only this machine is served.
fn for_others(server: &Server, is_in_container: bool) -> Option<(String, Vec<String>)> {
    if let Some(url) = server.public_url() {
        let heading = match server.challenge_port().filter(|&port| port != CHALLENGE_PORT) {
            Some(port) => format!(
                "A certificate authority asks only on port {CHALLENGE_PORT}, so your router or firewall must \
                 forward that port to port {port}.\nOnly with a certificate can players open:"
            ),
            None => "Players can open:".to_owned(),
        };
        return Some((heading, vec![url.to_string()]));
    }
    if is_in_container {
        return Some((IN_CONTAINER.to_owned(), Vec::new()));
    }
    let origins = addresses::lan_origins(addresses::scheme(server.uses_tls()), server.local_addr());
    let urls = Vec::from_iter(origins.into_iter().map(|origin| origin + server.path().as_str()));
    if urls.is_empty() {
        return None;
    }
    Some(("Others on your network can open:".to_owned(), urls))
}

/// A QR code in Unicode block characters, drawn for light text on a dark terminal.
fn qr_code(url: &str) -> String {
    let Ok(code) = QrCode::new(url) else {
        return String::from("(The path is too long for a QR code.)");
    };
    code.render::<Dense1x2>().dark_color(Dense1x2::Light).light_color(Dense1x2::Dark).build()
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::cli::Cli;
    use crate::config::Config;

    #[tokio::test]
    async fn the_first_line_names_the_local_address_and_the_path() {
        let mut out = Vec::new();
        let path = "/games".parse().expect("a path");
        let server = Server::bind(Config { port: 0, path, ..Config::default() });
        let server = server.expect("some port is free");
        announce(&mut out, &server, true).expect("a vector can always be written to");
        let text = String::from_utf8(out).expect("the announcement is text");
        let port = server.local_addr().port();
        let expected = format!("listening on http://127.0.0.1:{port}/games/");
        assert_eq!(text.lines().next(), Some(&*expected));
    }

    #[tokio::test]
    async fn the_address_of_a_container_is_not_offered() {
        let server = Server::bind(Config { port: 0, ..Config::default() }).unwrap();
        let (heading, urls) = for_others(&server, true).unwrap();
        assert!(heading.contains("--public-url"), "{heading} {urls:?}");
        assert!(urls.is_empty(), "{heading} {urls:?}");
    }

    #[tokio::test]
    async fn a_domain_on_other_ports_is_not_promised_to_work() {
        let state = tempfile::tempdir().unwrap();
        let line = "server --domain games.example --port 0 --http-port 0 --state".split(' ');
        let cli = Cli::parse_from(line.chain(state.path().to_str()));
        let (heading, _) = for_others(&Server::bind(Config::from(&cli)).unwrap(), false).unwrap();
        assert!(heading.contains("port 80"), "{heading}");
        assert!(!heading.contains("Players can open"), "{heading}");
    }

    #[tokio::test]
    async fn others_are_told_the_public_url() {
        let public_url = "https://seesaw.example".parse().ok();
        let server = Server::bind(Config { port: 0, public_url, ..Config::default() });
        let mut out = Vec::new();
        announce(&mut out, &server.expect("some port is free"), false).expect("it is a vector");
        let text = String::from_utf8(out).expect("the announcement is text");
        let others: Vec<_> = text.lines().skip(1).collect();
        assert_eq!(others, ["", "Players can open:", "  https://seesaw.example/"]);
    }
}
