//! Builds the app and the server, runs the server and opens the page in the user's browser.
//!
//! It builds quickly: the app is not shrunk, and the server is not optimised and
//! reads the app from `dist/`.

use std::{
    env,
    ffi::OsString,
    fs::{File, TryLockError},
    io::ErrorKind,
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener},
    num::NonZeroU16,
    ops::Range,
    path::PathBuf,
    process::Command,
    thread,
};

use anstream::println;
use anyhow::{Context, Result, ensure};
use clap::Args;
use fs_err as fs;

use crate::{
    app, arguments,
    program::{self, Build, SERVER},
    serve::{self, Foreground, Stopper},
    share::{self, Tunnel},
    trunk_hook::PORT,
    workspace::Workspace,
};

/// The server's variable for the store of the world counter. Its option takes precedence.
const STORE_VARIABLE: &str = "SEESAW_STORE";

/// The ports that replace a taken one. They are tried in order, because a browser keeps a player's name and records
/// for each port. Port 8081 is left to trunk.
const SPARE_PORTS: Range<u16> = 8082..8100;

/// The names of an option of the server, and its variable.
type ServerOption = (&'static [&'static str], &'static str);

/// The options by which the user chooses the port.
const PORT_OPTIONS: [ServerOption; 2] = [(&["--port", "-p"], "SEESAW_PORT"), (&[], "PORT")];

/// The options by which the user names a public address, which relies on one port too.
const ADDRESS_OPTIONS: [ServerOption; 2] =
    [(&["--public-url", "--public_url"], "SEESAW_PUBLIC_URL"), (&["--domain"], "SEESAW_DOMAIN")];

/// How the game is served.
#[derive(Args)]
pub struct Options {
    /// Get a link for friends in other networks, through Cloudflare; this needs the program cloudflared
    #[arg(long)]
    share: bool,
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
    let cloudflared = options.share.then(|| options.check_sharing().and_then(|()| share::find()));
    let cloudflared = cloudflared.transpose()?;
    let workspace = Workspace::load()?;
    app::build_plain(&workspace)?;
    let program = program::build(&workspace, SERVER, Build::Played)?;
    let store = store_for_the_world(&workspace)?;
    let spare = options.port_in_place_of(PORT);
    if spare.is_some() {
        println!("Another program has port {PORT}, so the game takes a free port.");
    }
    let mut port = options.port.or(spare);
    let server = |port: Option<u16>| {
        let mut server = serve::command(&program);
        server.envs(store.iter().map(|(file, _lock)| (STORE_VARIABLE, file)));
        server.envs(port.map(|port| ("SEESAW_PORT", port.to_string())));
        options.pass_to(&mut server);
        server
    };
    let mut may_open = !options.no_open;
    let mut on_line = |line: &str| {
        if may_open && let Some(address) = address_in(line) {
            open_page(address.to_owned());
            may_open = false;
        }
    };
    let stopper = Stopper::at_ctrl_c()?;
    if let Some(cloudflared) = cloudflared {
        let local = options.tunnel_end(port)?;
        port = Some(local.port());
        let shared = |url: &str| options.behind_tunnel(server(port), local.ip(), url);
        share::serve(Tunnel::start(&cloudflared, local)?, shared, &stopper, &mut on_line)?;
    }
    if stopper.is_stopped() {
        return Ok(());
    }
    if !options.has_public_address() {
        println!("For friends outside your network, start again with `cargo xtask play --share`.");
    }
    Foreground::start(server(port), &stopper)?.wait(on_line)
}

impl Options {
    fn pass_to(&self, server: &mut Command) {
        server.args(self.listen.map(|address| format!("--listen={address}")));
        server.args(self.public_url.as_ref().map(|url| format!("--public-url={url}")));
        server.args(&self.server);
    }

    /// The value of the first of these options that the server will get from the user.
    fn given(&self, options: &[ServerOption]) -> Option<String> {
        options.iter().find_map(|(names, variable)| arguments::value(&self.server, names, variable))
    }

    fn has_public_address(&self) -> bool {
        self.public_url.is_some() || self.given(&ADDRESS_OPTIONS).is_some()
    }

    fn check_sharing(&self) -> Result<()> {
        let has_tls = self.server.iter().any(|word| word == "--self-signed")
            || self.given(&[(&["--tls-cert"], "SEESAW_TLS_CERT")]).is_some();
        ensure!(
            !has_tls && !self.has_public_address(),
            "`--share` brings its own address and certificate: leave out `--public-url`, `--domain` and the \
             options for TLS, and their variables"
        );
        Ok(())
    }

    /// Where the server will listen. The port must be free, or the tunnel would publish another program.
    fn tunnel_end(&self, port: Option<u16>) -> Result<SocketAddr> {
        let port = match (port, self.given(&PORT_OPTIONS)) {
            (None, Some(given)) => {
                given.parse::<NonZeroU16>().map(u16::from).with_context(|| {
                    format!(
                        "`--share` can't use the port {given}; `play --port 0` takes any free port"
                    )
                })?
            }
            (port, _) => port.unwrap_or(PORT),
        };
        ensure!(!self.is_taken(port), "another program has port {port}: choose another `--port`");
        let listen = self.given(&[(&["--listen", "--host", "-H"], "SEESAW_LISTEN")]);
        let ip = self.listen.or_else(|| listen?.parse().ok()).filter(|ip| !ip.is_unspecified());
        let wanted = SocketAddr::new(ip.unwrap_or(Ipv4Addr::LOCALHOST.into()), port);
        let free = TcpListener::bind(wanted).and_then(|listener| listener.local_addr());
        free.with_context(|| format!("can't listen on {wanted}"))
    }

    /// Tells the server the tunnel's `url`, and that the tunnel names each friend's address.
    fn behind_tunnel(&self, mut server: Command, local: IpAddr, url: &str) -> Command {
        let path = self.given(&[(&["--path"], "SEESAW_PATH")]).unwrap_or_default();
        server.arg(format!("--public-url={url}/{}", path.trim_start_matches('/')));
        server.arg(format!("--trust-proxy=127.0.0.1,{local}"));
        server
    }

    /// A free port, if the `usual` port is taken and the user has named neither a port nor a public address.
    fn port_in_place_of(&self, usual: u16) -> Option<u16> {
        let is_fixed =
            self.port.is_some() || self.given(&PORT_OPTIONS).is_some() || self.has_public_address();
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

/// A store for the world counter, unless the user has named one. Servers can't share a store, so a
/// second `play` gets another. The store stays locked until the returned file is dropped.
fn store_for_the_world(workspace: &Workspace) -> Result<Option<(PathBuf, File)>> {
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
                return Ok(Some((folder.join("counter"), lock)));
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
    fn a_tunnel_never_leads_to_another_program() {
        let other_program = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let taken = other_program.local_addr().unwrap().port();
        let end = |line: &str, port| Line::parse_from(words(line)).options.tunnel_end(port);
        assert!(end("", Some(taken)).is_err() && end(&format!("-- -p{taken}"), None).is_err());
        let free = end("--listen 0.0.0.0", Some(0)).unwrap();
        assert!(free.ip().is_loopback() && free.port() != 0, "{free}");
    }

    #[test]
    fn behind_a_tunnel_friends_count_as_separate_addresses() {
        let options = Line::parse_from(words("--share -- --path /game")).options;
        options.check_sharing().unwrap();
        let server = options.behind_tunnel(
            Command::new("server"),
            [10, 0, 0, 2].into(),
            "https://a.example",
        );
        let expected = ["--public-url=https://a.example/game", "--trust-proxy=127.0.0.1,10.0.0.2"];
        assert_eq!(Vec::from_iter(server.get_args()), expected);
    }

    #[test]
    fn a_tunnel_is_refused_beside_another_address_or_a_certificate() {
        for line in ["--public-url https://a.example", "-- --domain a.example", "-- --self-signed"]
        {
            assert!(Line::parse_from(words(line)).options.check_sharing().is_err(), "{line}");
        }
    }

    #[test]
    fn the_address_is_found_in_the_servers_output() {
        assert_eq!(address_in("listening on http://127.0.0.1:80/"), Some("http://127.0.0.1:80/"));
        assert_eq!(address_in("no address here"), None);
    }
}
