//! Sends the server the changes of rooms that this browser has left before the server had them.
//!
//! A room has a mark in `localStorage` while the server is known to have all that the device has. A mark that is lost
//! therefore costs only a request.

use std::rc::Rc;

use seesaw_protocol::id::RoomId;
use seesaw_room::shared::{Error, Upload, Value};

use super::{StoreAdapter, kept_rooms};
use crate::hooks::key::RoomKey;
use crate::shell::storage::Memory;
use crate::shell::{clock, random};

/// Records whether the server has all that the device has of a room.
pub(super) fn mark(room: RoomId, is_sent: bool) {
    if is_sent {
        Memory::Person.save(&mark_key(room), "");
    } else {
        Memory::Person.forget(&mark_key(room));
    }
}

/// Uploads each room of the application that has no mark, except the room `open`, whose page does that itself.
pub(in crate::hooks) async fn upload_other_rooms<V: Value>(application: &str, open: RoomKey) {
    // If the database fails, the open room reports that.
    for key in kept_rooms(application).await.unwrap_or_default() {
        let is_sent = Memory::Person.load(&mark_key(key.storage_id(application))).is_some();
        if is_sent || key == open {
            continue;
        }
        if let Err(error) = upload::<V>(application, key).await {
            log::warn!("another room of this browser is not saved on the server: {error}");
        }
    }
}

async fn upload<V: Value>(application: &str, key: RoomKey) -> Result<(), Error> {
    let Some(keys) = key.server_keys(application) else {
        // The server keeps no room with such a key.
        return Ok(());
    };
    let room = key.storage_id(application);
    let adapter = StoreAdapter::new(room, None, false, Some(keys.access_token), Rc::new(|_| ()));

    let mut upload = Upload::<V>::new(keys.cipher, &random::secret(), clock::now());
    while let Some((store, request)) = upload.next_request(clock::now()) {
        let Some(response) = adapter.exchange(store, request).await else {
            // The store can't be reached at the moment. The room stays without a mark, so a later call tries again.
            return Ok(());
        };
        upload.handle_response(clock::now(), response)?;
    }
    adapter.record_sent(true);
    Ok(())
}

fn mark_key(room: RoomId) -> String {
    format!("seesaw.{room}.sent")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_released_mark_is_found() {
        let released = include_str!("released/sent-key-0.1.15.txt");
        assert_eq!(mark_key(RoomId::from_random(0x0123_4567_89ab_cdef)), released.trim_end());
    }
}
