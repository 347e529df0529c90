//! The game's part of a saved session: its stage and its rounds, encoded as in a [`Delta`], and then the last
//! [`Declaration`] of final scores.

mod format_15;

use alloc::vec::Vec;

pub(super) use format_15::upgrade;
use seesaw_protocol::peer::plain_bytes;
use seesaw_room::Saved;

use super::rounds::Declaration;
use crate::delta::Delta;

pub(super) fn encode(state: &Delta, declaration: &Declaration) -> Vec<u8> {
    plain_bytes(&(&state.stage, &state.rounds, declaration))
}

/// The whole state in a saved session, and its declaration. If the game's part can't be read, only the room's entries
/// remain.
pub(super) fn decode(saved: &Saved) -> (Delta, Declaration) {
    let (stage, rounds, declaration) = postcard::from_bytes(&saved.data).unwrap_or_default();
    (Delta { room: saved.state.clone(), stage, rounds }, declaration)
}
