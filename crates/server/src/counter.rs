//! The world counter as a service: a node of the [`world_counter`] crate with its store, its HTTP routes,
//! and the messages to other nodes. `docs/COUNTER.md` describes it for those who use it.
//!
//! [`worker`] owns the node and the [`store`], on a thread of its own. Handlers reach them
//! through [`WorldCounter`]. [`routes`](mod@routes) are for everybody, and [`owner`] has those that need the secret.

mod access;
mod backup;
mod batching;
mod bus;
mod change;
mod checkpoints;
mod counting;
mod followers;
mod handle;
mod importer;
mod limits;
mod live;
mod owner;
mod problem;
mod retries;
mod routes;
mod selection;
mod store;
mod table;
mod value;
mod worker;

use std::path::PathBuf;
use std::thread;

use tokio::runtime;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use tracing::error;
use world_counter::{CounterName, OnDemand, RestoreError};

pub use self::access::CounterAccess;
pub(crate) use self::access::{Names, Secret};
pub(crate) use self::backup::CounterCommand;
pub use self::backup::check_import;
pub use self::change::check_plain_request;
pub(crate) use self::counting::Counting;
pub(crate) use self::handle::{Status, WorldCounter};
pub(crate) use self::routes::routes;
pub use self::store::UnusableStore;
pub(crate) use self::store::store_paths;
use self::worker::Worker;
use crate::http::health::Readiness;
use crate::nats::client::NatsConfig;
use crate::nats::login::NatsLogin;

/// The default limit on the counters that one address may create in an hour. A visitor creates a counter for each page
/// that nobody has visited before.
pub(crate) const ADDRESS_COUNTERS: usize = 1_000;

/// The world counter's settings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CounterConfig {
    /// The file with the counts. It is created if there is none.
    pub store: PathBuf,
    /// The names of the counters that exist from the start. `/counter` means the first.
    pub names: Vec<CounterName>,
}

impl CounterConfig {
    /// Whether the names include `world`, the counter that the app uses (`static/counter.js`).
    pub(crate) fn has_world(&self) -> bool {
        self.names.iter().any(|name| name.as_str() == "world")
    }
}

/// Why the counter can't start.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum CounterError {
    /// The store can't be used.
    #[error(transparent)]
    Store(#[from] UnusableStore),
    /// The stored rows can't be understood.
    #[error("the counter can't start from its store")]
    Restore(#[from] RestoreError),
}

/// A counter whose store is open, but whose worker has not started yet.
pub(crate) struct Opened {
    worker: Worker,
    counter: WorldCounter,
    /// The messages for the other nodes.
    messages: mpsc::Receiver<Vec<u8>>,
}

impl Opened {
    /// Opens the store. An error tells the operator what is wrong with it.
    pub(crate) fn new(config: &CounterConfig, on_demand: &OnDemand) -> Result<Self, CounterError> {
        let (worker, counter, messages) = Worker::open(config, on_demand)?;
        Ok(Self { worker, counter, messages })
    }

    /// Runs the counter until `stop` is cancelled, and syncs with the other nodes if `bus` is given. Waiting for
    /// `tasks` includes waiting for the store to close.
    pub(crate) fn start(
        self,
        bus: Option<(NatsConfig, NatsLogin)>,
        readiness: Readiness,
        stop: CancellationToken,
        tasks: &TaskTracker,
    ) -> WorldCounter {
        let Self { worker, counter, messages } = self;
        if let Some((nats, login)) = bus {
            tasks.spawn(bus::serve(nats, login, counter.clone(), messages, stop.clone()));
        }
        let work = tasks.track_future(worker.run(readiness.clone(), stop));
        // A commit blocks its thread, and no connection should wait for that.
        let runtime = runtime::Builder::new_current_thread().enable_time().build();
        let runtime = runtime.expect("the system has given the server a runtime before");
        let thread = thread::Builder::new().name("counter".to_owned()).spawn(move || {
            if runtime.block_on(runtime.spawn(work)).is_err() {
                readiness.set_counting(false);
                error!("the counter has stopped after a fault in the program; restart the server");
            }
        });
        thread.expect("the system has given the server threads before");
        counter
    }
}
