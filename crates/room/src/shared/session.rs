//! What the user of a page, and its shell, can do with a shared state.

use alloc::vec::Vec;
use core::mem::take;
use core::time::Duration;

use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::kept::Response;
use seesaw_protocol::name::Name;
use seesaw_protocol::time::Instant;

use super::error::Error;
use super::frame::{self, Ephemeral};
use super::keeping::{Kept, Store, StoreRequest, StoreUpdate};
use super::measurement::Basis;
use super::time::ServerTime;
use super::value::{Author, Direction, Edit, State, UndoStep, Value};
use super::{EncodedPresence, EphemeralMessage, Origin, Shared, Source, limits};
use crate::session::Session;

/// What a change may return: a delta, or the result of a method such as `increment_delta`.
pub trait IntoDelta<T> {
    /// The delta.
    ///
    /// # Errors
    ///
    /// The CRDT has refused the change.
    fn into_delta(self) -> Result<T, delta_crdt::Error>;
}

impl<T> IntoDelta<T> for T {
    fn into_delta(self) -> Result<T, delta_crdt::Error> {
        Ok(self)
    }
}

impl<T> IntoDelta<T> for Result<T, delta_crdt::Error> {
    fn into_delta(self) -> Self {
        self
    }
}

/// The state while it is [lent out](Session::lend) for an edit.
#[derive(Debug)]
#[must_use]
pub struct Draft<V> {
    value: V,
    author: Author,
}

impl<V: Value> Draft<V> {
    /// Makes the edit. Returns its delta if anything has changed.
    ///
    /// # Errors
    ///
    /// The edit has failed or is refused.
    pub fn edit(
        &mut self,
        step: UndoStep,
        edit: Edit<'_, V::State>,
    ) -> Result<Option<V::Delta>, Error> {
        self.value.edit(self.author, step, edit)
    }
}

/// A plain lattice.
impl<T: State, M: EphemeralMessage> Session<Shared<T, M>> {
    /// The shared state, as this page knows it.
    #[must_use]
    pub const fn state(&self) -> &T {
        self.application().value.lattice()
    }

    /// Changes the state, also while there is no connection.
    ///
    /// `change` gets a copy of the state and this page's replica, under which no other page writes. It returns a delta.
    /// The copy is then dropped, so a change that is not in the delta has no effect.
    ///
    /// # Errors
    ///
    /// The error of `change`, or that of [`merge`](Self::merge).
    pub fn change<D: IntoDelta<T>>(
        &mut self,
        now: Instant,
        change: impl FnOnce(&mut T, Replica) -> D,
    ) -> Result<(), Error> {
        let delta = change(&mut self.state().clone(), self.room().view().identity.me);
        self.merge(now, &delta.into_delta()?)
    }

    /// Merges a delta into the state, and sends it to the other pages.
    ///
    /// # Errors
    ///
    /// The state would be too large, the delta can't be encoded, or the session is over.
    pub fn merge(&mut self, now: Instant, delta: &T) -> Result<(), Error> {
        // For a plain lattice, an edit fills in an empty delta.
        self.edit(now, &mut |empty| {
            empty.clone_from(delta);
            Ok(())
        })
    }
}

/// Either kind of state.
impl<T: State, M: EphemeralMessage, V: Value<Delta = T>> Session<Shared<T, M, V>> {
    /// A number that rises whenever the state or its undo history changes.
    #[must_use]
    pub const fn version(&self) -> u64 {
        self.application().version
    }

    /// The time since 1970, for a deadline. It is the server's if the shell has measured that, and otherwise the host's.
    /// Readings go back only when a wrong clock is corrected.
    #[must_use]
    pub fn now(&self, now: Instant) -> Duration {
        Duration::from_micros(self.application().time.read(now).as_micros())
    }

    /// A stamp for a write to a last-writer-wins register. It is above every stamp in the changes that this page has made
    /// or merged, and so may be far ahead of [the time](Self::now).
    #[must_use]
    pub fn stamp(&self, now: Instant) -> Duration {
        let Shared { time, stamps, .. } = self.application();
        Duration::from_micros(stamps.next(time.at(now)).as_micros())
    }

    /// Sends a message to all other pages that are connected now. It may be lost, or overtake another.
    ///
    /// # Errors
    ///
    /// The message is too large or can't be encoded, or the session is over.
    pub fn send(&mut self, now: Instant, message: &M) -> Result<(), Error> {
        let bytes = &frame::encode_message(message)?;
        let message = Ephemeral { sender: self.room().view().identity.me.player, bytes };
        self.act(now, |shared, room| shared.queue_ephemeral(room, &message, None))
            .ok_or(Error::Ended)
    }

    /// Takes the oldest ephemeral message that has arrived, with its sender.
    pub fn poll_message(&mut self) -> Option<(PlayerId, M)> {
        self.shared_mut().inbox.pop_front()
    }

    /// Takes the oldest error that no call could return, such as [`Error::Unreadable`].
    pub fn poll_error(&mut self) -> Option<Error> {
        self.shared_mut().errors.poll()
    }

    const fn shared_mut(&mut self) -> &mut Shared<T, M, V> {
        let (shared, _room) = self.parts_mut();
        shared
    }
}

/// Edits and their authors, for `seesaw-yew`.
#[doc(hidden)]
impl<T: State, M: EphemeralMessage, V: Value<Delta = T>> Session<Shared<T, M, V>> {
    /// The state as the application sees it.
    #[must_use]
    pub fn value(&self) -> &V::State {
        self.application().value.state()
    }

    /// Makes a change as [`Value::edit`] does, and sends it to the other pages.
    ///
    /// # Errors
    ///
    /// The edit has failed or is refused, or the session is over.
    pub fn edit(&mut self, now: Instant, edit: Edit<'_, V::State>) -> Result<(), Error> {
        let mut draft = self.lend();
        let delta = draft.edit(UndoStep::New, edit);
        self.take_back(now, draft, delta)
    }

    /// Undoes or redoes an edit of this page. Returns whether there was one.
    ///
    /// # Errors
    ///
    /// The state would be too large, or the session is over.
    pub fn revert(&mut self, now: Instant, direction: Direction) -> Result<bool, Error> {
        let reverted = self.act(now, |shared, _| {
            let delta = shared.value.revert(shared.author, direction)?;
            let Some(delta) = delta else { return Ok(false) };
            shared.propagate(now, &delta, Source::Tab);
            Ok(true)
        });
        reverted.unwrap_or(Err(Error::Ended))
    }

    /// The state as bytes for [`restore`](Self::restore).
    #[must_use]
    pub fn backup(&self) -> Vec<u8> {
        self.application().value.backup()
    }

    /// Replaces the state with a backup, and sends that change to the other pages.
    ///
    /// # Errors
    ///
    /// The backup is invalid or too large, or the session is over.
    pub fn restore(&mut self, now: Instant, backup: &[u8]) -> Result<(), Error> {
        let mut draft = self.lend();
        let delta = draft.value.restore(draft.author, backup);
        self.take_back(now, draft, delta)
    }

    /// Whether there is an edit to undo or redo.
    #[must_use]
    pub fn can_revert(&self, direction: Direction) -> bool {
        self.application().value.can_revert(direction)
    }

    /// Clears the history of edits to undo or redo.
    pub fn clear_history(&mut self) {
        if self.can_revert(Direction::Undo) || self.can_revert(Direction::Redo) {
            // The page's components ask again whether there is a step only if the version rises.
            self.shared_mut().version += 1;
        }
        self.shared_mut().value.clear_history();
    }

    /// Sets the value of one type that this member shows to the others.
    ///
    /// # Errors
    ///
    /// The member's values would be too large together, or the session is over.
    pub fn set_presence(&mut self, now: Instant, value: EncodedPresence) -> Result<(), Error> {
        self.act(now, |shared, _| shared.presence.set_own(value)).ok_or(Error::Ended)?
    }

    /// The values that a connected member shows.
    #[must_use]
    pub fn presence_of(&self, member: PlayerId) -> Option<EncodedPresence> {
        self.application().presence.of(member)
    }

    /// A number that rises whenever a result of [`presence_of`](Self::presence_of) changes.
    #[must_use]
    pub const fn presence_version(&self) -> u64 {
        self.application().presence.version()
    }

    /// The person to whom a member belongs. All tabs of one browser have the same person.
    #[must_use]
    pub fn person_of(&self, member: PlayerId) -> PlayerId {
        self.application().people.person_of(member)
    }

    /// The name of a member or a person. A person goes by the name of a connected tab, or else of the tab that left
    /// last. In a kept room, a person's first tab has the person's id, and so also goes by that name after it has left.
    #[must_use]
    pub fn name_of(&self, id: PlayerId) -> Option<&Name> {
        let view = self.room().view();
        let directory = &self.application().directory;
        let pairs = self.people().iter().filter(|&&(_, person)| person == id);
        let tabs = [id].into_iter().chain(pairs.map(|&(tab, _)| tab));
        let named = tabs.filter(|&tab| directory.profile(tab).is_some());

        let is_connected =
            |&tab: &PlayerId| tab == view.identity.me.player || view.presence().contains(tab);
        let connected = named.clone().find(is_connected);
        let tab = connected.or_else(|| named.max_by_key(|&tab| directory.recency(tab)))?;
        Some(&directory.profile(tab)?.name)
    }

    /// Pairs of a member and its person, the newest last. They include members who have left.
    #[must_use]
    pub fn people(&self) -> &[(PlayerId, PlayerId)] {
        self.application().people.pairs()
    }

    /// Sets the wall clock, in milliseconds since 1970. Unlike `now`, that clock keeps running while the device sleeps.
    /// Returns whether it has jumped, in which case the shell should measure the server's time again.
    pub fn set_wall_clock(&mut self, now: Instant, wall_ms: u64) -> bool {
        let shared = self.shared_mut();
        let (measured_at, measured_ms) = shared.wall_clock;
        shared.wall_clock = (now, wall_ms);

        let wall_time = Duration::from_millis(wall_ms);
        let expected = Duration::from_millis(measured_ms) + now.saturating_since(measured_at);
        let gap = wall_time.saturating_sub(expected);
        if gap > limits::MIN_SLEEP {
            shared.time.skip(now, gap);
        }
        wall_time.abs_diff(expected) > limits::MIN_SLEEP
    }

    /// Handles a server's answer to a request for its time. Call [`set_wall_clock`](Self::set_wall_clock) first.
    pub fn handle_server_time(&mut self, now: Instant, answer: ServerTime) {
        self.act(now, |shared, _| shared.time.measure(now, answer));
    }

    /// Records that the shell's request for the time has ended, with or without an answer.
    pub const fn handle_end_of_time_request(&mut self) {
        self.shared_mut().loading.record_end_of_time_request();
    }

    /// How far the measured time is ahead of the wall clock, for [`Setup::time_offset_ms`](super::Setup::time_offset_ms).
    #[must_use]
    pub fn time_offset_ms(&self) -> Option<i64> {
        let Shared { time, wall_clock: (now, wall_ms), .. } = self.application();
        if time.basis() != Basis::Measured {
            return None;
        }
        (time.at(*now).as_micros() / 1_000).checked_signed_diff(*wall_ms)
    }

    /// Lends the state out, so that the application's code can read the session during an edit. Nothing may change
    /// the session before [`take_back`](Self::take_back).
    ///
    /// Once the session is over, this lends a copy. An edit that only reads then still succeeds.
    pub fn lend(&mut self) -> Draft<V> {
        let (shared, room) = self.parts_mut();
        let value =
            if room.ending().is_some() { shared.value.copy() } else { take(&mut shared.value) };
        Draft { value, author: shared.author }
    }

    /// Puts back the state that [`lend`](Self::lend) moved out. `delta` is the result of [`Draft::edit`], and is sent
    /// to the other pages and the stores.
    ///
    /// # Errors
    ///
    /// The error of the edit, or [`Error::Ended`] if it has changed the state of a session that is over.
    pub fn take_back(
        &mut self,
        now: Instant,
        draft: Draft<V>,
        delta: Result<Option<T>, Error>,
    ) -> Result<(), Error> {
        if self.room().ending().is_some() {
            // The draft is a copy.
            return if matches!(delta, Ok(None)) { Ok(()) } else { Err(Error::Ended) };
        }

        // The state must come back even if the edit has failed.
        self.shared_mut().value = draft.value;
        let is_outdated = self.application().errors.is_active(Error::Outdated);
        if matches!(delta, Err(Error::Outdated)) && !is_outdated {
            // The page is guarded only because it states no version, so a reload would not help.
            return Err(Error::Unversioned);
        }
        if let Some(delta) = delta? {
            self.act(now, |shared, _| shared.propagate(now, &delta, Source::Tab));
        }
        Ok(())
    }
}

/// The stores of a kept room, for `seesaw-yew`.
#[doc(hidden)]
impl<T: State, M: EphemeralMessage, V: Value<Delta = T>> Session<Shared<T, M, V>> {
    /// Which store has all that this page shows.
    #[must_use]
    pub fn kept(&self) -> Kept {
        let Shared { origin, version, keeping, .. } = self.application();
        // A store that has never heard of the room lacks nothing of an empty state, but has saved nothing either.
        if *origin == Origin::Searching && *version == 0 {
            return Kept::Nowhere;
        }
        keeping.kept()
    }

    /// Whether the page is still waiting for its first read of the device's store.
    #[must_use]
    pub fn is_loading(&self) -> bool {
        self.application().keeping.awaits_first_response(Store::Device)
            && self.room().ending().is_none()
    }

    /// Whether the page has the room's state and the time, as far as anybody can supply them. Once true, it stays so.
    #[must_use]
    pub fn has_loaded(&self) -> bool {
        let Shared { loading, keeping, .. } = self.application();
        loading.has_ended(keeping)
    }

    /// Records that the device's store has failed for a lasting reason, so that the page can load without it. The failed
    /// request still needs its [`handle_response`](Self::handle_response).
    pub const fn handle_device_refusal(&mut self) {
        self.shared_mut().loading.record_device_refusal();
    }

    /// The next request for a store. The shell calls this whenever it has polled the outputs.
    pub fn poll_request(&mut self) -> Option<StoreRequest> {
        self.shared_mut().keeping.poll()
    }

    /// Handles the response to an awaited request. `response` is `None` if the store has failed or can't be reached.
    pub fn handle_response(&mut self, now: Instant, store: Store, response: Option<Response>) {
        self.act(now, |shared, _| {
            let was_on_device = shared.keeping.is_on_device();
            let StoreUpdate { delta, bytes, timestamp, .. } =
                shared.keeping.receive::<V>(now, store, response, &mut shared.errors);
            if was_on_device && !shared.keeping.is_on_device() {
                // The device's store has just failed or lost data. The last saved session omitted the state because
                // that store had it, so save the session again with the state included.
                shared.is_unsaved = true;
            }

            let from = Source::Store(store);
            shared.stamps.observe(timestamp);
            let Some(delta) = delta else { return };
            if let Err(error) = shared.merge_incoming(now, &delta, bytes, from) {
                shared.keeping.mark_unreadable(store);
                shared.errors.report(error);
            }
        });
    }

    /// Takes an error of [`poll_error`](Self::poll_error) whose cause has gone.
    pub fn poll_recovery(&mut self) -> Option<Error> {
        self.shared_mut().errors.poll_resolved()
    }

    /// Sends all unconfirmed changes to the stores at once. Call this when the page is hidden, because the browser may
    /// then discard the page without warning.
    pub fn store_at_once(&mut self, now: Instant) {
        self.act(now, |shared, _| {
            shared.keeping.flush_unconfirmed(now, shared.stamps.highest(), &shared.value);
        });
    }

    /// Schedules a request to a store soon, because the store may have changed or become reachable again.
    pub fn look_at(&mut self, now: Instant, store: Store) {
        self.act(now, |shared, _| shared.keeping.refresh(now, store));
    }
}
