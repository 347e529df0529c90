//! Rows that users remove and at once bring back, by an undo or from a backup.
//!
//! Whichever pages do that at the same time, a guest keeps its first id, shows once, and counts its nights once.

use std::collections::BTreeSet;

use delta_crdt::{Counter, List, Register, RowId, Shared};
use practice::random::Rng;
use seesaw_protocol::time::Instant;
use seesaw_room::shared::{Direction, Error};

use super::Desk;
use crate::shared::ledger::Session;

/// A page that sees this many guests adds none. With so few, restorations often meet.
pub(super) const MAX_GUESTS: usize = 2;

const NIGHTS: i64 = 3;

#[derive(Debug, Default, PartialEq, Shared)]
pub(super) struct Guest {
    /// A reference to the guest's own row.
    first_id: Register<RowId>,
    nights: Counter,
}

pub(super) fn add(guests: &mut List<Guest>) -> RowId {
    let id = guests.push(Guest::default());
    guests[id].first_id.set(id);
    guests[id].nights.add(NIGHTS);
    id
}

/// Removes a guest, and brings it back in one of three ways.
pub(super) fn remove_and_restore(
    session: &mut Session<Desk>,
    now: Instant,
    id: RowId,
    rng: &mut Rng,
) -> Result<(), Error> {
    let backup = rng.percent(30).then(|| session.backup());
    session.edit(now, &mut |desk| {
        desk.guests.remove(id);
        Ok(())
    })?;
    if let Some(backup) = backup {
        return session.restore(now, &backup);
    }

    session.revert(now, Direction::Undo)?;
    if rng.percent(30) {
        session.revert(now, Direction::Redo)?;
        session.revert(now, Direction::Undo)?;
    }
    Ok(())
}

/// Checks the guests that a state shows, which must include the `expected` ones.
pub(super) fn check(guests: &List<Guest>, expected: &BTreeSet<RowId>) -> Result<(), String> {
    for (id, guest) in guests {
        if *guest.first_id.get() != id || guest.nights.value() != NIGHTS {
            return Err(format!("shows the guest {id} as {guest:?}"));
        }
    }
    match expected.iter().find(|&&id| guests.get(id).is_none()) {
        Some(id) => Err(format!("lacks the guest {id}, which was restored after each removal")),
        None => Ok(()),
    }
}
