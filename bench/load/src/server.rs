//! A server under test, as a process of its own.

use std::ffi::OsStr;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::json;
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use tokio::time::{sleep, timeout};

/// How long a server may take to start.
const START_TIMEOUT: Duration = Duration::from_secs(20);

/// The processor that the server is pinned to; the load comes from others.
const PROCESSOR: &str = "0";

/// How often the official server is asked whether it has started.
const POLL: Duration = Duration::from_millis(20);

/// The program of a server.
#[derive(Clone, Debug)]
pub(crate) enum Program {
    /// Ours, with these options.
    Ours { path: PathBuf, options: Vec<String> },
    /// `peer` from npm: its script, which Node.js runs.
    Official { script: PathBuf },
    /// Redis, with these options.
    Redis { path: PathBuf, options: Vec<String> },
    /// Webdis in front of a Redis of its own. Its configuration and its log go into `folder`.
    Webdis { path: PathBuf, folder: PathBuf, redis: Box<Program> },
}

/// A running server. It is killed when this is dropped.
pub(crate) struct Server {
    pub(crate) address: SocketAddr,
    process: Child,
    /// The server to which this one passes its requests. The two share a processor, and are measured as one.
    backend: Option<Box<Server>>,
}

impl Program {
    /// Starts the server on a free port of the loopback network.
    pub(crate) async fn start(&self) -> Result<Server> {
        let started = match self {
            Self::Ours { path, options } => start_ours(path, options).await,
            Self::Official { script } => start_official(script).await,
            Self::Redis { path, options } => start_redis(path, options).await,
            Self::Webdis { path, folder, redis } => {
                start_webdis(path, folder, Box::pin(redis.start()).await?).await
            }
        };
        started.with_context(|| format!("can't start {self:?}"))
    }
}

/// A command that runs a program on one processor.
fn pinned(program: impl AsRef<OsStr>) -> Command {
    let mut command = Command::new("taskset");
    command.args(["-c", PROCESSOR]).arg(program).kill_on_drop(true).stdin(Stdio::null());
    command
}

async fn start_ours(path: &PathBuf, options: &[String]) -> Result<Server> {
    let mut command = pinned(path);
    command.args(["--listen", "127.0.0.1", "--port", "0", "--log", "warn"]).args(options);
    let mut process = command.stdout(Stdio::piped()).spawn()?;
    let stdout = process.stdout.take().context("the output is a pipe")?;
    let mut lines = BufReader::new(stdout).lines();
    let line = timeout(START_TIMEOUT, lines.next_line()).await??.context("no output")?;
    let port = line.trim_end_matches('/').rsplit(':').next().and_then(|port| port.parse().ok());
    let port = port.with_context(|| format!("no port in {line:?}"))?;
    Ok(Server::new(process, port))
}

async fn start_official(script: &PathBuf) -> Result<Server> {
    // Free until the server takes it, which nobody else here tries.
    let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port();
    let mut command = pinned("node");
    command.arg(script).args(["--host", "127.0.0.1", "--port", &port.to_string()]);
    command.args(["--concurrent_limit", "1000000", "--alive_timeout", "600000"]);
    wait_for(Server::new(command.stdout(Stdio::null()).spawn()?, port)).await
}

async fn start_redis(path: &Path, options: &[String]) -> Result<Server> {
    let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port();
    let mut command = pinned(path);
    command.args(["--bind", "127.0.0.1", "--port", &port.to_string()]).args(options);
    wait_for(Server::new(command.stdout(Stdio::null()).spawn()?, port)).await
}

async fn start_webdis(path: &Path, folder: &Path, redis: Server) -> Result<Server> {
    let port = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?.port();
    let configuration = json!({
        "redis_host": "127.0.0.1", "redis_port": redis.address.port(),
        "http_host": "127.0.0.1", "http_port": port,
        "threads": 1, "daemonize": false, "verbosity": 0, "logfile": folder.join("webdis.log"),
    });
    let file = folder.join("webdis.json");
    std::fs::write(&file, configuration.to_string())?;
    let process = pinned(path).arg(file).stdout(Stdio::null()).spawn()?;
    wait_for(Server { backend: Some(Box::new(redis)), ..Server::new(process, port) }).await
}

/// Waits until a server accepts connections.
async fn wait_for(server: Server) -> Result<Server> {
    let started = async {
        while TcpStream::connect(server.address).await.is_err() {
            sleep(POLL).await;
        }
    };
    timeout(START_TIMEOUT, started).await?;
    Ok(server)
}

impl Server {
    fn new(process: Child, port: u16) -> Self {
        Self { address: (Ipv4Addr::LOCALHOST, port).into(), process, backend: None }
    }

    /// The content of a file in the process's folder below `/proc`.
    fn read(&self, file: &str) -> Result<String> {
        let id = self.process.id().context("the server has ended")?;
        Ok(std::fs::read_to_string(format!("/proc/{id}/{file}"))?)
    }

    /// The memory that the server occupies, in bytes.
    pub(crate) fn memory(&self) -> Result<u64> {
        let status = self.read("status")?;
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"));
        let kilobytes = line.and_then(|line| line.split_whitespace().next());
        Ok(kilobytes.context("no VmRSS")?.parse::<u64>()? * 1024)
    }

    /// The processor time that the server has used.
    pub(crate) fn processor_time(&self) -> Result<Duration> {
        let stat = self.read("stat")?;
        // The second field is the program's name in parentheses.
        let (_, fields) = stat.rsplit_once(") ").context("an unknown format")?;
        let mut fields = fields.split(' ').skip(11);
        let mut ticks = || fields.next().and_then(|field| field.parse::<u64>().ok());
        let (user, system) = (ticks().context("no user time")?, ticks().context("no system time")?);
        #[cfg(unix)]
        let per_second = rustix::param::clock_ticks_per_second();
        // Other systems have no such file, so they do not get here.
        #[cfg(not(unix))]
        let per_second = 100;
        let of_backend = self.backend.as_ref().map(|it| it.processor_time()).transpose()?;
        let own = Duration::from_millis((user + system) * 1_000 / per_second);
        Ok(own + of_backend.unwrap_or_default())
    }

    /// Stops the server.
    pub(crate) async fn stop(mut self) -> Result<()> {
        self.process.kill().await?;
        if let Some(backend) = &mut self.backend {
            backend.process.kill().await?;
        }
        Ok(())
    }
}
