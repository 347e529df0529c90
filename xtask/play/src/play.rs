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
    app,
    program::{self, Build, SERVER},
    serve::{self, ServerProcess, Stopper},
    server_options::{ServerOption, ServerOptions},
    share::{self, Stun, Tunnel},
    trunk_hook::PORT,
    workspace::Workspace,
};

/// The server's variable for the store of the world counter. Its option takes precedence.
const STORE_VARIABLE: &str = "SEESAW_STORE";

/// The ports that replace a taken one. They are tried in order, because a browser keeps a player's name and records
/// for each port. Port 8081 is left to trunk.
const SPARE_PORTS: Range<u16> = 8082..8100;

/// The options by which the user chooses the port.
const PORT_OPTIONS: [ServerOption; 2] = [(&["--port", "-p"], "SEESAW_PORT"), (&[], "PORT")];

/// The options by which the user names a public address. That address leads to one port, so no spare port may be used.
const ADDRESS_OPTIONS: [ServerOption; 2] =
    [(&["--public-url"], "SEESAW_PUBLIC_URL"), (&["--domain"], "SEESAW_DOMAIN")];

/// How the game is served.
#[derive(Args)]
pub struct Options {
    /// Get a link for friends in other networks, with Cloudflare's tunnel and STUN server; this needs the program
    /// cloudflared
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
    // Check this first, so that the user does not wait for a build in vain.
    let cloudflared = if options.share {
        options.check_sharing()?;
        Some(share::find_cloudflared()?)
    } else {
        None
    };

    let workspace = Workspace::load()?;
    app::build_plain(&workspace)?;
    let program = program::build(&workspace, SERVER, Build::Played)?;
    let counter_store = lock_counter_store(&workspace)?;

    let spare_port = options.fallback_port(PORT);
    if spare_port.is_some() {
        println!("Another program has port {PORT}, so the game takes a free port.");
    }
    let mut port = options.port.or(spare_port);
    let server_command = |port: Option<u16>| {
        let mut server = serve::command(&program);
        if let Some((file, _lock)) = &counter_store {
            server.env(STORE_VARIABLE, file);
        }
        if let Some(port) = port {
            server.env("SEESAW_PORT", port.to_string());
        }
        options.pass_to(&mut server);
        server
    };
    // Open the browser once, at the first address that the server prints.
    let mut may_open = !options.no_open;
    let mut on_line = |line: &str| {
        if may_open && let Some(address) = url_in(line) {
            open_page(address.to_owned());
            may_open = false;
        }
    };

    let stopper = Stopper::on_ctrl_c()?;
    if let Some(cloudflared) = cloudflared {
        let local = options.tunnel_target(port)?;
        port = Some(local.port());
        let tunnelled_server =
            |url: &str| options.behind_tunnel(server_command(port), local.ip(), url);
        share::serve(
            Tunnel::start(&cloudflared, local)?,
            Stun::choose(&options.server_options()),
            tunnelled_server,
            &stopper,
            &mut on_line,
        )?;
    }
    if stopper.is_stopped() {
        return Ok(());
    }

    // Serve without a tunnel: either none was wanted, or it has died.
    if !options.has_public_address() {
        println!("For friends outside your network, start again with `cargo xtask play --share`.");
    }
    ServerProcess::start(server_command(port), &stopper)?.wait(on_line)
}

impl Options {
    /// Adds the arguments that are meant for the server to its command.
    fn pass_to(&self, server: &mut Command) {
        if let Some(address) = self.listen {
            server.arg(format!("--listen={address}"));
        }
        if let Some(url) = &self.public_url {
            server.arg(format!("--public-url={url}"));
        }
        server.args(&self.server);
    }

    /// The value of the first of these options that the user has set, after `--` or in the environment.
    fn server_option(&self, options: &[ServerOption]) -> Option<String> {
        let given = self.server_options();
        options.iter().find_map(|&option| given.value(option))
    }

    fn server_options(&self) -> ServerOptions {
        ServerOptions::new(&self.server, env::vars_os())
    }

    fn has_public_address(&self) -> bool {
        self.public_url.is_some() || self.server_option(&ADDRESS_OPTIONS).is_some()
    }

    /// Fails if an option conflicts with `--share`.
    fn check_sharing(&self) -> Result<()> {
        let has_tls = self.server_options().is_on((&["--self-signed"], "SEESAW_SELF_SIGNED"))
            || self.server_option(&[(&["--tls-cert"], "SEESAW_TLS_CERT")]).is_some();
        ensure!(
            !has_tls && !self.has_public_address(),
            "`--share` brings its own address and certificate: leave out `--public-url`, `--domain` and the \
             options for TLS, and their variables"
        );
        Ok(())
    }

    /// The local address to which the tunnel forwards, and on which the server will listen. The port must be free, or
    /// the tunnel would publish another program.
    fn tunnel_target(&self, port: Option<u16>) -> Result<SocketAddr> {
        let port = match (port, self.server_option(&PORT_OPTIONS)) {
            (None, Some(given)) => {
                given.parse::<NonZeroU16>().map(u16::from).with_context(|| {
                    format!(
                        "`--share` can't use the port {given}; `play --port 0` takes any free port"
                    )
                })?
            }
            (port, _) => port.unwrap_or(PORT),
        };
        ensure!(
            !self.is_port_in_use(port),
            "another program has port {port}: choose another `--port`"
        );

        let listen = self.server_option(&[(&["--listen", "--host", "-H"], "SEESAW_LISTEN")]);
        let ip = self.listen.or_else(|| listen?.parse().ok()).filter(|ip| !ip.is_unspecified());
        let wanted = SocketAddr::new(ip.unwrap_or(Ipv4Addr::LOCALHOST.into()), port);
        // Binding for a moment checks the address, and resolves port 0 to a free port.
        let free = TcpListener::bind(wanted).and_then(|listener| listener.local_addr());
        free.with_context(|| format!("can't listen on {wanted}"))
    }

    /// Tells the server its public `url`, and to trust the client addresses that the tunnel forwards from `local`.
    fn behind_tunnel(&self, mut server: Command, local: IpAddr, url: &str) -> Command {
        let path = self.server_option(&[(&["--path"], "SEESAW_PATH")]).unwrap_or_default();
        server.arg(format!("--public-url={url}/{}", path.trim_start_matches('/')));
        server.arg(format!("--trust-proxy=127.0.0.1,{local}"));
        server
    }

    /// A free port, if `default_port` is taken and the user has named neither a port nor a public address.
    fn fallback_port(&self, default_port: u16) -> Option<u16> {
        let user_relies_on_port = self.port.is_some()
            || self.server_option(&PORT_OPTIONS).is_some()
            || self.has_public_address();
        if user_relies_on_port || !self.is_port_in_use(default_port) {
            return None;
        }
        let spare_port = SPARE_PORTS.into_iter().find(|&port| !self.is_port_in_use(port));
        // With port 0, the system chooses.
        Some(spare_port.unwrap_or(0))
    }

    /// Whether another program listens on `port`, at the address of `--listen` or else at any of the usual ones.
    fn is_port_in_use(&self, port: u16) -> bool {
        let is_in_use_at = |address: IpAddr| {
            TcpListener::bind((address, port))
                .is_err_and(|error| error.kind() == ErrorKind::AddrInUse)
        };
        if let Some(address) = self.listen {
            return is_in_use_at(address);
        }

        // Try each address, because only on Linux does a listener on one address make a wildcard bind fail.
        let all = [
            Ipv6Addr::UNSPECIFIED.into(),
            Ipv4Addr::UNSPECIFIED.into(),
            Ipv4Addr::LOCALHOST.into(),
        ];
        all.into_iter().any(is_in_use_at)
    }
}

/// Chooses the file in which the server stores the world counter, and returns its path and a lock that lasts until it
/// is dropped. Servers can't share a store, so a second `play` gets the next numbered folder. Returns `None` if the
/// user has named a store.
fn lock_counter_store(workspace: &Workspace) -> Result<Option<(PathBuf, File)>> {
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
            Err(error) => return Err(error.into()),
            Ok(()) => return Ok(Some((folder.join("counter"), lock))),
        }
    }
}

/// The first address of a page in `line`.
fn url_in(line: &str) -> Option<&str> {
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
            |line, default_port| Line::parse_from(words(line)).options.fallback_port(default_port);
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
        let end = |line: &str, port| Line::parse_from(words(line)).options.tunnel_target(port);
        assert!(end("", Some(taken)).is_err());
        assert!(end(&format!("-- -p{taken}"), None).is_err());
        let free = end("--listen 0.0.0.0", Some(0)).unwrap();
        assert!(free.ip().is_loopback(), "{free}");
        assert_ne!(free.port(), 0, "{free}");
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
        for line in [
            "--public-url https://a.example",
            "-- --domain a.example",
            "-- --self-signed",
            "-- --self_signed=yes",
        ] {
            assert!(Line::parse_from(words(line)).options.check_sharing().is_err(), "{line}");
        }
        Line::parse_from(words("-- --self-signed false")).options.check_sharing().unwrap();
    }

    #[test]
    fn the_address_is_found_in_the_servers_output() {
        assert_eq!(url_in("listening on http://127.0.0.1:80/"), Some("http://127.0.0.1:80/"));
        assert_eq!(url_in("no address here"), None);
    }
}
