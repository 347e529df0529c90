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
    /// The request under way, and its write if it has one.
    request: Option<Option<Write<D>>>,
    pub(super) contact: Contact,
    /// Whether the store has refused the last write because the room was full.
    is_full: bool,
}

/// How far the best request so far has come. An answer may be a lasting refusal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Contact {
    Awaited,
    Failed,
    Answered,
    Read,
}

/// The join of changes that the store may lack.
#[derive(Debug, Default)]
struct Unsent<D> {
    delta: Option<D>,
    /// Whether no other page can be expected to store some of them.
    is_own: bool,
}

#[derive(Debug)]
struct Write<D> {
    id: PieceId,
    plain: Vec<u8>,
    changes: Unsent<D>,
    replaced: Vec<PieceId>,
}

/// What an answer of the store has brought.
#[derive(Debug, Default)]
pub(in crate::shared) struct Arrival<D> {
    /// The join of the new pieces.
    pub(in crate::shared) delta: Option<D>,
    pub(in crate::shared) bytes: usize,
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
        let schedule = Schedule::new(pacing, now);
        let contact = Contact::Awaited;
        Self {
            sealer,
            index: PieceIndex::default(),
            schedule,
            unsent: Unsent::default(),
            request: None,
            contact,
            is_full: false,
        }
    }

    /// Whether the store has confirmed all of the page's state.
    pub(super) fn has_all(&self) -> bool {
        let is_writing = matches!(self.request, Some(Some(_)));
        self.contact == Contact::Read && self.unsent.delta.is_none() && !is_writing
    }

    pub(super) fn queue(&mut self, now: Instant, delta: &D, is_own: bool) {
        self.unsent.add(delta, is_own);
        self.schedule.record_change(now, is_own);
    }

    pub(super) fn look(&mut self, now: Instant) {
        self.schedule.look(now);
    }

    /// When [`request`](Self::request) is to be called; `None` while a request is under way.
    pub(super) fn next_request(&self) -> Option<Instant> {
        self.request.is_none().then(|| self.schedule.next())
    }

    pub(super) fn request(&mut self, now: Instant, reading: RoomTime, size: usize) -> Request {
        let mut request = Request { known: self.index.ids(), ..Request::default() };
        let mut write = None;
        if let (true, Some(delta)) =
            (self.schedule.may_write(self.unsent.is_own), &self.unsent.delta)
        {
            let replaced = self.index.to_compact(size, self.is_full);
            let mut joined = D::default();
            for piece in replaced.iter().filter_map(|&id| self.index.delta::<D>(id)) {
                joined.merge(&piece);
            }
            joined.merge(delta);
            let plain = piece::encode(reading, &joined);
            let piece = self.sealer.seal(&plain);
            request.delete.clone_from(&replaced);
            write = Some(Write { id: piece.id, plain, changes: take(&mut self.unsent), replaced });
            request.add = Some(piece);
        }
        self.schedule.record_request(now, write.is_some(), self.unsent.delta.is_some());
        self.request = Some(write);
        request
    }

    /// For a page that stops: a request that stores all unconfirmed changes, and whose answer nobody awaits. Those of
    /// other pages are among them, because their authors may have crashed.
    pub(super) fn last_request(&mut self, reading: RoomTime) -> Option<Request> {
        let writing = self.request.iter().flatten().map(|write| &write.changes);
        let mut last = Unsent::default();
        for delta in writing.chain([&self.unsent]).filter_map(|it| it.delta.as_ref()) {
            last.add(delta, true);
        }
        let delta = last.delta.filter(|_| self.contact == Contact::Read)?;
        let add = Some(self.sealer.seal(&piece::encode(reading, &delta)));
        Some(Request { known: self.index.ids(), add, ..Request::default() })
    }

    /// Takes the answer to the request under way; `None` if there was no answer.
    pub(super) fn receive<V>(&mut self, now: Instant, response: Option<Response>) -> Arrival<D>
    where
        V: Value<Delta = D>,
    {
        let mut arrival = Arrival::default();
        let Some(write) = self.request.take() else { return arrival };
        self.contact = self.contact.max(match response.as_ref().map(|it| it.refusal) {
            None | Some(Some(Refusal::Busy | Refusal::Failed)) => Contact::Failed,
            Some(_) => Contact::Answered,
        });
        let response = response.filter(|it| it.pieces.len().max(it.gone.len()) <= PIECES);
        let is_done = response.as_ref().is_some_and(|it| it.refusal.is_none());
        match write {
            Some(Write { id, plain, replaced, .. }) if is_done => {
                replaced.into_iter().for_each(|id| self.index.remove(id));
                self.index.insert(id, Content::Merged(plain));
                self.is_full = false;
                arrival.has_written = true;
            }
            Some(Write { changes: Unsent { delta: Some(delta), is_own }, .. }) => {
                self.unsent.add(&delta, is_own);
            }
            _ => {}
        }
        if let Some(Response { pieces, gone, refusal }) = response {
            self.is_full |= refusal == Some(Refusal::RoomFull);
            arrival.errors.extend(refusal.map(Error::NotKept));
            self.take_in::<V>(now, pieces, &gone, &mut arrival);
        }
        if is_done {
            self.contact = Contact::Read;
            self.schedule.record_answer(now, self.unsent.delta.is_some(), arrival.has_written);
        } else {
            self.schedule.record_failure(now);
        }
        arrival
    }

    /// The state could not take the pieces in. They must never be replaced, because this page lacks their content.
    pub(super) fn disown(&mut self) {
        self.index.ids().into_iter().for_each(|id| self.index.insert(id, Content::Unreadable));
    }

    fn take_in<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        pieces: Vec<Piece>,
        gone: &[PieceId],
        arrival: &mut Arrival<D>,
    ) {
        let mut vanished = Unsent::default();
        for &id in gone {
            self.index.delta(id).inspect(|delta| vanished.add(delta, true));
            self.index.remove(id);
        }
        let room = PIECES.saturating_sub(self.index.ids().len());
        pieces.into_iter().take(room).for_each(|piece| self.take_piece(piece, arrival));
        let mut lacking = |delta| match &mut arrival.delta {
            Some(arrived) => V::absorb(arrived, delta),
            None => Some(delta),
        };
        self.unsent.delta = self.unsent.delta.take().and_then(&mut lacking);
        self.unsent.is_own &= self.unsent.delta.is_some();
        if let Some(lost) = vanished.delta.and_then(lacking) {
            arrival.has_lost = true;
            self.queue(now, &lost, true);
        }
    }

    fn take_piece(&mut self, piece: Piece, arrival: &mut Arrival<D>) {
        let id = piece.id;
        let Some(plain) = self.sealer.open(piece) else {
            arrival.errors.push(Error::Forged);
            return self.index.insert(id, Content::Forged);
        };
        let Some((reading, delta)) = piece::decode::<D>(&plain) else {
            arrival.errors.push(Error::Unreadable);
            return self.index.insert(id, Content::Unreadable);
        };
        (arrival.reading, arrival.bytes) =
            (arrival.reading.max(reading), arrival.bytes + plain.len());
        match &mut arrival.delta {
            Some(arrived) => _ = arrived.merge(&delta),
            None => arrival.delta = Some(delta),
        }
        self.index.insert(id, Content::Merged(plain));
    }
}
