//! Runs `nats-server` with JetStream for a story, on a free port.

use std::path::Path;

use anyhow::Result;
use harness::Process;

use crate::wait::until_line;

/// A running NATS server, which is killed when this is dropped.
#[derive(Debug)]
pub struct Nats {
    _process: Process,
    address: String,
}

impl Nats {
    /// Starts a server whose log and streams are in `folder`.
    pub async fn start(folder: &Path) -> Result<Self> {
        let store = format!("--store_dir={}", folder.display());
        let arguments = ["--addr=127.0.0.1", "--port=-1", "--jetstream", &store];
        let process = Process::start_group("nats-server", arguments, folder)?;
        let parse = |line: &str| {
            Some(format!("nats://{}", line.split_once("client connections on ")?.1.trim()))
        };
        let address = until_line(&process, parse).await?;
        Ok(Self { _process: process, address })
    }

    /// Its URL.
    #[must_use]
    pub fn address(&self) -> &str {
        &self.address
    }
}
