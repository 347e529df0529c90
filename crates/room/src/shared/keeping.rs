//! Keeps a room's state on the device and on the server, so that it outlives its pages.
//!
//! Both are stores of pieces, and each has a [`keeper`]. The shell carries out their [`Errand`]s.

mod keeper;
mod piece;
mod schedule;
mod shelf;

use alloc::collections::VecDeque;
use alloc::vec::Vec;
use core::fmt;

use proof::key::Secret;
use protocol::kept::{Refusal, Request, Response};
use protocol::time::{Instant, RoomTime};

use super::error::{Error, Reports};
use super::limits::{DEVICE_PACING, SERVER_PACING};
use super::value::{State, Value};
use crate::outbox::Outbox;
pub(super) use keeper::Arrival;
use keeper::Keeper;
use piece::Sealer;

/// Which store has all that this page shows, whoever has written it. Its `Display` is a short English phrase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Kept {
    /// Some change is not stored yet, or the room is not kept.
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
pub struct Errand {
    /// The store.
    pub store: Store,
    /// The request.
    pub request: Request,
    /// Whether the shell must hand in the answer or its absence. The next such errand for the store waits for that.
    pub is_awaited: bool,
}

#[derive(Debug)]
pub(super) struct Keeping<D> {
    keepers: Vec<(Store, Keeper<D>)>,
    errands: VecDeque<Errand>,
    /// The stores whose first request has neither been answered nor failed.
    awaited: Vec<Store>,
    /// The stores that have not yet said what they have.
    unheard: Vec<Store>,
    /// Whether the device has failed, or the page has stopped before the device confirmed its last change.
    is_device_behind: bool,
}

impl<D: State> Keeping<D> {
    pub(super) fn new(keep: Keep, seed: &Secret, now: Instant) -> Self {
        let keeper = |key, pacing| Keeper::new(Sealer::new(key, seed.clone()), pacing, now);
        let mut keepers = Vec::new();
        if !matches!(keep, Keep::No) {
            keepers.push((Store::Device, keeper(None, DEVICE_PACING)));
        }
        if let Keep::Everywhere(key) = keep {
            keepers.push((Store::Server, keeper(Some(key), SERVER_PACING)));
        }
        let awaited: Vec<_> = keepers.iter().map(|(store, _)| *store).collect();
        Self {
            keepers,
            errands: VecDeque::new(),
            unheard: awaited.clone(),
            awaited,
            is_device_behind: false,
        }
    }

    pub(super) fn kept(&self) -> Kept {
        match self.keepers.iter().rev().find(|(_, keeper)| keeper.has_all()) {
            Some((Store::Server, _)) => Kept::OnServer,
            Some((Store::Device, _)) => Kept::OnDevice,
            None => Kept::Nowhere,
        }
    }

    /// Whether the first answer of a store is still to come.
    pub(super) fn awaits(&self, store: Store) -> bool {
        self.awaited.contains(&store)
    }

    pub(super) fn have_all_answered(&self) -> bool {
        self.unheard.is_empty()
    }

    /// Whether the device keeps the state, so that the saved session need not.
    pub(super) fn is_on_device(&self) -> bool {
        !self.keepers.is_empty() && !self.awaits(Store::Device) && !self.is_device_behind
    }

    /// Queues a delta for every store but the one that it came from. It `is_own` if no other page can be expected
    /// to store it.
    pub(super) fn queue(&mut self, now: Instant, delta: &D, is_own: bool, from: Option<Store>) {
        for (_, keeper) in self.keepers.iter_mut().filter(|(store, _)| Some(*store) != from) {
            keeper.queue(now, delta, is_own);
        }
    }

    pub(super) fn look(&mut self, now: Instant, store: Store) {
        self.keeper(store).into_iter().for_each(|keeper| keeper.look(now));
    }

    /// Starts the requests that are due. The state has so many bytes.
    pub(super) fn advance(&mut self, now: Instant, at: RoomTime, bytes: usize, out: &mut Outbox) {
        for (store, keeper) in &mut self.keepers {
            match keeper.next_request() {
                Some(due) if due > now => out.wake_at(due),
                Some(_) => {
                    let request = keeper.request(now, at, bytes);
                    self.errands.push_back(Errand { store: *store, request, is_awaited: true });
                }
                None => {}
            }
        }
    }

    /// The page stops or is hidden, and may never see another answer.
    pub(super) fn stop(&mut self, reading: RoomTime) {
        for (store, keeper) in &mut self.keepers {
            let Some(request) = keeper.last_request(reading) else { continue };
            self.is_device_behind |= *store == Store::Device;
            self.errands.push_back(Errand { store: *store, request, is_awaited: false });
        }
    }

    pub(super) fn poll(&mut self) -> Option<Errand> {
        self.errands.pop_front()
    }

    /// Takes the answer of a store, and reports what was wrong with it. A server that does not answer is no error.
    pub(super) fn receive<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        store: Store,
        response: Option<Response>,
        reports: &mut Reports,
    ) -> Arrival<D> {
        let has_failed = response.is_none();
        self.awaited.retain(|it| *it != store);
        let refusal = response.as_ref().and_then(|it| it.refusal);
        let has_answered = !has_failed && !matches!(refusal, Some(Refusal::Busy | Refusal::Failed));
        self.unheard.retain(|it| !has_answered || *it != store);
        let Some(keeper) = self.keeper(store) else { return Arrival::default() };
        let arrival = keeper.receive::<V>(now, response);
        let is_mended = arrival.has_written || keeper.has_all() && !has_failed && refusal.is_none();
        arrival.errors.iter().for_each(|&error| reports.report(error));
        match store {
            Store::Device if has_failed || arrival.has_lost => {
                self.is_device_behind = true;
                reports.report(Error::Storage);
            }
            Store::Device if is_mended => {
                self.is_device_behind = false;
                reports.withdraw(|error| *error == Error::Storage);
            }
            Store::Server if is_mended => {
                reports.withdraw(|error| matches!(error, Error::NotKept(_)));
            }
            _ => {}
        }
        arrival
    }

    /// The state could not take in what has arrived from a store.
    pub(super) fn disown(&mut self, store: Store) {
        self.keeper(store).into_iter().for_each(Keeper::disown);
    }

    fn keeper(&mut self, store: Store) -> Option<&mut Keeper<D>> {
        self.keepers.iter_mut().find(|(it, _)| *it == store).map(|(_, keeper)| keeper)
    }
}
