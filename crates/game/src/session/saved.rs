//! The game's part of a saved session: its stage and its rounds, encoded as in a [`Delta`], and then the [`Labels`] of
//! its results.

mod format_15;
mod format_16;
mod format_17;

use alloc::vec::Vec;

pub(super) use format_15::upgrade;
use seesaw_protocol::peer::plain_bytes;
use seesaw_room::Saved;

use super::rounds::Labels;
use crate::delta::Delta;

pub(super) fn encode(state: &Delta, labels: &Labels) -> Vec<u8> {
    plain_bytes(&(&state.stage, &state.rounds, labels))
}

/// The whole state in a saved session, and its labels. If the game's part can't be read, only the room's entries remain.
pub(super) fn decode(saved: &Saved) -> (Delta, Labels) {
    let decoded = match saved.format {
        16 => format_16::decode(&saved.data),
        _ => postcard::from_bytes(&saved.data).ok(),
    };
    let (stage, rounds, mut labels) = decoded.unwrap_or_default();
    let state = Delta { room: saved.state.clone(), stage, rounds };
    if saved.format <= 17 {
        format_17::upgrade_labels(&mut labels, &state);
    }
    (state, labels)
}
