//! Lets more requests join a commit while the server is busy (group commit).
//!
//! A commit costs as much CPU time as several requests. If the worker shares a core with the request handlers, it is
//! woken for the first job, and commits small batches while most requests are still unread. So under load the worker
//! first yields its core, for as long as that brings more jobs. On a core of its own, yielding returns at once.

use std::thread;
use std::time::{Duration, Instant};

use tokio::sync::mpsc::Receiver;

/// The server is busy if two batches in a row have more jobs than this together. With fewer clients, yielding gains
/// nothing, and may give a whole time slice to another program.
const BUSY_JOBS: usize = 32;

/// The worker stops yielding after this time, so that a steady stream of jobs can't hold back a commit.
const MAX_DELAY: Duration = Duration::from_millis(1);

/// Decides how long a batch of jobs may grow.
#[derive(Debug, Default)]
pub(super) struct Batching {
    previous_jobs: usize,
}

impl Batching {
    /// If the server is busy, adds the jobs that arrive within a moment to `batch`, up to `max_jobs` in all. This
    /// blocks the thread.
    pub(super) fn fill<T>(&mut self, batch: &mut Vec<T>, inbox: &mut Receiver<T>, max_jobs: usize) {
        let is_busy = self.previous_jobs + batch.len() > BUSY_JOBS;
        if is_busy {
            yield_while_growing(batch, inbox, max_jobs);
        }
        self.previous_jobs = batch.len();
    }
}

fn yield_while_growing<T>(batch: &mut Vec<T>, inbox: &mut Receiver<T>, max_jobs: usize) {
    let deadline = Instant::now() + MAX_DELAY;
    loop {
        let jobs_before = batch.len();
        thread::yield_now();
        while batch.len() < max_jobs
            && let Ok(job) = inbox.try_recv()
        {
            batch.push(job);
        }
        if batch.len() == jobs_before || Instant::now() >= deadline {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use tokio::sync::mpsc;

    use super::*;

    const MAX_JOBS: usize = 100;

    /// The size of a batch that begins with `taken` jobs, while `queued` more are in the inbox.
    fn filled(batching: &mut Batching, taken: usize, queued: usize) -> usize {
        let (sender, mut inbox) = mpsc::channel(queued);
        for _ in 0..queued {
            sender.try_send(()).expect("the inbox has space");
        }
        let mut batch = vec![(); taken];
        batching.fill(&mut batch, &mut inbox, MAX_JOBS);
        assert_eq!(batch.len() + inbox.len(), taken + queued, "no job is lost");
        batch.len()
    }

    #[test]
    fn only_a_busy_server_waits_for_more_jobs() {
        let batching = &mut Batching::default();
        assert_eq!(filled(batching, 1, 5), 1);
        assert_eq!(filled(batching, 40, 5), 45);
        assert_eq!(filled(batching, 1, 5), 6, "the previous batch was large");
        assert_eq!(filled(batching, 1, 5), 1, "the load has ended");
    }

    #[test]
    fn a_batch_does_not_outgrow_its_limit() {
        assert_eq!(filled(&mut Batching::default(), 40, 500), MAX_JOBS);
    }
}
