//! The id that all tabs of this browser have in common in one room.

use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_protocol::id::{PlayerId, RoomId};

use crate::shell::random;
use crate::shell::storage::Memory;

/// The key in `localStorage` of the secret from which the ids in rooms that are not kept are derived.
const SECRET_STORAGE_KEY: &str = "seesaw.person";

/// Returns the id that all tabs of this browser share in a room. That is the id of the kept member, from this visit or
/// an earlier one. Without a kept member, the id is derived from the browser's secret.
pub(super) fn choose(room: RoomId, kept_member: Option<PlayerId>) -> PlayerId {
    if let Some(member) = kept_member {
        // Copy the id to `localStorage`, so that it stays the same if IndexedDB fails at a later visit.
        Memory::Person.save(&kept_id_key(room), &member.to_string());
        return member;
    }
    let kept_id = Memory::Person.load(&kept_id_key(room)).and_then(|text| text.parse().ok());
    kept_id.unwrap_or_else(|| derive(room))
}

pub(super) fn forget(room: RoomId) {
    Memory::Person.forget(&kept_id_key(room));
}

/// Derives an id from the room and this browser's secret, which is generated on first use. Without the secret, nobody
/// can tell that the ids in two rooms are one person.
fn derive(room: RoomId) -> PlayerId {
    let secret = Memory::Person.load(SECRET_STORAGE_KEY).unwrap_or_else(random::token);
    Memory::Person.save(SECRET_STORAGE_KEY, &secret);
    let digest = hash(Purpose::Nonce, &[secret.as_bytes(), room.to_string().as_bytes()]);
    PlayerId::from_random(u64::from_be_bytes(truncated(digest)))
}

fn kept_id_key(room: RoomId) -> String {
    format!("seesaw.{room}.person")
}
