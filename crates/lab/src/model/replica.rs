//! A replica: its state, and the presses that it would count under a correct merge rule.

use delta_crdt::Lattice;

use super::state::{Counter, State, count, open};
use super::{Column, Id, Payload, Setup, Side, Table};

/// A replica, or the copy of one that travels in a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Replica {
    state: State,
    /// The presses that this replica has heard of. The lab compares the state with it to find errors. No rule reads it,
    /// and it does not count towards a message's size.
    heard: Counter,
    /// The number of replicas in the world.
    replicas: usize,
}

impl Replica {
    pub(crate) fn table(&self) -> Table {
        self.state.table(self.replicas)
    }

    /// The sums of all decrements and of all increments; `None` if the state does not keep them.
    pub(crate) fn sums(&self) -> Option<[i64; 2]> {
        if let State::Handoff(counter) = &self.state {
            let &(positive, negative) = counter.value();
            return Some([negative.into(), positive.into()]);
        }
        let table = self.table();
        Some([table.sum(Column::Decrements)?, table.sum(Column::Increments)?])
    }

    /// What a counter reads, or the number of elements of a set.
    pub(crate) fn value(&self) -> i64 {
        match &self.state {
            State::Signed(numbers) => numbers.iter().sum(),
            State::Union(set) => set.iter().map(|_| 1).sum(),
            State::PairOfSets(sets) => sets.iter().map(|_| 1).sum(),
            State::ObservedRemove(tree) => open(tree).state().iter().map(|_| 1).sum(),
            _ => self.sums().map_or(0, |[negative, positive]| positive - negative),
        }
    }

    /// `min(ΣP, ΣN)`, if the state keeps these sums.
    pub(crate) fn balanced(&self) -> Option<i64> {
        self.sums().map(|[negative, positive]| negative.min(positive))
    }

    /// The time that the state is stamped with, if it has one.
    pub(crate) fn stamp_s(&self) -> Option<u32> {
        let State::LastWriter(register) = &self.state else { return None };
        Some(register.stamp().0)
    }

    pub(super) fn new(id: Id, Setup { rule, replicas, .. }: Setup) -> Self {
        Self { state: State::new(rule, id, replicas), heard: Counter::default(), replicas }
    }

    pub(super) fn press(&mut self, id: Id, side: Side, now_s: u32) {
        self.state.press(id, side, now_s);
        count(&mut self.heard, id, side);
    }

    /// What this replica sends to another.
    pub(super) fn copy_for(&self, receiver: &Self, payload: Payload) -> Self {
        match payload {
            Payload::Whole => self.clone(),
            Payload::Delta => {
                Self { state: self.state.delta_since(&receiver.state), ..self.clone() }
            }
        }
    }

    /// The size of this copy in a message.
    pub(super) fn bytes_for(&self, receiver: Id) -> usize {
        self.state.bytes_for(receiver)
    }

    /// Merges a received copy. Returns whether it brought an unknown press or advanced a hand-off.
    pub(super) fn merge(&mut self, copy: &Self, payload: Payload) -> bool {
        let handing_off = matches!(self.state, State::Handoff(_)).then(|| self.state.clone());
        self.state.merge(&copy.state, payload);
        let has_new_presses = self.heard.merge(&copy.heard);
        has_new_presses || handing_off.is_some_and(|before| before != self.state)
    }

    /// How many presses the state counts. `presses` are those of each replica, in order.
    pub(super) fn counted(&self, presses: &[Vec<Side>]) -> i64 {
        match self.sums() {
            Some([negative, positive]) => negative + positive,
            None => self.heard_of() - self.without_effect(presses),
        }
    }

    /// How many more presses the state counts than the replica has heard of. It is negative if some are lost.
    pub(super) fn error(&self, presses: &[Vec<Side>]) -> i64 {
        match self.state {
            // A node hears of an amount two messages before it may count it.
            State::Handoff(_) => (self.counted(presses) - self.heard_of()).max(0),
            _ => self.counted(presses) - self.heard_of(),
        }
    }

    fn heard_of(&self) -> i64 {
        self.heard.iter().map(|(_, positive, negative)| i64::from(positive + negative)).sum()
    }

    /// For a state without sums: how many presses it would take to correct the state.
    fn without_effect(&self, presses: &[Vec<Side>]) -> i64 {
        let of_replica = |(id, presses): (Id, &Vec<Side>)| {
            let (positive, negative) = self.heard.counts(&id);
            let last = (0..positive + negative).zip(presses).next_back();
            let is_wanted = matches!(last, Some((_, Side::Right)));
            match &self.state {
                State::Signed(net) => (net[id] - i64::from(positive) + i64::from(negative)).abs(),
                State::Union(set) => (set.contains(&id) != is_wanted).into(),
                State::PairOfSets(sets) => (sets.contains(&id) != is_wanted).into(),
                State::ObservedRemove(tree) => {
                    (open(tree).state().contains(&id) != is_wanted).into()
                }
                _ => 0,
            }
        };
        presses.iter().enumerate().map(of_replica).sum()
    }
}
