//! Takes the errands of one page to the device and to the server, and talks to the browser's other tabs in the room.

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use protocol::id::RoomId;
use protocol::kept::{Request, Response};
use protocol::name::Name;
use room::shared::{Errand, Error, Store};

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

/// What concerns the page of a [`Courier`].
pub(in crate::hooks) enum News {
    /// The answer to an errand, or its absence.
    Answer(Store, Option<Response>),
    /// Another tab has written to the device.
    Written,
    /// The application has forgotten the room.
    Forgotten,
    Failure(Error),
}

/// Takes the errands of one page to the device and to the server.
pub(in crate::hooks) struct Courier {
    room: RoomId,
    /// `None` if the device has failed when the page entered.
    record: RefCell<Option<Record>>,
    /// Whether the page is the member of the record, and not a further tab.
    is_member: bool,
    /// Whether the last errand to the device has failed; `None` before the first one.
    has_failed: Cell<Option<bool>>,
    /// When the last write to the device began; `None` once the application has forgotten the room.
    written_ms: Cell<Option<u64>>,
    access: Option<[u8; 32]>,
    /// `None` before the first errand to the server, and during each.
    cache: Cell<Option<Cache>>,
    /// The errand to the server that is under way.
    exchange: RefCell<Weak<Exchange>>,
    tabs: Option<TabChannel>,
    tell: Rc<dyn Fn(News)>,
}

impl Courier {
    pub(in crate::hooks) fn new(
        room: RoomId,
        (record, is_member): (Option<Record>, bool),
        access: Option<[u8; 32]>,
        tell: Rc<dyn Fn(News)>,
    ) -> Rc<Self> {
        let courier = Rc::new_cyclic(|this: &Weak<Self>| {
            let this = this.clone();
            let tabs = TabChannel::open(&channel(room), move |_, message| {
                this.upgrade().inspect(|this| this.hear(&message));
            });
            let (record, has_failed, written_ms) = (record.into(), None.into(), Some(0).into());
            let (cache, exchange) = Default::default();
            Self {
                room,
                record,
                is_member,
                has_failed,
                written_ms,
                access,
                cache,
                exchange,
                tabs,
                tell,
            }
        });
        courier.hold();
        courier
    }

    fn hear(&self, message: &str) {
        let Some(Ok(forgotten_ms)) = message.strip_prefix(FORGOTTEN).map(str::parse) else {
            return (self.tell)(News::Written);
        };
        (self.tell)(News::Forgotten);
        // What this page has written while the message was on its way may have come after the deletion.
        if self.written_ms.take() >= Some(forgotten_ms) {
            let (room, tell) = (self.room, Rc::clone(&self.tell));
            web::spawn(async move {
                if database::forget(room).await.is_err() {
                    tell(News::Failure(Error::Storage));
                }
            });
        }
    }

    /// Notes that a write to the device begins. Returns `false` if the room is forgotten, and must not be written.
    fn begin_write(&self) -> bool {
        self.written_ms.update(|it| it.map(|_| clock::wall_millis()));
        self.written_ms.get().is_some()
    }

    /// Lets a tab that opens know that it should ask whether the member is taken.
    pub(in crate::hooks) fn hold(&self) {
        if let Some(record) = self.record.borrow().as_ref().filter(|_| self.is_member) {
            Memory::Person.save(&mark(self.room), &record.token);
        }
    }

    pub(in crate::hooks) fn release(&self) {
        if self.is_member {
            Memory::Person.forget(&mark(self.room));
        }
    }

    pub(in crate::hooks) fn run(self: &Rc<Self>, Errand { store, request, is_awaited }: Errand) {
        let this = Rc::clone(self);
        match (store, &self.access) {
            (Store::Server, &Some(access)) if is_awaited => web::spawn(async move {
                let response = this.exchange_with_server(request, &access).await;
                (this.tell)(News::Answer(store, response));
            }),
            (Store::Server, Some(access)) => {
                if let Ok(exchange) = Exchange::start(&request, access) {
                    web::spawn(async move { drop(exchange.answer().await) });
                }
            }
            (Store::Server, None) => {}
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
        let had_failed = self.has_failed.replace(Some(response.is_none()));
        let response = response?;
        // The session reports only a failure of the pieces, and these could be read.
        if had_failed.is_none() && self.record.borrow().is_none() {
            (self.tell)(News::Failure(Error::Storage));
        }
        if let Some((tabs, _)) = self.tabs.as_ref().zip(request.add.as_ref()) {
            tabs.send(WRITTEN);
        }
        // A store that was cleared is written from its first piece again.
        let is_first_piece = request.add.is_some() && request.known.len() == response.gone.len();
        if had_failed == Some(true) || is_first_piece {
            self.store_record(None);
        }
        Some(response)
    }

    /// Stores the record again: with a new name, or because the browser may have cleared it.
    pub(in crate::hooks) fn store_record(self: &Rc<Self>, name: Option<Name>) {
        let mut record = self.record.borrow_mut();
        let Some(record) = record.as_mut() else { return };
        record.name = name.clone().unwrap_or_else(|| record.name.clone());
        let (this, own) = (Rc::clone(self), record.clone());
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

/// Tells the couriers of a room in all tabs that the application forgets the room.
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
