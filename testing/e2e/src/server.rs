//! Runs the real server (`seesaw-server`) for a test, on a free port.

use std::{
    env,
    net::Ipv4Addr,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Result, bail};
use harness::{
    Process,
    http::{Request, Response},
};
use tokio::net::TcpStream;

use crate::{
    drawing::cpu_time,
    wait::{Poll, until, until_line},
};

/// The environment variable with the path of the server's binary.
const PATH_VARIABLE: &str = "SEESAW_SERVER";

/// The path at which `cargo xtask play` and `cargo xtask test` build the binary, relative to this
/// package.
const DEFAULT_PATH: &str = "../../target/debug/seesaw-server";

/// A running server, which is killed when this is dropped.
#[derive(Debug)]
pub struct Server {
    process: Process,
    address: String,
}

impl Server {
    /// Starts the server `program` with these options on `host`, and on a free port unless they name one. Its log is written to
    /// `folder`.
    pub(crate) async fn start(
        program: &Path,
        host: &str,
        options: &[String],
        folder: &Path,
    ) -> Result<Self> {
        let has_port = options.iter().any(|option| option.starts_with("--port="));
        let mut arguments = vec!["--listen", host];
        if !has_port {
            arguments.push("--port=0");
        }
        arguments.extend(options.iter().map(String::as_str));

        let process = Process::start_group(program, arguments, folder)?;
        let address = until_line(&process, "listening on").await?;
        Ok(Self { process, address })
    }

    /// The URL of the landing page.
    #[must_use]
    pub fn address(&self) -> &str {
        &self.address
    }

    /// Its port.
    pub fn port(&self) -> Result<u16> {
        Ok(self.address.trim_end_matches('/').rsplit(':').next().unwrap_or_default().parse()?)
    }

    /// The CPU time that it has used.
    pub fn cpu_time(&self) -> Result<Duration> {
        cpu_time(self.process.id())
    }

    /// Waits until it is ready, which a node is when it has reached NATS.
    pub async fn wait_until_ready(&self) -> Result<()> {
        until("the server to be ready", async || {
            let response = self.request("GET", "/readyz").await?;
            Ok(Poll::ready_if(response.status == 200, response.text()))
        })
        .await
    }

    /// Sends a request without a body.
    pub async fn request(&self, method: &str, path: &str) -> Result<Response> {
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, self.port()?)).await?;
        Ok(Request::new(method, "localhost", path).exchange(stream, b"").await?)
    }

    /// The log so far.
    pub fn log(&self) -> Result<String> {
        self.process.log()
    }

    /// Suspends the process, as if the machine were overloaded: the operating system still accepts
    /// connections, but no request gets a response.
    pub fn suspend(&self) -> Result<()> {
        self.process.signal("STOP")
    }

    /// Resumes the process after [`suspend`](Self::suspend).
    pub fn resume(&self) -> Result<()> {
        self.process.signal("CONT")
    }

    /// Kills the process, without a clean shutdown.
    pub fn kill(&self) -> Result<()> {
        self.process.kill()
    }
}

/// The path of the server's binary.
pub(crate) fn program() -> Result<PathBuf> {
    let default = || Path::new(env!("CARGO_MANIFEST_DIR")).join(DEFAULT_PATH);
    let program = env::var_os(PATH_VARIABLE).map_or_else(default, PathBuf::from);
    if !program.is_file() {
        let path = program.display();
        bail!(
            "there is no server at {path}: `cargo xtask test` builds it and runs all tests, \
             `cargo xtask play` builds and runs it; {PATH_VARIABLE} sets another path"
        );
    }
    Ok(program)
}
