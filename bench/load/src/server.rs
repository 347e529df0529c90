//! A server under test, as a process of its own.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, Result};
use harness::{Process, free_address};
use serde_json::json;

/// The processor that the server is pinned to; the load comes from others.
const PROCESSOR: &str = "0";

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
    process: Process,
    /// The server to which this one passes its requests. The two share a processor, and are measured as one.
    backend: Option<Box<Server>>,
}

impl Program {
    /// Starts the server on a free port of the loopback network.
    pub(crate) fn start(&self) -> Result<Server> {
        let mut taskset = Command::new("taskset");
        taskset.args(["-c", PROCESSOR]);
        self.start_through(taskset)
    }

    /// Starts the server with a limit on its [data size](Server::data_size), and on two processors, so that memory
    /// passes between threads as it does in production.
    pub(crate) fn start_limited(&self, data_bytes: u64) -> Result<Server> {
        let mut taskset = Command::new("taskset");
        taskset.args(["-c", "0,1", "prlimit", &format!("--data={data_bytes}")]);
        self.start_through(taskset)
    }

    /// Starts the server through `command`, which must replace itself with the program in its further arguments.
    fn start_through(&self, mut command: Command) -> Result<Server> {
        let address = free_address();
        let mut backend = None;
        let port = address.port().to_string();
        match self {
            Self::Ours { path, options } => command
                .arg(path)
                .args(["--listen=127.0.0.1", "--log=warn", "--port", &port])
                .args(options),
            Self::Official { script } => {
                command.arg("node").arg(script).args(["--host", "127.0.0.1", "--port", &port]);
                command.args(["--concurrent_limit", "1000000", "--alive_timeout", "600000"])
            }
            Self::Redis { path, options } => {
                command.arg(path).args(["--bind", "127.0.0.1", "--port", &port]).args(options)
            }
            Self::Webdis { path, folder, redis } => {
                let redis = backend.insert(Box::new(redis.start()?));
                let configuration = json!({
                    "redis_host": "127.0.0.1", "redis_port": redis.address.port(),
                    "http_host": "127.0.0.1", "http_port": address.port(),
                    "threads": 1, "daemonize": false, "verbosity": 0, "logfile": folder.join("webdis.log"),
                });
                let file = folder.join("webdis.json");
                std::fs::write(&file, configuration.to_string())?;
                command.arg(path).arg(file)
            }
        };
        let process = Process::start_openly(&mut command)?;
        let started = match self {
            Self::Ours { .. } => process.wait_for_line("listening on").map(drop),
            _ => process.wait_for_port(address.port()),
        };
        started.with_context(|| format!("can't start {self:?}"))?;
        Ok(Server { address, process, backend })
    }
}

impl Server {
    /// The content of a file in the process's folder below `/proc`.
    fn read(&self, file: &str) -> Result<String> {
        Ok(std::fs::read_to_string(format!("/proc/{}/{file}", self.process.id()))?)
    }

    /// The memory that the server occupies, in bytes.
    pub(crate) fn memory(&self) -> Result<u64> {
        self.bytes_in_status("VmRSS:")
    }

    /// The writable address space of the server, used or not, in bytes. This is what `prlimit --data` limits.
    pub(crate) fn data_size(&self) -> Result<u64> {
        self.bytes_in_status("VmData:")
    }

    fn bytes_in_status(&self, label: &str) -> Result<u64> {
        let status = self.read("status")?;
        let line = status.lines().find_map(|line| line.strip_prefix(label));
        let kilobytes = line.and_then(|line| line.split_whitespace().next());
        Ok(kilobytes.context("the server has ended")?.parse::<u64>()? * 1024)
    }

    /// The number of open files and sockets.
    pub(crate) fn open_files(&self) -> Result<usize> {
        Ok(std::fs::read_dir(format!("/proc/{}/fd", self.process.id()))?.count())
    }

    /// The CPU time that the server has used.
    pub(crate) fn cpu_time(&self) -> Result<Duration> {
        let stat = self.read("stat")?;
        // The second field is the program's name in parentheses.
        let (_, fields) = stat.rsplit_once(") ").context("an unknown format")?;
        let mut fields = fields.split(' ').skip(11);
        let mut ticks = || fields.next().and_then(|field| field.parse::<u64>().ok());
        let user = ticks().context("no user time")?;
        let system = ticks().context("no system time")?;
        #[cfg(unix)]
        let per_second = rustix::param::clock_ticks_per_second();
        // Other systems have no such file, so they do not get here.
        #[cfg(not(unix))]
        let per_second = 100;
        let of_backend = self.backend.as_ref().map(|it| it.cpu_time()).transpose()?;
        let own = Duration::from_millis((user + system) * 1_000 / per_second);
        Ok(own + of_backend.unwrap_or_default())
    }
}
