//! Obtains the third-party servers and tools that tests and measurements run, from Debian's packages: coturn,
//! nats-server, nginx, pebble, Redis and the tools that build test networks.

use std::path::PathBuf;

use anyhow::Result;
use which::{which, which_in};

use crate::{
    packages::{find, find_or_install},
    progress::Step,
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

/// Finds coturn (`$TURNSERVER` comes before `PATH`), or installs it on Debian if we are root.
///
/// # Errors
/// It is missing and can't be installed.
pub(crate) fn obtain_coturn(step: &Step) -> Result<PathBuf> {
    let advice = "coturn is missing: install the package coturn, or on macOS `brew install coturn`, or \
                  set TURNSERVER to the path of its program turnserver";
    find_or_install(step, || find("TURNSERVER", &["turnserver"]), COTURN_PACKAGE, advice)
}

/// Finds or installs the programs with which stories build networks.
///
/// # Errors
/// One is missing and can't be installed.
pub(crate) fn obtain_for_networks(step: &Step) -> Result<()> {
    NETWORK_PACKAGES.into_iter().try_for_each(|package| obtain_package(step, package).map(drop))
}

/// Finds or installs nats-server, nginx and pebble for the tests of the server.
///
/// # Errors
/// One is missing and can't be installed. The tests that need it are skipped then.
pub(crate) fn obtain_for_server(step: &Step) -> Result<()> {
    // Try all packages, even if one of them can't be installed.
    let tried = SERVER_PACKAGES.map(|package| obtain_package(step, package).map(drop));
    tried.into_iter().collect()
}

/// Finds or installs Redis and nats-server for the measurements of the world counter.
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
    let advice = format!("{program} is missing: install the package {package}, or put it on PATH");
    find_or_install(step, find, package, &advice)
}
