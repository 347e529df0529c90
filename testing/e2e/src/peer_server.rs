//! Runs the official `PeerServer` for a test, on a free port.

use std::{env, fs, path::Path};

use anyhow::Result;
use harness::Process;

use crate::{stand_ins, wait::until_port};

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
        Self::start_with(&["--path", Self::PATH, "--key", Self::KEY], folder).await
    }

    /// Starts a server with the default path and key, and with a self-signed certificate for the public server's name.
    pub(crate) async fn start_like_the_public_one(folder: &Path) -> Result<Self> {
        let made = rcgen::generate_simple_self_signed([stand_ins::PEERJS.to_owned()])?;
        let certificate = folder.join("certificate.pem");
        let key = folder.join("key.pem");
        fs::create_dir_all(folder)?;
        fs::write(&certificate, made.cert.pem())?;
        fs::write(&key, made.signing_key.serialize_pem())?;

        let certificate = format!("--sslcert={}", certificate.display());
        let key = format!("--sslkey={}", key.display());
        Self::start_with(&[&certificate, &key], &folder.join("server")).await
    }

    async fn start_with(options: &[&str], folder: &Path) -> Result<Self> {
        let program = env::var(PATH_VARIABLE).unwrap_or_else(|_| "peerjs".into());
        // As an option it does not accept port 0.
        let arguments = [&["PORT=0", &program, "--host=127.0.0.1"], options].concat();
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
