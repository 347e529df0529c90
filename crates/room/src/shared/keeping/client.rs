//! Keeps the state in one store, as pieces that never change.
//!
//! A store knows one request: add a piece, then delete some, and tell what has come and gone. Several pages may use it
//! at once without a lock, because a page deletes only pieces whose content is in the piece that it adds.
//!
//! The client's invariant: all of the page's state is in the pieces of its index, in the request under way, or unsent.
//! So a piece that has left the store becomes unsent again, unless a new piece has its content. That fills a store
//! again which has lost its data.

use alloc::vec::Vec;
use core::mem::take;

use protocol::kept::{PIECES, Piece, PieceId, Refusal, Request, Response};
use protocol::time::{Instant, RoomTime};

use super::index::{Content, PieceIndex};
use super::piece::{self, Sealer};
use super::schedule::Schedule;
use crate::shared::error::Error;
use crate::shared::limits::Pacing;
use crate::shared::value::{State, Value};

#[derive(Debug)]
pub(super) struct StoreClient<D> {
    sealer: Sealer,
    index: PieceIndex,
    schedule: Schedule,
    unsent: Unsent<D>,
    in_flight: Option<InFlight<D>>,
    pub(super) contact: Contact,
    /// Whether the store has refused the last write because the room was full.
    is_full: bool,
}

/// The best outcome of any request so far. The variants are ordered from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Contact {
    /// No request has finished yet.
    Awaited,
    /// The store was unreachable, or refused for a temporary reason.
    Failed,
    /// The store has responded, possibly with a lasting refusal.
    Answered,
    /// A request has succeeded, so the page has read the store's pieces.
    Read,
}

/// A request that awaits its response.
#[derive(Debug)]
enum InFlight<D> {
    Read,
    Write(Write<D>),
}

/// The join of changes that the store may lack.
#[derive(Debug, Default)]
struct Unsent<D> {
    delta: Option<D>,
    /// Whether no other page can be expected to store some of them.
    is_own: bool,
}

/// A piece that is being added to the store.
#[derive(Debug)]
struct Write<D> {
    id: PieceId,
    /// The piece before encryption.
    plain: Vec<u8>,
    /// The new changes in the piece, which become unsent again if the write fails.
    changes: Unsent<D>,
    /// The pieces that were compacted into this one, and that the request deletes.
    replaced: Vec<PieceId>,
}

/// What a response of the store has brought.
#[derive(Debug, Default)]
pub(in crate::shared) struct Arrival<D> {
    /// The join of the new pieces.
    pub(in crate::shared) delta: Option<D>,
    /// The total length of the new pieces.
    pub(in crate::shared) bytes: usize,
    /// The highest clock reading in the new pieces.
    pub(in crate::shared) reading: RoomTime,
    pub(super) errors: Vec<Error>,
    /// Whether data has left the store that no new piece has.
    pub(super) has_lost: bool,
    /// Whether the store has taken a piece.
    pub(super) has_written: bool,
}

impl<D: State> Unsent<D> {
    fn add(&mut self, delta: &D, is_own: bool) {
        self.is_own |= is_own;
        match &mut self.delta {
            Some(unsent) => _ = unsent.merge(delta),
            None => self.delta = Some(delta.clone()),
        }
    }
}

impl<D: State> StoreClient<D> {
    pub(super) fn new(sealer: Sealer, pacing: Pacing, now: Instant) -> Self {
        Self {
            sealer,
            index: PieceIndex::default(),
            schedule: Schedule::new(pacing, now),
            unsent: Unsent::default(),
            in_flight: None,
            contact: Contact::Awaited,
            is_full: false,
        }
    }

    /// Whether the store has confirmed all of the page's state.
    pub(super) fn has_all(&self) -> bool {
        let is_writing = matches!(self.in_flight, Some(InFlight::Write(_)));
        self.contact == Contact::Read && self.unsent.delta.is_none() && !is_writing
    }

    pub(super) fn queue(&mut self, now: Instant, delta: &D, is_own: bool) {
        self.unsent.add(delta, is_own);
        self.schedule.record_change(now, is_own);
    }

    pub(super) fn refresh(&mut self, now: Instant) {
        self.schedule.refresh(now);
    }

    /// When [`request`](Self::request) is to be called; `None` while a request is under way.
    pub(super) fn next_request(&self) -> Option<Instant> {
        if self.in_flight.is_some() {
            return None;
        }
        Some(self.schedule.next())
    }

    /// Starts the next request. Every request reads the pieces that this page lacks. If the schedule allows a write,
    /// it also adds one piece with the unsent changes, which may replace older pieces.
    pub(super) fn request(
        &mut self,
        now: Instant,
        reading: RoomTime,
        state_bytes: usize,
    ) -> Request {
        let mut request = Request { known: self.index.ids(), ..Request::default() };
        let mut in_flight = InFlight::Read;
        if self.schedule.may_write(self.unsent.is_own)
            && let Some(delta) = &self.unsent.delta
        {
            // The new piece must contain everything in the pieces that it replaces.
            let replaced = self.index.to_compact(state_bytes, self.is_full);
            let mut joined = D::default();
            for piece in replaced.iter().filter_map(|&id| self.index.delta::<D>(id)) {
                joined.merge(&piece);
            }
            joined.merge(delta);

            let plain = piece::encode(reading, &joined);
            let piece = self.sealer.seal(&plain);
            request.delete.clone_from(&replaced);
            let changes = take(&mut self.unsent);
            in_flight = InFlight::Write(Write { id: piece.id, plain, changes, replaced });
            request.add = Some(piece);
        }

        let is_write = request.add.is_some();
        self.schedule.record_request(now, is_write, self.unsent.delta.is_some());
        self.in_flight = Some(in_flight);
        request
    }

    /// For a page that stops: a request that stores all unconfirmed changes, if there are any. Nobody awaits its
    /// response. It includes the changes of other pages, because their authors may have crashed.
    pub(super) fn last_request(&mut self, reading: RoomTime) -> Option<Request> {
        if self.contact != Contact::Read {
            // A page writes only after its first successful read.
            return None;
        }

        let mut unconfirmed = Unsent::default();
        if let Some(InFlight::Write(write)) = &self.in_flight
            && let Some(delta) = &write.changes.delta
        {
            unconfirmed.add(delta, true);
        }
        if let Some(delta) = &self.unsent.delta {
            unconfirmed.add(delta, true);
        }

        let delta = unconfirmed.delta?;
        let piece = self.sealer.seal(&piece::encode(reading, &delta));
        Some(Request { known: self.index.ids(), add: Some(piece), ..Request::default() })
    }

    /// Handles the response to the request in flight, and schedules the next request. `response` is `None` if the
    /// store has failed or can't be reached.
    pub(super) fn receive<V>(&mut self, now: Instant, response: Option<Response>) -> Arrival<D>
    where
        V: Value<Delta = D>,
    {
        let mut arrival = Arrival::default();
        let Some(in_flight) = self.in_flight.take() else { return arrival };
        let contact = match &response {
            None | Some(Response { refusal: Some(Refusal::Busy | Refusal::Failed), .. }) => {
                Contact::Failed
            }
            Some(_) => Contact::Answered,
        };
        self.contact = self.contact.max(contact);

        // A response that lists more pieces than a store can hold counts as a failure.
        let response =
            response.filter(|response| response.pieces.len().max(response.gone.len()) <= PIECES);
        let has_succeeded = response.as_ref().is_some_and(|response| response.refusal.is_none());
        match in_flight {
            InFlight::Write(Write { id, plain, replaced, .. }) if has_succeeded => {
                for old_id in replaced {
                    self.index.remove(old_id);
                }
                self.index.insert(id, Content::Merged(plain));
                self.is_full = false;
                arrival.has_written = true;
            }
            InFlight::Write(Write { changes, .. }) => {
                // The write is not confirmed, so its changes are unsent again.
                if let Some(delta) = &changes.delta {
                    self.unsent.add(delta, changes.is_own);
                }
            }
            InFlight::Read => {}
        }

        if let Some(Response { pieces, gone, refusal }) = response {
            if let Some(refusal) = refusal {
                if refusal == Refusal::RoomFull {
                    self.is_full = true;
                }
                arrival.errors.push(Error::NotKept(refusal));
            }
            self.update_index::<V>(now, pieces, &gone, &mut arrival);
        }

        if has_succeeded {
            self.contact = Contact::Read;
            self.schedule.record_success(now, self.unsent.delta.is_some(), arrival.has_written);
        } else {
            self.schedule.record_failure(now);
        }
        arrival
    }

    /// Marks all pieces as unreadable, after their content could not be merged into the state. This page lacks that
    /// content, so it must never replace the pieces.
    pub(super) fn mark_unreadable(&mut self) {
        for id in self.index.ids() {
            self.index.insert(id, Content::Unreadable);
        }
    }

    /// Updates the index with the `pieces` that are new in the store and with those that are `gone`. Then works out
    /// which changes the store still lacks.
    fn update_index<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        pieces: Vec<Piece>,
        gone: &[PieceId],
        arrival: &mut Arrival<D>,
    ) {
        let mut vanished = Unsent::default();
        for &id in gone {
            if let Some(delta) = self.index.delta(id) {
                vanished.add(&delta, true);
            }
            self.index.remove(id);
        }

        let capacity = PIECES.saturating_sub(self.index.ids().len());
        for piece in pieces.into_iter().take(capacity) {
            self.take_piece(piece, arrival);
        }

        // Returns the part of a delta that the new pieces lack. That also joins the delta into `arrival`, which is
        // harmless because the state contains it already.
        let mut lacking = |delta| match &mut arrival.delta {
            Some(arrived) => V::absorb(arrived, delta),
            None => Some(delta),
        };
        // Another page may have stored some of the unsent changes.
        self.unsent.delta = self.unsent.delta.take().and_then(&mut lacking);
        if self.unsent.delta.is_none() {
            self.unsent.is_own = false;
        }

        // Compaction moves the content of deleted pieces into a new piece. Anything else was lost, and is stored again.
        let lost = vanished.delta.and_then(lacking);
        if let Some(lost) = lost {
            arrival.has_lost = true;
            self.queue(now, &lost, true);
        }
    }

    /// Decrypts and decodes a new piece, and adds its delta or its error to `arrival`. Even a bad piece enters the
    /// index, so that the store does not send it again.
    fn take_piece(&mut self, piece: Piece, arrival: &mut Arrival<D>) {
        let id = piece.id;
        let Some(plain) = self.sealer.open(piece) else {
            arrival.errors.push(Error::Forged);
            self.index.insert(id, Content::Forged);
            return;
        };
        let Some((reading, delta)) = piece::decode::<D>(&plain) else {
            arrival.errors.push(Error::Unreadable);
            self.index.insert(id, Content::Unreadable);
            return;
        };

        arrival.reading = arrival.reading.max(reading);
        arrival.bytes += plain.len();
        match &mut arrival.delta {
            Some(arrived) => _ = arrived.merge(&delta),
            None => arrival.delta = Some(delta),
        }
        self.index.insert(id, Content::Merged(plain));
    }
}
