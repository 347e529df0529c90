//! Runs a page's storage requests against the *device*, which is the browser's IndexedDB, and against the server. Also
//! notifies the browser's other tabs in the room.

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use seesaw_protocol::id::RoomId;
use seesaw_protocol::kept::{Request, Response};
use seesaw_protocol::name::Name;
use seesaw_room::shared::{Error, ServerTime, Store, StoreRequest};

use super::cache::Cache;
use super::record::Record;
use super::server::Exchange;
use super::{database, unsent};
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
    /// The server's response has named its time. The response's pieces come later.
    Time(ServerTime),
    /// A request to the device has failed, and trying again will not help. The `Response` comes next.
    DeviceRefused,
    /// Another tab has written to the device.
    Written,
    /// The application has forgotten the room.
    Forgotten,
    Failure(Error),
}

/// Runs a page's storage requests against IndexedDB and the server.
pub(in crate::hooks) struct StoreAdapter {
    room: RoomId,
    /// `None` if the device has failed when the page entered.
    record: RefCell<Option<Record>>,
    /// The token of the record's member, if the page is that member and not an additional tab.
    token: Option<String>,
    device_status: Cell<DeviceStatus>,
    writes: Cell<Writes>,
    /// What this page has last recorded about whether the server has all changes.
    is_sent: Cell<Option<bool>>,
    /// The room's access token for the server. `None` if the key is too short for the server to keep the room.
    access_token: Option<[u8; 32]>,
    /// `None` before the first request to the server, and during each.
    cache: Cell<Option<Cache>>,
    /// The request to the server that is under way.
    exchange: RefCell<Weak<Exchange>>,
    tab_channel: Option<TabChannel>,
    on_event: Rc<dyn Fn(StoreEvent)>,
}

/// How the last request to the device has ended.
#[derive(Clone, Copy, PartialEq)]
enum DeviceStatus {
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
    /// `is_kept_member` says whether this page uses the member that is stored in `record`. If so, that member is marked
    /// as in use.
    pub(in crate::hooks) fn new(
        room: RoomId,
        record: Option<Record>,
        is_kept_member: bool,
        access_token: Option<[u8; 32]>,
        on_event: Rc<dyn Fn(StoreEvent)>,
    ) -> Rc<Self> {
        let adapter = Rc::new_cyclic(|this: &Weak<Self>| {
            let this = this.clone();
            let tab_channel = TabChannel::open(&channel_name(room), move |_, message| {
                if let Some(this) = this.upgrade() {
                    this.handle_tab_message(&message);
                }
            });
            let token = match &record {
                Some(record) if is_kept_member => Some(record.token.clone()),
                _ => None,
            };
            Self {
                room,
                record: RefCell::new(record),
                token,
                device_status: Cell::new(DeviceStatus::Untried),
                writes: Cell::new(Writes::Allowed { last_ms: 0 }),
                is_sent: Cell::new(None),
                access_token,
                cache: Cell::default(),
                exchange: RefCell::default(),
                tab_channel,
                on_event,
            }
        });
        adapter.mark_member_in_use();
        adapter
    }

    /// Handles the notice that another tab has stored a piece ([`WRITTEN`]), or that the application has deleted the
    /// room from this browser ([`FORGOTTEN`]).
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
                if let Err(failure) = database::forget(room).await {
                    on_event(StoreEvent::Failure(database::report(failure)));
                }
            });
        }
    }

    /// Returns whether the caller may write to IndexedDB, which is forbidden once the room is forgotten. Records the
    /// time of the write, so that [`Self::handle_tab_message`] can detect a write that has raced with the room's
    /// deletion.
    fn try_begin_write(&self) -> bool {
        if self.writes.get() == Writes::Forbidden {
            return false;
        }
        self.writes.set(Writes::Allowed { last_ms: clock::wall_millis() });
        true
    }

    /// Marks the kept member as in use, if this page is that member. A new tab that finds the mark asks the other tabs
    /// before it takes the member.
    pub(in crate::hooks) fn mark_member_in_use(&self) {
        if let Some(token) = &self.token {
            Memory::Person.save(&in_use_key(self.room), token);
        }
    }

    /// Removes the mark that [`mark_member_in_use`](Self::mark_member_in_use) has set, because the page is leaving.
    pub(in crate::hooks) fn release(&self) {
        if self.token.is_some() {
            Memory::Person.forget(&in_use_key(self.room));
        }
        if self.is_sent.get() == Some(false) {
            // Another tab may have recorded the opposite, before it knew of this page's changes.
            unsent::mark(self.room, false);
        }
    }

    /// Records whether the server has all of this page's changes. If it lacks some, a page in another room sends them.
    pub(in crate::hooks) fn record_sent(&self, is_sent: bool) {
        let has_changed = self.is_sent.replace(Some(is_sent)) != Some(is_sent);
        if has_changed && self.writes.get() != Writes::Forbidden {
            unsent::mark(self.room, is_sent);
        }
    }

    /// Starts a request to IndexedDB or the server. If the session awaits it, the outcome is reported as a
    /// [`StoreEvent::Response`]. Otherwise it is a last write of a page that may be about to close, so it starts
    /// synchronously and its outcome is ignored.
    pub(in crate::hooks) fn start_request(
        self: &Rc<Self>,
        StoreRequest { store, request, is_awaited }: StoreRequest,
    ) {
        if is_awaited {
            let this = Rc::clone(self);
            web::spawn(async move {
                let response = this.exchange(store, request).await;
                (this.on_event)(StoreEvent::Response(store, response));
            });
        } else if store == Store::Device {
            // If this fails, the tab's saved session still has the change.
            _ = database::write_without_waiting((self.room, store), &request.add, &request.delete);
        } else if let Some(access_token) = &self.access_token
            && let Ok(exchange) = Exchange::start(&request, access_token)
        {
            web::spawn(async move { drop(exchange.response().await) });
        }
    }

    /// Runs a request against IndexedDB or the server. Returns `None` if that store has failed or can't be reached.
    pub(super) async fn exchange(
        self: &Rc<Self>,
        store: Store,
        request: Request,
    ) -> Option<Response> {
        match store {
            Store::Device => self.exchange_with_device(&request).await,
            Store::Server => self.exchange_with_server(request, &self.access_token?).await,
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
        access_token: &[u8; 32],
    ) -> Option<Response> {
        let mut cache = match self.cache.take() {
            Some(cache) => cache,
            None => Cache::load(self.room).await,
        };
        cache.add_ids_to_request(&mut request);

        let mut response = None;
        if let Ok(exchange) = Exchange::start(&request, access_token).map(Rc::new) {
            // `shorten_request_timeout` needs this handle while the request is pending.
            self.exchange.replace(Rc::downgrade(&exchange));
            if let Some(time) = exchange.server_time().await {
                (self.on_event)(StoreEvent::Time(time));
            }
            response = exchange.response().await;
        }

        if let Some(response) = &mut response {
            // The user may have told the browser to forget the room during the request.
            if self.try_begin_write() {
                cache.store(&request, response);
            }
            cache.complete_response(response);
        }
        self.cache.set(Some(cache));
        response
    }

    /// Runs a request against the browser's database. Returns `None` if the database fails, or if the request would
    /// add a piece to a forgotten room.
    async fn exchange_with_device(self: &Rc<Self>, request: &Request) -> Option<Response> {
        let is_write = request.add.is_some();
        if is_write && !self.try_begin_write() {
            return None;
        }
        let response = match database::exchange((self.room, Store::Device), request).await {
            Ok(response) => response,
            Err(failure) => {
                if failure.is_lasting() {
                    (self.on_event)(StoreEvent::DeviceRefused);
                }
                database::report(failure);
                self.device_status.set(DeviceStatus::Failing);
                return None;
            }
        };
        let previous_status = self.device_status.replace(DeviceStatus::Working);

        // The room's record could not be loaded when the page entered, yet this first request has succeeded. The
        // session reports only failed requests, so the application would never learn of the earlier failure.
        if previous_status == DeviceStatus::Untried && self.record.borrow().is_none() {
            (self.on_event)(StoreEvent::Failure(Error::Storage));
        }
        if is_write && let Some(tab_channel) = &self.tab_channel {
            tab_channel.send(WRITTEN);
        }

        // A failed request, or a store without any of the known pieces, can mean that the browser has cleared the
        // site's data. The record with the room's key and member is then gone too, so restore it.
        let may_be_first_piece = is_write && request.known.len() == response.gone.len();
        if previous_status == DeviceStatus::Failing || may_be_first_piece {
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
        let own_record = record.clone();
        web::spawn(async move {
            let mut update = |stored: Option<Record>| match stored {
                // Change only the name, because another tab may have updated the other fields.
                Some(stored) => name.clone().map(|name| Record { name, ..stored }),
                None => {
                    let may_write = this.try_begin_write();
                    if may_write { Some(own_record.clone()) } else { None }
                }
            };
            let updated = database::update_record(this.room, &mut update).await;
            if let Err(failure) = updated
                && name.is_some()
            {
                (this.on_event)(StoreEvent::Failure(database::report(failure)));
            }
        });
    }
}

/// The kept member's token, if a tab has marked that member as in use. A crash leaves the mark behind, so the caller
/// must ask the other tabs to be sure.
pub(in crate::hooks) fn kept_member_token_in_use(room: RoomId) -> Option<String> {
    Memory::Person.load(&in_use_key(room))
}

/// Tells the adapters of a room in all tabs that the application forgets the room.
pub(super) fn broadcast_forgotten(room: RoomId) {
    if let Some(tab_channel) = TabChannel::open(&channel_name(room), |_, _| ()) {
        tab_channel.send(&format!("{FORGOTTEN}{}", clock::wall_millis()));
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
