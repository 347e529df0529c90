//! Keeps the state in one store, as pieces that never change.
//!
//! A store supports one request: add a piece, then delete some, and list the pieces that are new or gone. Several pages
//! may use a store at once without a lock, because a page deletes only pieces whose content is in the piece that it
//! adds.
//!
//! The client's invariant: all of the page's state is in the pieces of its index, in the request under way, or unsent.
//! So the content of a piece that has left the store becomes unsent again, unless a new piece includes it. This refills
//! a store that has lost its data.

use alloc::vec::Vec;
use core::mem::take;

use seesaw_protocol::kept::{PIECES, Piece, PieceId, Refusal, Request, Response};
use seesaw_protocol::time::{Instant, RoomTime};

use super::index::{Content, PieceIndex};
use super::piece::{self, PieceCipher};
use super::purge::Purges;
use super::schedule::Schedule;
use crate::shared::error::Error;
use crate::shared::limits::{MERGED_BYTES, Pacing, SMALL_STATE_BYTES};
use crate::shared::value::{State, Value};

#[derive(Debug)]
pub(super) struct StoreClient<D> {
    cipher: PieceCipher,
    index: PieceIndex,
    schedule: Schedule,
    purges: Purges,
    unsent: Unsent<D>,
    in_flight: Option<InFlight<D>>,
    pub(super) best_outcome: Outcome,
    /// Whether the store has refused the last write because the room was full.
    is_full: bool,
}

/// The best outcome of any request so far. The variants are ordered from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    /// No request has finished yet.
    Pending,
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
    /// Whether this page is responsible for storing some of the changes, because no other page can be expected to.
    is_own: bool,
}

/// A piece that is being added to the store.
#[derive(Debug)]
struct Write<D> {
    id: PieceId,
    content: Content,
    /// The new changes in the piece, which become unsent again if the write fails.
    changes: Unsent<D>,
    /// The pieces that were compacted into this one, and that the request deletes.
    replaced: Vec<PieceId>,
    is_purge: bool,
}

/// What a response of the store has brought.
#[derive(Debug, Default)]
pub(in crate::shared) struct StoreUpdate<D> {
    /// The join of the new pieces.
    pub(in crate::shared) delta: Option<D>,
    /// The total length of the new pieces.
    pub(in crate::shared) bytes: usize,
    /// The highest timestamp of the application's clock in the new pieces.
    pub(in crate::shared) timestamp: RoomTime,
    pub(super) errors: Vec<Error>,
    /// Whether the store has lost data: pieces are gone, and no new piece includes their content.
    pub(super) has_lost_data: bool,
    /// Whether the store has confirmed a write.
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
    pub(super) fn new(cipher: PieceCipher, pacing: Pacing, now: Instant) -> Self {
        Self {
            cipher,
            index: PieceIndex::default(),
            schedule: Schedule::new(pacing, now),
            purges: Purges::default(),
            unsent: Unsent::default(),
            in_flight: None,
            best_outcome: Outcome::Pending,
            is_full: false,
        }
    }

    /// Whether the store has confirmed all of the page's state.
    pub(super) fn has_confirmed_all(&self) -> bool {
        let is_writing_changes = self.changes_in_flight().is_some();
        self.best_outcome == Outcome::Read && !self.has_unsent() && !is_writing_changes
    }

    pub(super) const fn has_unsent(&self) -> bool {
        self.unsent.delta.is_some()
    }

    pub(super) fn queue(&mut self, now: Instant, delta: &D, is_own: bool) {
        self.unsent.add(delta, is_own);
        self.schedule.record_change(now, is_own);
    }

    pub(super) fn refresh(&mut self, now: Instant) {
        self.schedule.refresh(now);
    }

    /// Cancels the planned purge if the store has no removed data. `value` must have merged the last response.
    pub(super) fn review_purge<V: Value<Delta = D>>(&mut self, value: &V) {
        let may_cancel = self.purges.due().is_some() && self.in_flight.is_none();
        if may_cancel && !self.needs_purge(self.unsent.delta.as_ref(), value) {
            self.purges.cancel();
        }
    }

    /// When [`start_request`](Self::start_request) is to be called; `None` while a request is under way.
    pub(super) fn next_request_at(&self) -> Option<Instant> {
        if self.in_flight.is_some() {
            return None;
        }
        Some(self.schedule.next_request_at(self.purges.due()))
    }

    /// Starts the next request. Every request reads the pieces that this page lacks. If the schedule allows a write,
    /// it also adds one piece with the unsent changes, which may replace older pieces.
    pub(super) fn start_request<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        timestamp: RoomTime,
        value: &V,
    ) -> Request {
        let is_purge_due = self.purges.due().is_some_and(|due| due <= now);
        let has_work = self.has_unsent() || is_purge_due;
        let is_write = has_work && self.schedule.may_write(self.unsent.is_own || is_purge_due);

        let mut request = Request { known: self.index.ids(), ..Request::default() };
        let mut in_flight = InFlight::Read;
        if is_write {
            let changes = take(&mut self.unsent);
            let is_cheap = value.size() <= SMALL_STATE_BYTES && self.purges.allowed_at() <= now;
            let is_purge =
                (is_purge_due || is_cheap) && self.needs_purge(changes.delta.as_ref(), value);
            let replaced = self.index.to_compact(value.size(), self.is_full || is_purge);
            let joined = self.join(&replaced, changes.delta.as_ref());

            let bytes = piece::encode(timestamp, &joined);
            if is_purge {
                self.purges.record(now, bytes.len());
            }
            let piece = self.cipher.seal(&bytes);
            let content = Content::Merged { bytes, weight: V::weigh(&joined) };
            request.delete.clone_from(&replaced);
            in_flight =
                InFlight::Write(Write { id: piece.id, content, changes, replaced, is_purge });
            request.add = Some(piece);
        }

        self.schedule.record_request(now, is_write, self.has_unsent());
        self.in_flight = Some(in_flight);
        request
    }

    /// Builds a request that stores all unconfirmed changes, for a page that may be about to close. It includes the
    /// changes of other pages, because their authors may have crashed. Nobody awaits the response, so the changes also
    /// stay queued. The request purges a small state, whatever the rate of purges has been. Returns `None` if there is
    /// nothing to do, or if the store has not been read yet.
    pub(super) fn flush_request<V: Value<Delta = D>>(
        &mut self,
        timestamp: RoomTime,
        value: &V,
    ) -> Option<Request> {
        if self.best_outcome != Outcome::Read {
            // A page writes only after its first successful read.
            return None;
        }

        let mut unconfirmed = Unsent::default();
        for delta in self.changes_in_flight().into_iter().chain(&self.unsent.delta) {
            unconfirmed.add(delta, true);
        }
        let changes = unconfirmed.delta.as_ref();

        let is_responsible = changes.is_some() || self.purges.due().is_some();
        let is_purge =
            is_responsible && value.size() <= SMALL_STATE_BYTES && self.needs_purge(changes, value);
        if changes.is_none() && !is_purge {
            return None;
        }

        let delete = if is_purge { self.index.to_compact(value.size(), true) } else { Vec::new() };
        let joined = self.join(&delete, changes);
        let piece = self.cipher.seal(&piece::encode(timestamp, &joined));
        Some(Request { known: self.index.ids(), add: Some(piece), delete })
    }

    /// Handles the response to the request in flight, and schedules the next request. Returns the new data for the
    /// caller to merge, and any errors. `response` is `None` if the store has failed or can't be reached.
    pub(super) fn receive<V>(&mut self, now: Instant, response: Option<Response>) -> StoreUpdate<D>
    where
        V: Value<Delta = D>,
    {
        let mut update = StoreUpdate::default();
        let Some(in_flight) = self.in_flight.take() else { return update };
        let outcome = match &response {
            None | Some(Response { refusal: Some(Refusal::Busy | Refusal::Failed), .. }) => {
                Outcome::Failed
            }
            Some(_) => Outcome::Answered,
        };
        self.best_outcome = self.best_outcome.max(outcome);

        // A response that lists more pieces than a store can hold counts as a failure.
        let response =
            response.filter(|response| response.pieces.len().max(response.gone.len()) <= PIECES);
        let has_succeeded = response.as_ref().is_some_and(|response| response.refusal.is_none());
        match in_flight {
            InFlight::Write(Write { id, content, replaced, is_purge, .. }) if has_succeeded => {
                for old_id in replaced {
                    self.index.remove(old_id);
                }
                self.index.insert(id, content);
                self.is_full = false;
                // Two pages that have purged at once would otherwise go on replacing each other's pieces.
                if !is_purge {
                    self.purges.plan(now);
                }
                update.has_written = true;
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
                update.errors.push(Error::NotKept(refusal));
            }
            self.update_index::<V>(now, pieces, &gone, &mut update);
        }

        if has_succeeded {
            if self.best_outcome != Outcome::Read {
                // An earlier page may have closed before its purge.
                self.purges.plan(now);
            }
            self.best_outcome = Outcome::Read;
            self.schedule.record_success(now, self.has_unsent(), update.has_written);
        } else {
            self.schedule.record_failure(now);
        }
        update
    }

    /// Marks all pieces as unreadable, after their content could not be merged into the state. This page lacks that
    /// content, so it must never replace the pieces.
    pub(super) fn mark_unreadable(&mut self) {
        for id in self.index.ids() {
            self.index.insert(id, Content::Unreadable);
        }
    }

    /// The changes in the write that is under way.
    const fn changes_in_flight(&self) -> Option<&D> {
        match &self.in_flight {
            Some(InFlight::Write(write)) => write.changes.delta.as_ref(),
            Some(InFlight::Read) | None => None,
        }
    }

    /// Whether the store may hold removed data once it has these `changes`, and one piece could replace all.
    fn needs_purge<V: Value<Delta = D>>(&self, changes: Option<&D>, value: &V) -> bool {
        let stored_weight = self.index.weight() + changes.map_or(0, V::weigh);
        stored_weight > value.weight() && value.size() <= MERGED_BYTES
    }

    /// The content of a new piece, which must contain everything in the pieces that it replaces.
    fn join(&self, replaced: &[PieceId], changes: Option<&D>) -> D {
        // The first piece is the largest, so starting from it saves the most work.
        let mut pieces = replaced.iter().filter_map(|&id| self.index.delta::<D>(id));
        let mut joined = pieces.next().unwrap_or_default();
        for piece in pieces {
            joined.merge(&piece);
        }
        if let Some(changes) = changes {
            joined.merge(changes);
        }
        joined
    }

    /// Updates the index with the `pieces` that are new in the store and with those that are `gone`. Then works out
    /// which changes the store still lacks.
    fn update_index<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        pieces: Vec<Piece>,
        gone: &[PieceId],
        update: &mut StoreUpdate<D>,
    ) {
        let mut vanished = Unsent::default();
        for &id in gone {
            if let Some(delta) = self.index.delta(id) {
                vanished.add(&delta, true);
            }
            self.index.remove(id);
        }

        // A store holds at most `PIECES` pieces. Ignore any more, so that a faulty store can't grow the index for ever.
        let capacity = PIECES.saturating_sub(self.index.ids().len());
        for piece in pieces.into_iter().take(capacity) {
            self.receive_piece::<V>(piece, update);
        }

        // Returns the part of a delta that the new pieces lack. As a side effect, `absorb` joins the delta into
        // `update.delta`. That is harmless, because the page's state already contains every delta passed here.
        let mut not_in_new_pieces = |delta| match &mut update.delta {
            Some(arrived) => V::absorb(arrived, delta),
            None => Some(delta),
        };
        // Another page may have stored some of the unsent changes.
        self.unsent.delta = self.unsent.delta.take().and_then(&mut not_in_new_pieces);
        if self.unsent.delta.is_none() {
            self.unsent.is_own = false;
        }

        // When another page compacts pieces, their content reappears in a new piece. Content that has not reappeared
        // was lost by the store, so this page writes it again.
        let lost = vanished.delta.and_then(not_in_new_pieces);
        if let Some(lost) = lost {
            update.has_lost_data = true;
            self.queue(now, &lost, true);
        }
    }

    /// Decrypts and decodes a new piece, and adds its delta or its error to `update`. Even a bad piece enters the
    /// index, so that the store does not send it again.
    fn receive_piece<V: Value<Delta = D>>(&mut self, piece: Piece, update: &mut StoreUpdate<D>) {
        let id = piece.id;
        let Some(plaintext) = self.cipher.open(piece) else {
            update.errors.push(Error::Forged);
            self.index.insert(id, Content::Forged);
            return;
        };
        let Some((timestamp, delta)) = piece::decode::<D>(&plaintext) else {
            update.errors.push(Error::Unreadable);
            self.index.insert(id, Content::Unreadable);
            return;
        };

        update.timestamp = update.timestamp.max(timestamp);
        update.bytes += plaintext.len();
        let weight = V::weigh(&delta);
        match &mut update.delta {
            Some(arrived) => _ = arrived.merge(&delta),
            None => update.delta = Some(delta),
        }
        self.index.insert(id, Content::Merged { bytes: plaintext, weight });
    }
}
