//! A number to which all replicas add.

mod accounts;
mod archive;
mod ledger;
mod restore;

use core::fmt::{self, Debug, Formatter};

use self::ledger::Ledger;
use super::Shared;
use crate::document::{
    Visit,
    reader::Purpose,
    visit::{Kind, Step, Unknown},
    writer::Writer,
};

/// A number to which all replicas add. Concurrent additions all count.
///
/// Requires the `shared` feature of `delta-crdt`.
///
/// To set a counter, assign `Counter::default()` or `number.into()`. An assignment replaces all that
/// its replica has seen, and concurrent additions count on top of it. Of concurrent assignments, all
/// replicas pick the same one.
///
/// A counter keeps about 10 bytes for each writer that has added to it, and about 25 once it was
/// assigned, until its row or key is removed. An assignment sends only the writers that have added
/// lately.
///
/// ```
/// use delta_crdt::{Counter, Error, document::Document};
///
/// let mut ana = Document::<Counter>::default();
/// let mut ben = Document::<Counter>::default();
/// ana.edit(1, 1_000, |stock| Ok::<_, Error>(stock.add(100)))?;
/// ben.merge(ana.tree(), 1_000)?;
///
/// ana.edit(1, 1_000, |stock| Ok::<_, Error>(stock.add(1)))?;
/// ben.edit(2, 1_000, |stock| Ok::<_, Error>(*stock = 10.into()))?;
/// ana.merge(ben.tree(), 1_000)?;
/// assert_eq!(ana.state().value(), 11);
/// # Ok::<(), Error>(())
/// ```
#[derive(Clone, Default)]
pub struct Counter {
    sum: i128,
    /// The sum when it was read. If the tree has another, this counter was assigned.
    base: i128,
    /// Whether it was made from a number, and so is an assignment whatever the tree has.
    is_number: bool,
    unknown: Unknown,
}

impl Counter {
    /// Creates a counter at zero.
    pub const fn new() -> Self {
        Self { sum: 0, base: 0, is_number: false, unknown: Unknown::NONE }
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
        let ledger = Ledger::read(&visit.nodes(writer.tree.children()), &|_| {});
        let sum = ledger.sum();
        if sum == self.sum {
            return;
        }
        if self.is_number || sum != self.base {
            ledger.assign(visit.parents, visit.label, writer, self.sum);
        } else {
            ledger::add(visit, writer, self.sum - sum);
        }
    }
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
                if let Purpose::Restore(comparison) = reader.purpose {
                    return restore::write(visit, comparison);
                }
                let nodes = visit.nodes(reader.tree.children());
                let ledger = Ledger::read(&nodes, &|node| reader.report_unreadable(node));
                self.sum = ledger.sum();
                self.base = self.sum;
                self.is_number = false;
            }
            Step::Fields(show) => show(visit.label, Kind::Counter, &mut self.unknown),
            Step::Describe(shape) => shape.add(visit),
        }
    }
}

impl From<i64> for Counter {
    fn from(value: i64) -> Self {
        Self { sum: value.into(), is_number: true, ..Self::new() }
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
