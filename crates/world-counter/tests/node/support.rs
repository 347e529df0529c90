//! A node with a store in memory, and a bus that the test carries messages over.

use std::collections::BTreeMap;
use std::time::Duration;

use seesaw_protocol::time::Instant;
use world_counter::{
    Answer, ClientView, Config, CounterName, Direction, IdempotencyKey, Incarnation, Input, Node,
    OnDemand, Output, Refusal, RequestId, Row, Value,
};

pub(crate) fn world() -> CounterName {
    "world".parse().expect("a valid name")
}

pub(crate) type Rows = BTreeMap<Vec<u8>, Vec<u8>>;

/// The node's outputs, apart from commits.
#[derive(Debug, Default)]
pub(crate) struct Wanted {
    pub(crate) answers: Vec<(RequestId, Result<Answer, Refusal>)>,
    pub(crate) published: Vec<Vec<u8>>,
    pub(crate) changes: Vec<Value>,
    pub(crate) is_store_old: bool,
}

pub(crate) struct Shell {
    pub(crate) node: Node,
    pub(crate) rows: Rows,
    pub(crate) now: Instant,
    pub(crate) commits: usize,
    requests: u64,
}

impl Shell {
    pub(crate) fn new(id: u128) -> Self {
        Self::restore(id, Rows::new())
    }

    pub(crate) fn restore(id: u128, rows: Rows) -> Self {
        let now = Instant::from_micros(1_000_000);
        let config = Config::new(vec![world()]);
        let node = Node::new(config, Incarnation(id), rows.clone(), now).expect("whole commits");
        Self { node, rows, now, commits: 0, requests: 0 }
    }

    /// A node with `world`, whose clients can make up to `max_counters` counters that are like `pattern`.
    pub(crate) fn on_demand(id: u128, pattern: &str, max_counters: usize, rows: Rows) -> Self {
        let shell = Self::new(id);
        let demand =
            OnDemand { patterns: vec![pattern.parse().expect("a pattern")], max: max_counters };
        let config = Config::new(vec![world()]);
        let node = Node::on_demand(config, demand, Incarnation(id), rows.clone(), shell.now);
        Self { node: node.expect("whole commits"), rows, ..shell }
    }

    /// A node with these names, and no pattern.
    pub(crate) fn named(id: u128, names: impl IntoIterator<Item = String>) -> Self {
        let shell = Self::new(id);
        let config =
            Config::new(names.into_iter().map(|name| name.parse().expect("a name")).collect());
        Self { node: Node::new(config, Incarnation(id), [], shell.now).expect("no rows"), ..shell }
    }

    /// The same node after a crash.
    pub(crate) fn restart(&self) -> Self {
        Self::restore(u128::MAX, self.rows.clone())
    }

    pub(crate) fn handle(&mut self, input: Input) {
        self.node.handle_input(self.now, input);
    }

    pub(crate) fn add(&mut self, amount: u64, key: Option<&str>) -> RequestId {
        self.add_to("world", amount, Direction::Up, key)
    }

    pub(crate) fn add_to(
        &mut self,
        counter: &str,
        amount: u64,
        direction: Direction,
        key: Option<&str>,
    ) -> RequestId {
        let request = self.next_request();
        let key = key.map(|key| key.parse::<IdempotencyKey>().expect("a valid key"));
        let counter = CounterName::from_text(counter).expect("a valid name");
        self.handle(Input::Add { request, counter, amount, direction, key });
        request
    }

    pub(crate) fn hand_off(&mut self, view: ClientView) -> Result<Answer, Refusal> {
        self.hand_off_to("world", view)
    }

    pub(crate) fn hand_off_to(
        &mut self,
        counter: &str,
        view: ClientView,
    ) -> Result<Answer, Refusal> {
        let request = self.next_request();
        self.handle(Input::HandOff {
            request,
            counter: counter.parse().expect("a valid name"),
            view,
        });
        let answers = self.work().answers;
        answers.into_iter().find(|(answered, _)| *answered == request).expect("an answer").1
    }

    fn next_request(&mut self) -> RequestId {
        self.requests += 1;
        RequestId(self.requests)
    }

    /// Carries out all that the node wants; commits succeed at once.
    pub(crate) fn work(&mut self) -> Wanted {
        let mut wanted = Wanted::default();
        while let Some(output) = self.node.poll_output() {
            match output {
                Output::Commit { writes } => {
                    self.write(writes);
                    self.handle(Input::Committed);
                }
                Output::Answer { request, result } => wanted.answers.push((request, result)),
                Output::Publish { bytes } => wanted.published.push(bytes),
                Output::Changed { value, .. } => wanted.changes.push(value),
                Output::StoreIsOld => wanted.is_store_old = true,
            }
        }
        wanted
    }

    pub(crate) fn write(&mut self, writes: Vec<Row>) {
        self.commits += 1;
        for (key, value) in writes {
            match value {
                Some(value) => self.rows.insert(key, value),
                None => self.rows.remove(&key),
            };
        }
    }

    /// The commit that the node wants next, which the test carries out itself.
    pub(crate) fn commit(&mut self) -> Vec<Row> {
        match self.node.poll_output() {
            Some(Output::Commit { writes }) => writes,
            other => panic!("{other:?} in place of a commit"),
        }
    }

    pub(crate) fn value(&self) -> Value {
        self.node.value(&world()).expect("it is configured")
    }

    /// Time passes, and the node wants nothing yet.
    pub(crate) fn tick(&mut self, time: Duration) {
        self.now = self.now + time;
        self.handle(Input::Tick);
    }

    pub(crate) fn pass(&mut self, time: Duration) -> Wanted {
        self.tick(time);
        self.work()
    }
}

/// Carries messages between the nodes until there are none.
pub(crate) fn exchange(shells: &mut [Shell]) {
    carry(shells, |_, _| 1);
}

/// As [`exchange`]. `copies` says how often the node with an index gets a message. Returns all messages.
pub(crate) fn carry(
    shells: &mut [Shell],
    mut copies: impl FnMut(usize, &[u8]) -> usize,
) -> Vec<Vec<u8>> {
    let mut all = Vec::new();
    for _ in 0..200 {
        let mut published = Vec::new();
        for (from, shell) in shells.iter_mut().enumerate() {
            published.extend(shell.work().published.into_iter().map(|bytes| (from, bytes)));
        }
        if published.is_empty() {
            return all;
        }
        for (from, bytes) in published {
            for (to, shell) in shells.iter_mut().enumerate().filter(|(to, _)| *to != from) {
                for _ in 0..copies(to, &bytes) {
                    shell.handle(Input::Message { bytes: bytes.clone() });
                }
            }
            all.push(bytes);
        }
    }
    panic!("the nodes do not fall silent");
}

/// Random numbers below a bound.
pub(crate) fn choices(seed: u64) -> impl FnMut(usize) -> usize {
    let mut random = fastrand::Rng::with_seed(seed);
    move |bound| random.usize(..bound)
}
