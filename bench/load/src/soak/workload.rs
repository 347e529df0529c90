//! The list of what a server does all year.

use anyhow::Result;

use super::rooms::{self, Rooms};
use super::target::{Setup, Target};
use super::{MIB, counters, downloads, signalling};

/// The size of the page cache of a store: `CACHE_BYTES` in `world-counter`, and in the server's store of rooms.
const STORE_CACHE: u64 = 16 * MIB;

/// The memory for the `REMEMBERED_SLOTS` with which the server limits the hand-offs of each address.
const RECENT_HAND_OFFS: u64 = 15_000_000;

pub(super) const WORKLOADS: [Workload; 15] = [
    Workload { name: "clients come and go, plain", task: Task::Signal, warm_up: 3_000, ..USUAL },
    Workload {
        name: "clients come and go, TLS",
        task: Task::Signal,
        warm_up: 1_000,
        setup: Setup::Tls,
        ..USUAL
    },
    Workload { name: "relayed games, plain", task: Task::RelayGame, warm_up: 500, ..USUAL },
    Workload {
        name: "relayed games, TLS",
        task: Task::RelayGame,
        warm_up: 200,
        setup: Setup::Tls,
        ..USUAL
    },
    Workload { name: "downloads of the game", task: Task::DownloadGame, warm_up: 100, ..USUAL },
    Workload {
        name: "downloads of a large file",
        task: Task::DownloadLargeFile,
        warm_up: 24,
        setup: Setup::Folder,
        ..USUAL
    },
    Workload { name: "increments", task: Task::Increment, warm_up: 3_000, ..USUAL },
    Workload {
        name: "hand-offs",
        task: Task::HandOff,
        warm_up: 6_000,
        cache_bytes: RECENT_HAND_OFFS,
        ..USUAL
    },
    Workload { name: "subscribers", task: Task::Subscribe, warm_up: 500, clients: 64, ..USUAL },
    Workload {
        name: "imports of 50,000 counters",
        task: Task::Import,
        warm_up: 3,
        clients: 1,
        cache_bytes: STORE_CACHE,
        ..USUAL
    },
    Workload {
        name: "exports and backups",
        task: Task::BackUp,
        warm_up: 10,
        clients: 1,
        cache_bytes: STORE_CACHE,
        ..USUAL
    },
    Workload {
        name: "visits of small rooms",
        task: Task::Visit(rooms::SMALL),
        warm_up: 3_000,
        ..USUAL
    },
    Workload {
        name: "edits of small rooms",
        task: Task::Edit(rooms::SMALL),
        warm_up: 1_000,
        cache_bytes: STORE_CACHE,
        ..USUAL
    },
    Workload {
        name: "visits of a large room",
        task: Task::Visit(rooms::LARGE),
        warm_up: 3_000,
        clients: 1,
        ..USUAL
    },
    Workload {
        name: "edits of a large room",
        task: Task::Edit(rooms::LARGE),
        warm_up: 100,
        clients: 1,
        cache_bytes: STORE_CACHE,
        ..USUAL
    },
];

const USUAL: Workload = Workload {
    name: "",
    task: Task::Signal,
    setup: Setup::Plain,
    warm_up: 0,
    clients: 8,
    cache_bytes: 0,
};

/// A task, and how it is repeated.
#[derive(Clone, Copy)]
pub(super) struct Workload {
    pub(super) name: &'static str,
    pub(super) task: Task,
    pub(super) setup: Setup,
    /// The number of repetitions in the warm-up.
    pub(super) warm_up: u32,
    /// How many repetitions run at the same time.
    pub(super) clients: usize,
    /// The size of the server's caches that the warm-up may not have filled.
    pub(super) cache_bytes: u64,
}

/// What a client or an operator does once.
#[derive(Clone, Copy)]
pub(super) enum Task {
    Signal,
    RelayGame,
    DownloadGame,
    DownloadLargeFile,
    Increment,
    HandOff,
    Subscribe,
    Import,
    BackUp,
    Visit(Rooms),
    Edit(Rooms),
}

impl Task {
    /// Stores the data that the task needs.
    pub(super) async fn prepare(self, target: &Target) -> Result<()> {
        match self {
            Self::DownloadLargeFile => downloads::write_large_file(target),
            Self::BackUp => rooms::SMALL.create(target).await,
            Self::Visit(rooms) | Self::Edit(rooms) => rooms.create(target).await,
            _ => Ok(()),
        }
    }

    /// Runs the repetition with this number, on new connections, and checks the responses.
    pub(super) async fn run(self, target: &Target, number: u32) -> Result<()> {
        match self {
            Self::Signal => signalling::offer(target, number).await,
            Self::RelayGame => signalling::relay_game(target, number).await,
            Self::DownloadGame => downloads::game(target, number).await,
            Self::DownloadLargeFile => downloads::large_file(target, number).await,
            Self::Increment => counters::increment(target, number).await,
            Self::HandOff => counters::hand_off(target, number).await,
            Self::Subscribe => counters::subscribe(target, number).await,
            Self::Import => counters::import(target, number).await,
            Self::BackUp => {
                // The commands read the stores while the server writes to them.
                tokio::try_join!(
                    target.run_command(&["counter", "export", "--store=counter"]),
                    target.run_command(&[
                        "rooms",
                        "back-up",
                        "--keep-rooms=rooms",
                        "--replace",
                        "backup"
                    ]),
                    counters::increment(target, number),
                    rooms::SMALL.edit(target, number),
                )?;
                Ok(())
            }
            Self::Visit(rooms) => rooms.visit(target, number).await.map(drop),
            Self::Edit(rooms) => rooms.edit(target, number).await,
        }
    }
}
