//! Runs the official `PeerServer` for a test, on a free port.

use std::{env, path::Path};

use anyhow::Result;
use harness::Process;

use crate::wait::until_port;

/// The environment variable with the path of its program.
const PATH_VARIABLE: &str = "PEER_SERVER";

/// A running `PeerServer`, which is killed when this is dropped.
#[derive(Debug)]
pub struct PeerServer {
    _process: Process,
    port: u16,
}

impl PeerServer {
    /// The path at which it serves.
    pub const PATH: &str = "/meet/";

    /// The key that clients must present.
    pub const KEY: &str = "seesaw";

    /// Starts a server, and writes its log to `folder`.
    ///
    /// # Errors
    /// If the program is missing.
    pub async fn start(folder: &Path) -> Result<Self> {
        let program = env::var(PATH_VARIABLE).unwrap_or_else(|_| "peerjs".into());
        // As an option it does not accept port 0.
        let arguments =
            ["PORT=0", &program, "--host=127.0.0.1", "--path", Self::PATH, "--key", Self::KEY];
        let process = Process::start_group("env", arguments, folder)?;
        let port = until_port(&process, ", port:").await?;
        Ok(Self { _process: process, port })
    }

    /// The port that it listens on.
    #[must_use]
    pub fn port(&self) -> u16 {
        self.port
    }
}
