//! One counter of a node: what this node has counted, and the counts of all nodes.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::corrections::Correction;
use crate::entries::{Entries, Entry};
use crate::error::Refusal;
use crate::exchange::{ClientView, NodeView};
use crate::hand_offs::{HandOffs, new_end};
use crate::hands::Hands;
use crate::ids::Incarnation;
use crate::io::Row;
use crate::names::CounterName;
use crate::rows::{self, SavedCounter};
use crate::staged::Staged;
use crate::value::Value;

#[derive(Debug)]
pub(crate) struct Counter {
    name: CounterName,
    node: Incarnation,
    /// The amount that requests have added at this node. Hand-offs are kept separately, so that a commit without
    /// hand-offs does not write the slots.
    direct: Staged<Value>,
    /// `None` until a client asks for a slot, because this state is larger than the rest of the counter.
    hand_offs: Option<Box<HandOffs>>,
    entries: Entries,
    /// This node's own count, as last announced to the other nodes.
    told_own: Value,
    /// The value, as last announced to subscribers.
    told_value: Value,
}

/// What has changed since a counter was announced last.
#[derive(Debug)]
pub(crate) struct News {
    pub(crate) name: CounterName,
    /// This node's own count, for the other nodes.
    pub(crate) own: Option<Entry>,
    /// The value, for subscribers.
    pub(crate) value: Option<Value>,
}

impl Counter {
    /// Restores a counter, and treats its content as already announced. Idempotency keys are kept elsewhere.
    pub(crate) fn new(
        now: Instant,
        name: CounterName,
        node: Incarnation,
        saved: SavedCounter,
    ) -> Self {
        let mut counter = Self {
            name,
            node,
            direct: Staged::new(saved.direct),
            hand_offs: saved.hand_offs.map(|end| Box::new(HandOffs::new(now, *end))),
            entries: Entries::default(),
            told_own: Value::default(),
            told_value: Value::default(),
        };
        for entry in saved.entries {
            counter.entries.raise(entry);
        }
        counter.entries.raise((node, counter.committed()));
        counter.told_own = counter.own();
        counter.told_value = counter.value();
        counter
    }

    pub(crate) const fn name(&self) -> &CounterName {
        &self.name
    }

    /// The sum of the counts of all nodes, as far as this node knows them. Its own count is included once durable.
    pub(crate) const fn value(&self) -> Value {
        self.entries.sum()
    }

    pub(crate) const fn entries(&self) -> &Entries {
        &self.entries
    }

    /// The entries that another node has if it has received every announcement.
    pub(crate) fn told(&self) -> impl Iterator<Item = Entry> {
        self.entries.with((self.node, self.told_own))
    }

    pub(crate) fn slots(&self) -> usize {
        self.hand_offs.as_deref().map_or(0, HandOffs::slots)
    }

    /// Adds an amount.
    ///
    /// # Errors
    /// The amount is refused, and nothing has changed.
    pub(crate) fn add(&mut self, amount: Value) -> Result<(), Refusal> {
        let direct = self.direct.working().checked_add(amount).ok_or(Refusal::Overflow)?;
        let handed = self.hand_offs.as_deref().map(HandOffs::amount).unwrap_or_default();
        direct.checked_add(handed).ok_or(Refusal::Overflow)?;
        self.direct.set(direct);
        Ok(())
    }

    /// Takes the next step of a client's hand-off.
    ///
    /// # Errors
    /// The hand-off is refused, and nothing has changed.
    pub(crate) fn hand_off(
        &mut self,
        now: Instant,
        view: &ClientView,
        hands: &mut Hands,
    ) -> Result<NodeView, Refusal> {
        let others = *self.direct.working();
        if let Some(hand_offs) = &mut self.hand_offs {
            return hand_offs.exchange(now, view, others, hands);
        }
        let mut first = HandOffs::new(now, new_end(self.node));
        let answer = first.exchange(now, view, others, hands)?;
        if first.is_changed() {
            self.hand_offs = Some(Box::new(first));
        }
        Ok(answer)
    }

    /// The entry that applies `correction` on top of all counts so far, or `None` if no change is needed.
    pub(crate) fn correcting(&self, correction: Correction) -> Option<Entry> {
        let handed = self.hand_offs.as_deref().map(HandOffs::amount).unwrap_or_default();
        let own = self.direct.working().checked_add(handed)?;
        let sum = self.value();
        let durable = self.own();
        let p = sum.p.saturating_add(own.p.saturating_sub(durable.p));
        let n = sum.n.saturating_add(own.n.saturating_sub(durable.n));
        correction.entry(&self.entries, Value { p, n })
    }

    /// Finishes the commit of a correction's entry. After a failed commit, the next commit rewrites the previous entry,
    /// because the store may contain the new entry after all.
    pub(crate) fn finish_correction(&mut self, entry: Entry, is_durable: bool) {
        if is_durable {
            self.entries.raise(entry);
        } else {
            self.entries.save(entry.0);
        }
    }

    /// Joins the count of a node. Returns false if there is no space for it.
    pub(crate) fn learn(&mut self, entry: Entry) -> bool {
        self.entries.learn(entry)
    }

    /// Whether a received entry has a higher count for this node than the node itself has.
    pub(crate) fn is_outdated_by(&self, (node, value): Entry) -> bool {
        node == self.node && !value.is_within(self.own())
    }

    /// Returns the changes since the last announcement, and marks them as announced.
    pub(crate) fn announce(&mut self) -> News {
        let own = self.own();
        let value = self.value();
        let news = News {
            name: self.name.clone(),
            own: (own != self.told_own).then_some((self.node, own)),
            value: (value != self.told_value).then_some(value),
        };
        self.told_own = own;
        self.told_value = value;
        news
    }

    /// Gives up the slots that have reached `age`.
    pub(crate) fn expire(&mut self, now: Instant, age: Duration) {
        if let Some(hand_offs) = &mut self.hand_offs {
            hand_offs.expire(now, age);
        }
    }

    /// Whether there is something to write.
    pub(crate) fn is_changed(&self) -> bool {
        self.direct.is_changed()
            || self.hand_offs.as_deref().is_some_and(HandOffs::is_changed)
            || self.entries.is_changed()
    }

    /// Begins a commit, and adds what it must write to `writes`.
    pub(crate) fn stage(&mut self, writes: &mut Vec<Row>) {
        let name = &self.name;
        let end = self.hand_offs.as_deref_mut().and_then(HandOffs::stage);
        writes.extend(self.direct.stage().map(|value| rows::direct(name, *value)));
        writes.extend(end.map(|end| rows::hand_offs(name, end)));
        writes.extend(self.entries.stage().map(|entry| rows::entry(name, entry)));
    }

    /// Makes the staged changes visible. Call this when their commit is durable.
    pub(crate) fn commit(&mut self) {
        self.direct.commit();
        if let Some(hand_offs) = &mut self.hand_offs {
            hand_offs.commit();
        }
        self.entries.commit();
        self.entries.raise((self.node, self.committed()));
    }

    /// Undoes a failed commit, and all changes made since it began.
    pub(crate) fn roll_back(&mut self) {
        self.direct.roll_back();
        if let Some(hand_offs) = &mut self.hand_offs {
            hand_offs.roll_back();
        }
        self.entries.roll_back();
    }

    /// Continues under the id `node`. The count of the old id becomes an entry like those of other nodes. Call this
    /// only when no change is waiting for a commit.
    pub(crate) fn renew(&mut self, now: Instant, node: Incarnation) {
        self.entries.save(self.node);
        self.node = node;
        self.told_own = Value::default();
        self.direct.renew(Value::default());
        if let Some(hand_offs) = &mut self.hand_offs {
            hand_offs.renew(now, new_end(node));
        }
    }

    /// The amount that this node has counted durably.
    fn own(&self) -> Value {
        self.entries.value(self.node)
    }

    fn committed(&self) -> Value {
        let handed = self.hand_offs.as_deref().map(HandOffs::committed_amount).unwrap_or_default();
        let sum = self.direct.committed().checked_add(handed);
        sum.expect("no change is accepted that makes this sum overflow")
    }
}
