//! The browser's side of kept rooms. The session decides what is stored, and a [`StoreAdapter`] carries it out.

mod adapter;
mod cache;
mod database;
mod record;
mod server;
mod unsent;

use seesaw_protocol::name::Name;
use seesaw_room::Opening;
use seesaw_room::shared::Error;

use super::key::RoomKey;
use super::storage_failure::Failure;
use super::{person, saves};
use crate::shell::storage::Memory;
use crate::shell::{clock, random};
pub(super) use adapter::{StoreAdapter, StoreEvent, kept_member_token_in_use};
pub(super) use record::Record;
pub(super) use unsent::upload_other_rooms;

/// The keys of the rooms of this application that the browser keeps, beginning with the one that was opened last.
///
/// # Errors
///
/// [`Error::Storage`] if the browser's storage can't be read.
#[doc(alias = "persisted_rooms")]
pub async fn kept_rooms(application: &str) -> Result<Vec<RoomKey>, Error> {
    let records = records_of(application).await.map_err(database::report)?;
    records.iter().map(|record| key_of(record).map_err(database::report)).collect()
}

/// The records of an application, beginning with the one that was opened last.
async fn records_of(application: &str) -> Result<Vec<Record>, Failure> {
    let mut records = database::records().await?;
    records.retain(|record| record.application == application);
    records.sort_by_key(|record| u64::MAX - record.opened_ms);
    Ok(records)
}

fn key_of(record: &Record) -> Result<RoomKey, Failure> {
    record.key.parse().map_err(|_| Failure::Unreadable)
}

/// Deletes all that this browser keeps of a room. Tabs that are in the room leave it. The other members and the server
/// keep their copies.
///
/// # Errors
///
/// [`Error::Storage`] if the browser's storage can't be changed.
pub async fn forget_room(application: &str, key: RoomKey) -> Result<(), Error> {
    let room = key.storage_id(application);
    adapter::broadcast_forgotten(room);
    key.forbid_creation();
    saves::forget(room);
    person::forget(room);
    unsent::mark(room, false);
    if Memory::Person.load(&last_room_storage_key(application)) == Some(key.to_string()) {
        Memory::Person.forget(&last_room_storage_key(application));
    }
    database::forget(room).await.map_err(database::report)
}

/// The key of the room that was opened last. If the database fails, this falls back to a copy in `localStorage`; the
/// page reports the failure once it has entered the room.
pub(super) async fn last_room(application: &str) -> Option<RoomKey> {
    match last_found_room(application).await.map_err(database::report) {
        Ok(key) => key,
        Err(_) => Memory::Person.load(&last_room_storage_key(application))?.parse().ok(),
    }
}

/// Skips each room that this browser has neither created nor received. Its link may be dead.
async fn last_found_room(application: &str) -> Result<Option<RoomKey>, Failure> {
    for record in records_of(application).await? {
        let key = key_of(&record)?;
        if record.is_creator || database::has_pieces(key.storage_id(application)).await? {
            return Ok(Some(key));
        }
    }
    Ok(None)
}

fn last_room_storage_key(application: &str) -> String {
    format!("seesaw.last-room.{application}")
}

/// Updates and returns the record of a room that a page enters, or creates the record if it is missing.
///
/// The record stores one member, which only one tab at a time can use. `is_kept_member` says whether this page does. If
/// so, the page gets an unused incarnation of that member.
pub(super) async fn enter(
    application: &str,
    key: RoomKey,
    name: &Name,
    opening: Opening,
    is_kept_member: bool,
) -> Result<Record, Error> {
    let new_record = Record {
        application: application.into(),
        key: key.to_string(),
        opened_ms: clock::wall_millis(),
        is_creator: opening == Opening::Create,
        name: name.clone(),
        incarnation: 0,
        token: random::token(),
        private_key: random::secret().0,
    };
    Memory::Person.save(&last_room_storage_key(application), &new_record.key);

    let mut entered = new_record.clone();
    let mut update = |stored: Option<Record>| {
        if let Some(stored) = stored {
            let opened_ms = new_record.opened_ms;
            let increment = u16::from(is_kept_member);
            entered = match stored.incarnation.checked_add(increment) {
                Some(incarnation) => Record { incarnation, opened_ms, ..stored },
                // The incarnations are used up, so continue as a new member with the same name.
                None => Record { name: stored.name, is_creator: false, ..new_record.clone() },
            };
        }
        Some(entered.clone())
    };
    database::update_record(key.storage_id(application), &mut update)
        .await
        .map_err(database::report)?;
    Ok(entered)
}
