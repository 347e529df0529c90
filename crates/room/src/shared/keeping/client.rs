//! Carries out the [plan] for one store, and records what the store answers.
//!
//! The client's invariant: all of the page's state is in the pieces of its index, in the request under way, or unsent.
//! So the content of a piece that has left the store becomes unsent again, unless other pieces include it. This refills
//! a store that has lost its data.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{PIECES, Piece, PieceId, Refusal, Request, Response};
use seesaw_protocol::time::{Instant, RoomTime};

use super::closing;
use super::index::{Flaw, Merged, PieceIndex};
use super::piece::{self, PieceCipher};
use super::plan::{self, Facts, Step, Timing, Write};
use super::schedule::{Schedule, Space, View};
use super::unsent::{Unsent, join};
use crate::shared::error::Error;
use crate::shared::limits::{DEVICE_PACING, SERVER_PACING};
use crate::shared::value::{State, Value};

#[derive(Debug)]
pub(super) struct StoreClient<D> {
    cipher: PieceCipher,
    /// The most pieces that the store can have.
    max_pieces: usize,
    index: PieceIndex<D>,
    unsent: Unsent<D>,
    schedule: Schedule,
    timing: Timing,
    in_flight: Option<InFlight<D>>,
    pub(super) best_outcome: Outcome,
    /// Whether nothing has happened since the last [flush](Self::flush). A page that closes is hidden first.
    is_flushed: bool,
}

/// The best outcome of any request so far. The variants are ordered from worst to best.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Outcome {
    /// No request has finished yet.
    Pending,
    /// The store was unreachable, or has refused.
    Failed,
    /// A request has succeeded, so the page has read the store's pieces.
    Read,
}

/// What a client wants of its caller.
pub(super) enum Next {
    Send(Request),
    WakeAt(Instant),
    AwaitResponse,
}

/// A request that awaits its response.
#[derive(Debug)]
struct InFlight<D> {
    started_at: Instant,
    write: Option<SentWrite<D>>,
}

#[derive(Debug)]
struct SentWrite<D> {
    planned: Write<D>,
    id: PieceId,
    /// The length of the plaintext.
    bytes: usize,
    /// The new changes in the piece, which become unsent again if the write fails.
    changes: Option<D>,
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
    /// Whether the store has carried out the request, and its answer could be used.
    pub(super) has_succeeded: bool,
    /// Whether the store has lost data: pieces are gone, and no other piece includes their content.
    pub(super) has_lost_data: bool,
    /// Whether the store has confirmed a write of changes.
    pub(super) has_stored_changes: bool,
}

/// Making requests.
impl<D: State> StoreClient<D> {
    /// The client of the server if there is a `key` for the encryption, and otherwise that of the device.
    pub(super) fn new(key: Option<Secret>, seed: &Secret, now: Instant) -> Self {
        // The browser's database refuses no piece, so the device must open with any number of them.
        let (pacing, max_pieces) =
            if key.is_some() { (SERVER_PACING, PIECES) } else { (DEVICE_PACING, usize::MAX) };
        Self {
            cipher: PieceCipher::new(key, seed.clone()),
            max_pieces,
            index: PieceIndex::default(),
            unsent: Unsent::new(pacing.peer_timeout),
            schedule: Schedule::new(pacing, now),
            timing: Timing::new(seed),
            in_flight: None,
            best_outcome: Outcome::Pending,
            is_flushed: false,
        }
    }

    /// Whether the store has confirmed all of the page's state.
    pub(super) fn has_confirmed_all(&self) -> bool {
        let is_writing_changes = self.changes_in_flight().is_some();
        self.best_outcome == Outcome::Read && !self.has_unsent() && !is_writing_changes
    }

    pub(super) fn has_unsent(&self) -> bool {
        self.unsent.due().is_some()
    }

    /// Queues a change. `is_own` says that no other page can be expected to store it.
    pub(super) fn queue(&mut self, now: Instant, delta: &D, is_own: bool) {
        self.is_flushed = false;
        if is_own {
            self.unsent.add_own(delta);
        } else {
            self.unsent.add_friends(now, delta);
        }
    }

    pub(super) fn refresh(&mut self, now: Instant) {
        self.schedule.refresh(now);
    }

    /// Carries out the plan's next step. `value` must have merged the last response.
    pub(super) fn advance<V>(&mut self, now: Instant, timestamp: RoomTime, value: &V) -> Next
    where
        V: Value<Delta = D>,
    {
        if self.in_flight.is_some() {
            return Next::AwaitResponse;
        }
        let write = loop {
            match plan::next_step(&self.facts(value), now) {
                Step::StopTidying => self.tidy_after(now, None),
                Step::Watch(outdated) => self.timing.watch(now, outdated),
                Step::WaitUntil(time) => {
                    self.schedule.record_wait();
                    return Next::WakeAt(time);
                }
                Step::Read => break None,
                Step::Write(write) => break Some(write),
            }
        };

        let mut request = Request { known: self.index.ids(), ..Request::default() };
        let mut in_flight = InFlight { started_at: now, write: None };
        self.schedule.record_request(now);
        if let Some(planned) = write {
            let (piece, bytes) = self.seal(now, timestamp, &planned);
            let changes = if planned.has_changes { self.unsent.take_own() } else { None };
            self.schedule.record_write(now, planned.has_changes);
            request.delete.clone_from(&planned.replaces);
            in_flight.write = Some(SentWrite { planned, id: piece.id, bytes, changes });
            request.add = Some(piece);
        }
        self.in_flight = Some(in_flight);
        Next::Send(request)
    }

    /// The [last write](closing) of a page that may be about to close, if it has anything to write. Nobody awaits the
    /// response, so the changes also stay queued.
    pub(super) fn flush<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        timestamp: RoomTime,
        value: &V,
        last_removal: Option<&D>,
    ) -> Option<Request> {
        // A page writes only after its first successful read.
        if self.best_outcome != Outcome::Read || self.is_flushed {
            return None;
        }
        let mut own = None;
        for delta in self.changes_in_flight().into_iter().chain(self.unsent.own()) {
            join(&mut own, delta);
        }
        let write = closing::last_write(&self.facts(value), own.as_ref(), last_removal)?;

        self.is_flushed = true;
        self.schedule.view = View::Unknown;
        let (piece, _) = self.seal(now, timestamp, &write);
        Some(Request { known: self.index.ids(), add: Some(piece), delete: write.replaces })
    }

    const fn facts<'a, V: Value<Delta = D>>(&'a self, value: &'a V) -> Facts<'a, V> {
        let Self { index, unsent, schedule, timing, .. } = self;
        Facts { index, unsent, value, schedule, timing }
    }

    fn tidy_after(&mut self, now: Instant, delay: Option<Duration>) {
        self.timing.tidy_after(now, delay);
        if delay.is_none() {
            self.schedule.record_end_of_tidying();
        }
    }

    /// Makes the piece of a write, and returns it with the length of its plaintext.
    fn seal(&mut self, now: Instant, timestamp: RoomTime, write: &Write<D>) -> (Piece, usize) {
        let plaintext = piece::encode(timestamp, &write.delta);
        if write.is_purge {
            self.schedule.record_purge(now, plaintext.len());
        }
        (self.cipher.seal(&plaintext), plaintext.len())
    }

    fn changes_in_flight(&self) -> Option<&D> {
        self.in_flight.as_ref()?.write.as_ref()?.changes.as_ref()
    }
}

/// Recording responses.
impl<D: State> StoreClient<D> {
    /// Handles the response to the request in flight. Returns the new data for the caller to merge, and any errors.
    /// `response` is `None` if the store has failed or can't be reached.
    pub(super) fn receive<V>(&mut self, now: Instant, response: Option<Response>) -> StoreUpdate<D>
    where
        V: Value<Delta = D>,
    {
        let mut update = StoreUpdate::default();
        let Some(InFlight { started_at, write }) = self.in_flight.take() else { return update };
        self.is_flushed = false;
        let response = response.map(|response| self.screen(response, write.is_some()));
        let refusal = response.as_ref().and_then(|response| response.refusal);
        update.has_succeeded = response.is_some() && refusal.is_none();

        let mut written = None;
        match write {
            Some(write) if update.has_succeeded => {
                update.has_stored_changes = write.planned.has_changes;
                written = Some(self.confirm::<V>(now, write));
            }
            Some(write) => update.errors.extend(self.take_back(now, &write, refusal)),
            None => update.errors.extend(refusal.map(Error::NotKept)),
        }

        // With any other refusal, the response says nothing about the room.
        if let Some(response) = response
            && refusal.is_none_or(is_lack_of_space)
        {
            self.update_index::<V>(now, response, written, &mut update);
            self.unsent.keep_missing::<V>(self.index.stored(), started_at, now);
        }
        if self.unsent.own().is_none() {
            self.schedule.record_changes_stored();
        }

        if update.has_succeeded {
            self.best_outcome = Outcome::Read;
            self.schedule.record_success(written.is_some(), self.unsent.own().is_some());
        } else {
            self.best_outcome = self.best_outcome.max(Outcome::Failed);
            self.schedule.record_failure(now);
        }
        update
    }

    /// Marks all pieces as unreadable, after their content could not be merged into the state. This page lacks that
    /// content, so it must never replace the pieces.
    pub(super) fn mark_unreadable(&mut self) {
        self.index.mark_all_unreadable();
    }

    /// Turns a response that claims more pieces than the store can have into a failure. A faulty server could otherwise
    /// grow the index for ever.
    fn screen(&self, response: Response, is_write: bool) -> Response {
        let is_possible = response.gone.len() <= self.max_pieces && {
            let staying = self.index.ids().iter().filter(|id| !response.gone.contains(id)).count();
            let added = usize::from(is_write && response.refusal.is_none());
            staying + added + response.pieces.len() <= self.max_pieces
        };
        if is_possible {
            return response;
        }
        log::warn!("the server has listed more pieces than a room can have");
        Response { refusal: Some(Refusal::Failed), ..Response::default() }
    }

    /// Records a write that the store has confirmed. Returns the piece's id.
    fn confirm<V: Value<Delta = D>>(&mut self, now: Instant, write: SentWrite<D>) -> PieceId {
        let SentWrite { planned, id, bytes, .. } = write;
        let mut piece = Merged::new::<V>(id, planned.delta, bytes, true);
        piece.awaits_split = self.schedule.space == Space::Enough && V::is_oversized(&piece.delta);
        self.index.replace(&planned.replaces, piece);

        if planned.has_changes {
            self.schedule.record_changes_stored();
        }
        self.tidy_after(now, planned.tidy_after);
        id
    }

    /// Records a write that has failed or is refused. Returns the error for the application, if there is one.
    fn take_back(
        &mut self,
        now: Instant,
        write: &SentWrite<D>,
        refusal: Option<Refusal>,
    ) -> Option<Error> {
        let lacks_space = refusal.is_some_and(is_lack_of_space);
        let has_changes = write.changes.is_some();
        self.timing.after_failure(now, has_changes, lacks_space.then_some(self.schedule.space));
        if lacks_space {
            self.index.cancel_splits();
            self.schedule.record_lack_of_space(has_changes);
        }

        if let Some(changes) = &write.changes {
            self.unsent.add_own(changes);
        } else if lacks_space {
            // A lack of space for tidying holds back no change.
            return None;
        }
        refusal.map(Error::NotKept)
    }

    /// Records the pieces that are new or gone. `written` is the piece that the request has added.
    fn update_index<V: Value<Delta = D>>(
        &mut self,
        now: Instant,
        Response { pieces, gone, .. }: Response,
        written: Option<PieceId>,
        update: &mut StoreUpdate<D>,
    ) {
        let mut new = Vec::new();
        for piece in pieces {
            new.extend(self.open::<V>(piece, update));
        }

        let written = written.map(|id| (id, update.has_stored_changes));
        self.timing.after_response::<V>(now, &self.index, &new, &gone, written);
        if let Some(lost) = self.index.update::<V>(new, update.delta.as_ref(), &gone) {
            update.has_lost_data = true;
            self.unsent.add_own(&lost);
        }
    }

    /// Decrypts and decodes a new piece, and adds its delta or its error to `update`.
    fn open<V: Value<Delta = D>>(
        &mut self,
        piece: Piece,
        update: &mut StoreUpdate<D>,
    ) -> Option<Merged<D>> {
        let id = piece.id;
        let Some(plaintext) = self.cipher.open(piece) else {
            update.errors.push(Error::Forged);
            self.index.add_flawed(id, Flaw::Forged);
            return None;
        };
        let Some((timestamp, delta)) = piece::decode::<D>(&plaintext) else {
            update.errors.push(Error::Unreadable);
            self.index.add_flawed(id, Flaw::Unreadable);
            return None;
        };

        update.timestamp = update.timestamp.max(timestamp);
        update.bytes += plaintext.len();
        join(&mut update.delta, &delta);
        // This page's own piece arrives like this if its write was not confirmed.
        let is_own = self.best_outcome != Outcome::Read || self.cipher.has_made(id);
        Some(Merged::new::<V>(id, delta, plaintext.len(), is_own))
    }
}

const fn is_lack_of_space(refusal: Refusal) -> bool {
    matches!(refusal, Refusal::RoomFull | Refusal::StoreFull | Refusal::TooManyRooms)
}
