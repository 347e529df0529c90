//! Programs of other projects that tests and measurements run: the official `PeerServer`, its client
//! `PeerJS`, the TURN server coturn, nats-server, nginx, pebble and Redis.

use std::{
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Context, Result};
use which::{which, which_in};

use crate::{
    packages::{find, find_or_install},
    progress::{self, Step},
    tools::{obtain_peer_server, obtain_peerjs},
    workspace::Workspace,
};

/// Debian's package of coturn.
const COTURN_PACKAGE: &str = "coturn";

/// Debian's packages of the programs that tests of the server run: a bus between its nodes, a
/// proxy in front of it, and an authority for its certificate.
const SERVER_PACKAGES: [(&str, &str); 3] =
    [("nats-server", "nats-server"), ("nginx", "nginx-light"), PEBBLE];

const PEBBLE: (&str, &str) = ("pebble", "pebble");

/// The programs with which stories build networks, and their packages.
const NETWORK_PACKAGES: [(&str, &str); 3] =
    [("ip", "iproute2"), ("nft", "nftables"), ("sysctl", "procps")];

/// Where Debian has programs that only administrators usually run.
const ADMINISTRATORS_PATH: &str = "/usr/sbin";

/// The paths of the programs.
pub(crate) struct Counterparts {
    peer_server: PathBuf,
    peerjs: PathBuf,
    turn_server: PathBuf,
}

impl Counterparts {
    /// Finds or installs the programs.
    ///
    /// # Errors
    /// One is missing and can't be installed.
    pub(crate) fn obtain(workspace: &Workspace) -> Result<Self> {
        if cfg!(target_os = "linux") {
            // Without them, the stories in namespaces say that they are skipped.
            for package in NETWORK_PACKAGES {
                progress::step(package.1, |step| Ok(obtain_package(step, package).ok()))?;
            }
        }
        Ok(Self {
            peer_server: progress::step("PeerServer", |step| obtain_peer_server(step, workspace))?,
            peerjs: progress::step("PeerJS", |step| obtain_peerjs(step, workspace))?,
            turn_server: progress::step("coturn", obtain_coturn)?,
        })
    }

    /// Passes the paths to a program of `e2e`.
    pub(crate) fn pass_to(&self, command: &mut Command) {
        command
            .env("PEER_SERVER", &self.peer_server)
            .env("PEERJS", &self.peerjs)
            .env("TURNSERVER", &self.turn_server);
    }

    /// The name and the path of each program.
    pub(crate) fn paths(&self) -> [(&'static str, &Path); 3] {
        [("PeerServer", &self.peer_server), ("PeerJS", &self.peerjs), ("coturn", &self.turn_server)]
    }
}

/// Finds coturn (`$TURNSERVER` comes before `PATH`), or installs it on Debian if we are root.
fn obtain_coturn(step: &Step) -> Result<PathBuf> {
    find_or_install(step, || find("TURNSERVER", &["turnserver"]), COTURN_PACKAGE).context(
        "coturn is missing: install the package coturn, or on macOS `brew install coturn`, or set \
         TURNSERVER to the path of its program turnserver",
    )
}

/// Finds or installs nats-server, nginx and pebble for the tests of the server.
///
/// # Errors
/// One is missing and can't be installed. The tests that need it are skipped then.
pub(crate) fn obtain_for_server(step: &Step) -> Result<()> {
    // One that is missing must not keep the other from being installed.
    let tried = SERVER_PACKAGES.map(|package| obtain_package(step, package).map(drop));
    tried.into_iter().collect()
}

/// Finds or installs what the world counter is measured with and beside: Redis and nats-server.
///
/// # Errors
/// One is missing and can't be installed.
pub(crate) fn obtain_for_counter(step: &Step) -> Result<[PathBuf; 2]> {
    let redis = obtain_package(step, ("redis-server", "redis-server"))?;
    Ok([redis, obtain_package(step, SERVER_PACKAGES[0])?])
}

/// Finds or installs the ACME authority for tests.
///
/// # Errors
/// It is missing and can't be installed.
pub(crate) fn obtain_pebble(step: &Step) -> Result<PathBuf> {
    obtain_package(step, PEBBLE)
}

/// Finds a program, or installs Debian's package of it.
fn obtain_package(step: &Step, (program, package): (&str, &str)) -> Result<PathBuf> {
    let on_path = || which(program).ok();
    let find = || on_path().or_else(|| which_in(program, Some(ADMINISTRATORS_PATH), ".").ok());
    find_or_install(step, find, package).with_context(|| {
        format!("{program} is missing: install the package {package}, or put it on PATH")
    })
}
