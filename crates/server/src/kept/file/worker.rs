//! The thread that owns the file. It serves all waiting requests in one transaction, so they share one commit, and
//! answers them when that commit is durable.

use std::ops::Bound;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::time::{Duration, Instant};
use std::{iter, mem, thread};

use seesaw_protocol::kept::{Refusal, Response};
use tokio_util::task::TaskTracker;
use tracing::{error, info};

use super::disk::Disk;
use super::tables::{Tables, used_bytes};
use super::{Fault, FileStore, catch_damage};
use crate::kept::eviction::Eviction;
use crate::kept::index::RoomKey;
use crate::kept::rules::{Rules, Space};
use crate::kept::time::{TICK, system_s};
use crate::kept::{Job, Statistics, WAITING_REQUESTS};

/// The maximum number of requests in one transaction.
const BATCH: usize = 256;

/// The time between two searches for expired rooms.
const SWEEP_INTERVAL: Duration = Duration::from_hours(1);

/// How long the thread waits for requests before it does its regular work.
const MAX_WAIT: Duration = Duration::from_secs(1);

/// How long writes are suspended after a fault.
const PAUSE: Duration = Duration::from_secs(1);

/// Starts the thread. It closes the store and ends when the last sender is dropped.
pub(in crate::kept) fn start(
    store: FileStore,
    rules: Rules,
    statistics: Arc<Statistics>,
    tasks: &TaskTracker,
) -> SyncSender<Job> {
    let (sender, jobs) = sync_channel(WAITING_REQUESTS);
    statistics.set_ready(store.database.is_some() && store.is_checked);
    let sweep =
        Sweep { due: Instant::now(), start: Bound::Unbounded, eviction: Eviction::default() };
    let disk = Disk::new(store.path.clone());
    let worker =
        Worker { store, disk, rules, statistics, sweep, ticked: Instant::now(), trouble: None };
    let running = tasks.token();
    thread::spawn(move || {
        worker.run(&jobs);
        drop(running);
    });
    sender
}

struct Worker {
    store: FileStore,
    disk: Disk,
    rules: Rules,
    statistics: Arc<Statistics>,
    sweep: Sweep,
    ticked: Instant,
    /// The last fault, until a write has succeeded again.
    trouble: Option<Trouble>,
}

/// The next step of the search for expired rooms.
struct Sweep {
    due: Instant,
    start: Bound<RoomKey>,
    /// The choice of the present search, or of the last one.
    eviction: Eviction,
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
                // A damaged file is never served. Refuse every request until the server stops.
                for job in jobs {
                    job.finish(&self.rules, Err(Refusal::Failed));
                }
                return;
            }
        }
        self.transact(|tables, _| tables.adopt_rooms());
        self.look_at_disk(0);
        loop {
            if Instant::now() >= self.sweep.due || self.should_evict_now() {
                self.sweep();
            }
            if self.ticked.elapsed() >= TICK {
                self.ticked = Instant::now();
                self.transact(|tables, _| tables.tick());
            }
            let idle = self.sweep.due.saturating_duration_since(Instant::now()).min(MAX_WAIT);
            match jobs.recv_timeout(idle) {
                Ok(first) => {
                    self.serve(iter::once(first).chain(jobs.try_iter()).take(BATCH).collect());
                }
                Err(RecvTimeoutError::Timeout) => {
                    // Even an idle server must not seem ready without its file.
                    self.with_store(|store, _| Ok(store.watched.check()?));
                    self.look_at_disk(0);
                }
                Err(RecvTimeoutError::Disconnected) => return,
            }
        }
    }

    fn serve(&mut self, mut jobs: Vec<Job>) {
        let added = jobs.iter().filter_map(|job| job.request.body.add.as_ref());
        self.look_at_disk(added.map(|piece| piece.bytes.len() as u64).sum());
        let mut answers = None;
        if self.trouble.as_ref().is_none_or(|trouble| trouble.at.elapsed() >= PAUSE) {
            answers = self.attempt(&mut jobs, true);
            // On a full disk, the rooms can still be read.
            if answers.is_none() && self.lacks_space() {
                answers = self.attempt(&mut jobs, false);
                self.disk.set_lacking(answers.is_some());
            }
        } else if self.store.database.is_some() || self.lacks_space() {
            // Writes are suspended, so serve only reads. The failed write may have come from the store's own
            // maintenance, which leaves the database closed; this attempt reopens it.
            answers = self.attempt(&mut jobs, false);
        }
        self.statistics.set_full(self.disk.is_full());

        // If no attempt has succeeded, every job fails.
        let answers = answers.into_iter().flatten().chain(iter::repeat(Err(Refusal::Failed)));
        for (job, answer) in jobs.into_iter().zip(answers) {
            job.finish(&self.rules, answer);
        }
    }

    /// Counts the file's free pages if the disk seems to lack space for `bytes`, and reports whether the disk is full.
    fn look_at_disk(&mut self, bytes: u64) {
        let began = Instant::now();
        if self.store.database.is_some()
            && self.disk.begins_count(bytes)
            && let Some(used) = self.with_store(|store, _| used_bytes(store.database()?))
        {
            self.disk.record_count(used, began.elapsed());
        }
        self.statistics.set_full(self.disk.is_full());
    }

    /// Whether the store is full and a search may help. After a search that found too little, the next one can wait.
    fn should_evict_now(&self) -> bool {
        let free = self.rules.space(self.statistics.bytes.get());
        self.store.database.is_some()
            && self.sweep.eviction.is_enough()
            && self.rules.needs_eviction(free)
    }

    fn lacks_space(&self) -> bool {
        self.trouble.as_ref().is_some_and(|trouble| trouble.is_lack_of_space)
    }

    /// Serves the jobs in one transaction; `None` after a fault.
    fn attempt(&mut self, jobs: &mut [Job], may_write: bool) -> Option<Answers> {
        let disk = self.disk.space();
        let system_s = system_s();
        let mut is_lacking = false;
        let (answers, has_grown) = self.transact(|tables, rules| {
            let at_first = tables.bytes();
            let mut answers = Vec::with_capacity(jobs.len());
            for Job { request, .. } in jobs {
                let grown = tables.bytes().saturating_sub(at_first);
                let on_disk = disk.saturating_sub(grown);
                let allowed = rules.space(tables.bytes());
                let space =
                    if may_write { Space::Bytes(on_disk.min(allowed)) } else { Space::ReadOnly };
                let answer = tables.serve(request, rules, space, system_s)?;
                let refusal = answer.as_ref().ok().and_then(|response| response.refusal);
                is_lacking |= refusal == Some(Refusal::StoreFull) && on_disk < allowed;
                answers.push(answer);
            }
            Ok((answers, tables.bytes() > at_first))
        })?;
        if is_lacking {
            self.disk.set_lacking(true);
        }
        if has_grown && self.trouble.take().is_some() {
            info!("the store of rooms works again");
        }
        Some(answers)
    }

    /// Takes the next step of the search for expired rooms. A failed step is retried soon, which also reopens the
    /// database if no request has done so.
    fn sweep(&mut self) {
        let start = self.sweep.start;
        let system_s = system_s();
        let mut eviction = mem::take(&mut self.sweep.eviction);
        let step =
            self.transact(|tables, rules| tables.sweep(start, &mut eviction, rules, system_s));
        let (pause, start) = match step {
            Some((expired, next)) => {
                self.statistics.count_expired(expired);
                next.map_or((SWEEP_INTERVAL, Bound::Unbounded), |next| (Duration::ZERO, next))
            }
            None => (10 * PAUSE, start),
        };
        self.sweep = Sweep { due: Instant::now() + pause, start, eviction };
    }

    /// Runs `work` in a transaction. Returns `None` after a fault.
    fn transact<T>(
        &mut self,
        work: impl FnOnce(&mut Tables<'_>, &Rules) -> Result<T, Fault>,
    ) -> Option<T> {
        let (outcome, totals) =
            self.with_store(|store, rules| store.transact(|tables| work(tables, rules)))?;
        let before = self.statistics.bytes.set(totals.bytes);
        self.disk.record_sizes(before, totals.bytes);
        if let Some(rooms) = &self.statistics.rooms {
            rooms.set(totals.rooms);
        }
        self.statistics.set_ready(true);
        Some(outcome)
    }

    /// Runs `work` on the store. After a fault, closes the database and returns `None`.
    fn with_store<T>(
        &mut self,
        work: impl FnOnce(&mut FileStore, &Rules) -> Result<T, Fault>,
    ) -> Option<T> {
        let outcome = catch_damage(|| work(&mut self.store, &self.rules));
        outcome.inspect_err(|fault| self.note(fault)).ok()
    }

    fn note(&mut self, fault: &Fault) {
        self.store.database = None;
        self.statistics.set_ready(false);
        let at = Instant::now();
        let text = fault.explain();
        if self.trouble.as_ref().is_none_or(|last| last.text != text) {
            error!(store = %self.store.path.display(), error = text, "the store of rooms has failed");
        }
        self.trouble = Some(Trouble { at, is_lack_of_space: fault.is_lack_of_space(), text });
        self.sweep.due = self.sweep.due.min(at + PAUSE);
    }
}
