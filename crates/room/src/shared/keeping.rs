//! Keeps a room's state on the device and on the server, so that it outlives its pages.
//!
//! Both are stores of pieces. The [`plan`] decides what a page sends to a store, and a [`client`] for each store
//! follows that plan. The shell carries out their [`StoreRequest`]s.
//!
//! Several pages use a store at once, without a lock, and any of them may die between two requests. No data is lost,
//! because a page deletes a piece only in two cases:
//!
//! - All its live data is in the piece that the same request adds.
//! - It is oversized, and the rest of its live data is in pieces that are not. Those go only by the first rule, so two
//!   pages never each delete a piece for the sake of the other.

mod client;
mod closing;
mod index;
mod new_piece;
mod piece;
mod plan;
mod schedule;
mod unsent;
mod upload;

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::fmt;

use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{Refusal, Request, Response};
use seesaw_protocol::time::{Instant, RoomTime};

use super::Source;
use super::error::{Error, ErrorQueue};
use super::value::{State, Value};
use crate::outbox::Outbox;
pub(super) use client::StoreUpdate;
use client::{Next, Outcome, StoreClient};
pub use upload::Upload;

/// Which store has all that this page shows, whoever has written it. Its `Display` is a short English phrase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
#[doc(alias = "persisted")]
pub enum Kept {
    /// Some change is not stored yet, the room is not kept, or nothing of the room has been found.
    Nowhere,
    /// All changes are on this device, and the server has not confirmed them all.
    OnDevice,
    /// The server has confirmed all changes, so a friend finds them while nobody is online.
    OnServer,
}

impl fmt::Display for Kept {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Nowhere => "not saved yet",
            Self::OnDevice => "saved on this device",
            Self::OnServer => "saved on the server",
        })
    }
}

/// Where a room is to be kept.
#[derive(Clone, Debug, Default)]
pub enum Keep {
    /// Nowhere but in the saved session.
    #[default]
    No,
    /// On the device.
    Device,
    /// On the device, and on the server with this key of the encryption.
    Everywhere(Secret),
}

/// One of the two stores.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Store {
    /// The browser's own.
    Device,
    /// That of the server.
    Server,
}

/// A request that the shell must take to a store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreRequest {
    /// The store.
    pub store: Store,
    /// The request.
    pub request: Request,
    /// Whether the shell must report the response, or that none came. A store has at most one awaited request at a
    /// time.
    pub is_awaited: bool,
}

/// The clients of a room's stores, and their requests that wait for the shell.
#[derive(Debug, Default)]
pub(super) struct Keeping<D> {
    /// The device comes before the server. Empty if the room is not kept.
    clients: Vec<(Store, StoreClient<D>)>,
    requests: VecDeque<StoreRequest>,
    /// What this tab has removed last. The page purges that first when it closes.
    last_removal: Option<D>,
    /// Whether the device has failed, or the page has stopped before the device confirmed its last change.
    is_device_behind: bool,
    /// Whether the last request to the server got no response.
    is_server_unreachable: bool,
    /// Whether the page has been connected to the server ever since its last request there began. If not, a refusal may
    /// come from a proxy whose server is restarting.
    has_had_server: bool,
    /// Whether the server itself has refused a request for a lasting reason.
    has_server_refused: bool,
}

impl<D: State> Keeping<D> {
    pub(super) fn new(keep: Keep, seed: &Secret, now: Instant) -> Self {
        let device = (Store::Device, StoreClient::new(None, seed, now));
        let clients = match keep {
            Keep::No => Vec::new(),
            Keep::Device => [device].into(),
            Keep::Everywhere(key) => {
                [device, (Store::Server, StoreClient::new(Some(key), seed, now))].into()
            }
        };
        Self { clients, ..Self::default() }
    }

    /// Which store has confirmed the whole state. The server takes precedence, because it is last in `clients`.
    pub(super) fn kept(&self) -> Kept {
        match self.clients.iter().rev().find(|(_, client)| client.has_confirmed_all()) {
            Some((Store::Server, _)) => Kept::OnServer,
            Some((Store::Device, _)) => Kept::OnDevice,
            None => Kept::Nowhere,
        }
    }

    /// Whether the first request to `store` has yet to succeed or fail. `false` if the room does not use that store.
    pub(super) fn awaits_first_response(&self, store: Store) -> bool {
        self.best_outcome(store) == Some(Outcome::Pending)
    }

    /// Whether `store` has responded with its pieces or with a lasting refusal. `true` if the room does not use it.
    pub(super) fn has_answered(&self, store: Store) -> bool {
        let has_refused = store == Store::Server && self.has_server_refused;
        has_refused || self.best_outcome(store).is_none_or(|outcome| outcome == Outcome::Read)
    }

    /// Whether the page has read the pieces of `store`. `false` if the room does not use that store.
    pub(super) fn has_read(&self, store: Store) -> bool {
        self.best_outcome(store) == Some(Outcome::Read)
    }

    /// Whether the device's store can be relied on to hold the state, so that the saved session can omit the state.
    pub(super) fn is_on_device(&self) -> bool {
        !self.clients.is_empty()
            && !self.awaits_first_response(Store::Device)
            && !self.is_device_behind
    }

    /// Queues a delta for every store but the one that it came from.
    pub(super) fn queue<V: Value<Delta = D>>(&mut self, now: Instant, delta: &D, from: Source) {
        // No other page can be expected to store a change that comes from this tab or this device.
        let is_own = matches!(from, Source::Tab | Source::Store(Store::Device));
        for (_, client) in
            self.clients.iter_mut().filter(|(store, _)| Source::Store(*store) != from)
        {
            client.queue(now, delta, is_own);
        }

        if from == Source::Tab
            && !self.clients.is_empty()
            && let Some(removals) = V::removals(delta)
        {
            self.last_removal = Some(removals);
        }
    }

    /// Schedules a request soon, because the store may have changed or become reachable again.
    pub(super) fn refresh(&mut self, now: Instant, store: Store) {
        if let Some(client) = self.client(store) {
            client.refresh(now);
        }
    }

    /// Starts the requests that are due, and asks to be woken for the others.
    pub(super) fn advance<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        has_server: bool,
        timestamp: RoomTime,
        value: &V,
        out: &mut Outbox,
    ) {
        self.has_had_server &= has_server;
        for (store, client) in &mut self.clients {
            match client.advance(now, timestamp, value) {
                Next::Send(request) => {
                    if *store == Store::Server {
                        self.has_had_server = has_server;
                    }
                    self.requests.push_back(StoreRequest {
                        store: *store,
                        request,
                        is_awaited: true,
                    });
                }
                Next::WakeAt(time) => out.wake_at(time),
                Next::AwaitResponse => {}
            }
        }
    }

    /// Sends all unconfirmed changes at once, because the page stops or is hidden and may never see another response.
    pub(super) fn flush_unconfirmed<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        timestamp: RoomTime,
        value: &V,
    ) {
        for (store, client) in &mut self.clients {
            let request = client.flush(now, timestamp, value, self.last_removal.as_ref());
            let Some(request) = request else { continue };
            if *store == Store::Device {
                // This write is never confirmed, so the saved session must hold the state too.
                self.is_device_behind = true;
            }
            self.requests.push_back(StoreRequest { store: *store, request, is_awaited: false });
        }
    }

    pub(super) fn poll(&mut self) -> Option<StoreRequest> {
        self.requests.pop_front()
    }

    /// Handles a store's response, which is `None` if the request failed, and returns the data in it. Reports the
    /// store's errors, and resolves them once it works again. An unreachable server is not an error.
    pub(super) fn receive<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        store: Store,
        response: Option<Response>,
        errors: &mut ErrorQueue,
    ) -> StoreUpdate<D> {
        let has_failed = response.is_none();
        if store == Store::Server {
            self.log_server_reachability(has_failed);
            let refusal = response.as_ref().and_then(|response| response.refusal);
            let is_lasting = !matches!(refusal, None | Some(Refusal::Busy | Refusal::Failed));
            self.has_server_refused |= is_lasting && self.has_had_server;
        }
        let Some(client) = self.client(store) else { return StoreUpdate::default() };
        let update = client.receive::<V>(now, response);
        for &error in &update.errors {
            errors.report(error);
        }

        // While changes are unsent, a successful read does not prove recovery: the store may still refuse writes.
        let has_recovered =
            update.has_stored_changes || (update.has_succeeded && client.has_confirmed_all());
        match store {
            Store::Device if has_failed || update.has_lost_data => {
                // The shell logs why a request has failed.
                if update.has_lost_data {
                    log::warn!(
                        "the room is not saved on this device: the browser's storage was cleared"
                    );
                }
                self.is_device_behind = true;
                errors.report(Error::Storage);
            }
            Store::Device if has_recovered => {
                self.is_device_behind = false;
                errors.resolve(|error| *error == Error::Storage);
            }
            Store::Server if has_recovered => {
                errors.resolve(|error| matches!(error, Error::NotKept(_)));
            }
            _ => {}
        }
        update
    }

    fn log_server_reachability(&mut self, is_unreachable: bool) {
        match (self.is_server_unreachable, is_unreachable) {
            (false, true) => {
                log::warn!("the room is not synced with the server: a request got no response");
            }
            (true, false) => log::info!("the server responds to requests for the room again"),
            _ => {}
        }
        self.is_server_unreachable = is_unreachable;
    }

    /// Protects a store's pieces from compaction, after their content could not be merged into the state.
    pub(super) fn mark_unreadable(&mut self, store: Store) {
        if let Some(client) = self.client(store) {
            client.mark_unreadable();
        }
    }

    fn best_outcome(&self, store: Store) -> Option<Outcome> {
        self.clients.iter().find(|(other, _)| *other == store).map(|(_, it)| it.best_outcome)
    }

    fn client(&mut self, store: Store) -> Option<&mut StoreClient<D>> {
        self.clients.iter_mut().find(|(other, _)| *other == store).map(|(_, client)| client)
    }
}
