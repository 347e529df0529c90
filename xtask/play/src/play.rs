//! Builds the app and the server, runs the server and opens the page in the user's browser.
//!
//! It builds quickly: the app is not shrunk, and the server is not optimised and
//! reads the app from `dist/`.

use std::{
    env,
    ffi::OsString,
    fs::{File, TryLockError},
    io::ErrorKind,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, TcpListener},
    ops::Range,
    process::Command,
    thread,
};

use anyhow::Result;
use clap::Args;
use fs_err as fs;

use crate::{
    app, arguments,
    program::{self, Build, SERVER},
    serve::{self, Foreground},
    trunk_hook::PORT,
    workspace::Workspace,
};

/// The server's variable for the store of the world counter. Its option takes precedence.
const STORE_VARIABLE: &str = "SEESAW_STORE";

/// The ports that replace a taken one. They are tried in order, because a browser keeps a player's name and records
/// for each port. Port 8081 is left to trunk.
const SPARE_PORTS: Range<u16> = 8082..8100;

/// The server's options, with their variables, by which the user relies on one port.
const FIXING_OPTIONS: [(&[&str], &str); 4] = [
    (&["--port", "-p"], "SEESAW_PORT"),
    (&[], "PORT"),
    (&["--public-url", "--public_url"], "SEESAW_PUBLIC_URL"),
    (&["--domain"], "SEESAW_DOMAIN"),
];

/// How the game is served.
#[derive(Args)]
pub struct Options {
    /// The port to serve on; 0 for any free one [default: 8080, or a free one if 8080 is taken]
    #[arg(long)]
    port: Option<u16>,
    /// The address of this machine to serve on
    #[arg(long)]
    listen: Option<IpAddr>,
    /// The address at which friends reach this machine, such as that of a tunnel
    #[arg(long, value_name = "URL")]
    public_url: Option<String>,
    /// Don't open the browser
    #[arg(long)]
    no_open: bool,
    /// Further options of seesaw-server
    #[arg(last = true, value_name = "OPTIONS")]
    server: Vec<OsString>,
}

/// Serves the game until Ctrl-C.
///
/// # Errors
/// A tool is missing, a build fails, or the server fails.
pub fn run(options: &Options) -> Result<()> {
    let workspace = Workspace::load()?;
    app::build_plain(&workspace)?;
    let mut command = serve::command(&program::build(&workspace, SERVER, Build::Played)?);
    let _store = count_for_the_world(&workspace, &mut command)?;
    options.pass_to(&mut command);
    if let Some(port) = options.port_in_place_of(PORT) {
        println!("Another program has port {PORT}, so the game takes a free port.");
        command.env("SEESAW_PORT", port.to_string());
    }
    let mut may_open = !options.no_open;
    Foreground::start(command)?.wait(|line| {
        if may_open && let Some(address) = address_in(line) {
            open_page(address.to_owned());
            may_open = false;
        }
    })
}

impl Options {
    fn pass_to(&self, server: &mut Command) {
        server.args(self.port.map(|port| format!("--port={port}")));
        server.args(self.listen.map(|address| format!("--listen={address}")));
        server.args(self.public_url.as_ref().map(|url| format!("--public-url={url}")));
        server.args(&self.server);
    }

    /// A free port, if the `usual` port is taken and the user has named neither a port nor a public address.
    fn port_in_place_of(&self, usual: u16) -> Option<u16> {
        let is_given =
            |&(names, variable)| arguments::value(&self.server, names, variable).is_some();
        let is_fixed =
            self.port.is_some() || self.public_url.is_some() || FIXING_OPTIONS.iter().any(is_given);
        let spare = || SPARE_PORTS.into_iter().find(|&port| !self.is_taken(port)).unwrap_or(0);
        (!is_fixed && self.is_taken(usual)).then(spare)
    }

    fn is_taken(&self, port: u16) -> bool {
        let is_taken_at = |address: IpAddr| {
            TcpListener::bind((address, port))
                .is_err_and(|error| error.kind() == ErrorKind::AddrInUse)
        };
        // Only on Linux does a listener on one address keep others from listening on all addresses.
        let all = [
            Ipv6Addr::UNSPECIFIED.into(),
            Ipv4Addr::UNSPECIFIED.into(),
            Ipv4Addr::LOCALHOST.into(),
        ];
        self.listen.map_or_else(|| all.into_iter().any(is_taken_at), is_taken_at)
    }
}

/// Gives the server a store for the world counter, unless the user has named one. Servers can't share a store, so a
/// second `play` gets another. The store stays locked until the returned file is dropped.
fn count_for_the_world(workspace: &Workspace, server: &mut Command) -> Result<Option<File>> {
    if env::var_os(STORE_VARIABLE).is_some() {
        return Ok(None);
    }
    let mut number = 1_u32;
    loop {
        let folder = workspace.target().join("play").join(number.to_string());
        fs::create_dir_all(&folder)?;
        let lock = File::create(folder.join("lock"))?;
        match lock.try_lock() {
            Err(TryLockError::WouldBlock) => number += 1,
            locked => {
                locked?;
                server.env(STORE_VARIABLE, folder.join("counter"));
                return Ok(Some(lock));
            }
        }
    }
}

/// The first address of a page in `line`.
fn address_in(line: &str) -> Option<&str> {
    line.split_whitespace().find(|word| word.starts_with("http://"))
}

/// Opens `address` in the user's browser, in a thread of its own because some systems' openers run
/// until the browser is closed.
fn open_page(address: String) {
    let open = move || {
        if !has_screen() || open::that(&address).is_err() {
            println!("No browser could be opened; open {address} yourself.");
        }
    };
    thread::spawn(open);
}

/// Whether a window can appear. Only Unix systems other than macOS may have no screen.
fn has_screen() -> bool {
    let variables = ["DISPLAY", "WAYLAND_DISPLAY", "WSL_DISTRO_NAME", "BROWSER"];
    let is_desktop_optional = cfg!(all(unix, not(target_os = "macos")));
    !is_desktop_optional || variables.iter().any(|variable| env::var_os(variable).is_some())
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::arguments::tests::words;

    #[derive(Parser)]
    #[command(no_binary_name = true)]
    struct Line {
        #[command(flatten)]
        options: Options,
    }

    #[test]
    fn a_taken_port_is_replaced_unless_the_user_relies_on_it() {
        let other_program = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let taken = other_program.local_addr().unwrap().port();
        let replacement =
            |line, usual| Line::parse_from(words(line)).options.port_in_place_of(usual);
        for line in ["", "--listen 127.0.0.1", "-- --no-relay"] {
            assert!(replacement(line, taken).is_some_and(|port| port != taken), "{line}");
            assert_eq!(replacement(line, 0), None, "port 0 is always free");
        }
        for line in
            ["--port 80", "--public-url=https://a.example", "-- -p80", "-- --domain a.example"]
        {
            assert_eq!(replacement(line, taken), None, "{line}");
        }
    }

    #[test]
    fn the_address_is_found_in_the_servers_output() {
        assert_eq!(address_in("listening on http://127.0.0.1:80/"), Some("http://127.0.0.1:80/"));
        assert_eq!(address_in("no address here"), None);
    }
}
