//! Takes the requests of one page to the device and to the server, and talks to the browser's other tabs in the room.

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use protocol::id::RoomId;
use protocol::kept::{Request, Response};
use protocol::name::Name;
use room::shared::{Error, Store, StoreRequest};

use super::cache::Cache;
use super::database;
use super::record::Record;
use super::server::Exchange;
use crate::shell::storage::Memory;
use crate::shell::tab_channel::TabChannel;
use crate::shell::{clock, web};

/// The message by which a tab tells the others that it has stored a piece.
const WRITTEN: &str = "written";

/// The prefix of the message that the room is forgotten. The time follows, in milliseconds since 1970.
const FORGOTTEN: &str = "forgotten ";

/// What a [`StoreAdapter`] reports to its page.
pub(in crate::hooks) enum StoreEvent {
    /// The response to a request, or `None` if the request has failed.
    Response(Store, Option<Response>),
    /// Another tab has written to the device.
    Written,
    /// The application has forgotten the room.
    Forgotten,
    Failure(Error),
}

/// Takes the requests of one page to the device and to the server.
pub(in crate::hooks) struct StoreAdapter {
    room: RoomId,
    /// `None` if the device has failed when the page entered.
    record: RefCell<Option<Record>>,
    /// The token of the record's member, if the page is that member and not an additional tab.
    token: Option<String>,
    device: Cell<Device>,
    writes: Cell<Writes>,
    /// The room's access token for the server. `None` if the key is too short for the server to keep the room.
    access: Option<[u8; 32]>,
    /// `None` before the first request to the server, and during each.
    cache: Cell<Option<Cache>>,
    /// The request to the server that is under way.
    exchange: RefCell<Weak<Exchange>>,
    tabs: Option<TabChannel>,
    on_event: Rc<dyn Fn(StoreEvent)>,
}

/// How the last request to the device has ended.
#[derive(Clone, Copy, PartialEq)]
enum Device {
    Untried,
    Working,
    Failing,
}

#[derive(Clone, Copy, PartialEq)]
enum Writes {
    /// The last write to the device began at this time, in milliseconds since 1970.
    Allowed { last_ms: u64 },
    /// The application has forgotten the room.
    Forbidden,
}

impl StoreAdapter {
    /// `is_member` says whether the page is the member in `record`. If so, that member is marked as in use.
    pub(in crate::hooks) fn new(
        room: RoomId,
        record: Option<Record>,
        is_member: bool,
        access: Option<[u8; 32]>,
        on_event: Rc<dyn Fn(StoreEvent)>,
    ) -> Rc<Self> {
        let adapter = Rc::new_cyclic(|this: &Weak<Self>| {
            let this = this.clone();
            let tabs = TabChannel::open(&channel_name(room), move |_, message| {
                if let Some(this) = this.upgrade() {
                    this.handle_tab_message(&message);
                }
            });
            let token = match &record {
                Some(record) if is_member => Some(record.token.clone()),
                _ => None,
            };
            Self {
                room,
                record: RefCell::new(record),
                token,
                device: Cell::new(Device::Untried),
                writes: Cell::new(Writes::Allowed { last_ms: 0 }),
                access,
                cache: Cell::default(),
                exchange: RefCell::default(),
                tabs,
                on_event,
            }
        });
        adapter.hold();
        adapter
    }

    /// Handles a [`WRITTEN`] or [`FORGOTTEN`] message.
    fn handle_tab_message(&self, message: &str) {
        let Some(Ok(forgotten_ms)) = message.strip_prefix(FORGOTTEN).map(str::parse) else {
            (self.on_event)(StoreEvent::Written);
            return;
        };
        (self.on_event)(StoreEvent::Forgotten);

        // A write that began while the message was in flight may have landed after the deletion, so delete again.
        let writes = self.writes.replace(Writes::Forbidden);
        if matches!(writes, Writes::Allowed { last_ms } if last_ms >= forgotten_ms) {
            let room = self.room;
            let on_event = Rc::clone(&self.on_event);
            web::spawn(async move {
                if database::forget(room).await.is_err() {
                    on_event(StoreEvent::Failure(Error::Storage));
                }
            });
        }
    }

    /// Notes that a write to the device begins. Returns `false` if the room is forgotten, and must not be written.
    fn begin_write(&self) -> bool {
        if self.writes.get() == Writes::Forbidden {
            return false;
        }
        self.writes.set(Writes::Allowed { last_ms: clock::wall_millis() });
        true
    }

    /// Marks the kept member as in use, if this page is that member. A new tab that finds the mark asks the other tabs
    /// before it takes the member.
    pub(in crate::hooks) fn hold(&self) {
        if let Some(token) = &self.token {
            Memory::Person.save(&in_use_key(self.room), token);
        }
    }

    /// Removes the mark that [`hold`](Self::hold) has set.
    pub(in crate::hooks) fn release(&self) {
        if self.token.is_some() {
            Memory::Person.forget(&in_use_key(self.room));
        }
    }

    /// Starts a request. If the session awaits it, the outcome is reported as a [`StoreEvent::Response`].
    pub(in crate::hooks) fn run(
        self: &Rc<Self>,
        StoreRequest { store, request, is_awaited }: StoreRequest,
    ) {
        let this = Rc::clone(self);
        match (store, self.access) {
            (Store::Server, Some(access)) if is_awaited => web::spawn(async move {
                let response = this.exchange_with_server(request, &access).await;
                (this.on_event)(StoreEvent::Response(store, response));
            }),
            (Store::Server, access) => {
                if let Some(access) = access
                    && let Ok(exchange) = Exchange::start(&request, &access)
                {
                    web::spawn(async move { drop(exchange.response().await) });
                }
            }
            (Store::Device, _) if is_awaited => web::spawn(async move {
                let response = this.exchange_with_device(&request).await;
                (this.on_event)(StoreEvent::Response(store, response));
            }),
            // If this fails, the tab's saved session still has the change.
            (Store::Device, _) => _ = database::write_at_once((self.room, store), &request),
        }
    }

    /// Shortens the timeout of the pending request to the server. Call this when the network is back, because the
    /// outage may have lost the request.
    pub(in crate::hooks) fn shorten_request_timeout(&self) {
        if let Some(exchange) = self.exchange.borrow().upgrade() {
            exchange.shorten_timeout();
        }
    }

    /// Sends a request to the server, without downloading the cached pieces again. Returns `None` if the server can't
    /// be reached.
    async fn exchange_with_server(
        &self,
        mut request: Request,
        access: &[u8; 32],
    ) -> Option<Response> {
        let mut cache = match self.cache.take() {
            Some(cache) => cache,
            None => Cache::load(self.room).await,
        };
        cache.add_known(&mut request);

        let mut response = None;
        if let Ok(exchange) = Exchange::start(&request, access).map(Rc::new) {
            self.exchange.replace(Rc::downgrade(&exchange));
            response = exchange.response().await;
        }

        if let Some(response) = &mut response {
            if self.begin_write() {
                cache.store(&request, response);
            }
            cache.complete(response);
        }
        self.cache.set(Some(cache));
        response
    }

    /// Runs a request against the browser's database. Returns `None` if the database fails, or if the request would
    /// add a piece to a forgotten room.
    async fn exchange_with_device(self: &Rc<Self>, request: &Request) -> Option<Response> {
        let is_write = request.add.is_some();
        if is_write && !self.begin_write() {
            return None;
        }
        let Ok(response) = database::exchange((self.room, Store::Device), request).await else {
            self.device.set(Device::Failing);
            return None;
        };
        let before = self.device.replace(Device::Working);

        // If only the record was unreadable, the session sees no failure. So report that here, once.
        if before == Device::Untried && self.record.borrow().is_none() {
            (self.on_event)(StoreEvent::Failure(Error::Storage));
        }
        if is_write && let Some(tabs) = &self.tabs {
            tabs.send(WRITTEN);
        }

        // After a failure, or when all known pieces are gone, the browser may have cleared the record too.
        let is_first_piece = is_write && request.known.len() == response.gone.len();
        if before == Device::Failing || is_first_piece {
            self.store_record(None);
        }
        Some(response)
    }

    /// Restores the record if the browser has cleared it. With a `name`, also renames the record's member.
    pub(in crate::hooks) fn store_record(self: &Rc<Self>, name: Option<Name>) {
        let mut record = self.record.borrow_mut();
        let Some(record) = record.as_mut() else { return };
        if let Some(name) = &name {
            record.name = name.clone();
        }

        let this = Rc::clone(self);
        let own = record.clone();
        web::spawn(async move {
            let mut update = |stored: Option<Record>| match stored {
                // Change only the name, because another tab may have updated the other fields.
                Some(stored) => name.clone().map(|name| Record { name, ..stored }),
                None => {
                    let may_write = this.begin_write();
                    if may_write { Some(own.clone()) } else { None }
                }
            };
            let updated = database::update_record(this.room, &mut update).await;
            if updated.is_err() && name.is_some() {
                (this.on_event)(StoreEvent::Failure(Error::Storage));
            }
        });
    }
}

/// The token of the room's member, if a tab may be that member now.
pub(in crate::hooks) fn token_in_use(room: RoomId) -> Option<String> {
    Memory::Person.load(&in_use_key(room))
}

/// Tells the adapters of a room in all tabs that the application forgets the room.
pub(super) fn broadcast_forgotten(room: RoomId) {
    if let Some(tabs) = TabChannel::open(&channel_name(room), |_, _| ()) {
        tabs.send(&format!("{FORGOTTEN}{}", clock::wall_millis()));
    }
    Memory::Person.forget(&in_use_key(room));
}

fn channel_name(room: RoomId) -> String {
    format!("seesaw.kept.{room}")
}

/// The key in `localStorage` that holds the member's token while a tab is that member. A crash leaves it behind.
fn in_use_key(room: RoomId) -> String {
    format!("seesaw.{room}.member")
}
