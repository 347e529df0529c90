//! Measures the signalling server, under load and under attack, the world counter, and kept rooms.
//! `cargo xtask bench` builds the servers and runs this program.
//!
//! All traffic stays on the loopback network. Each server runs pinned to the first processor; the
//! commands pin this program to the others.

mod abuse;
mod attacks;
mod client;
mod counter;
mod honest;
mod pages;
mod report;
mod rooms;
mod server;
mod signalling;
mod soak;

use std::path::PathBuf;
use std::process::ExitCode;

use anstream::eprintln;
use clap::Parser;

/// Options that lift the limits of our server, so that one machine can load it.
pub(crate) const WITHOUT_LIMITS: [&str; 5] = [
    "--client-burst=1000000000",
    "--client-rate=1000000000",
    "--address-burst=1000000000",
    "--address-rate=1000000000",
    "--address-connections=1000000",
];

/// Files that are open besides the connections.
const OTHER_FILES: usize = 200;

/// The measurements, with the programs that each compares. `ours` is our server.
#[derive(Parser)]
enum Command {
    /// Compare our server with the official one, of which this is the script
    Signalling { ours: PathBuf, official: PathBuf },
    /// Compare the world counter with Redis, also behind Webdis, and measure how fast changes spread through NATS
    Counter { ours: PathBuf, redis: PathBuf, nats: PathBuf, webdis: Option<PathBuf> },
    /// Measure a counter for each of many pages: beside Redis, and on three nodes
    Pages { ours: PathBuf, redis: PathBuf, nats: PathBuf },
    /// Measure the memory and the disk for many kept rooms
    Rooms { ours: PathBuf },
    /// Repeat each kind of work, and check that memory and open files do not grow
    Soak {
        ours: PathBuf,
        /// Run only the workloads whose names contain this text
        #[arg(default_value = "")]
        filter: String,
    },
    /// Check the memory of idle clients, and attack our server on a small scale
    Check { ours: PathBuf },
}

#[tokio::main(worker_threads = 2)]
async fn main() -> ExitCode {
    let connections = raise_file_limit().saturating_sub(OTHER_FILES);
    let outcome = match Command::parse() {
        Command::Signalling { ours, official } => {
            signalling::compare(ours, official, connections).await
        }
        Command::Counter { ours, redis, nats, webdis } => {
            counter::measure(&ours, &redis, webdis.as_deref(), &nats, connections).await
        }
        Command::Pages { ours, redis, nats } => pages::measure(&ours, &redis, &nats).await,
        Command::Rooms { ours } => rooms::measure(&ours).await,
        Command::Soak { ours, filter } => soak::run(&ours, &filter).await,
        Command::Check { ours } => match signalling::check_memory(&ours).await {
            Ok(()) => abuse::run(ours).await,
            error => error,
        },
    };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("error: {error:#}");
            ExitCode::FAILURE
        }
    }
}

/// Raises the limit of open files as far as this process may, and returns it.
#[cfg(unix)]
fn raise_file_limit() -> usize {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    let limit = getrlimit(Resource::Nofile);
    // This fails where a sandbox forbids it; then fewer clients connect.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit });
    let limit = getrlimit(Resource::Nofile).current;
    limit.and_then(|limit| usize::try_from(limit).ok()).unwrap_or(usize::MAX)
}

#[cfg(not(unix))]
fn raise_file_limit() -> usize {
    usize::MAX
}
