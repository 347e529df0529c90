//! Users who restore a backup on a page that has seen little or nothing of the room.
//!
//! Such a page has seen no edit that the backup lacks, so its restore has nothing to take back. To the model it is one
//! more way to receive edits, and so all later edits of other pages must stay.

use std::collections::BTreeSet;

use practice::random::Rng;
use seesaw_protocol::time::Instant;
use seesaw_room::shared::Direction;

use super::{Desk, Edit};
use crate::shared::ledger::Session;

#[derive(Debug)]
pub(super) struct Backup {
    journal: BTreeSet<usize>,
    bytes: Vec<u8>,
}

impl Backup {
    pub(super) fn of(session: &Session<Desk>) -> Self {
        Self { journal: session.value().journal.iter().copied().collect(), bytes: session.backup() }
    }
}

/// Restores a backup that has all edits of this page, if the chosen one does. The user may undo that.
pub(super) fn restore(
    record: &[Edit],
    (session, now): (&mut Session<Desk>, Instant),
    rng: &mut Rng,
) -> Result<(), String> {
    let backups = Vec::from_iter(record.iter().filter_map(|edit| edit.backup.as_ref()));
    let Some(backup) = backups.get(rng.index(backups.len() + 1)) else { return Ok(()) };
    if !session.value().journal.iter().all(|number| backup.journal.contains(number)) {
        return Ok(());
    }

    session.restore(now, &backup.bytes).map_err(|error| format!("refused a backup: {error}"))?;
    if rng.percent(50) && session.revert(now, Direction::Undo) != Ok(true) {
        return Err("can't undo a restore".into());
    }
    let is_shown = session.value().journal.iter().eq(&backup.journal);
    if is_shown { Ok(()) } else { Err("does not show the edits of its room's backup".into()) }
}
