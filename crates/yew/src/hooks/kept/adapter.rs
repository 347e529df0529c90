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

/// What one tab tells the others about a room. The second message ends with its time, in milliseconds since 1970.
const WRITTEN: &str = "written";
const FORGOTTEN: &str = "forgotten ";

/// What concerns the page of a [`StoreAdapter`].
pub(in crate::hooks) enum News {
    /// The answer to a request, or its absence.
    Answer(Store, Option<Response>),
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
    /// The token of the record's member, if the page is that member and not a further tab.
    token: Option<String>,
    device: Cell<Device>,
    writes: Cell<Writes>,
    access: Option<[u8; 32]>,
    /// `None` before the first request to the server, and during each.
    cache: Cell<Option<Cache>>,
    /// The request to the server that is under way.
    exchange: RefCell<Weak<Exchange>>,
    tabs: Option<TabChannel>,
    tell: Rc<dyn Fn(News)>,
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
    pub(in crate::hooks) fn new(
        room: RoomId,
        (record, is_member): (Option<Record>, bool),
        access: Option<[u8; 32]>,
        tell: Rc<dyn Fn(News)>,
    ) -> Rc<Self> {
        let adapter = Rc::new_cyclic(|this: &Weak<Self>| {
            let this = this.clone();
            let tabs = TabChannel::open(&channel(room), move |_, message| {
                this.upgrade().inspect(|this| this.hear(&message));
            });
            let token = record.as_ref().filter(|_| is_member).map(|it| it.token.clone());
            let device = Device::Untried.into();
            let writes = Writes::Allowed { last_ms: 0 }.into();
            Self {
                room,
                record: record.into(),
                token,
                device,
                writes,
                access,
                cache: Cell::default(),
                exchange: RefCell::default(),
                tabs,
                tell,
            }
        });
        adapter.hold();
        adapter
    }

    fn hear(&self, message: &str) {
        let Some(Ok(forgotten_ms)) = message.strip_prefix(FORGOTTEN).map(str::parse) else {
            return (self.tell)(News::Written);
        };
        (self.tell)(News::Forgotten);
        // What this page has written while the message was on its way may have come after the deletion.
        let writes = self.writes.replace(Writes::Forbidden);
        if matches!(writes, Writes::Allowed { last_ms } if last_ms >= forgotten_ms) {
            let room = self.room;
            let tell = Rc::clone(&self.tell);
            web::spawn(async move {
                if database::forget(room).await.is_err() {
                    tell(News::Failure(Error::Storage));
                }
            });
        }
    }

    /// Notes that a write to the device begins. Returns `false` if the room is forgotten, and must not be written.
    fn begin_write(&self) -> bool {
        let is_allowed = self.writes.get() != Writes::Forbidden;
        if is_allowed {
            self.writes.set(Writes::Allowed { last_ms: clock::wall_millis() });
        }
        is_allowed
    }

    /// Lets a tab that opens know that it should ask whether the member is taken.
    pub(in crate::hooks) fn hold(&self) {
        if let Some(token) = &self.token {
            Memory::Person.save(&mark(self.room), token);
        }
    }

    pub(in crate::hooks) fn release(&self) {
        if self.token.is_some() {
            Memory::Person.forget(&mark(self.room));
        }
    }

    pub(in crate::hooks) fn run(
        self: &Rc<Self>,
        StoreRequest { store, request, is_awaited }: StoreRequest,
    ) {
        let this = Rc::clone(self);
        match (store, self.access) {
            (Store::Server, Some(access)) if is_awaited => web::spawn(async move {
                let response = this.exchange_with_server(request, &access).await;
                (this.tell)(News::Answer(store, response));
            }),
            (Store::Server, access) => {
                if let Some(Ok(exchange)) = access.map(|it| Exchange::start(&request, &it)) {
                    web::spawn(async move { drop(exchange.answer().await) });
                }
            }
            (Store::Device, _) if is_awaited => web::spawn(async move {
                let response = this.exchange_with_device(&request).await;
                (this.tell)(News::Answer(store, response));
            }),
            // If this fails, the tab's saved session still has the change.
            (Store::Device, _) => _ = database::write_at_once((self.room, store), &request),
        }
    }

    /// The network is back, and may have lost the request that is under way.
    pub(in crate::hooks) fn doubt_request(&self) {
        self.exchange.borrow().upgrade().inspect(|exchange| exchange.doubt());
    }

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
            response = exchange.answer().await;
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

    async fn exchange_with_device(self: &Rc<Self>, request: &Request) -> Option<Response> {
        if request.add.is_some() && !self.begin_write() {
            return None;
        }
        let response = database::exchange((self.room, Store::Device), request).await.ok();
        let before =
            self.device.replace(if response.is_some() { Device::Working } else { Device::Failing });
        let response = response?;
        // The session reports only a failure of the pieces, and these could be read.
        if before == Device::Untried && self.record.borrow().is_none() {
            (self.tell)(News::Failure(Error::Storage));
        }
        if let Some((tabs, _)) = self.tabs.as_ref().zip(request.add.as_ref()) {
            tabs.send(WRITTEN);
        }
        // A store that was cleared is written from its first piece again.
        let is_first_piece = request.add.is_some() && request.known.len() == response.gone.len();
        if before == Device::Failing || is_first_piece {
            self.store_record(None);
        }
        Some(response)
    }

    /// Stores the record again: with a new name, or because the browser may have cleared it.
    pub(in crate::hooks) fn store_record(self: &Rc<Self>, name: Option<Name>) {
        let mut record = self.record.borrow_mut();
        let Some(record) = record.as_mut() else { return };
        record.name = name.clone().unwrap_or_else(|| record.name.clone());
        let this = Rc::clone(self);
        let own = record.clone();
        web::spawn(async move {
            let mut update = |stored: Option<Record>| match stored {
                Some(stored) => Some(Record { name: name.clone()?, ..stored }),
                None => this.begin_write().then(|| own.clone()),
            };
            if database::update_record(this.room, &mut update).await.is_err() && name.is_some() {
                (this.tell)(News::Failure(Error::Storage));
            }
        });
    }
}

/// The token of the room's member, if a tab may be that member now.
pub(in crate::hooks) fn token_in_use(room: RoomId) -> Option<String> {
    Memory::Person.load(&mark(room))
}

/// Tells the adapters of a room in all tabs that the application forgets the room.
pub(super) fn dismiss_all(room: RoomId) {
    if let Some(tabs) = TabChannel::open(&channel(room), |_, _| ()) {
        tabs.send(&format!("{FORGOTTEN}{}", clock::wall_millis()));
    }
    Memory::Person.forget(&mark(room));
}

fn channel(room: RoomId) -> String {
    format!("seesaw.kept.{room}")
}

/// The key in `localStorage` that has the member's token while a tab is that member, and after such a tab has crashed.
fn mark(room: RoomId) -> String {
    format!("seesaw.{room}.member")
}
