//! The record of what the simulated users really did to a state, and which of it must have survived.

use core::fmt::Debug;
use std::collections::BTreeSet;

use delta_crdt::Lattice;
use practice::random::Rng;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::time::Instant;
use seesaw_room::shared::{Shareable, Shared, Value};

/// An ephemeral message is the id of its sender.
pub(crate) type Session<T> =
    seesaw_room::Session<Shared<Delta<T>, PlayerId, <T as Shareable>::Value>>;

pub(crate) type Delta<T> = <<T as Shareable>::Value as Value>::Delta;

/// A state that users change, with a naive model of what it should show. An `Err` says what is wrong.
pub(crate) trait Modelled:
    Shareable<Value: Value<Delta: Debug> + Debug> + PartialEq + Sized
{
    /// Every change that a session has accepted. It uses no delta of a session.
    type Record: Debug + Default;
    /// Says which changes a state has.
    type Changes: Lattice + Clone + Default;

    /// Makes a change of at most about so many bytes, and checks that it shows on its own page.
    fn change(
        record: &mut Self::Record,
        page: (&mut Session<Self>, Instant),
        rng: &mut Rng,
        bytes: usize,
    ) -> Result<(), String>;

    /// May restore a backup of the room, if this kind of state has backups. The page must have only whole changes.
    fn restore(
        _: &Self::Record,
        _: (&mut Session<Self>, Instant),
        _: &mut Rng,
    ) -> Result<(), String> {
        Ok(())
    }

    /// All changes in this state, or only those that one replica has made.
    fn changes(&self, record: &Self::Record, by: Option<Replica>) -> Self::Changes;

    /// Checks a state at any time: it has nothing that no user made.
    fn check(&self, record: &Self::Record) -> Result<(), String>;

    /// Checks the state on which all agree: it shows each change of the replicas that are `due`, unless a later change
    /// has replaced it.
    fn check_end(&self, record: &Self::Record, due: &dyn Fn(Replica) -> bool)
    -> Result<(), String>;
}

/// Whether the first changes include the second.
pub(super) fn includes<C: Lattice + Clone>(all: &C, some: &C) -> bool {
    !all.clone().merge(some)
}

#[derive(Debug, Default)]
pub(crate) struct Ledger<R> {
    pub(super) record: R,
    /// The replicas that have made changes.
    pub(super) authors: BTreeSet<Replica>,
    /// The replicas whose last changes may have been lost with their page.
    destroyed: BTreeSet<Replica>,
    /// The replicas whose changes no open page needs to have at present.
    exempt: BTreeSet<Replica>,
}

impl<R> Ledger<R> {
    pub(super) fn destroy(&mut self, last: Replica) {
        let earlier = (0..=last.incarnation).map(|incarnation| Replica { incarnation, ..last });
        self.destroyed.extend(earlier);
    }

    /// Sets whether the open pages may lack the changes that were made until now.
    pub(super) fn exempt_earlier_changes(&mut self, are_exempt: bool) {
        self.exempt = if are_exempt { self.authors.clone() } else { BTreeSet::new() };
    }

    pub(super) fn check_end(&self, state: &impl Modelled<Record = R>) -> Result<(), String> {
        let due = |replica| !self.destroyed.contains(&replica) && !self.exempt.contains(&replica);
        state.check_end(&self.record, &due)
    }
}
