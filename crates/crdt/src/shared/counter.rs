//! A number to which all replicas add. Each writer has one node with its share.

use core::fmt::{self, Debug, Formatter};

use super::{Shared, value};
use crate::{
    document::{
        Tree, Visit,
        nodes::Node,
        visit::{Kind, Step, Unknown},
        writer::{Role, Writer},
    },
    error::Error,
};

/// A number to which all replicas add. Concurrent additions all count.
///
/// Requires the `shared` feature of `delta-crdt`.
///
/// To reset a counter, assign `Counter::default()`. A writer that adds at the same time keeps its
/// whole share, including what it added before.
///
/// ```
/// use delta_crdt::{Counter, Error, document::Document};
///
/// let mut ana = Document::<Counter>::default();
/// let mut ben = Document::<Counter>::default();
/// ana.edit(1, 1_000, |likes| Ok::<_, Error>(likes.add(10)))?;
/// // An assignment adds too. For a number that people set, use a register.
/// ben.edit(2, 1_000, |likes| Ok::<_, Error>(*likes = 10.into()))?;
/// ana.merge(ben.tree(), 1_000)?;
/// assert_eq!(ana.state().value(), 20);
/// # Ok::<(), Error>(())
/// ```
#[derive(Clone, Default)]
pub struct Counter {
    sum: i128,
    /// The sum when it was read. If the tree has another, this counter was assigned.
    base: i128,
    unknown: Unknown,
}

impl Counter {
    /// Creates a counter at zero.
    pub const fn new() -> Self {
        Self { sum: 0, base: 0, unknown: Unknown::NONE }
    }

    /// Adds an amount, which may be negative.
    pub fn add(&mut self, amount: i64) {
        self.sum += i128::from(amount);
    }

    /// Returns the sum, or the nearest `i64`.
    pub fn value(&self) -> i64 {
        i64::try_from(self.sum).unwrap_or(if self.sum < 0 { i64::MIN } else { i64::MAX })
    }

    fn write(&self, visit: Visit<'_>, writer: &Writer<'_>) {
        let sum = sum(visit, writer.tree, &|_| {});
        if sum == self.sum {
            return;
        }
        writer.declare(visit.label, Role::Share);
        let is_reset = sum != self.base;
        let me = writer.edit.unspent().writer;
        let mut before = 0;
        for node in visit.nodes(writer.tree.children()) {
            if is_reset {
                writer.remove(node.dot);
            } else if node.dot.writer == me && node.parent == visit.parents[0] {
                writer.remove(node.dot);
                before = value::decode::<i64>(&node.value).unwrap_or(0);
            }
        }
        let share = if is_reset { self.sum } else { i128::from(before) + self.sum - sum };
        match i64::try_from(share).ok().and_then(|share| value::encode(&share)) {
            Some(_) if share == 0 => {}
            Some(bytes) => writer.add(writer.allocate(), visit.parents[0], visit.label, &bytes),
            None => writer.fail(Error::Overflow),
        }
    }
}

fn sum(visit: Visit<'_>, tree: &Tree, report_unreadable: &dyn Fn(&Node)) -> i128 {
    let nodes = visit.nodes(tree.children());
    let mut sum = 0;
    for (index, node) in nodes.iter().enumerate() {
        // After a lost delta, a writer's earlier share is still there.
        let is_replaced = nodes
            .get(index + 1)
            .is_some_and(|next| next.parent == node.parent && next.dot.writer == node.dot.writer);
        match value::decode::<i64>(&node.value) {
            Some(_) if is_replaced => {}
            Some(share) => sum += i128::from(share),
            None => report_unreadable(node),
        }
    }
    sum
}

impl Shared for Counter {
    fn empty() -> Self {
        Self::new()
    }

    fn visit(&mut self, visit: Visit<'_>) {
        let visit = visit.kind(Kind::Counter);
        match visit.step {
            Step::Stamp(_) => {}
            Step::Write(writer) => self.write(visit, writer),
            Step::Read(reader) => {
                let sum = sum(visit, reader.tree, &|node| reader.report_unreadable(node));
                self.sum = sum;
                self.base = sum;
            }
            Step::Fields(show) => show(visit.label, Kind::Counter, &mut self.unknown),
            Step::Describe(shape) => shape.add(visit),
        }
    }
}

impl From<i64> for Counter {
    fn from(value: i64) -> Self {
        Self { sum: value.into(), ..Self::new() }
    }
}

impl PartialEq for Counter {
    fn eq(&self, other: &Self) -> bool {
        self.sum == other.sum
    }
}

impl Eq for Counter {}

impl Debug for Counter {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> fmt::Result {
        Debug::fmt(&self.value(), formatter)
    }
}
