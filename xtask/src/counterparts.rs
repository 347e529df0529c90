//! Obtains the third-party servers and tools that tests and measurements run. Where the system lacks one and has apt,
//! it is [unpacked] into the project's cache, so that no service is installed.

use std::{env, ffi::OsString, path::PathBuf};

use anyhow::Result;
use which::{which, which_in};
use xtask_play::{
    progress::{Skip, Step},
    tools,
};

use crate::packages::{find, unpacked};

/// Programs that belong together, the main one first, and Debian's packages of them.
type Counterpart = (&'static [&'static str], &'static str);

const COTURN: Counterpart = (&["turnserver"], "coturn");
const IP: Counterpart = (&["ip"], "iproute2");
const NATS: Counterpart = (&["nats-server"], "nats-server");
const PEBBLE: Counterpart = (&["pebble", "pebble-challtestsrv"], "pebble");
const REDIS: Counterpart = (&["redis-server"], "redis-server redis-tools");
const WEBDIS: Counterpart = (&["webdis"], "webdis");

/// What the tests of the server run.
const FOR_SERVER: [Counterpart; 5] =
    [NATS, (&["nginx"], "nginx nginx-light"), PEBBLE, (&["promtool"], "prometheus"), IP];

/// The programs with which end-to-end tests build networks.
const FOR_NETWORKS: [Counterpart; 3] = [IP, (&["nft"], "nftables"), (&["sysctl"], "procps")];

/// Where Debian has programs that only administrators usually run.
const ADMINISTRATORS_PATH: &str = "/usr/sbin";

/// The `PATH` on which a test finds all that was obtained.
///
/// # Errors
/// The cache folder is unknown, or can't be a part of `PATH`.
pub(crate) fn path() -> Result<OsString> {
    let users = env::var_os("PATH").unwrap_or_default();
    let more = [ADMINISTRATORS_PATH.into(), unpacked::launchers(&home()?)];
    Ok(env::join_paths(env::split_paths(&users).chain(more))?)
}

/// Obtains coturn; `$TURNSERVER` comes before `PATH`.
///
/// # Errors
/// A [`Skip`], if it can't be obtained.
pub(crate) fn obtain_coturn(step: &Step) -> Result<PathBuf> {
    find("TURNSERVER", &[]).map_or_else(|| obtain(step, COTURN), Ok)
}

/// Obtains the programs with which end-to-end tests build networks.
///
/// # Errors
/// A [`Skip`], if one can't be obtained.
pub(crate) fn obtain_for_networks(step: &Step) -> Result<()> {
    for counterpart in FOR_NETWORKS {
        obtain(step, counterpart)?;
    }
    Ok(())
}

/// Obtains what it can for the tests of the server. A test that misses a program reports that itself.
///
/// # Errors
/// Those of [`path`].
pub(crate) fn obtain_for_server(step: &Step) -> Result<()> {
    for counterpart in FOR_SERVER {
        if let Err(error) = obtain(step, counterpart) {
            step.warn(error.downcast::<Skip>()?.0);
        }
    }
    Ok(())
}

/// Obtains Debian 13's nats-server as `nats-server-newer`, for the slow test of a cluster's faults. A cluster of Debian
/// 12's version loses data. Without a version that is new enough, the test reports that itself.
///
/// # Errors
/// Those of [`path`].
pub(crate) fn obtain_newer_nats(step: &Step) -> Result<()> {
    const NAME: &str = "nats-server-newer";
    let target = unpacked::launchers(&home()?).join(NAME);
    if which_in(NAME, Some(path()?), ".").is_err()
        && which("apt-get").is_ok()
        && let Err(error) = unpacked::unpack_from(step, "trixie", NATS.1, &target)
    {
        step.warn(format!("{error:#}"));
    }
    Ok(())
}

/// Obtains Redis and nats-server for the measurements of the world counter.
///
/// # Errors
/// A [`Skip`], if one can't be obtained.
pub(crate) fn obtain_for_counter(step: &Step) -> Result<[PathBuf; 2]> {
    Ok([obtain(step, REDIS)?, obtain(step, NATS)?])
}

/// Obtains nats-server.
///
/// # Errors
/// A [`Skip`], if it can't be obtained.
pub(crate) fn obtain_nats(step: &Step) -> Result<PathBuf> {
    obtain(step, NATS)
}

/// Obtains Webdis, which gives Redis an interface over HTTP.
///
/// # Errors
/// A [`Skip`], if it can't be obtained.
pub(crate) fn obtain_webdis(step: &Step) -> Result<PathBuf> {
    obtain(step, WEBDIS)
}

/// Obtains the ACME authority for tests.
///
/// # Errors
/// A [`Skip`], if it can't be obtained.
pub(crate) fn obtain_pebble(step: &Step) -> Result<PathBuf> {
    obtain(step, PEBBLE)
}

fn obtain(step: &Step, (programs, packages): Counterpart) -> Result<PathBuf> {
    let program = programs[0];
    let path = path()?;
    let find = || which_in(program, Some(&path), ".");
    if find().is_err()
        && which("apt-get").is_ok()
        && let Err(error) = unpacked::unpack(step, packages, programs, &home()?)
    {
        step.warn(format!("{error:#}"));
    }
    let advice = format!("{program} is missing: put it on PATH (Debian has it in {packages})");
    Ok(find().map_err(|_| Skip(advice))?)
}

fn home() -> Result<PathBuf> {
    Ok(tools::cache()?.join("debian"))
}
