//! The id that all tabs of this browser have in common in one room.

use proof::hash::{Purpose, hash, truncated};
use protocol::id::{PlayerId, RoomId};

use crate::shell::random;
use crate::shell::storage::Memory;

/// The key in `localStorage` of the secret from which the ids in rooms that are not kept are derived.
const SECRET: &str = "seesaw.person";

/// The person is the member that the browser keeps. A copy of its id serves while the database fails.
pub(super) fn choose(room: RoomId, kept_member: Option<PlayerId>) -> PlayerId {
    if let Some(member) = kept_member {
        Memory::Person.save(&copy_key(room), &member.to_string());
    }
    let copy = || Memory::Person.load(&copy_key(room))?.parse().ok();
    kept_member.or_else(copy).unwrap_or_else(|| derive(room))
}

pub(super) fn forget(room: RoomId) {
    Memory::Person.forget(&copy_key(room));
}

/// Nobody else can tell that the ids in two rooms are one person.
fn derive(room: RoomId) -> PlayerId {
    let secret = Memory::Person.load(SECRET).unwrap_or_else(random::token);
    Memory::Person.save(SECRET, &secret);
    let digest = hash(Purpose::Nonce, &[secret.as_bytes(), room.to_string().as_bytes()]);
    PlayerId::from_random(u64::from_be_bytes(truncated(digest)))
}

fn copy_key(room: RoomId) -> String {
    format!("seesaw.{room}.person")
}
