//! The game's part of a saved session: its stage and its rounds, encoded as in a [`Delta`].

mod format_15;

pub(super) use format_15::upgrade;
use seesaw_room::Saved;

use crate::delta::Delta;

/// The whole state in a saved session. If the game's part can't be read, only the room's entries remain.
pub(super) fn state(saved: &Saved) -> Delta {
    let entries = postcard::from_bytes(&saved.data).unwrap_or_default();
    Delta { room: saved.state.clone(), ..entries }
}
