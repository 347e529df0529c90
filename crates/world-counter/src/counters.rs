//! All counters of a node, with lists of those that have pending work. Only start-up and a renewal of the node's id
//! iterate over all counters.

use core::mem;
use core::ops::Bound;
use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::time::Instant;

use crate::corrections::{Correction, is_retired};
use crate::counter::{Counter, News};
use crate::entries::Entry;
use crate::error::Refusal;
use crate::exchange::{ClientView, NodeView};
use crate::hands::Hands;
use crate::ids::{Id, Incarnation};
use crate::io::Row;
use crate::keys::Keys;
use crate::limits::{ALL_COUNTERS, COUNTERS, MIN_AGE, SHARED_SLOTS, SLOT_AGE};
use crate::names::{CounterName, IdempotencyKey, Kind};
use crate::numbers::Numbers;
use crate::rows::{self, Saved, SavedCounter};
use crate::tree::{Tree, place};
use crate::value::Value;

#[derive(Debug)]
pub(crate) struct Counters {
    node: Incarnation,
    /// The named counters come first.
    all: Vec<Counter>,
    by_name: BTreeMap<CounterName, Id>,
    /// The counter added last at each place (the hash of a name). Comparing numbers is several times faster than
    /// comparing names, because reading a name is a cache miss.
    by_place: BTreeMap<u64, Id>,
    /// How many counters the configuration names.
    configured: usize,
    /// How many counters are named in heartbeats.
    named: usize,
    /// Clients can't create a counter once there are this many.
    max_counters: usize,
    /// The counters that do not count towards `max_counters`.
    retired: BTreeSet<Id>,
    /// A digest tree for each [`Kind`]. `None` if heartbeats name every counter that this node can have.
    trees: Option<[Tree; 2]>,
    /// The idempotency keys: one set for each named counter, then one set that all other counters share.
    keys: Vec<Keys>,
    /// The counters that may have something to write.
    changed: BTreeSet<Id>,
    /// The counters that the commit in progress writes.
    in_flight: BTreeSet<Id>,
    /// The corrections for the next commit.
    corrections: BTreeMap<Id, Correction>,
    /// The entries with which the commit under way corrects counters.
    correcting: Vec<(Id, Entry)>,
    /// The counters that may have something to announce.
    news: BTreeSet<Id>,
    /// The counters that may have slots.
    reserving: BTreeSet<Id>,
    /// The total number of slots of counters that are not named. It may be too high until the next expiry.
    shared_slots: usize,
    entries: usize,
}

/// The result of merging counts from another node.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Learned {
    /// How many counts were dropped for lack of space.
    pub(crate) ignored: u64,
    /// Whether the other node knows more of this node's own count than the node itself.
    pub(crate) is_outdated: bool,
}

impl Counters {
    /// Restores the `configured` and the `saved` counters. If `max_counters` is set, clients can create more, up to
    /// that limit.
    pub(crate) fn new(
        now: Instant,
        node: Incarnation,
        configured: &[CounterName],
        max_counters: Option<usize>,
        mut saved: Saved,
    ) -> Self {
        let mut this = Self {
            node,
            all: Vec::with_capacity(configured.len() + saved.counters.len()),
            by_name: BTreeMap::new(),
            by_place: BTreeMap::new(),
            configured: 0,
            named: 0,
            max_counters: max_counters.unwrap_or_default().min(ALL_COUNTERS),
            retired: BTreeSet::new(),
            trees: None,
            keys: Vec::new(),
            changed: BTreeSet::new(),
            in_flight: BTreeSet::new(),
            corrections: BTreeMap::new(),
            correcting: Vec::new(),
            news: BTreeSet::new(),
            reserving: BTreeSet::new(),
            shared_slots: 0,
            entries: 0,
        };
        // The configuration may list a name twice.
        for name in configured {
            if !this.by_name.contains_key(name) {
                let rows = saved.counters.remove(name).unwrap_or_default();
                this.insert(Counter::new(now, name.clone(), node, rows));
            }
        }
        this.configured = this.all.len();
        for (name, rows) in saved.counters {
            this.insert(Counter::new(now, name, node, rows));
        }

        // A heartbeat can name only a limited number of plain names. Anything more is compared through trees.
        let needs_trees = max_counters.is_some()
            || this.all.len() > COUNTERS
            || this.by_name.keys().any(|name| name.kind() == Kind::Text);
        this.named = if needs_trees { this.configured.min(COUNTERS) } else { this.all.len() };
        if needs_trees {
            this.trees = Some(Default::default());
        }
        for id in 0..this.all.len() {
            this.refresh(id);
        }

        let mut keys = vec![BTreeMap::new(); this.named + 1];
        for (key, used) in saved.keys {
            keys[this.keys_of(this.by_name.get(&key.0).copied())].insert(key, used);
        }
        this.keys = keys.into_iter().map(|used| Keys::new(now, used)).collect();
        this
    }

    /// The number of counters, excluding retired ones.
    pub(crate) fn len(&self) -> usize {
        self.all.len() - self.retired.len()
    }

    /// Whether counting on this name would create a counter or bring back a retired one.
    ///
    /// # Errors
    /// The name needs a new counter, and the limit is reached.
    pub(crate) fn is_new(&self, name: &CounterName) -> Result<bool, Refusal> {
        self.takes_space(self.id(name))
    }

    pub(crate) fn at(&self, id: Id) -> &Counter {
        &self.all[id]
    }

    pub(crate) fn find(&self, name: &CounterName) -> Option<&Counter> {
        self.id(name).map(|id| self.at(id))
    }

    /// Iterates over the counters in name order, starting at `first`.
    pub(crate) fn from(&self, first: Bound<&str>) -> impl Iterator<Item = &Counter> + use<'_> {
        self.by_name.range::<str, _>((first, Bound::Unbounded)).map(|(_, id)| self.at(*id))
    }

    /// The counters that heartbeats name.
    pub(crate) fn named(&self) -> &[Counter] {
        &self.all[..self.named]
    }

    pub(crate) fn tree(&self, kind: Kind) -> Option<&Tree> {
        self.trees.as_ref().map(|trees| &trees[kind as usize])
    }

    /// Whether this node stores counts that it receives for this counter. A node with a tree stores all of them, so
    /// that its tree can equal the trees of nodes with other patterns.
    pub(crate) fn keeps(&self, name: &CounterName) -> bool {
        self.trees.is_some() || self.by_name.contains_key(name)
    }

    /// The statistics of the counters. The other fields are zero.
    pub(crate) fn numbers(&self) -> Numbers {
        Numbers {
            entries: self.entries,
            keys: self.keys.iter().map(Keys::len).sum(),
            slots: self.reserving.iter().map(|id| self.at(*id).slots()).sum(),
            ..Numbers::default()
        }
    }

    /// Adds an amount. A retry, which has the same idempotency key and the same amount, adds nothing.
    ///
    /// # Errors
    /// The amount is refused, and nothing has changed.
    pub(crate) fn add(
        &mut self,
        now: Instant,
        name: CounterName,
        amount: Value,
        key: Option<IdempotencyKey>,
    ) -> Result<Id, Refusal> {
        let known = self.id(&name);
        self.takes_space(known)?;
        let keys = self.keys_of(known);
        let key = key.map(|key| (name.clone(), key));
        if let Some(key) = &key {
            let is_retry = self.keys[keys].is_repeated(key, amount)?;
            if is_retry && let Some(id) = known {
                return Ok(id);
            }
            self.keys[keys].make_space(now)?;
        }
        let id = known.unwrap_or_else(|| self.insert(self.empty(now, name)));
        self.all[id].add(amount)?;
        self.retired.remove(&id);
        self.changed.insert(id);
        if let Some(key) = key {
            self.keys[keys].remember(now, key, amount);
        }
        Ok(id)
    }

    /// Refuses corrections that would create more counters than there is space for.
    pub(crate) fn check_space_for(
        &self,
        all: &BTreeMap<CounterName, Correction>,
    ) -> Result<(), Refusal> {
        let making = all.iter().filter(|(_, correction)| correction.needs_counter());
        self.check_space(making.filter(|(name, _)| self.is_vacant(self.id(name))).count())
    }

    /// Queues corrections for the next commit. They must have passed [`Counters::check_space_for`].
    pub(crate) fn correct(&mut self, now: Instant, all: BTreeMap<CounterName, Correction>) {
        for (name, correction) in all {
            let id = match self.id(&name) {
                Some(id) => id,
                None if correction.needs_counter() => self.insert(self.empty(now, name)),
                None => continue,
            };
            self.corrections.insert(id, correction);
            self.changed.insert(id);
        }
    }

    /// Takes the next step of a client's hand-off. A missing counter is created when its first slot is reserved.
    ///
    /// # Errors
    /// The hand-off is refused, and nothing has changed.
    pub(crate) fn hand_off(
        &mut self,
        now: Instant,
        name: &CounterName,
        view: &ClientView,
        hands: &mut Hands,
    ) -> Result<NodeView, Refusal> {
        let known = self.id(name);
        let is_shared = known.is_none_or(|id| id >= self.named);
        // If the shared slots are used up, hide the client's pending amount, so that no new slot is reserved for it.
        let is_crowded = is_shared && self.shared_slots >= SHARED_SLOTS;
        let view = if is_crowded {
            &ClientView { amount: Value::default(), ..view.clone() }
        } else {
            view
        };

        let Some(id) = known else { return self.first_hand_off(now, name, view, hands) };
        if view.amount != Value::default() {
            self.takes_space(known)?;
        }
        let before = self.all[id].slots();
        let answer = self.all[id].hand_off(now, view, hands)?;
        if is_shared {
            self.shared_slots = (self.shared_slots + self.all[id].slots()).saturating_sub(before);
        }
        self.reserving.insert(id);
        self.changed.insert(id);
        Ok(answer)
    }

    fn first_hand_off(
        &mut self,
        now: Instant,
        name: &CounterName,
        view: &ClientView,
        hands: &mut Hands,
    ) -> Result<NodeView, Refusal> {
        let mut counter = self.empty(now, name.clone());
        let answer = counter.hand_off(now, view, hands)?;
        if counter.is_changed() {
            self.check_space(1)?;
            self.shared_slots += counter.slots();
            let id = self.insert(counter);
            self.changed.insert(id);
        }
        Ok(answer)
    }

    /// Merges counts received from another node.
    pub(crate) fn learn(&mut self, now: Instant, name: CounterName, entries: &[Entry]) -> Learned {
        let is_empty = entries.iter().all(|(_, value)| *value == Value::default());
        let id = match self.id(&name) {
            Some(id) => id,
            None if is_empty || self.trees.is_none() => return Learned::default(),
            None if self.all.len() >= ALL_COUNTERS => {
                return Learned { ignored: 1, is_outdated: false };
            }
            None => self.insert(self.empty(now, name)),
        };
        let counter = &mut self.all[id];
        let mut learned = Learned::default();
        let before = counter.entries().len();
        for entry in entries {
            learned.is_outdated |= counter.is_outdated_by(*entry);
            learned.ignored += u64::from(!counter.learn(*entry));
        }
        self.entries += counter.entries().len() - before;
        if counter.is_changed() {
            self.changed.insert(id);
            self.news.insert(id);
            self.refresh(id);
        }
        learned
    }

    pub(crate) fn has_news(&self) -> bool {
        !self.news.is_empty()
    }

    /// Takes the pending announcements, each with a flag that says whether heartbeats name its counter. The caller must
    /// exhaust the iterator.
    pub(crate) fn announce(&mut self) -> impl Iterator<Item = (News, bool)> {
        let ids = mem::take(&mut self.news);
        let announce = move |id: Id| {
            let news = self.all[id].announce();
            if news.own.is_some() {
                self.refresh(id);
            }
            (news, id < self.named)
        };
        ids.into_iter().map(announce)
    }

    /// Expires old idempotency keys and slots.
    pub(crate) fn expire(&mut self, now: Instant) {
        for keys in &mut self.keys {
            keys.expire(now);
        }

        let is_crowded = self.shared_slots >= SHARED_SLOTS;
        // The pass below counts the remaining shared slots again.
        self.shared_slots = 0;
        self.reserving.retain(|id| {
            let counter = &mut self.all[*id];
            let is_shared = *id >= self.named;
            counter.expire(now, if is_shared && is_crowded { MIN_AGE } else { SLOT_AGE });
            if is_shared {
                self.shared_slots += counter.slots();
            }
            if counter.is_changed() {
                self.changed.insert(*id);
            }
            counter.slots() > 0
        });
    }

    /// How many counters may have something to write.
    pub(crate) fn unsaved(&self) -> usize {
        self.changed.len()
    }

    /// Whether there may be something to write.
    pub(crate) fn is_changed(&self) -> bool {
        !self.changed.is_empty() || self.keys.iter().any(Keys::is_changed)
    }

    /// Begins a commit, and adds what it must write to `writes`.
    pub(crate) fn stage(&mut self, writes: &mut Vec<Row>) {
        self.in_flight = mem::take(&mut self.changed);
        for id in &self.in_flight {
            self.all[*id].stage(writes);
        }
        for (id, correction) in mem::take(&mut self.corrections) {
            if let Some(entry) = self.all[id].correcting(correction) {
                writes.push(rows::entry(self.all[id].name(), entry));
                self.correcting.push((id, entry));
            }
        }
        for keys in self.keys.iter_mut().filter(|keys| keys.is_changed()) {
            writes.extend(keys.stage().map(|(key, used)| rows::idempotency(key, used)));
        }
    }

    /// Makes the staged changes visible once their commit is durable. Returns whether they include a correction.
    pub(crate) fn commit(&mut self) -> bool {
        for keys in &mut self.keys {
            keys.commit();
        }
        for id in mem::take(&mut self.in_flight) {
            let counter = &mut self.all[id];
            let before = counter.entries().len();
            counter.commit();
            self.entries += counter.entries().len() - before;
            self.news.insert(id);
            self.note_retirement(id);
        }
        let has_corrected = !self.correcting.is_empty();
        for (id, entry) in mem::take(&mut self.correcting) {
            let before = self.all[id].entries().len();
            self.all[id].finish_correction(entry, true);
            self.entries += self.all[id].entries().len() - before;
            self.refresh(id);
        }
        has_corrected
    }

    /// Undoes a failed commit, and all changes made since it began.
    pub(crate) fn roll_back(&mut self) {
        for keys in &mut self.keys {
            keys.roll_back();
        }
        self.changed.append(&mut self.in_flight);
        self.corrections.clear();
        for (id, entry) in mem::take(&mut self.correcting) {
            self.all[id].finish_correction(entry, false);
        }
        for id in self.changed.clone() {
            self.all[id].roll_back();
            self.note_retirement(id);
            if self.all[id].slots() > 0 {
                self.reserving.insert(id);
            }
        }
    }

    /// Continues under the id `node`. Call this only when no change is waiting for a commit.
    pub(crate) fn renew(&mut self, now: Instant, node: Incarnation) {
        self.roll_back();
        self.node = node;
        for id in 0..self.all.len() {
            self.all[id].renew(now, node);
            self.changed.insert(id);
            self.refresh(id);
        }
    }

    fn id(&self, name: &CounterName) -> Option<Id> {
        let id = *self.by_place.get(&place(name))?;
        // Two names may hash to the same place. In that case, fall back to the lookup by name.
        if self.at(id).name() == name { Some(id) } else { self.by_name.get(name).copied() }
    }

    /// Whether a counter does not exist or is retired.
    fn is_vacant(&self, id: Option<Id>) -> bool {
        id.is_none_or(|id| self.retired.contains(&id))
    }

    /// As [`Counters::is_new`], for a counter that was looked up.
    fn takes_space(&self, id: Option<Id>) -> Result<bool, Refusal> {
        let is_vacant = self.is_vacant(id);
        self.check_space(is_vacant.into()).map(|()| is_vacant)
    }

    /// Refuses unless there is space for `more` counters. Retired ones still take memory, so they count
    /// towards [`ALL_COUNTERS`].
    pub(crate) fn check_space(&self, more: usize) -> Result<(), Refusal> {
        for (held, limit) in [(self.len(), self.max_counters), (self.all.len(), ALL_COUNTERS)] {
            if more > limit.saturating_sub(held) {
                return Err(Refusal::TooManyCounters { max: limit });
            }
        }
        Ok(())
    }

    fn note_retirement(&mut self, id: Id) {
        if id >= self.configured && is_retired(self.all[id].entries()) {
            self.retired.insert(id);
        } else {
            self.retired.remove(&id);
        }
    }

    fn empty(&self, now: Instant, name: CounterName) -> Counter {
        Counter::new(now, name, self.node, SavedCounter::default())
    }

    fn insert(&mut self, counter: Counter) -> Id {
        let id = self.all.len();
        self.by_name.insert(counter.name().clone(), id);
        self.by_place.insert(place(counter.name()), id);
        self.entries += counter.entries().len();
        if counter.slots() > 0 {
            self.reserving.insert(id);
        }
        self.all.push(counter);
        id
    }

    /// The index into `keys` for a counter. `None` stands for a counter that does not exist yet.
    fn keys_of(&self, id: Option<Id>) -> usize {
        id.map_or(self.named, |id| id.min(self.named))
    }

    /// Updates the counter's retirement and its digest in the tree. The digest omits counts that are not announced
    /// yet; otherwise the trees of busy nodes would never be equal.
    fn refresh(&mut self, id: Id) {
        self.note_retirement(id);
        if let Some(trees) = &mut self.trees {
            let counter = &self.all[id];
            trees[counter.name().kind() as usize].set(id, counter.name(), counter.told());
        }
    }
}
