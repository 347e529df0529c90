//! Runs imports one at a time, on a dedicated thread.
//!
//! An import needs several times the memory of its table. The system's allocator keeps freed memory for the thread that
//! has used it. So with a pool of threads, the memory of successive imports would add up.

use std::sync::{Arc, mpsc};
use std::thread;

use tokio::sync::{Mutex, OwnedMutexGuard, oneshot};

use super::problem::Problem;

type Job = Box<dyn FnOnce() + Send>;

/// A handle to the import thread. The thread ends when all handles and all turns are dropped.
#[derive(Clone)]
pub(super) struct Importer(Arc<Mutex<mpsc::Sender<Job>>>);

/// Exclusive use of the import thread. The request's handler and each of its jobs hold a clone, and the next import
/// begins when all clones are dropped.
#[derive(Clone)]
pub(super) struct Turn(Arc<OwnedMutexGuard<mpsc::Sender<Job>>>);

impl Importer {
    pub(super) fn start() -> Self {
        let (sender, jobs) = mpsc::channel::<Job>();
        let work = move || {
            for job in jobs {
                // A panic fails only its own import, and the panic hook logs it.
                drop(std::panic::catch_unwind(std::panic::AssertUnwindSafe(job)));
            }
        };
        let thread = thread::Builder::new().name("import".to_owned()).spawn(work);
        thread.expect("the system has given the server threads before");
        Self(Arc::new(Mutex::new(sender)))
    }

    /// Waits until all earlier imports have finished.
    pub(super) async fn turn(self) -> Turn {
        Turn(Arc::new(self.0.lock_owned().await))
    }
}

impl Turn {
    /// Runs a job on the thread, and waits for its result.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        job: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Problem> {
        let (sender, result) = oneshot::channel();
        // The client may have left.
        self.spawn(move || drop(sender.send(job())));
        result.await.map_err(|_| Problem::Stopping)
    }

    /// Runs a job on the thread.
    pub(super) fn spawn(&self, job: impl FnOnce() + Send + 'static) {
        let turn = self.clone();
        let job = Box::new(move || {
            job();
            drop(turn);
        });
        self.0.send(job).expect("the thread runs for as long as it has a sender");
    }
}
