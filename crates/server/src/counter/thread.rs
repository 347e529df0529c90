//! The counter's thread, which runs the worker and also serves the fast path's connections.
//!
//! Otherwise each increment would cross to another thread and back, which takes longer than the counting itself. Here
//! the requests of one turn are read, committed together and answered without a thread switch.
//!
//! The thread blocks during a commit, so it keeps a connection only while all its requests take the fast path.

use std::sync::Arc;
use std::thread;

use tokio::net::TcpStream;
use tokio::runtime::{self, Handle};
use tokio_util::task::TaskTracker;

use crate::http::base_path::BasePath;

/// The most tasks that a new connection waits for. With tokio's default of 31, the last of a thousand
/// connections that begin at once waits for a second.
const NEW_INTERVAL: u32 = 1;

/// A handle for moving connections to the counter's thread.
#[derive(Clone, Debug)]
pub(crate) struct CounterThread {
    runtime: Handle,
    tasks: TaskTracker,
    /// The prefix of a request line that may be for the fast path.
    beginning: Arc<str>,
}

impl CounterThread {
    /// Starts the thread and runs `work` on it. The thread ends when all of the server's `tasks` have ended. `path` is
    /// the server's base path. `on_panic` is called if `work` panics.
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
            // Spawn the work as a task, because waking the future of `block_on` costs a system call.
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

    /// Whether the connection's first request is a `POST` to a counter. Waits for the request without consuming it.
    pub(crate) async fn is_wanted(&self, stream: &TcpStream) -> bool {
        let mut beginning = vec![0; self.beginning.len()];
        let peeked = stream.peek(&mut beginning).await;
        peeked.is_ok() && beginning == self.beginning.as_bytes()
    }

    /// Serves a connection with `count` on the counter's thread. If `count` returns the stream and its unhandled bytes,
    /// `others` serves the rest of the connection on the caller's runtime.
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

/// Registers a connection with the current runtime. Each runtime polls only its own sockets.
fn adopt(stream: TcpStream) -> Option<TcpStream> {
    stream.into_std().and_then(TcpStream::from_std).ok()
}
