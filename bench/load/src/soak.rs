//! The soak test, which looks for leaks of memory and of open files.
//!
//! Each [`Workload`] runs against a server of its own, so that a leak names its cause. The server is measured after a
//! warm-up, and again after ten times as much work. No workload adds stored data after its warm-up.
//!
//! # Method
//!
//! The packaged server runs under `prlimit --data=536870912`, and each visitor has a new IP address. The test reads the
//! resident memory, the data size (`VmData`) and the number of open files. It fails if more files are open at the end,
//! or if memory has grown by more than the workload's caches plus a tolerance.

mod counters;
mod downloads;
mod rooms;
mod signalling;
mod target;
mod workload;

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anstream::eprintln;
use anyhow::{Context, Result, ensure};
use harness::wait_until;
use serde_json::{Value, json};
use tokio::task::JoinSet;
use tokio::time::timeout;

use self::target::Target;
use self::workload::{WORKLOADS, Workload};
use crate::report::print_table;
use crate::server::Server;

const MIB: u64 = 1 << 20;

/// The work between the two measurements, as a multiple of the warm-up.
const MORE_WORK: u32 = 10;

/// How much resident memory may grow without a leak. The allocator keeps some freed memory for reuse.
const MEMORY_TOLERANCE: u64 = 8 * MIB;

/// How much the data size may grow without a leak: as much, and the stacks of the server's `BLOCKING_THREADS`.
const DATA_TOLERANCE: u64 = MEMORY_TOLERANCE + 32 * MIB;

/// The time limit of a workload. The longest needs a few minutes.
const WORKLOAD_TIMEOUT: Duration = Duration::from_mins(15);

/// How long the server may take to close the connections of clients that have left.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(30);

const COLUMNS: [&str; 8] = [
    "workload",
    "repetitions after the warm-up",
    "resident memory before, in MB",
    "after",
    "data size before, in MB",
    "after",
    "open files before",
    "after",
];

/// What a server without clients holds.
#[derive(Clone, Copy, Debug)]
struct Usage {
    memory: u64,
    data_size: u64,
    open_files: usize,
}

/// Runs the workloads whose names contain `filter`, and prints the table.
///
/// # Errors
/// The server leaks, ends, or gives a wrong response.
pub(crate) async fn run(ours: &Path, filter: &str) -> Result<()> {
    let chosen: Vec<_> = WORKLOADS.into_iter().filter(|it| it.name.contains(filter)).collect();
    ensure!(!chosen.is_empty(), "no workload has {filter:?} in its name");

    let mut rows = Vec::new();
    let mut failures = Vec::new();
    for workload in chosen {
        eprintln!("{}", workload.name);
        let measured = timeout(WORKLOAD_TIMEOUT, measure(ours, workload)).await;
        match measured.context("it does not end in time").flatten() {
            Ok([before, after]) => {
                rows.push(row(workload, before, after));
                for resource in leaks(before, after, workload.cache_bytes) {
                    failures.push(format!("{}: {resource} grows", workload.name));
                }
            }
            Err(error) => failures.push(format!("{}: {error:#}", workload.name)),
        }
    }
    print_table(&COLUMNS, &rows);
    ensure!(failures.is_empty(), failures.join("\n"));
    Ok(())
}

/// Returns the usage after the warm-up, and at the end.
async fn measure(ours: &Path, workload: Workload) -> Result<[Usage; 2]> {
    let target = Arc::new(Target::start(ours, workload.setup)?);
    let idle_files = target.server.open_files()?;
    workload.task.prepare(&target).await?;

    let warm_up = workload.warm_up;
    repeat(&target, workload, 0..warm_up).await?;
    let before = usage_when_idle(&target.server, idle_files)?;

    repeat(&target, workload, warm_up..warm_up * (1 + MORE_WORK)).await?;
    let after = usage_when_idle(&target.server, before.open_files)?;
    Ok([before, after])
}

/// Runs the workload's task once for each number.
async fn repeat(target: &Arc<Target>, workload: Workload, numbers: Range<u32>) -> Result<()> {
    let mut clients = JoinSet::new();
    for client in 0..workload.clients {
        let target = Arc::clone(target);
        let numbers = numbers.clone().skip(client).step_by(workload.clients);
        clients.spawn(async move {
            for number in numbers {
                let outcome = workload.task.run(&target, number).await;
                outcome.with_context(|| format!("repetition {number} fails"))?;
            }
            Ok(())
        });
    }
    clients.join_all().await.into_iter().collect()
}

/// Waits until the server has closed its clients' connections. If it never does, the result shows the leak.
fn usage_when_idle(server: &Server, idle_files: usize) -> Result<Usage> {
    let mut open_files = 0;
    wait_until(CLOSE_TIMEOUT, || {
        open_files = server.open_files()?;
        Ok((open_files <= idle_files).then_some(()))
    })?;
    Ok(Usage { memory: server.memory()?, data_size: server.data_size()?, open_files })
}

/// The resources that have grown by more than a cache of this size explains.
fn leaks(before: Usage, after: Usage, cache_bytes: u64) -> Vec<&'static str> {
    let mut leaks = Vec::new();
    if after.memory > before.memory + cache_bytes + MEMORY_TOLERANCE {
        leaks.push("the resident memory");
    }
    if after.data_size > before.data_size + cache_bytes + DATA_TOLERANCE {
        leaks.push("the data size");
    }
    if after.open_files > before.open_files {
        leaks.push("the number of open files");
    }
    leaks
}

fn row(workload: Workload, before: Usage, after: Usage) -> Value {
    let megabytes = |bytes: u64| bytes as f64 / 1e6;
    json!([
        workload.name,
        workload.warm_up * MORE_WORK,
        megabytes(before.memory),
        megabytes(after.memory),
        megabytes(before.data_size),
        megabytes(after.data_size),
        before.open_files,
        after.open_files,
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    const WARM: Usage = Usage { memory: 20 * MIB, data_size: 50 * MIB, open_files: 12 };

    #[test]
    fn each_resource_that_grows_is_a_leak() {
        assert_eq!(leaks(WARM, Usage { memory: 30 * MIB, ..WARM }, 0), ["the resident memory"]);
        assert_eq!(leaks(WARM, Usage { data_size: 100 * MIB, ..WARM }, 0), ["the data size"]);
        assert_eq!(leaks(WARM, Usage { open_files: 13, ..WARM }, 0), ["the number of open files"]);
    }

    #[test]
    fn a_cache_that_fills_is_not_a_leak() {
        let filled = Usage { memory: 36 * MIB, data_size: 82 * MIB, ..WARM };

        assert!(leaks(WARM, filled, 16 * MIB).is_empty());
    }
}
