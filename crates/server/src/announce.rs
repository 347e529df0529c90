//! The start-up message: where the game can be opened, on this machine and by others. Scripts read its
//! first line to find the port.

use std::io::{self, Write};

use qrcode::QrCode;
use qrcode::render::unicode::Dense1x2;

use crate::net::addresses;
use crate::service::Server;

/// Writes the addresses to `out`. The first line is for programs: `listening on ` and the address
/// for this machine. The public URL follows, or if there is none the addresses for other machines on the
/// local network, and with `with_qr` a QR code of the first of them.
///
/// # Errors
///
/// If `out` can't be written to.
pub fn announce(out: &mut impl Write, server: &Server, with_qr: bool) -> io::Result<()> {
    let (scheme, path) = (addresses::scheme(server.uses_tls()), server.path().as_str());
    let listening = server.local_addr();
    writeln!(out, "listening on {}{path}", addresses::local_origin(scheme, listening))?;
    out.flush()?;
    let (heading, urls) = match server.public_url() {
        Some(url) => ("Players can open:", vec![url.to_string()]),
        None => {
            let origins = addresses::lan_origins(scheme, listening);
            let urls = origins.iter().map(|origin| format!("{origin}{path}")).collect();
            ("Others on your network can open:", urls)
        }
    };
    if let Some(first) = urls.first() {
        writeln!(out, "\n{heading}")?;
        for url in &urls {
            writeln!(out, "  {url}")?;
        }
        if with_qr {
            writeln!(out, "\n{}", qr_code(first))?;
        }
    }
    out.flush()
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
    use super::*;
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

    /// The addresses of a container are of no use to anybody.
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
