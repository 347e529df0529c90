//! The node: takes inputs, and coordinates the parts that hold its state.

use core::ops::Bound;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

use seesaw_protocol::time::Instant;

use crate::bulk::{self, Bulk, Range};
use crate::clock::Clock;
use crate::commits::{Accepted, Commits, Reply};
use crate::config::{Config, OnDemand};
use crate::corrections::{Correction, is_retired};
use crate::counter::Counter;
use crate::counters::{Counters, Learned};
use crate::entries::Entry;
use crate::error::{Refusal, RestoreError};
use crate::exchange::ClientView;
use crate::gossip::{Announcement, Gossip};
use crate::hands::Hands;
use crate::ids::{Incarnation, RequestId};
use crate::io::{Answer, Input, Output};
use crate::limits::{HEARTBEAT_INTERVAL, RETRIED_COUNTERS};
use crate::names::{CounterName, IdempotencyKey, Kind, NamePattern};
use crate::numbers::Numbers;
use crate::peers::NodeStatus;
use crate::rows::{self, Saved};
use crate::staged::Staged;
use crate::value::Value;
use crate::walks::{self, Walks};
use crate::wire::{self, Envelope, Message};

/// The capacity to which the output queue shrinks when it is empty. An import can grow it to one output per counter.
const USUAL_OUTPUTS: usize = 16_384;

/// A node of the world counter. The crate's documentation shows how it is used.
#[derive(Debug)]
pub struct Node {
    largest_amount: u64,
    configured: BTreeSet<CounterName>,
    patterns: Vec<NamePattern>,
    /// The id of this node, which its store has too.
    incarnation: Staged<Incarnation>,
    clock: Clock,
    counters: Counters,
    hands: Hands,
    commits: Commits,
    gossip: Gossip,
    /// One for each [`Kind`].
    walks: [Walks; 2],
    /// Whether there are changes to write that no request waits for.
    is_save_due: bool,
    /// After a failed commit, those changes are not retried before this time.
    next_save: Instant,
    store: Store,
    /// How many messages and entries of other nodes were ignored.
    ignored: u64,
    outputs: VecDeque<Output>,
}

/// Whether the store contains every count that this node has announced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Store {
    Current,
    /// The store lacks announced counts, so the node must stop counting.
    Old,
    /// The node switches to this id as soon as no commit is in progress.
    Renewing(Incarnation),
}

impl Node {
    /// Restores a node from all rows of its store, in any order. If there are no rows, the node takes the id `fresh`:
    /// 128 random bits that were never used before.
    ///
    /// # Errors
    /// The rows can't be read. The node must not start with a part of them, or it would lose counts.
    pub fn new(
        config: Config,
        fresh: Incarnation,
        rows: impl IntoIterator<Item = (Vec<u8>, Vec<u8>)>,
        now: Instant,
    ) -> Result<Self, RestoreError> {
        Self::on_demand(config, OnDemand::default(), fresh, rows, now)
    }

    /// As [`Node::new`], for a node whose clients can make counters.
    ///
    /// # Errors
    /// The rows can't be read.
    pub fn on_demand(
        config: Config,
        OnDemand { patterns, max }: OnDemand,
        fresh: Incarnation,
        rows: impl IntoIterator<Item = (Vec<u8>, Vec<u8>)>,
        now: Instant,
    ) -> Result<Self, RestoreError> {
        let saved = Saved::read(rows)?;
        let mut incarnation = Staged::new(saved.owner.unwrap_or(fresh));
        if saved.owner.is_none() {
            incarnation.set(fresh);
        }
        // Without a pattern, clients can't create counters.
        let max_counters = if patterns.is_empty() { None } else { Some(max) };
        let counters =
            Counters::new(now, *incarnation.working(), &config.counters, max_counters, saved);
        Ok(Self {
            largest_amount: config.largest_amount,
            configured: config.counters.into_iter().collect(),
            patterns,
            gossip: Gossip::new(now, config.version),
            walks: Default::default(),
            incarnation,
            clock: Clock::new(now),
            counters,
            hands: Hands::default(),
            commits: Commits::default(),
            is_save_due: false,
            next_save: now,
            store: Store::Current,
            ignored: 0,
            outputs: VecDeque::new(),
        })
    }

    /// Handles an input that happened at `now`.
    pub fn handle_input(&mut self, now: Instant, input: Input) {
        self.clock.advance(now);
        match input {
            Input::Add { request, counter, amount, direction, key } => {
                let amount = Value::of(direction, amount);
                let accepted = self.add(counter, amount, key);
                self.accept(request, accepted);
            }
            Input::HandOff { request, counter, view } => {
                let accepted = self.admit(&counter).and_then(|()| self.hand_off(&counter, &view));
                self.accept(request, accepted);
            }
            Input::Message { bytes } => self.receive_bytes(&bytes),
            Input::BusConnected => self.gossip.connect(self.clock.now()),
            Input::Committed => self.finish_commit(true),
            Input::CommitFailed => self.finish_commit(false),
            Input::Renew { incarnation } => self.store = Store::Renewing(incarnation),
            Input::Tick => {}
        }
        self.renew();
        self.speak();
    }

    /// Applies the owner's corrections atomically, in one commit. The request is answered with a count of zero. A
    /// counter that is in the store may be retired even if its name is not allowed.
    pub fn correct(
        &mut self,
        now: Instant,
        request: RequestId,
        corrections: BTreeMap<CounterName, Correction>,
    ) {
        self.clock.advance(now);
        let checked = self.check_corrections(&corrections);
        let accepted = checked.map(|()| self.counters.correct(self.clock.now(), corrections));
        self.accept(request, accepted.map(|()| Reply::Corrected));
    }

    /// Checks corrections without applying them.
    ///
    /// # Errors
    /// [`Node::correct`] would refuse them now, for this reason.
    pub fn check_corrections(
        &self,
        corrections: &BTreeMap<CounterName, Correction>,
    ) -> Result<(), Refusal> {
        for (name, correction) in corrections {
            match self.admit(name) {
                // A stored counter may be retired even if its name is not allowed.
                Err(Refusal::UnknownCounter)
                    if *correction == Correction::Retire && self.counters.find(name).is_some() => {}
                admitted => admitted?,
            }
        }
        self.counters.check_space_for(corrections)
    }

    /// Checks whether the node could hold `total` counters, including the existing ones. This lets a caller reject a
    /// long list of corrections before it has read the whole list.
    ///
    /// # Errors
    /// [`Node::correct`] would refuse any corrections that need this many counters.
    pub fn check_total(&self, total: usize) -> Result<(), Refusal> {
        self.counters.check_space(total.saturating_sub(self.counters.len()))
    }

    /// The next output, if any. Call this until it returns `None`, after each input or after a batch of inputs. The
    /// inputs of a batch share one commit.
    pub fn poll_output(&mut self) -> Option<Output> {
        if self.outputs.is_empty() {
            self.outputs.shrink_to(USUAL_OUTPUTS);
            self.commit();
        }
        self.outputs.pop_front()
    }

    /// When [`Input::Tick`] is due, if no other input comes before.
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Instant {
        self.clock.told_at(self.gossip.next_wake(&self.counters))
    }

    /// The id of this node.
    #[must_use]
    pub fn incarnation(&self) -> Incarnation {
        *self.incarnation.working()
    }

    /// Whether the configuration has this name, or a pattern for it.
    #[must_use]
    pub fn allows(&self, counter: &CounterName) -> bool {
        self.patterns.iter().any(|pattern| pattern.matches(counter))
            || self.configured.contains(counter)
    }

    /// Whether the name of a counter that is made on demand can start with `prefix`.
    #[must_use]
    pub fn has_pattern_for(&self, prefix: &str) -> bool {
        self.patterns.iter().any(|pattern| pattern.admits_prefix(prefix))
    }

    /// Whether counting on this name would make a counter, or bring a retired one back.
    ///
    /// # Errors
    /// The name needs a new counter, and the limit is reached.
    pub fn is_new(&self, counter: &CounterName) -> Result<bool, Refusal> {
        self.counters.is_new(counter)
    }

    /// The number of counters that are not retired, including those that this node does not show.
    #[must_use]
    pub fn counter_count(&self) -> usize {
        self.counters.len()
    }

    /// The value of a counter, or `None` if its name is not allowed. The value is zero until somebody counts. This
    /// node's own counts are included only once they are durable.
    #[must_use]
    pub fn value(&self, counter: &CounterName) -> Option<Value> {
        if !self.allows(counter) {
            return None;
        }
        Some(self.counters.find(counter).map(Counter::value).unwrap_or_default())
    }

    /// The node's own copy of a name, if the counter is allowed and has counts. Cloning that copy allocates nothing.
    #[must_use]
    pub fn counted(&self, name: &CounterName) -> Option<&CounterName> {
        let counter = self.counters.find(name).filter(|it| it.value() != Value::default())?;
        self.allows(name).then(|| counter.name())
    }

    /// The counters whose names begin with `prefix` and come after `after`, in byte order. A counter that only a
    /// pattern allows is listed only if it has a count and is not retired.
    pub fn values<'a>(
        &'a self,
        prefix: &'a str,
        after: &'a str,
    ) -> impl Iterator<Item = (&'a CounterName, Value)> {
        let first = if after < prefix { Bound::Included(prefix) } else { Bound::Excluded(after) };
        let is_listed = |counter: &&Counter| {
            let has_count = counter.value() != Value::default() && !is_retired(counter.entries());
            (has_count && self.allows(counter.name())) || self.configured.contains(counter.name())
        };
        let all = self.counters.from(first);
        let all = all.take_while(move |counter| counter.name().as_str().starts_with(prefix));
        all.filter(is_listed).map(|counter| (counter.name(), counter.value()))
    }

    /// The entries, one for each node, that add up to a counter's value, in order.
    pub fn entries(&self, counter: &CounterName) -> impl Iterator<Item = Entry> {
        let counter = if self.allows(counter) { self.counters.find(counter) } else { None };
        counter.into_iter().flat_map(|counter| counter.entries().iter())
    }

    /// The other nodes that were heard, in order.
    pub fn nodes(&self) -> impl Iterator<Item = NodeStatus> {
        self.gossip.nodes(self.clock.now())
    }

    /// Whether the node can count: its last commit did not fail, and its store is not an old copy.
    #[must_use]
    pub fn is_ready(&self) -> bool {
        !self.commits.has_failed() && self.store == Store::Current
    }

    /// Numbers for metrics.
    #[must_use]
    pub fn numbers(&self) -> Numbers {
        Numbers { hands: self.hands.len(), ignored: self.ignored, ..self.counters.numbers() }
    }

    fn add(
        &mut self,
        counter: CounterName,
        amount: Value,
        key: Option<IdempotencyKey>,
    ) -> Result<Reply, Refusal> {
        if amount.total() > self.largest_amount.into() {
            return Err(Refusal::TooMuch { max: self.largest_amount });
        }
        self.admit(&counter)?;
        self.counters.add(self.clock.now(), counter, amount, key).map(Reply::Value)
    }

    fn hand_off(&mut self, name: &CounterName, view: &ClientView) -> Result<Reply, Refusal> {
        let reply = self.counters.hand_off(self.clock.now(), name, view, &mut self.hands)?;
        self.pass_on(name, view);
        Ok(Reply::HandOff(reply))
    }

    /// Whether a client may count on this name now.
    fn admit(&self, name: &CounterName) -> Result<(), Refusal> {
        if self.store != Store::Current {
            return Err(Refusal::OldStore);
        }
        if self.allows(name) { Ok(()) } else { Err(Refusal::UnknownCounter) }
    }

    /// Forwards the client's tokens for other nodes, if those nodes are known. The client keeps each token until it
    /// reaches that node itself, so losing the message loses no count.
    fn pass_on(&mut self, counter: &CounterName, view: &ClientView) {
        let here = self.incarnation();
        for token in view.tokens.iter().filter(|token| token.node != here) {
            if self.gossip.knows(token.node) {
                let view = ClientView { amount: Value::default(), tokens: vec![*token], ..*view };
                let counter = counter.clone();
                self.publish(Message::HandOff { to: token.node, counter, view });
            }
        }
    }

    fn accept(&mut self, request: RequestId, accepted: Result<Reply, Refusal>) {
        match accepted {
            Ok(reply) => self.commits.accept(request, reply),
            Err(refusal) => self.refuse(request, refusal),
        }
    }

    fn answer(&mut self, Accepted { request, reply }: Accepted) {
        let answer = match reply {
            Reply::Value(id) => Answer::Counted(self.counters.at(id).value()),
            Reply::HandOff(view) => Answer::HandOff(view),
            Reply::Corrected => Answer::Counted(Value::default()),
        };
        self.outputs.push_back(Output::Answer { request, result: Ok(answer) });
    }

    fn refuse(&mut self, request: RequestId, refusal: Refusal) {
        self.outputs.push_back(Output::Answer { request, result: Err(refusal) });
    }

    /// Begins a commit if requests are waiting or a save is due, unless a commit is already in progress.
    fn commit(&mut self) {
        let is_due = self.commits.is_wanted() || (self.is_save_due && self.commits.is_idle());
        if !is_due {
            return;
        }
        self.is_save_due = false;
        let mut writes = Vec::new();
        writes.extend(self.incarnation.stage().map(|node| rows::owner(*node)));
        self.counters.stage(&mut writes);
        if writes.is_empty() {
            // Nothing to write: these requests are retries whose changes are already durable.
            for accepted in self.commits.take_waiting() {
                self.answer(accepted);
            }
        } else {
            self.commits.begin();
            self.outputs.push_back(Output::Commit { writes });
        }
    }

    /// Handles the outcome of a commit. Answers its requests if it is durable and the store is current, and otherwise
    /// rolls it back.
    fn finish_commit(&mut self, is_durable: bool) {
        // An amount counted on top of an old copy of the store may be masked by a higher count that other nodes have,
        // so it is not acknowledged.
        if is_durable && self.store == Store::Current {
            let Some(answered) = self.commits.succeed() else { return };
            self.incarnation.commit();
            let has_corrections = self.counters.commit();
            if has_corrections {
                // The others fetch the corrections when they see that the digests differ.
                self.gossip.hasten_heartbeat(self.clock.now());
            }
            for accepted in answered {
                self.answer(accepted);
            }
        } else {
            let Some(refused) = self.commits.fail() else { return };
            self.incarnation.roll_back();
            self.counters.roll_back();
            let pauses = u32::try_from(self.counters.unsaved() / RETRIED_COUNTERS);
            self.next_save = self.clock.now() + HEARTBEAT_INTERVAL * pauses.unwrap_or(u32::MAX);
            for Accepted { request, .. } in refused {
                self.refuse(request, Refusal::NotStored);
            }
        }
    }

    fn receive_bytes(&mut self, bytes: &[u8]) {
        let kind = Kind::ALL.into_iter().find(|kind| bytes.first() == Some(&bulk::version(*kind)));
        let received = match kind {
            Some(kind) => wire::decode_as(bulk::version(kind), bytes)
                .map(|(from, message)| self.receive_bulk(from, kind, message)),
            None => {
                wire::decode(bytes).map(|Envelope { from, message }| self.receive(from, message))
            }
        };
        self.ignored += u64::from(received.is_err());
    }

    fn receive(&mut self, from: Incarnation, message: Message) {
        let here = self.incarnation();
        if from != here {
            self.gossip.hear(self.clock.now(), from);
        }
        match message {
            Message::Heartbeat { version, digests } if from != here => {
                let pulls =
                    self.gossip.compare(self.clock.now(), from, version, digests, &self.counters);
                for pull in pulls {
                    self.publish(pull);
                }
            }
            Message::Heartbeat { .. } => {}
            Message::Delta { counter, entries } => self.learn(counter, &entries),
            Message::Pull { to, counter, known } => {
                self.learn(counter.clone(), &known);
                if to == here && self.counters.keeps(&counter) {
                    let held = self.counters.find(&counter).map(Counter::entries);
                    let entries = held.map(|held| held.newer_than(&known)).unwrap_or_default();
                    self.publish(Message::Push { to: from, counter, entries });
                }
            }
            Message::Push { to, counter, entries } => {
                if to == here {
                    self.gossip.answered(from, &counter);
                }
                self.learn(counter, &entries);
            }
            // A refusal is dropped here; the client gets it when it contacts this node directly. The sender is not at
            // fault, because it forwards whatever a client claims.
            Message::HandOff { to, counter, view } if to == here => {
                let may_count =
                    self.store == Store::Current && self.counters.find(&counter).is_some();
                if !may_count {
                    return;
                }
                let outcome = self.hand_off(&counter, &view);
                if outcome.is_ok() {
                    self.is_save_due = true;
                }
            }
            Message::HandOff { .. } => {}
        }
    }

    fn receive_bulk(&mut self, from: Incarnation, kind: Kind, message: Bulk) {
        let here = self.incarnation();
        let now = self.clock.now();
        if let Bulk::Counts(all) = message {
            for (counter, entries) in all {
                self.learn(counter, &entries);
            }
            return;
        }
        let Some(tree) = self.counters.tree(kind) else { return };
        let walks = &mut self.walks[kind as usize];
        match message {
            _ if from == here => {}
            Bulk::Summary { digest } => {
                let is_equal = digest == tree.digest(Range::default());
                self.gossip.compare_trees(from, kind, is_equal.then_some(now));
                if !is_equal {
                    walks.want(from);
                }
            }
            Bulk::Ask { to, request, ranges } if to == here => {
                let answers = walks::answer((from, request), &ranges, &self.counters, tree);
                for answer in &answers {
                    self.publish_bulk(kind, answer);
                }
            }
            Bulk::Answer { to, request, parts } if to == here => {
                let equal = walks.take_answer((from, request), parts, tree);
                self.gossip.compare_trees(from, kind, equal);
            }
            _ => {}
        }
    }

    /// Merges counts received from another node.
    fn learn(&mut self, counter: CounterName, entries: &[Entry]) {
        let Learned { ignored, is_outdated } =
            self.counters.learn(self.clock.now(), counter, entries);
        self.ignored += ignored;
        if is_outdated && self.store == Store::Current {
            self.store = Store::Old;
            self.outputs.push_back(Output::StoreIsOld);
        }
    }

    /// Switches to the new id if a renewal is pending and no commit is in progress.
    fn renew(&mut self) {
        let Store::Renewing(incarnation) = self.store else { return };
        if !self.commits.is_idle() {
            return;
        }
        for Accepted { request, .. } in self.commits.take_waiting() {
            self.refuse(request, Refusal::NotStored);
        }
        self.incarnation.renew(incarnation);
        self.counters.renew(self.clock.now(), incarnation);
        self.store = Store::Current;
        self.is_save_due = true;
    }

    /// Sends the heartbeat, requests and announcements that are due.
    fn speak(&mut self) {
        let now = self.clock.now();
        if let Some(heartbeat) = self.gossip.take_heartbeat(now, &self.counters) {
            self.publish(heartbeat);
            for kind in Kind::ALL {
                self.summarize(kind);
            }
            self.clean_up();
        }
        for kind in Kind::ALL {
            let walks = &mut self.walks[kind as usize];
            if let Some(question) = self.counters.tree(kind).and_then(|tree| walks.ask(now, tree)) {
                self.publish_bulk(kind, &question);
            }
        }
        let Announcement { deltas, bulk, changes } =
            self.gossip.take_announcement(now, &mut self.counters);
        for delta in deltas {
            self.publish(delta);
        }
        for (kind, counts) in &bulk {
            self.publish_bulk(*kind, counts);
        }
        for (counter, value) in changes {
            self.outputs.push_back(Output::Changed { counter, value });
        }
    }

    /// Publishes the digest of a tree. The tree of free-text names is skipped while it is empty, as it is at most nodes.
    fn summarize(&mut self, kind: Kind) {
        let Some(tree) = self.counters.tree(kind) else { return };
        let digest = tree.digest(Range::default());
        if kind == Kind::Plain || digest != 0 {
            self.publish_bulk(kind, &Bulk::Summary { digest });
        }
    }

    /// Expires old state, and schedules a commit if there are changes to write.
    fn clean_up(&mut self) {
        self.hands.expire(self.clock.now());
        self.gossip.forget_silent(self.clock.now());
        self.counters.expire(self.clock.now());
        // A walk fetches counters in hash order, so a store that is sorted by name would rewrite most of its pages for
        // each batch. The write can wait, because the other node still has the counts.
        let may_write = !self.walks.iter().any(Walks::has_far_to_go);
        let is_changed = self.incarnation.is_changed() || (may_write && self.counters.is_changed());
        self.is_save_due |= is_changed && self.clock.now() >= self.next_save;
    }

    fn publish_bulk(&mut self, kind: Kind, message: &Bulk) {
        if self.gossip.has_bus() {
            let bytes = wire::encode_as(bulk::version(kind), &(self.incarnation(), message));
            self.outputs.push_back(Output::Publish { bytes });
        }
    }

    fn publish(&mut self, message: Message) {
        if self.gossip.has_bus() {
            let bytes = wire::encode(self.incarnation(), message);
            self.outputs.push_back(Output::Publish { bytes });
        }
    }
}
