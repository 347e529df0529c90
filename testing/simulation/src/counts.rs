//! The counts of presses, as checkers and the ledger compare them.

use game::Session;
use game::stage::RoundId;
use seesaw_protocol::id::Replica;

/// The presses of one replica in one round: right, then left.
pub(crate) type Pair = (u32, u32);

/// A pair of counts, by its round and replica.
pub(crate) type Entry = ((RoundId, Replica), Pair);

/// The counts of a replica that are not zero, as a session holds them.
pub(crate) fn counts_of(session: &Session, replica: Replica) -> impl Iterator<Item = Entry> {
    let state = session.state();
    let held = move |round| ((round, replica), state.count(round, replica));
    state.rounds().map(held).filter(|&(_, count)| count != (0, 0))
}

/// Whether both counts of `one` are at least those of `other`.
pub(crate) const fn covers(one: Pair, other: Pair) -> bool {
    one.0 >= other.0 && one.1 >= other.1
}
