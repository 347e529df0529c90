//! The state of one replica under each rule. The correct merges come from `delta-crdt`; the faulty ones are here.

use delta_crdt::document::{Document, Tree};
use delta_crdt::{Error, GSet, HandoffCounter, Lattice, LwwRegister, PnCounter, Set, TwoPhaseSet};
use serde::Serialize;

use super::{Column, Id, Label, Payload, Rule, Side, Table};

/// The replica that is the node of a handoff counter. The others are its clients.
pub(crate) const NODE: Id = 0;

/// How far the first replica's clock is ahead of the others, in seconds. Each press takes one second.
pub(crate) const CLOCK_ERROR_S: u32 = 10;

/// The cap on a count under `Rule::Add`, so that it fits into its cell. That rule doubles a count with each round trip.
const MAX_SUM: u32 = 9_999;

/// Why no count overflows.
const IS_BOUNDED: &str = "a history has few presses, and `MAX_SUM` bounds the sums";

pub(super) type Counter = PnCounter<Id, u32>;

/// The entries of a counter, stamped with the time and the replica of their last press.
type Stamped = LwwRegister<(u32, Id), Vec<(Id, u32, u32)>>;

/// A replica's state, which is also what it sends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum State {
    Maximum(Counter),
    Overwrite(Counter),
    LastWriter(Stamped),
    Add(Counter),
    Signed(Vec<i64>),
    /// In each kind of set, a replica adds and removes its own id.
    Union(GSet<Id>),
    PairOfSets(TwoPhaseSet<Id>),
    ObservedRemove(Tree),
    Handoff(HandoffCounter<Id, (u32, u32)>),
}

impl State {
    pub(super) fn new(rule: Rule, id: Id, replicas: usize) -> Self {
        match rule {
            Rule::Maximum => Self::Maximum(Counter::default()),
            Rule::Overwrite => Self::Overwrite(Counter::default()),
            Rule::LastWriter => Self::LastWriter(LwwRegister::new((0, 0), Vec::new())),
            Rule::Add => Self::Add(Counter::default()),
            Rule::Signed => Self::Signed(vec![0; replicas]),
            Rule::Union => Self::Union(GSet::new()),
            Rule::PairOfSets => Self::PairOfSets(TwoPhaseSet::new()),
            Rule::ObservedRemove => Self::ObservedRemove(Tree::default()),
            Rule::Handoff => Self::Handoff(HandoffCounter::new(id, tier(id))),
        }
    }

    /// A press of the replica `id`, at this true time.
    pub(super) fn press(&mut self, id: Id, side: Side, now_s: u32) {
        let is_right = side == Side::Right;
        match self {
            Self::Maximum(counter) | Self::Overwrite(counter) | Self::Add(counter) => {
                count(counter, id, side);
            }
            Self::LastWriter(register) => {
                let mut counter = register.value().iter().copied().collect();
                count(&mut counter, id, side);
                let clock_s = now_s + if id == 0 { CLOCK_ERROR_S } else { 0 };
                register.set((clock_s, id), counter.into_iter().collect());
            }
            Self::Signed(numbers) => numbers[id] += if is_right { 1 } else { -1 },
            Self::Union(set) if is_right => _ = set.insert(id),
            Self::Union(set) => *set = set.iter().copied().filter(|it| *it != id).collect(),
            Self::PairOfSets(sets) if is_right => _ = sets.insert(id),
            Self::PairOfSets(sets) => _ = sets.remove(id),
            Self::ObservedRemove(tree) => {
                let edited = open(tree).edit(id as u64, usize::MAX, |set| {
                    Ok::<_, Error>(if is_right { set.insert(id) } else { set.remove(&id) })
                });
                tree.merge(&edited.expect(IS_BOUNDED).1);
            }
            Self::Handoff(counter) => {
                counter.add(&(is_right.into(), (!is_right).into())).expect(IS_BOUNDED);
            }
        }
    }

    /// What `receiver` lacks of this state.
    pub(super) fn delta_since(&self, receiver: &Self) -> Self {
        match (self, receiver) {
            (Self::Maximum(ours), Self::Maximum(theirs)) => Self::Maximum(ours.delta_since(theirs)),
            (Self::Overwrite(ours), Self::Overwrite(theirs)) => {
                Self::Overwrite(ours.delta_since(theirs))
            }
            (Self::Add(ours), Self::Add(theirs)) => Self::Add(ours.delta_since(theirs)),
            (Self::Union(ours), Self::Union(theirs)) => Self::Union(ours.delta_since(theirs)),
            (Self::PairOfSets(ours), Self::PairOfSets(theirs)) => {
                Self::PairOfSets(ours.delta_since(theirs))
            }
            (Self::ObservedRemove(ours), Self::ObservedRemove(theirs)) => {
                Self::ObservedRemove(theirs.clone().absorb(ours).unwrap_or_default())
            }
            _ => self.clone(),
        }
    }

    pub(super) fn merge(&mut self, received: &Self, payload: Payload) {
        match (self, received) {
            (Self::Maximum(ours), Self::Maximum(theirs)) => _ = ours.merge(theirs),
            (Self::Overwrite(ours), Self::Overwrite(theirs)) => match payload {
                Payload::Whole => ours.clone_from(theirs),
                // A zero in a delta stands for a count that it omits.
                Payload::Delta => combine(ours, theirs, |old, new| if new > 0 { new } else { old }),
            },
            (Self::LastWriter(ours), Self::LastWriter(theirs)) => _ = ours.merge(theirs),
            (Self::Add(ours), Self::Add(theirs)) => {
                combine(ours, theirs, |old, new| (old + new).min(MAX_SUM));
            }
            (Self::Signed(ours), Self::Signed(theirs)) => {
                for (old, new) in ours.iter_mut().zip(theirs) {
                    *old = *new.max(old);
                }
            }
            (Self::Union(ours), Self::Union(theirs)) => _ = ours.merge(theirs),
            (Self::PairOfSets(ours), Self::PairOfSets(theirs)) => _ = ours.merge(theirs),
            (Self::ObservedRemove(ours), Self::ObservedRemove(theirs)) => _ = ours.merge(theirs),
            (Self::Handoff(ours), Self::Handoff(theirs)) => {
                let view = theirs.view(ours.id(), ours.tier());
                ours.merge(&view).expect("a cable joins the node and a client");
            }
            _ => unreachable!("the replicas of a world have one rule"),
        }
    }

    /// The size of a message with this state, in postcard, the game's encoding.
    pub(super) fn bytes_for(&self, receiver: Id) -> usize {
        match self {
            Self::Maximum(counter) | Self::Overwrite(counter) | Self::Add(counter) => {
                bytes(counter)
            }
            Self::LastWriter(register) => bytes(register),
            Self::Signed(numbers) => bytes(numbers),
            Self::Union(set) => bytes(set),
            Self::PairOfSets(sets) => bytes(sets),
            Self::ObservedRemove(tree) => bytes(tree),
            Self::Handoff(counter) => bytes(&counter.view(&receiver, tier(receiver))),
        }
    }

    /// The state's entries, in a world of this many replicas.
    pub(super) fn table(&self, replicas: usize) -> Table {
        const COUNTS: &[Column] = &[Column::Decrements, Column::Increments];
        let cells = |(positive, negative): (u32, u32)| vec![negative.into(), positive.into()];
        let by_replica = |columns, row: &dyn Fn(Id) -> Vec<i64>| Table {
            columns,
            rows: (0..replicas).map(|id| (Label::Replica(id), row(id))).collect(),
        };
        match self {
            Self::Maximum(counter) | Self::Overwrite(counter) | Self::Add(counter) => {
                by_replica(COUNTS, &|id| cells(counter.counts(&id)))
            }
            Self::LastWriter(register) => {
                Self::Maximum(register.value().iter().copied().collect()).table(replicas)
            }
            Self::Signed(numbers) => by_replica(&[Column::Net], &|id| vec![numbers[id]]),
            Self::Union(set) => by_replica(&[Column::Member], &|id| vec![set.contains(&id).into()]),
            Self::PairOfSets(sets) => by_replica(&[Column::Removed, Column::Added], &|id| {
                let is_removed = sets.removed().any(|it| *it == id);
                vec![is_removed.into(), sets.added().any(|it| *it == id).into()]
            }),
            Self::ObservedRemove(tree) => {
                Self::Union(open(tree).state().iter().copied().collect()).table(replicas)
            }
            Self::Handoff(counter) => {
                let mut rows = vec![(Label::Replica(*counter.id()), cells(*counter.own()))];
                rows.extend(counter.slots().map(|(id, _)| (Label::Slot(*id), Vec::new())));
                rows.extend(counter.tokens().map(|(.., amount)| (Label::Token, cells(*amount))));
                Table { columns: COUNTS, rows }
            }
        }
    }
}

/// Counts one press.
pub(super) fn count(counter: &mut Counter, id: Id, side: Side) {
    let counted = match side {
        Side::Left => counter.decrement(id, 1),
        Side::Right => counter.increment(id, 1),
    };
    counted.expect(IS_BOUNDED);
}

/// The observed-remove set that a tree stands for.
pub(super) fn open(tree: &Tree) -> Document<Set<Id>> {
    let mut document = Document::default();
    document.merge(tree, usize::MAX).expect("there is no limit");
    document
}

/// Replaces each count of `ours` by a function of it and the same count of `theirs`.
fn combine(ours: &mut Counter, theirs: &Counter, join: fn(u32, u32) -> u32) {
    // An id that both have gives the same entry twice, and `collect` keeps one of them.
    let entries = ours.iter().chain(theirs).map(|(id, ..)| {
        let (our_p, our_n) = ours.counts(id);
        let (their_p, their_n) = theirs.counts(id);
        (*id, join(our_p, their_p), join(our_n, their_n))
    });
    *ours = entries.collect();
}

fn tier(id: Id) -> u32 {
    (id != NODE).into()
}

fn bytes(state: &impl Serialize) -> usize {
    postcard::to_allocvec(state).expect("every sequence of a state knows its length").len()
}
