//! The browser's side of kept rooms. The session decides what is stored, and this module carries it out.

mod database;
mod record;
mod server;

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use protocol::id::RoomId;
use protocol::kept::{Request, Response};
use protocol::name::Name;
use room::Opening;
use room::shared::{Errand, Error, Store};

use super::key::RoomKey;
use super::saves;
use crate::shell::storage::Memory;
use crate::shell::tab_channel::TabChannel;
use crate::shell::{clock, random, web};
pub(super) use record::Record;

/// What one tab tells the others about a room.
const WRITTEN: &str = "written";
const FORGOTTEN: &str = "forgotten";

/// The keys of the rooms of this application that the browser keeps, beginning with the one that was opened last.
///
/// # Errors
///
/// [`Error::Storage`] if the browser's storage can't be read.
pub async fn kept_rooms(application: &str) -> Result<Vec<RoomKey>, Error> {
    let mut records = database::records().await?;
    records.retain(|record| record.application == application);
    records.sort_by_key(|record| u64::MAX - record.opened_ms);
    records.iter().map(|record| record.key.parse().map_err(|_| Error::Storage)).collect()
}

/// Deletes all that this browser keeps of a room. Tabs that are in the room leave it. The other members and the server
/// keep their copies.
///
/// # Errors
///
/// [`Error::Storage`] if the browser's storage can't be changed.
pub async fn forget_room(application: &str, key: RoomKey) -> Result<(), Error> {
    let room = key.stored_as(application);
    if let Some(tabs) = TabChannel::open(&channel(room), |_, _| ()) {
        tabs.send(FORGOTTEN);
    }
    saves::forget(room);
    Memory::Person.forget(&mark(room));
    Ok(database::forget(room).await?)
}

fn channel(room: RoomId) -> String {
    format!("seesaw.kept.{room}")
}

/// The key in `localStorage` that has the member's token while a tab is that member, and after such a tab has crashed.
fn mark(room: RoomId) -> String {
    format!("seesaw.{room}.member")
}

/// The token of the room's member, if a tab may be that member now.
pub(super) fn token_in_use(room: RoomId) -> Option<String> {
    Memory::Person.load(&mark(room))
}

/// Returns the record of a room that a page enters, which is made if it is missing. If the page `is_member`, the
/// record has an incarnation that no other page has had.
pub(super) async fn enter(
    application: &str,
    key: RoomKey,
    name: &Name,
    is_member: bool,
) -> Result<Record, Error> {
    let new = Record {
        application: application.into(),
        key: key.to_string(),
        opened_ms: clock::wall_millis(),
        is_creator: key.opening() == Opening::Create,
        name: name.clone(),
        incarnation: 0,
        token: random::token(),
        private_key: random::secret().0,
    };
    let mut entered = new.clone();
    let mut update = |stored: Option<Record>| {
        if let Some(stored) = stored {
            let opened_ms = new.opened_ms;
            entered = match stored.incarnation.checked_add(is_member.into()) {
                Some(incarnation) => Record { incarnation, opened_ms, ..stored },
                None => Record { name: stored.name, is_creator: false, ..new.clone() },
            };
        }
        Some(entered.clone())
    };
    database::update_record(key.stored_as(application), &mut update).await?;
    Ok(entered)
}

/// What concerns the page of a [`Courier`].
pub(super) enum News {
    /// The answer to an errand, or its absence.
    Answer(Store, Option<Response>),
    /// Another tab has written to the device.
    Written,
    /// The application has forgotten the room.
    Forgotten,
    Failure(Error),
}

/// Takes the errands of one page to the device and to the server.
pub(super) struct Courier {
    room: RoomId,
    /// `None` if the device has failed when the page entered.
    record: RefCell<Option<Record>>,
    /// Whether the page is the member of the record, and not a further tab.
    is_member: bool,
    /// Whether the last errand to the device has failed.
    has_failed: Cell<bool>,
    access: Option<[u8; 32]>,
    tabs: Option<TabChannel>,
    tell: Rc<dyn Fn(News)>,
}

impl Courier {
    pub(super) fn new(
        room: RoomId,
        (record, is_member): (Option<Record>, bool),
        access: Option<[u8; 32]>,
        tell: Rc<dyn Fn(News)>,
    ) -> Rc<Self> {
        let hear = Rc::clone(&tell);
        let tabs = TabChannel::open(&channel(room), move |_, message| {
            hear(if message == FORGOTTEN { News::Forgotten } else { News::Written });
        });
        let (record, has_failed) = (record.into(), false.into());
        let courier = Self { room, record, is_member, has_failed, access, tabs, tell };
        courier.hold();
        Rc::new(courier)
    }

    /// Lets a tab that opens know that it should ask whether the member is taken.
    pub(super) fn hold(&self) {
        if let Some(record) = self.record.borrow().as_ref().filter(|_| self.is_member) {
            Memory::Person.save(&mark(self.room), &record.token);
        }
    }

    pub(super) fn release(&self) {
        if self.is_member {
            Memory::Person.forget(&mark(self.room));
        }
    }

    pub(super) fn run(self: &Rc<Self>, Errand { store, request, is_awaited }: Errand) {
        let this = Rc::clone(self);
        match (store, &self.access) {
            (Store::Server, Some(access)) => {
                let exchange = server::exchange(&request, access);
                web::spawn(async move {
                    let response = exchange.await;
                    if is_awaited {
                        (this.tell)(News::Answer(store, response));
                    }
                });
            }
            (Store::Server, None) => {}
            (Store::Device, _) if is_awaited => web::spawn(async move {
                let response = this.exchange_with_device(&request).await;
                (this.tell)(News::Answer(store, response));
            }),
            // If this fails, the tab's saved session still has the change.
            (Store::Device, _) => _ = database::write_at_once(self.room, &request),
        }
    }

    async fn exchange_with_device(self: &Rc<Self>, request: &Request) -> Option<Response> {
        let response = database::exchange(self.room, request).await.ok();
        let had_failed = self.has_failed.replace(response.is_none());
        let response = response?;
        if let Some((tabs, _)) = self.tabs.as_ref().zip(request.add.as_ref()) {
            tabs.send(WRITTEN);
        }
        // A store that was cleared is written from its first piece again.
        if had_failed || request.add.is_some() && request.known.len() == response.gone.len() {
            self.store_record(None);
        }
        Some(response)
    }

    /// Stores the record again: with a new name, or because the browser may have cleared it.
    pub(super) fn store_record(self: &Rc<Self>, name: Option<Name>) {
        let mut record = self.record.borrow_mut();
        let Some(record) = record.as_mut() else { return };
        record.name = name.clone().unwrap_or_else(|| record.name.clone());
        let (this, own) = (Rc::clone(self), record.clone());
        web::spawn(async move {
            let mut update = |stored: Option<Record>| match stored {
                Some(stored) => Some(Record { name: name.clone()?, ..stored }),
                None => Some(own.clone()),
            };
            if database::update_record(this.room, &mut update).await.is_err() && name.is_some() {
                (this.tell)(News::Failure(Error::Storage));
            }
        });
    }
}
