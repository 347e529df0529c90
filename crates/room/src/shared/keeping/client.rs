//! Keeps the state in one store, as pieces that never change.
//!
//! A store supports one request: add a piece, then delete some, and list the pieces that are new or gone. A write has all
//! unsent changes in one piece, so a store never has half an edit.
//!
//! The client's invariant: all of the page's state is in the pieces of its index, in the request under way, or unsent.
//! So the content of a piece that has left the store becomes unsent again, unless other pieces include it. This refills
//! a store that has lost its data.

use alloc::vec::Vec;
use core::mem::take;
use core::time::Duration;

use seesaw_protocol::kept::{PIECES, Piece, PieceId, Refusal, Request, Response};
use seesaw_protocol::time::{Instant, RoomTime};

use super::index::{Content, Merged, PieceIndex};
use super::piece::{self, PieceCipher};
use super::purge::Purges;
use super::rewrite::{Rewrite, Rewrites};
use super::schedule::Schedule;
use super::unsent::Unsent;
use crate::shared::error::Error;
use crate::shared::limits::{IDLE_INTERVAL, MERGED_BYTES, PURGE_DELAY, Pacing, SMALL_STATE_BYTES};
use crate::shared::value::{State, Value};

#[derive(Debug)]
pub(super) struct StoreClient<D> {
    cipher: PieceCipher,
    index: PieceIndex<D>,
    schedule: Schedule,
    purges: Purges,
    rewrites: Rewrites<D>,
    /// Whether the last request was a rewrite. Rewrites and changes take turns, so that neither waits for long.
    has_just_rewritten: bool,
    unsent: Unsent<D>,
    in_flight: Option<InFlight<D>>,
    pub(super) best_outcome: Outcome,
    /// Whether the store has refused the last write because the room was full.
    is_full: bool,
    /// Whether the state is stored in small pieces. Otherwise a purge replaces all pieces with one. That also works in a
    /// store without space to spare, whereas a split adds pieces before it deletes any.
    splits: bool,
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

/// A piece that is being added to the store.
#[derive(Debug)]
struct Write<D> {
    id: PieceId,
    piece: Merged<D>,
    /// The new changes in the piece, which become unsent again if the write fails.
    changes: Unsent<D>,
    /// The pieces that the request deletes.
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
    /// The highest stamp in the new pieces.
    pub(in crate::shared) timestamp: RoomTime,
    pub(super) errors: Vec<Error>,
    /// Whether the store has lost data: pieces are gone, and no other piece includes their content.
    pub(super) has_lost_data: bool,
    /// Whether the store has confirmed a write.
    pub(super) has_written: bool,
}

impl<D: State> StoreClient<D> {
    pub(super) fn new<V: Value<Delta = D>>(
        cipher: PieceCipher,
        pacing: Pacing,
        now: Instant,
    ) -> Self {
        Self {
            cipher,
            index: PieceIndex::default(),
            schedule: Schedule::new(pacing, now),
            purges: Purges::default(),
            rewrites: Rewrites::default(),
            has_just_rewritten: false,
            unsent: Unsent::default(),
            in_flight: None,
            best_outcome: Outcome::Pending,
            is_full: false,
            splits: V::CAN_SPLIT,
        }
    }

    /// Whether the store has confirmed all of the page's state.
    pub(super) fn has_confirmed_all(&self) -> bool {
        let is_writing_changes = self.changes_in_flight().is_some();
        self.best_outcome == Outcome::Read && !self.has_unsent() && !is_writing_changes
    }

    pub(super) const fn has_unsent(&self) -> bool {
        self.unsent.delta().is_some()
    }

    pub(super) fn has_rewrites(&self) -> bool {
        !self.rewrites.is_empty()
    }

    pub(super) fn queue(&mut self, now: Instant, delta: &D, is_own: bool) {
        let is_own = is_own || !self.schedule.waits_for_others();
        self.unsent.add(delta, is_own);
        self.schedule.record_change(now, is_own);
    }

    pub(super) fn refresh(&mut self, now: Instant) {
        self.schedule.refresh(now);
    }

    /// Cancels the planned purge if it has nothing to do. `value` must have merged the last response.
    pub(super) fn review_purge<V: Value<Delta = D>>(&mut self, value: &V) {
        let may_cancel = self.purges.due().is_some() && self.in_flight.is_none();
        if may_cancel && !self.needs_purge(self.unsent.delta(), value) && !self.needs_split() {
            self.purges.cancel();
        }
    }

    /// When [`start_request`](Self::start_request) is to be called; `None` while a request is under way.
    pub(super) fn next_request_at(&self) -> Option<Instant> {
        if self.in_flight.is_some() {
            return None;
        }
        if self.has_rewrites() {
            return Some(Instant::default());
        }
        Some(self.schedule.next_request_at(self.purge_due()))
    }

    /// Starts the next request. Every request reads the pieces that this page lacks. It may also add one piece, which
    /// has the unsent changes or is a rewrite, and may replace older pieces.
    pub(super) fn start_request<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        timestamp: RoomTime,
        value: &V,
    ) -> Request {
        let must_yield = self.has_just_rewritten && self.schedule.next_request_at(None) <= now;
        let rewrite = if must_yield { None } else { self.rewrites.pop() };
        self.has_just_rewritten = rewrite.is_some();
        if let Some(rewrite) = rewrite {
            return self.start_write::<V>(now, timestamp, rewrite, Unsent::default());
        }

        let is_purge_due = !self.has_rewrites() && self.purge_due().is_some_and(|due| due <= now);
        let has_work = self.has_unsent() || (is_purge_due && !self.splits);
        let is_write = has_work && self.schedule.may_write(self.unsent.is_own() || is_purge_due);
        let is_cheap = value.size() <= SMALL_STATE_BYTES && self.purges.allowed_at() <= now;
        let wants_purge = (is_purge_due || (is_write && is_cheap))
            && self.needs_purge(self.unsent.delta(), value);

        let request = if is_write {
            let changes = take(&mut self.unsent);
            let content = if self.splits {
                self.join_small_pieces(changes.delta(), value)
            } else {
                self.compact(changes.delta(), value, wants_purge)
            };
            self.start_write::<V>(now, timestamp, content, changes)
        } else {
            self.in_flight = Some(InFlight::Read);
            Request { known: self.index.ids(), ..Request::default() }
        };
        self.schedule.record_request(now, is_write, self.has_unsent());

        let may_plan = self.splits && !self.has_unsent() && !self.has_rewrites();
        if may_plan && (is_purge_due || wants_purge) {
            let may_purge = self.purges.allowed_at() <= now;
            self.rewrites = Rewrites::plan(&self.index, &request.delete, value, may_purge);
            if may_purge {
                self.purges.cancel();
            }
        }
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
        for delta in self.changes_in_flight().into_iter().chain(self.unsent.delta()) {
            unconfirmed.add(delta, true);
        }
        let changes = unconfirmed.delta();

        let is_responsible =
            changes.is_some() || self.purges.due().is_some() || self.has_rewrites();
        let is_purge =
            is_responsible && value.size() <= SMALL_STATE_BYTES && self.needs_purge(changes, value);
        if changes.is_none() && !is_purge {
            return None;
        }

        let delete = if is_purge { self.index.to_compact(value.size(), true) } else { Vec::new() };
        let piece = self.cipher.seal(&piece::encode(timestamp, &self.join(&delete, changes)));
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
        let mut rewritten = None;
        match in_flight {
            InFlight::Write(write) if has_succeeded => {
                if self.has_just_rewritten {
                    rewritten = Some(write.piece.delta.clone());
                }
                self.confirm(now, write);
                update.has_written = true;
            }
            InFlight::Write(Write { changes, .. }) => {
                // The write is not confirmed, so its changes are unsent again.
                if let Some(delta) = changes.delta() {
                    self.unsent.add(delta, changes.is_own());
                }
            }
            InFlight::Read => {}
        }

        if let Some(Response { pieces, gone, refusal }) = response {
            if let Some(refusal) = refusal {
                update.errors.extend(self.handle_refusal(now, refusal));
            }
            self.add_new_pieces::<V>(pieces, &gone, &mut update);
            let has_rival = gone.iter().any(|&id| self.rewrites.replaces(id))
                || rewritten.is_some_and(|it| not_in::<V>(&mut update.delta, it).is_none());
            self.unsent.keep_lacking(|delta| not_in::<V>(&mut update.delta, delta));
            self.remove_gone_pieces::<V>(now, &gone, &mut update);
            if has_rival || update.has_lost_data {
                // Another page replaces the same pieces, or those that the rewrites rely on are gone.
                self.postpone_rewrites(now, PURGE_DELAY);
            }
        }

        if has_succeeded {
            self.record_success::<V>(now, update.has_written);
        } else {
            if self.has_just_rewritten {
                // The store may refuse only writes, and a successful read ends the backoff.
                self.purges.plan(now, IDLE_INTERVAL);
                self.rewrites = Rewrites::default();
            }
            self.postpone_rewrites(now, PURGE_DELAY);
            self.schedule.record_failure(now);
        }
        self.unsent.renew_oldest();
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
            Some(InFlight::Write(write)) => write.changes.delta(),
            Some(InFlight::Read) | None => None,
        }
    }

    /// Whether the store may hold removed or repeated data once it has these `changes`, and a purge could replace it.
    fn needs_purge<V: Value<Delta = D>>(&self, changes: Option<&D>, value: &V) -> bool {
        let has_excess = self.index.weight() + changes.map_or(0, V::weigh) > value.weight();
        if self.splits {
            has_excess || self.index.is_bloated(value.size())
        } else {
            has_excess && value.size() <= MERGED_BYTES
        }
    }

    fn needs_split(&self) -> bool {
        self.splits && self.index.merged().any(|(_, piece)| piece.awaits_split)
    }

    /// When the planned purge is due. A split need not wait for the rate of purges.
    fn purge_due(&self) -> Option<Instant> {
        if self.needs_split() { self.purges.wanted_at() } else { self.purges.due() }
    }

    /// The next piece of a state that is split.
    fn join_small_pieces<V: Value<Delta = D>>(&self, changes: Option<&D>, value: &V) -> Rewrite<D> {
        let is_free = |id| !self.rewrites.replaces(id);
        let replaced = self.index.to_take_over(value, changes.map_or(0, V::weigh), is_free);
        let mut delta = changes.cloned().unwrap_or_default();
        for piece in self.index.deltas(&replaced) {
            delta.merge(value.prune(piece, usize::MAX).as_ref().unwrap_or(piece));
        }
        Rewrite { delta, replaced, is_purge: false }
    }

    /// The next piece of a state that is not split.
    fn compact<V>(&mut self, changes: Option<&D>, value: &V, is_purge: bool) -> Rewrite<D>
    where
        V: Value<Delta = D>,
    {
        if is_purge {
            self.purges.cancel();
        }
        let replaced = self.index.to_compact(value.size(), self.is_full || is_purge);
        Rewrite { delta: self.join(&replaced, changes), replaced, is_purge }
    }

    /// The content of a new piece that has everything in the pieces that it replaces.
    fn join(&self, replaced: &[PieceId], changes: Option<&D>) -> D {
        let mut joined = self.index.join(replaced);
        if let Some(changes) = changes {
            joined.merge(changes);
        }
        joined
    }

    /// Makes the request that adds a piece. `changes` are the unsent changes in that piece.
    fn start_write<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        timestamp: RoomTime,
        Rewrite { delta, replaced, is_purge }: Rewrite<D>,
        changes: Unsent<D>,
    ) -> Request {
        let bytes = piece::encode(timestamp, &delta);
        if is_purge {
            self.purges.record(now, bytes.len());
        }
        let sealed = self.cipher.seal(&bytes);
        let piece = Merged::new::<V>(delta, bytes.len(), true);
        let delete = replaced.clone();
        self.in_flight =
            Some(InFlight::Write(Write { id: sealed.id, piece, changes, replaced, is_purge }));
        Request { known: self.index.ids(), add: Some(sealed), delete }
    }

    fn confirm(&mut self, now: Instant, Write { id, piece, replaced, is_purge, .. }: Write<D>) {
        for old_id in replaced {
            self.index.remove(old_id);
        }
        self.index.insert(id, Content::Merged(piece));
        self.is_full = false;
        // Two pages that have purged at once would otherwise go on replacing each other's pieces.
        if !is_purge && !self.has_just_rewritten {
            self.purges.plan(now, PURGE_DELAY);
        }
    }

    /// Returns the error for the application, unless the refusal holds back no change.
    fn handle_refusal(&mut self, now: Instant, refusal: Refusal) -> Option<Error> {
        let lacks_space =
            matches!(refusal, Refusal::RoomFull | Refusal::StoreFull | Refusal::TooManyRooms);
        if lacks_space && self.has_just_rewritten {
            self.splits = false;
            self.purges.plan(now, PURGE_DELAY);
            return None;
        }
        if refusal == Refusal::RoomFull {
            self.splits = false;
            self.is_full = true;
        }
        Some(Error::NotKept(refusal))
    }

    /// Drops the remaining rewrites, to plan them again from what the store has by then.
    fn postpone_rewrites(&mut self, now: Instant, delay: Duration) {
        if self.has_rewrites() {
            self.rewrites = Rewrites::default();
            self.purges.plan(now, delay);
        }
    }

    fn record_success<V: Value<Delta = D>>(&mut self, now: Instant, was_write: bool) {
        if self.best_outcome != Outcome::Read {
            // An earlier page may have closed before its purge.
            self.purges.plan(now, PURGE_DELAY);
        }
        self.best_outcome = Outcome::Read;

        if !was_write && self.schedule.is_write_planned() && !self.unsent.is_own() {
            if self.unsent.has_oldest() {
                // The new pieces lack these changes, but the earlier ones may have them.
                let mut stored = self.index.join(&self.index.ids());
                self.unsent.keep_lacking(|delta| V::absorb(&mut stored, delta));
            }
            if !self.unsent.has_oldest() {
                self.schedule.cancel_write(now, self.has_unsent());
            }
        }
        self.schedule.record_success(self.has_unsent(), was_write);
    }

    fn add_new_pieces<V: Value<Delta = D>>(
        &mut self,
        pieces: Vec<Piece>,
        gone: &[PieceId],
        update: &mut StoreUpdate<D>,
    ) {
        // A store holds at most `PIECES` pieces. Ignore any more, so that a faulty store can't grow the index for ever.
        let staying = self.index.ids().iter().filter(|id| !gone.contains(id)).count();
        for piece in pieces.into_iter().take(PIECES.saturating_sub(staying)) {
            self.receive_piece::<V>(piece, update);
        }
    }

    /// When another page replaces pieces, their content reappears in other pieces. Content that has not reappeared was
    /// lost by the store, so this page writes it again.
    fn remove_gone_pieces<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        gone: &[PieceId],
        update: &mut StoreUpdate<D>,
    ) {
        let mut vanished = Unsent::default();
        for &id in gone {
            if let Some(delta) = self.index.remove(id) {
                vanished.add(&delta, true);
            }
        }

        vanished.keep_lacking(|delta| not_in::<V>(&mut update.delta, delta));
        // The first parts of a split piece have arrived earlier.
        vanished.keep_lacking(|delta| V::absorb(&mut self.index.join(&self.index.ids()), delta));
        if let Some(lost) = vanished.delta() {
            update.has_lost_data = true;
            self.queue(now, lost, true);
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
        match &mut update.delta {
            Some(arrived) => _ = arrived.merge(&delta),
            None => update.delta = Some(delta.clone()),
        }
        self.index.insert(id, Content::Merged(Merged::new::<V>(delta, plaintext.len(), false)));
    }
}

/// Returns the part of a delta that the pieces which have just `arrived` lack. As a side effect, it joins the delta into
/// them. That is harmless, because the page's state contains every delta that is passed here.
fn not_in<V: Value>(arrived: &mut Option<V::Delta>, delta: V::Delta) -> Option<V::Delta> {
    match arrived {
        Some(arrived) => V::absorb(arrived, delta),
        None => Some(delta),
    }
}
