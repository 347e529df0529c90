//! The thread of the counter, which also serves the connections that count.
//!
//! A request that counts would otherwise go to another thread and back, which takes longer than the
//! counting itself. Here the requests of a turn arrive, share a commit and are answered without a
//! change of threads.
//!
//! The thread stands still during a commit. So it serves a connection only while all requests count.

use std::sync::Arc;
use std::thread;

use tokio::net::TcpStream;
use tokio::runtime::{self, Handle};
use tokio_util::task::TaskTracker;

use crate::http::base_path::BasePath;

/// The most tasks that a new connection waits for. With tokio's default of 31, the last of a thousand
/// connections that begin at once waits for a second.
const NEW_INTERVAL: u32 = 1;

/// Connections are moved to the thread with this.
#[derive(Clone, Debug)]
pub(crate) struct CounterThread {
    runtime: Handle,
    tasks: TaskTracker,
    /// How the first request of a connection begins if it counts.
    beginning: Arc<str>,
}

impl CounterThread {
    /// Starts the thread with `work`. It ends when all of the server's `tasks` have ended. `path` is that
    /// of the server. `on_panic` is called if `work` panics.
    pub(crate) fn start(
        path: &BasePath,
        tasks: TaskTracker,
        work: impl Future<Output = ()> + Send + 'static,
        on_panic: impl FnOnce() + Send + 'static,
    ) -> Self {
        let mut runtime = runtime::Builder::new_current_thread();
        let runtime = runtime.enable_all().global_queue_interval(NEW_INTERVAL).build();
        let runtime = runtime.expect("the system has given the server a runtime before");
        let beginning = format!("POST {}counters/", path.as_str()).into();
        let this = Self { runtime: runtime.handle().clone(), tasks: tasks.clone(), beginning };
        let run = move || {
            // A task of its own, because the future of `block_on` is woken by a system call.
            let work = runtime.spawn(work);
            runtime.block_on(async {
                if work.await.is_err() {
                    on_panic();
                }
                tasks.wait().await;
            });
        };
        let thread = thread::Builder::new().name("counter".to_owned()).spawn(run);
        thread.expect("the system has given the server threads before");
        this
    }

    /// Whether the first request of a connection counts. Waits until it arrives, and leaves it there.
    pub(crate) async fn is_wanted(&self, stream: &TcpStream) -> bool {
        let mut beginning = vec![0; self.beginning.len()];
        let peeked = stream.peek(&mut beginning).await;
        peeked.is_ok() && beginning == self.beginning.as_bytes()
    }

    /// Serves a connection on the thread with `count`, until that returns what it has read of another
    /// request. The runtime of the caller serves the rest of the connection with `others`.
    pub(crate) fn serve<C, O>(
        &self,
        stream: TcpStream,
        count: impl FnOnce(TcpStream) -> C + Send + 'static,
        others: impl FnOnce(TcpStream, Vec<u8>) -> O + Send + 'static,
    ) where
        C: Future<Output = Option<(TcpStream, Vec<u8>)>> + Send + 'static,
        O: Future<Output = ()> + Send + 'static,
    {
        let (tasks, caller) = (self.tasks.clone(), Handle::current());
        let serve = async move {
            let Some(stream) = adopt(stream) else { return };
            let Some((stream, unread)) = count(stream).await else { return };
            let rest = async move {
                if let Some(stream) = adopt(stream) {
                    others(stream, unread).await;
                }
            };
            tasks.spawn_on(rest, &caller);
        };
        self.tasks.spawn_on(serve, &self.runtime);
    }
}

/// Moves a connection to the present runtime: each has its own list of sockets to watch.
fn adopt(stream: TcpStream) -> Option<TcpStream> {
    stream.into_std().and_then(TcpStream::from_std).ok()
}
