//! Reads the saved sessions of format 16, which have no field `rejoined`.

use alloc::vec::Vec;

use super::Saved;

pub(super) fn decode(bytes: &[u8]) -> Option<Saved> {
    let ((format, room, player, now, state, presence, followed), data) =
        postcard::take_from_bytes(bytes).ok()?;
    let rejoined = Vec::new();
    Some(Saved {
        format,
        room,
        player,
        now,
        state,
        presence,
        followed,
        rejoined,
        data: data.to_vec(),
    })
}
