//! The thread that owns the file. It serves all waiting requests in one transaction, so they share one commit, and
//! answers them when that commit is durable.

use std::iter;
use std::ops::Bound;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

use protocol::kept::{Refusal, Response};
use tokio_util::task::TaskTracker;
use tracing::{error, info};

use super::tables::{Tables, transact};
use super::{Fault, Store};
use crate::kept::index::{RoomKey, now_s};
use crate::kept::rules::{Rules, Space};
use crate::kept::{Job, Statistics, WAITING_VISITS};

/// The most requests in one transaction.
const BATCH: usize = 256;

/// The time between two searches for expired rooms.
const SWEEP_INTERVAL: Duration = Duration::from_hours(1);

/// For how long after a fault the store writes nothing. Meanwhile a refusal costs no attempt.
const PAUSE: Duration = Duration::from_secs(1);

/// How much of the disk rooms leave free, for compactions and for the server's other files.
const SPARE_DISK_BYTES: u64 = 4 << 20;

/// Starts the thread. It closes the store and ends when the last sender is dropped.
pub(in crate::kept) fn start(
    store: Store,
    rules: Rules,
    statistics: Arc<Statistics>,
    tasks: &TaskTracker,
) -> SyncSender<Job> {
    let (sender, jobs) = sync_channel(WAITING_VISITS);
    statistics.set_ready(store.database.is_some() && store.is_checked);
    let sweep = Sweep { due: Instant::now(), start: Bound::Unbounded };
    let worker = Worker { store, rules, statistics, sweep, trouble: None };
    let running = tasks.token();
    thread::spawn(move || {
        worker.run(&jobs);
        drop(running);
    });
    sender
}

struct Worker {
    store: Store,
    rules: Rules,
    statistics: Arc<Statistics>,
    sweep: Sweep,
    /// The last fault, until a write has succeeded again.
    trouble: Option<Trouble>,
}

/// The next step of the search for expired rooms.
struct Sweep {
    due: Instant,
    start: Bound<RoomKey>,
}

struct Trouble {
    at: Instant,
    is_lack_of_space: bool,
    text: String,
}

type Answers = Vec<Result<Response, Refusal>>;

impl Worker {
    fn run(mut self, jobs: &Receiver<Job>) {
        if let Err(fault) = self.store.check() {
            self.note(&fault);
            if matches!(fault, Fault::Damaged(_)) {
                return jobs.iter().for_each(|job| job.finish(Err(Refusal::Failed)));
            }
        }
        loop {
            if Instant::now() >= self.sweep.due {
                self.sweep();
            }
            match jobs.recv_timeout(self.sweep.due.saturating_duration_since(Instant::now())) {
                Ok(first) => {
                    self.serve(iter::once(first).chain(jobs.try_iter()).take(BATCH).collect());
                }
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return,
            }
        }
    }

    fn serve(&mut self, mut jobs: Vec<Job>) {
        let mut answers = None;
        if self.trouble.as_ref().is_none_or(|trouble| trouble.at.elapsed() >= PAUSE) {
            answers = self.attempt(&mut jobs, true);
            // On a full disk, the rooms can still be read.
            if answers.is_none() && self.lacks_space() {
                answers = self.attempt(&mut jobs, false);
            }
        } else if self.store.database.is_some() {
            answers = self.attempt(&mut jobs, false);
        }
        let answers = answers.into_iter().flatten().chain(iter::repeat(Err(Refusal::Failed)));
        jobs.into_iter().zip(answers).for_each(|(job, answer)| job.finish(answer));
    }

    fn lacks_space(&self) -> bool {
        self.trouble.as_ref().is_some_and(|trouble| trouble.is_lack_of_space)
    }

    /// Serves the jobs in one transaction; `None` after a fault.
    fn attempt(&mut self, jobs: &mut [Job], may_write: bool) -> Option<Answers> {
        // A piece can take twice its length, because redb rounds a page up to a power of two.
        let disk = self.store.free_disk_bytes().map(|it| it.saturating_sub(SPARE_DISK_BYTES) / 2);
        let now_s = now_s();
        let (answers, has_grown) = self.transact(|tables, rules| {
            let at_first = tables.bytes();
            let mut answers = Vec::with_capacity(jobs.len());
            for Job { visit, .. } in jobs {
                let grown = tables.bytes().saturating_sub(at_first);
                let on_disk = disk.map_or(u64::MAX, |bytes| bytes.saturating_sub(grown));
                let free = rules.space(tables.bytes()).min(on_disk);
                let space = if may_write { Space::Bytes(free) } else { Space::ReadOnly };
                answers.push(tables.serve(visit, rules, space, now_s)?);
            }
            Ok((answers, tables.bytes() > at_first))
        })?;
        if has_grown && self.trouble.take().is_some() {
            info!("the store of rooms works again");
        }
        Some(answers)
    }

    /// Takes the next step of the search for expired rooms. After a fault, the search starts again soon, which also
    /// opens the store again while no request does.
    fn sweep(&mut self) {
        let (start, now_s) = (self.sweep.start, now_s());
        let step = self.transact(|tables, rules| tables.sweep(start, rules, now_s));
        let (pause, start) = match step {
            Some((expired, next)) => {
                self.statistics.expired.inc_by(expired);
                next.map_or((SWEEP_INTERVAL, Bound::Unbounded), |next| (Duration::ZERO, next))
            }
            None => (10 * PAUSE, start),
        };
        self.sweep = Sweep { due: Instant::now() + pause, start };
    }

    /// Runs `work` in a transaction. After a fault it closes the database, and returns `None`.
    fn transact<T>(
        &mut self,
        work: impl FnOnce(&mut Tables<'_>, &Rules) -> Result<T, Fault>,
    ) -> Option<T> {
        let Self { store, rules, .. } = self;
        // redb can panic at a file that was damaged while it was open.
        let run = AssertUnwindSafe(|| transact(store.database()?, |tables| work(tables, rules)));
        match catch_unwind(run).unwrap_or(Err(Fault::Damaged(None))) {
            Ok((outcome, totals)) => {
                self.statistics.bytes.set(totals.bytes);
                self.statistics.rooms.as_ref().map(|rooms| rooms.set(totals.rooms));
                self.statistics.set_ready(true);
                Some(outcome)
            }
            Err(fault) => {
                self.note(&fault);
                None
            }
        }
    }

    fn note(&mut self, fault: &Fault) {
        self.store.database = None;
        self.statistics.set_ready(false);
        let (at, text) = (Instant::now(), fault.explain());
        if self.trouble.as_ref().is_none_or(|last| last.text != text) {
            error!(store = %self.store.path.display(), error = text, "the store of rooms has failed");
        }
        self.trouble = Some(Trouble { at, is_lack_of_space: fault.is_lack_of_space(), text });
        self.sweep.due = self.sweep.due.min(at + PAUSE);
    }
}
