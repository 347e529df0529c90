//! Runs a real TURN server, coturn, for a test, on a free port of this machine.

use std::{
    env,
    net::{TcpListener, UdpSocket},
    path::Path,
};

use anyhow::Result;
use harness::Process;

use crate::wait::until_line;

/// The environment variable with the path of coturn's program.
const PATH_VARIABLE: &str = "TURNSERVER";

/// The secret that it shares with our server.
const SECRET: &str = "a secret of the end-to-end tests";

/// The options that are always the same.
const FLAGS: [&str; 12] = [
    // No configuration file: all is here.
    "-n",
    "--no-cli",
    "--no-tls",
    "--no-dtls",
    "--verbose",
    "--log-file=stdout",
    "--realm=e2e",
    "--use-auth-secret",
    // Both browsers are on this machine.
    "--allow-loopback-peers",
    "--cli-password=unused",
    "--listening-ip=127.0.0.1",
    "--relay-ip=127.0.0.1",
];

/// A running TURN server, which is killed when this is dropped.
#[derive(Debug)]
pub struct Coturn {
    process: Process,
    port: u16,
}

impl Coturn {
    /// Starts coturn, which writes its files to `folder`. Relays are granted
    /// for `lifetime_s` seconds at a time; browsers renew them a minute before their end.
    ///
    /// # Errors
    /// If coturn is missing.
    pub async fn start(folder: &Path, lifetime_s: u32) -> Result<Self> {
        Self::start_on(free_port()?, folder, lifetime_s).await
    }

    /// Kills it, and starts another one on the same port, which knows none of the relays.
    pub async fn replace(&mut self, folder: &Path) -> Result<()> {
        self.process.kill()?;
        *self = Self::start_on(self.port, folder, 600).await?;
        Ok(())
    }

    async fn start_on(port: u16, folder: &Path, lifetime_s: u32) -> Result<Self> {
        let program = env::var_os(PATH_VARIABLE).unwrap_or_else(|| "turnserver".into());
        let settings = [
            format!("--static-auth-secret={SECRET}"),
            format!("--listening-port={port}"),
            format!("--max-allocate-lifetime={lifetime_s}"),
            format!("--pidfile={}", folder.join("pid").display()),
            format!("--userdb={}", folder.join("database").display()),
        ];
        let arguments = FLAGS.into_iter().chain(settings.iter().map(String::as_str));
        let process = Process::start_group(program, arguments, folder)?;
        until_line(&process, "UDP listener opened on").await?;
        Ok(Self { process, port })
    }

    /// The options with which our server names it, with credentials that are valid for some seconds.
    #[must_use]
    pub fn server_options(&self, credentials_s: u32) -> Vec<String> {
        vec![
            format!("--turn=turn:127.0.0.1:{}", self.port),
            format!("--turn-secret={SECRET}"),
            format!("--turn-lifetime={credentials_s}"),
        ]
    }

    /// How many requests of this kind it has granted, such as `ALLOCATE` or `REFRESH`.
    pub fn granted(&self, request: &str) -> Result<usize> {
        let granted = format!("{request} processed, success");
        Ok(self.process.log()?.matches(&granted).count())
    }
}

/// A port that is free for UDP and TCP at this moment.
fn free_port() -> Result<u16> {
    let udp = UdpSocket::bind("127.0.0.1:0")?;
    let address = udp.local_addr()?;
    TcpListener::bind(address)?;
    Ok(address.port())
}
