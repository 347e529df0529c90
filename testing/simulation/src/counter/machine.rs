//! A machine: a disk and a clock, and a node with its store while it runs.

use core::error::Error;
use core::iter::successors;
use core::time::Duration;

use practice::random::Rng;
use seesaw_protocol::time::Instant;
use world_counter::store::{Disk, Pair, Store, Trouble};
use world_counter::{Config, CounterName, Incarnation, Input, Node, Output, Row, Value};

/// The counter that all clients count on.
pub(crate) fn world() -> CounterName {
    "world".parse().expect("a valid name")
}

#[derive(Debug)]
pub(crate) struct Machine {
    disk: Disk,
    /// The size of the store's log. A small one is often full.
    log_bytes: usize,
    running: Option<Running>,
    /// The last node that ran here.
    owner: Option<Incarnation>,
    /// Rises with every start and end of a node. What was planned for another run is void.
    run: u32,
    /// How far the machine's clock is ahead of the simulation's.
    ahead: Duration,
    /// When the next wake is planned, by the simulation's clock.
    wake: Option<Instant>,
}

#[derive(Debug)]
struct Running {
    node: Node,
    store: Store<Disk>,
    /// The rows of the commit that waits for the disk.
    waiting: Option<Vec<Row>>,
}

impl Machine {
    pub(crate) fn new(log_bytes: usize) -> Self {
        Self {
            disk: Disk::default(),
            log_bytes,
            running: None,
            owner: None,
            run: 0,
            ahead: Duration::ZERO,
            wake: None,
        }
    }

    /// Starts the node from what the disk has. Its clock begins anywhere, as after a boot. `fresh` is a
    /// number that was never used before.
    ///
    /// # Errors
    /// The store can't be opened, or its rows can't be read. The text says why.
    pub(crate) fn start(&mut self, now: Instant, fresh: u128, rng: &mut Rng) -> Result<(), String> {
        self.run += 1;
        self.wake = None;
        self.ahead = rng.millis(0, 3_600_000);
        let opened = Store::open(self.disk.clone(), fresh, self.log_bytes);
        let (store, rows) = opened.map_err(|error| with_causes(&error))?;
        let node = restore(rows, Incarnation(fresh), now + self.ahead)?;
        self.owner = Some(node.incarnation());
        self.running = Some(Running { node, store, waiting: None });
        Ok(())
    }

    /// The program is asked to end, and the power may fail after that.
    pub(crate) fn stop(&mut self, rng: &mut Rng) {
        self.run += 1;
        self.running = None;
        if rng.percent(50) {
            self.disk.restart(&mut |bound| rng.below(bound));
        }
    }

    /// The power fails, often in the middle of a commit, and sometimes again while the store is opened.
    pub(crate) fn crash(&mut self, rng: &mut Rng) {
        self.run += 1;
        if let Some(Running { store, waiting: Some(rows), .. }) = &mut self.running {
            self.disk.cut_power_after(rng.below(12));
            // The machine is gone before anybody hears of the result.
            let _ = store.commit(core::mem::take(rows));
        }
        self.cut_power();
        self.running = None;
        self.disk.restart(&mut |bound| rng.below(bound));
        if rng.percent(20) {
            self.disk.cut_power_after(rng.below(40));
            // This number may come again, as no log begins with it that outlives the next start.
            drop(Store::open(self.disk.clone(), rng.bits().into(), self.log_bytes));
            self.disk.restart(&mut |bound| rng.below(bound));
        }
    }

    /// The power fails, and the disk with it. Returns the node that is lost.
    pub(crate) fn lose_disk(&mut self) -> Option<Incarnation> {
        self.run += 1;
        self.cut_power();
        self.running = None;
        self.disk = Disk::default();
        self.owner.take()
    }

    /// Ends everything at once.
    pub(crate) fn cut_power(&self) {
        self.disk.cut_power_after(0);
    }

    pub(crate) fn set_trouble(&self, trouble: Trouble) {
        self.disk.set_trouble(trouble);
    }

    pub(crate) fn has_trouble(&self) -> bool {
        self.disk.trouble() != Trouble::None
    }

    pub(crate) const fn run(&self) -> u32 {
        self.run
    }

    pub(crate) fn node(&self) -> Option<&Node> {
        self.running.as_ref().map(|running| &running.node)
    }

    pub(crate) fn incarnation(&self) -> Option<Incarnation> {
        self.node().map(Node::incarnation)
    }

    /// Hands an input to the node, if it runs, and returns what it wants.
    pub(crate) fn step(&mut self, now: Instant, input: Input) -> Vec<Output> {
        let Some(Running { node, .. }) = &mut self.running else { return Vec::new() };
        node.handle_input(now + self.ahead, input);
        core::iter::from_fn(|| node.poll_output()).collect()
    }

    /// The node wants these rows to be stored.
    pub(crate) fn begin_commit(&mut self, rows: Vec<Row>) {
        if let Some(running) = &mut self.running {
            running.waiting = Some(rows);
        }
    }

    /// Stores the rows that wait. Returns whether they are durable.
    pub(crate) fn commit(&mut self) -> bool {
        let Some(Running { store, waiting, .. }) = &mut self.running else { return false };
        waiting.take().is_some_and(|rows| store.commit(rows).is_ok())
    }

    /// The span until the node wants to be woken, if no wake is planned for that time yet.
    pub(crate) fn plan_wake(&mut self, now: Instant) -> Option<Duration> {
        let span = self.node()?.next_wake().saturating_since(now + self.ahead);
        if self.wake == Some(now + span) {
            return None;
        }
        self.wake = Some(now + span);
        Some(span)
    }

    /// Clears the planned wake if it is for `now`, and returns whether it was.
    pub(crate) fn take_wake(&mut self, now: Instant) -> bool {
        if self.wake != Some(now) {
            return false;
        }
        self.wake = None;
        true
    }

    pub(crate) fn jump(&mut self, by: Duration, is_back: bool) {
        self.wake = None;
        self.ahead =
            if is_back { self.ahead.saturating_sub(by) } else { self.ahead.saturating_add(by) };
    }

    /// What a start would find after a crash in which everything is lost that was not synced: the node,
    /// and the number of rows.
    ///
    /// # Errors
    /// As for [`Self::start`].
    pub(crate) fn saved(&self) -> Result<(Node, usize), String> {
        let opened = Store::open(self.disk.synced_copy(), 0, self.log_bytes);
        let (_, rows) = opened.map_err(|error| with_causes(&error))?;
        let length = rows.len();
        Ok((restore(rows, Incarnation(0), Instant::from_micros(0))?, length))
    }
}

fn restore(rows: Vec<Pair>, fresh: Incarnation, now: Instant) -> Result<Node, String> {
    Node::new(Config::new(vec![world()]), fresh, rows, now).map_err(|error| with_causes(&error))
}

/// An error and its causes in one line.
fn with_causes(error: &dyn Error) -> String {
    let errors = successors(Some(error), |error| (*error).source());
    errors.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}

/// The copy that a node has of another node's count, or its own count.
pub(crate) fn count_of(node: &Node, of: Incarnation) -> Value {
    let held = node.entries(&world()).find(|(id, _)| *id == of);
    held.map_or_else(Value::default, |(_, value)| value)
}
