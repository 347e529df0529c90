//! Runs `nats-server` on a free port.

use std::{ffi::OsStr, net::SocketAddr, process::Command};

use anyhow::Result;

use crate::{Process, free_address};

/// A NATS server, which is killed when this is dropped.
#[derive(Debug)]
pub struct Nats {
    /// Where clients connect.
    pub address: SocketAddr,
    /// The running program.
    pub process: Process,
    command: Command,
}

impl Nats {
    /// Starts `program`, and waits until it listens.
    pub fn start(program: impl AsRef<OsStr>, options: &[String]) -> Result<Self> {
        let mut command = Command::new(program);
        let address = free_address();
        command.args(["--addr=127.0.0.1", &format!("--port={}", address.port())]).args(options);
        let process = Process::start(&mut command)?;
        process.wait_for_port(address.port())?;
        Ok(Self { address, process, command })
    }

    /// Starts the server again at the same address, after it was killed.
    pub fn restart(&mut self) -> Result<()> {
        self.process = Process::start(&mut self.command)?;
        self.process.wait_for_port(self.address.port())
    }
}
