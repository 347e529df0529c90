//! The tunnel of `play --share`: the user's `cloudflared`, which gives this machine a public address without an account.

mod stun;

use std::{
    collections::VecDeque,
    io::{self, BufRead, BufReader, Write},
    net::SocketAddr,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::mpsc::{self, Receiver, TryRecvError},
    thread,
    time::{Duration, Instant},
};

use anstream::println;
use anyhow::{Context, Result, bail};
use tempfile::NamedTempFile;

pub(crate) use self::stun::Stun;
use crate::{
    poll,
    process::command,
    serve::{ServerProcess, Stopper},
};

const INSTALL_HELP: &str =
    "`--share` needs Cloudflare's program `cloudflared`, which needs no account. Install it:
  macOS    brew install cloudflared
  Windows  winget install --id Cloudflare.cloudflared
  Linux    https://github.com/cloudflare/cloudflared/releases has the program and its packages
docs/PLAYING.md describes another tunnel, which needs only ssh.";

const NO_TUNNEL_HELP: &str = "There is no link to share. Check your connection and try again, or leave out `--share`. \
    docs/PLAYING.md describes another tunnel.";

const DEAD_LINK_HELP: &str = "Its link is dead. The game goes on in your own network.
Players there who came through the tunnel can join again with the new link in your lobby.";

/// Takes the place of the user's `config.yaml`, whose rules would answer all requests. The default protocol needs UDP,
/// which many networks block.
const CONFIG: &str = "no-autoupdate: true\nprotocol: http2\n";

/// Cloudflared waits 15 s for its address, and then tries to connect for ever.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(30);

/// How the errors begin with which Cloudflare rejects a tunnel that it does not know. The rest varies: "Tunnel not
/// found", "Failed to get tunnel" or "Record for tunnel not found".
const REJECTION: &str = "Unauthorized: ";

/// Enough lines of the log for an error and the shutdown that follows.
const MAX_LOG_LINES: usize = 6;

/// A running `cloudflared`, which ends when this is dropped.
pub(crate) struct Tunnel {
    child: Child,
    log: Receiver<String>,
    last_lines: VecDeque<String>,
    url: Option<String>,
    is_connected: bool,
    /// Whether Cloudflare has rejected the tunnel after it had worked. Cloudflared would try again for ever, in vain.
    is_forgotten: bool,
    /// When the tunnel counts as failed. `None` once it has worked.
    connect_deadline: Option<Instant>,
    _config: NamedTempFile,
}

/// The path of `cloudflared`, or an error that says how to install it.
pub(crate) fn find_cloudflared() -> Result<PathBuf> {
    which::which("cloudflared").ok().context(INSTALL_HELP)
}

/// Waits for the tunnel's address, and runs the `server` for that address until either of them ends.
///
/// If the tunnel dies while the server runs, this succeeds without triggering `stopper`, so that the caller can go on
/// serving locally.
pub(crate) fn serve(
    mut tunnel: Tunnel,
    stun: Stun,
    server: impl FnOnce(&str) -> Command,
    stopper: &Stopper,
    on_line: impl FnMut(&str) + Send,
) -> Result<()> {
    println!("Opening a tunnel with cloudflared…");
    let Some(url) = wait_for_url(&mut tunnel, stopper).context(NO_TUNNEL_HELP)? else {
        return Ok(());
    };

    let stun_notice = stun.notice();
    println!(
        "Anybody with the address below can reach this server, through Cloudflare. {stun_notice}"
    );
    println!(
        "The address is new, and may take a moment to work. If it does not open, try again in a minute."
    );
    let mut server = server(&url);
    server.args(stun.server_argument());
    let server = ServerProcess::start(server, stopper)?;
    thread::scope(|scope| {
        let server_thread = scope.spawn(|| server.wait(on_line));
        let tunnel_result =
            monitor(&mut tunnel, || server_thread.is_finished() || stopper.is_stopped());
        // If the tunnel has died, the server would go on putting the tunnel's URL into invitations, so end the server.
        stopper.end_server();
        let server_result = server_thread.join().expect("printing lines does not panic");

        // Ctrl-C ends cloudflared too, which is not a failure of the tunnel.
        if let Err(tunnel_error) = tunnel_result
            && !stopper.is_stopped()
        {
            println!("{tunnel_error}\n{DEAD_LINK_HELP}");
            return Ok(());
        }
        // The user has stopped, or the server has ended by itself. The caller must not start another server.
        stopper.stop();
        server_result
    })
}

/// Waits until the tunnel is connected, and returns its public address. Returns `None` if the user stops first.
fn wait_for_url(tunnel: &mut Tunnel, stopper: &Stopper) -> Result<Option<String>> {
    poll::until(|| {
        // The outer `Some` ends the polling.
        if stopper.is_stopped() {
            return Ok(Some(None));
        }
        let url = tunnel.poll(Instant::now())?;
        Ok(url.map(Some))
    })
}

/// Prints a message when the tunnel loses or regains its connection, until `should_stop` returns `true`. Fails if
/// the tunnel ends first.
fn monitor(tunnel: &mut Tunnel, should_stop: impl Fn() -> bool) -> Result<()> {
    let mut was_connected = true;
    poll::until(|| {
        let is_connected = tunnel.poll(Instant::now())?.is_some();
        if should_stop() {
            return Ok(Some(()));
        }
        match (was_connected, is_connected) {
            (true, false) => {
                println!("{}", tunnel.message_with_log("is interrupted, and tries again"));
                println!("Its link does not work until the tunnel is connected again.");
            }
            (false, true) => println!("The tunnel is connected again."),
            _ => {}
        }
        was_connected = is_connected;
        Ok(None)
    })
}

impl Tunnel {
    /// Starts a tunnel to `server`, which need not listen yet.
    pub(crate) fn start(program: &Path, server: SocketAddr) -> Result<Self> {
        let mut config = NamedTempFile::with_suffix(".yaml")?;
        config.write_all(CONFIG.as_bytes())?;
        let (reader, writer) = io::pipe()?;
        let mut tunnel = command(program, &format!("tunnel --url http://{server} --config"));
        tunnel.arg(config.path()).env("TUNNEL_LOGLEVEL", "info");
        tunnel.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
        let child = tunnel.spawn().with_context(|| format!("can't start {}", program.display()))?;

        // Reading the log blocks, so a thread does it. The channel disconnects when cloudflared exits.
        let (sender, log) = mpsc::channel();
        thread::spawn(move || {
            for line in BufReader::new(reader).split(b'\n').map_while(Result::ok) {
                if sender.send(String::from_utf8_lossy(&line).into_owned()).is_err() {
                    break;
                }
            }
        });
        Ok(Self {
            child,
            log,
            last_lines: VecDeque::new(),
            url: None,
            is_connected: false,
            is_forgotten: false,
            connect_deadline: Some(Instant::now() + CONNECT_TIMEOUT),
            _config: config,
        })
    }

    /// Reads what is new in the log, and returns the public address while the tunnel is connected.
    ///
    /// # Errors
    /// Cloudflared has exited, Cloudflare has forgotten the tunnel, or the tunnel has not connected in time.
    fn poll(&mut self, now: Instant) -> Result<Option<String>> {
        loop {
            match self.log.try_recv() {
                Ok(line) => self.handle_line(line),
                Err(TryRecvError::Empty) => break,
                Err(TryRecvError::Disconnected) => bail!(self.message_with_log("has ended")),
            }
            if self.is_forgotten {
                bail!(self.message_with_log("has ended, because Cloudflare no longer knows it"));
            }
            if !self.has_worked() && self.working_url().is_some() {
                // Report the first connection before any later line can end it, however fast the lines come.
                self.connect_deadline = None;
                break;
            }
        }

        if self.connect_deadline.is_some_and(|connect_deadline| now >= connect_deadline) {
            bail!(self.message_with_log(&format!("has not connected within {CONNECT_TIMEOUT:?}")));
        }
        Ok(self.working_url().map(str::to_owned))
    }

    fn has_worked(&self) -> bool {
        self.connect_deadline.is_none()
    }

    fn working_url(&self) -> Option<&str> {
        self.url.as_deref().filter(|_| self.is_connected)
    }

    /// Says what has happened to the tunnel, with the end of its log.
    fn message_with_log(&self, event: &str) -> String {
        let lines = Vec::from(self.last_lines.clone()).join("\n  ");
        format!("The tunnel {event}. The last words of cloudflared were:\n  {lines}")
    }

    /// Updates the tunnel's address and state from a line of cloudflared's log.
    fn handle_line(&mut self, line: String) {
        // Cloudflared prints the address in an ASCII box. The box is omitted from `last_lines`, because the address is
        // dead by the time that they are shown.
        if let Some(boxed) = line.split('|').nth(1).map(str::trim) {
            if boxed.starts_with("https://") && boxed.contains(".trycloudflare.com") {
                self.url = Some(boxed.trim_end_matches('/').to_owned());
            }
            return;
        }
        let is_box_border = line.trim_end().ends_with("-+");
        if is_box_border {
            return;
        }

        // A tunnel without an account has only one connection, so that connection's state is the tunnel's state.
        if line.contains(" dest=") {
            // The line is about one request. It quotes a visitor's URL, whose words must not end the tunnel.
        } else if line.contains(REJECTION) {
            // A new tunnel may be rejected too, until all of Cloudflare's servers have heard of it.
            self.is_forgotten = self.has_worked();
        } else if line.contains("Retrying connection") {
            self.is_connected = false;
        } else if line.contains("Registered tunnel connection") {
            self.is_connected = true;
        }

        if self.last_lines.len() == MAX_LOG_LINES {
            self.last_lines.pop_front();
        }
        self.last_lines.push_back(line);
    }
}

impl Drop for Tunnel {
    /// Kills cloudflared. After a gentler signal, it would wait half a minute for its connections.
    fn drop(&mut self) {
        let _has_ended = self.child.kill().and_then(|()| self.child.wait());
    }
}

#[cfg(test)]
#[cfg(unix)]
mod tests {
    use super::*;

    const STAND_IN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/stand-in/cloudflared");

    /// The stand-in fails in its own way for each of the first ports.
    fn tunnel(port: u16) -> Tunnel {
        Tunnel::start(STAND_IN.as_ref(), ([127, 0, 0, 1], port).into()).unwrap()
    }

    #[test]
    fn the_link_is_the_address_in_the_box_while_the_tunnel_is_connected() {
        let mut tunnel = tunnel(8080);
        let url = poll::until(|| tunnel.poll(Instant::now())).unwrap();
        assert_eq!(url, "https://four-plain-test-words.trycloudflare.com");
        let later = Instant::now() + CONNECT_TIMEOUT;
        tunnel.handle_line("INF Retrying connection in up to 1s".into());
        assert_eq!(tunnel.poll(later).unwrap(), None);
        tunnel.handle_line("INF Registered tunnel connection".into());
        assert_eq!(tunnel.poll(later).unwrap(), Some(url));
    }

    const ADDRESS: &str = "INF |  https://a.trycloudflare.com  |";
    const REGISTERED: &str = "INF Registered tunnel connection connIndex=0";
    const RETRYING: &str = "INF Retrying connection in up to 2s connIndex=0";
    const NOT_FOUND: &str =
        r#"ERR Register tunnel error from server side error="Unauthorized: Tunnel not found""#;

    /// A tunnel that has logged `lines` instead of the stand-in's, and the sender of further lines.
    fn tunnel_with_log(lines: &[&str]) -> (Tunnel, mpsc::Sender<String>) {
        let (sender, log) = mpsc::channel();
        for &line in lines {
            sender.send(line.to_owned()).unwrap();
        }
        let mut tunnel = tunnel(8080);
        tunnel.log = log;
        (tunnel, sender)
    }

    #[test]
    fn a_tunnel_that_cloudflare_has_forgotten_ends_although_cloudflared_runs_on() {
        for rejection in [
            NOT_FOUND,
            r#"ERR failed to serve incoming request error="Unauthorized: Failed to get tunnel""#,
            r#"{"level":"warn","error":"Unauthorized: Record for tunnel not found"}"#,
        ] {
            let (mut tunnel, _log) = tunnel_with_log(&[ADDRESS, REGISTERED, rejection, RETRYING]);
            assert!(tunnel.poll(Instant::now()).unwrap().is_some());
            let error = tunnel.poll(Instant::now()).unwrap_err().to_string();
            assert!(error.contains("has ended"), "{error}");
            assert!(error.contains(rejection), "{error}");
        }
    }

    #[test]
    fn a_new_tunnel_that_cloudflare_does_not_know_yet_is_waited_for() {
        let (mut tunnel, log) = tunnel_with_log(&[ADDRESS, NOT_FOUND, RETRYING, NOT_FOUND]);
        assert_eq!(tunnel.poll(Instant::now()).unwrap(), None);
        log.send(REGISTERED.into()).unwrap();
        assert!(tunnel.poll(Instant::now()).unwrap().is_some());
        log.send(RETRYING.into()).unwrap();
        assert_eq!(tunnel.poll(Instant::now()).unwrap(), None, "the early errors do not count");
    }

    #[test]
    fn neither_an_outage_nor_a_failed_request_ends_a_tunnel() {
        let outage = r#"ERR Serve tunnel error error="connect: network is unreachable""#;
        let request =
            r#"ERR Request failed dest="https://a.example/?Unauthorized: Tunnel not found""#;
        let (mut tunnel, _log) =
            tunnel_with_log(&[ADDRESS, REGISTERED, outage, RETRYING, REGISTERED, request]);
        assert!(tunnel.poll(Instant::now()).unwrap().is_some());
        assert!(tunnel.poll(Instant::now() + CONNECT_TIMEOUT).unwrap().is_some());
    }

    #[test]
    fn the_address_in_the_error_without_a_network_is_no_link() {
        let mut tunnel = tunnel(1);
        let error = poll::until(|| tunnel.poll(Instant::now())).unwrap_err().to_string();
        assert!(error.contains("has ended"), "{error}");
        assert!(error.contains("no such host"), "{error}");
    }

    #[test]
    fn the_address_of_a_tunnel_that_never_connects_is_not_shown() {
        let mut tunnel = tunnel(2);
        let has_failed = poll::until(|| {
            assert_eq!(tunnel.poll(Instant::now())?, None);
            Ok(tunnel.message_with_log("").contains("i/o timeout").then_some(()))
        });
        has_failed.unwrap();
        let error = tunnel.poll(Instant::now() + CONNECT_TIMEOUT).unwrap_err().to_string();
        assert!(error.contains("has not connected"), "{error}");
        assert!(!error.contains("test-words"), "{error}");
    }
}
