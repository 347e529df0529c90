//! The id that all tabs of this browser have in common in one room.

use proof::hash::{Purpose, hash, truncated};
use protocol::id::{PlayerId, RoomId};

use crate::shell::random;
use crate::shell::storage::Memory;

/// The key in `localStorage` of the secret from which the ids in rooms that are not kept are derived.
const SECRET: &str = "seesaw.person";

/// Returns this browser's person in a room: the id of the kept member if there is one, and otherwise a derived id.
pub(super) fn choose(room: RoomId, kept_member: Option<PlayerId>) -> PlayerId {
    if let Some(member) = kept_member {
        // This copy keeps the person the same if the database fails at a later visit.
        Memory::Person.save(&copy_key(room), &member.to_string());
        return member;
    }
    let copy = Memory::Person.load(&copy_key(room)).and_then(|text| text.parse().ok());
    copy.unwrap_or_else(|| derive(room))
}

pub(super) fn forget(room: RoomId) {
    Memory::Person.forget(&copy_key(room));
}

/// Derives an id from the room and this browser's secret, which is generated on first use. Without the secret, nobody
/// can tell that the ids in two rooms are one person.
fn derive(room: RoomId) -> PlayerId {
    let secret = Memory::Person.load(SECRET).unwrap_or_else(random::token);
    Memory::Person.save(SECRET, &secret);
    let digest = hash(Purpose::Nonce, &[secret.as_bytes(), room.to_string().as_bytes()]);
    PlayerId::from_random(u64::from_be_bytes(truncated(digest)))
}

fn copy_key(room: RoomId) -> String {
    format!("seesaw.{room}.person")
}
