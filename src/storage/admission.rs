//! How this tab got a game's invitation by its code. The note lasts until the tab's player is in the game.

use seesaw_protocol::id::RoomId;

use crate::browser::storage::Memory;

/// The value is the game's id, and then [`APPROVED`] or nothing.
const KEY: &str = "seesaw.admitted";

const APPROVED: &str = " approved";

/// Who has let a person in.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Admitted {
    /// The host was asked, and has said yes.
    ByHost,
    /// The game is open, or this browser had the invitation already.
    Unasked,
}

pub(crate) fn keep(game: RoomId, admitted: Admitted) {
    let suffix = if admitted == Admitted::ByHost { APPROVED } else { "" };
    Memory::Tab.save(KEY, &format!("{game}{suffix}"));
}

/// `None` unless a knock at this game has just been answered.
pub(crate) fn kept(game: RoomId) -> Option<Admitted> {
    let note = Memory::Tab.load(KEY)?;
    let suffix = note.strip_prefix(&game.to_string())?;
    Some(if suffix == APPROVED { Admitted::ByHost } else { Admitted::Unasked })
}

pub(crate) fn forget() {
    Memory::Tab.forget(KEY);
}
