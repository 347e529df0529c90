//! Changing and reading the shared state.

use core::cell::Ref;
use core::time::Duration;
use std::rc::Rc;

use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::name::{Name, NameError};
use seesaw_room::crdt::Shared;
use seesaw_room::shared::{Direction, Edit, Error, IntoDelta, Shareable, State, UndoStep};
use yew::prelude::*;

use super::key::RoomKey;
use super::listeners::{Listeners, use_listener};
use super::use_provided;

/// What a [`RoomHandle`] needs from a page. The trait erases the type of the page's ephemeral messages.
pub(super) trait Access<T> {
    fn state(&self) -> Ref<'_, T>;
    /// The listeners that are notified when the state has changed, at most once a frame.
    fn state_listeners(&self) -> &Listeners<()>;
    fn edit(&self, step: UndoStep, edit: Edit<'_, T>) -> Result<(), Error>;
    fn revert(&self, direction: Direction) -> Result<bool, Error>;
    fn can_revert(&self, direction: Direction) -> bool;
    fn clear_history(&self);
    fn backup(&self) -> Vec<u8>;
    fn restore(&self, backup: &[u8]) -> Result<(), Error>;
    fn report(&self, error: Error);
    fn person(&self) -> PlayerId;
    fn me(&self) -> Replica;
    fn now(&self) -> Duration;
    fn stamp(&self) -> Duration;
    fn key(&self) -> RoomKey;
    fn name_of(&self, member: PlayerId) -> Option<AttrValue>;
    fn set_name(&self, name: Name);
    fn leave(&self);
}

/// A handle to a room with a state of the type `T`. It is cheap to clone.
pub struct RoomHandle<T>(pub(super) Rc<dyn Access<T>>);

/// A state with `#[derive(Shared)]`.
impl<T: Shared + 'static> RoomHandle<T> {
    /// Edits the state in place, and returns the result of `edit`. This page shows the edit in its next frame, also
    /// while there is no connection. The other pages get only what has changed.
    ///
    /// # Errors
    ///
    /// The state would be too large, a row is [gone](Error::Gone), or this page is no longer in the room. Nothing has
    /// changed then.
    ///
    /// # Panics
    ///
    /// If `edit` starts another edit of the same room.
    pub fn edit<R>(&self, edit: impl FnOnce(&mut T) -> R) -> Result<R, Error> {
        self.try_write(UndoStep::New, |state| Ok(edit(state)))
    }

    /// As [`edit`](Self::edit), but joins the [undo](Self::undo) step of the edit before it. Begin a drag or a typed
    /// sentence with `edit`, even one that changes nothing, and continue it with `amend`. After an undo, a redo or a
    /// restore, this begins a new step.
    ///
    /// # Errors
    ///
    /// As for [`edit`](Self::edit), which also says when this panics.
    pub fn amend<R>(&self, edit: impl FnOnce(&mut T) -> R) -> Result<R, Error> {
        self.try_write(UndoStep::Last, |state| Ok(edit(state)))
    }

    /// As [`edit`](Self::edit), for a change that the page makes on its own, such as a clean-up or a timer's tick.
    ///
    /// This edit is no step, so no [undo](Self::undo) takes it back. It does not end the step that
    /// [`amend`](Self::amend) continues, and what could be redone still can.
    ///
    /// What it writes into a new row goes with the undo of that row, and returns with the redo. But if it has replaced a
    /// friend's write, the row stays.
    ///
    /// # Errors
    ///
    /// As for [`edit`](Self::edit), which also says when this panics.
    pub fn edit_without_undo<R>(&self, edit: impl FnOnce(&mut T) -> R) -> Result<R, Error> {
        self.try_write(UndoStep::None, |state| Ok(edit(state)))
    }

    /// As [`edit`](Self::edit), for an edit that can fail. If it does, nothing has changed.
    ///
    /// # Errors
    ///
    /// The error of `edit`, or one of those of [`edit`](Self::edit).
    pub fn try_edit<R, E: From<Error>>(
        &self,
        edit: impl FnOnce(&mut T) -> Result<R, E>,
    ) -> Result<R, E> {
        self.try_write(UndoStep::New, edit)
    }

    /// A callback that makes an [edit](Self::edit) at each event. An error goes to the provider's
    /// [`on_error`](super::RoomProps::on_error).
    pub fn edit_callback<Event, R>(
        &self,
        edit: impl Fn(&mut T, Event) -> R + 'static,
    ) -> Callback<Event> {
        let room = self.clone();
        Callback::from(move |event| {
            if let Err(error) = room.edit(|state| drop(edit(state, event))) {
                room.0.report(error);
            }
        })
    }

    /// Takes back the last edit of this page, for everybody. Returns whether there was one. A reload forgets the edits.
    /// [`Document::undo`](seesaw_room::crdt::document::Document::undo) says what happens to the changes that others
    /// have made since.
    ///
    /// # Errors
    ///
    /// The state would be too large, or this page is no longer in the room. Nothing has changed then.
    ///
    /// # Panics
    ///
    /// Inside an edit of the same room.
    pub fn undo(&self) -> Result<bool, Error> {
        self.0.revert(Direction::Undo)
    }

    /// Takes back the last [undo](Self::undo), unless this page has edited since. Returns whether there was one.
    ///
    /// # Errors
    ///
    /// As for [`undo`](Self::undo), which also says when this panics.
    pub fn redo(&self) -> Result<bool, Error> {
        self.0.revert(Direction::Redo)
    }

    /// Whether this page remembers an edit to [undo](Self::undo). Call it in [`use_selector`] to follow its changes.
    #[must_use]
    pub fn can_undo(&self) -> bool {
        self.0.can_revert(Direction::Undo)
    }

    /// As [`can_undo`](Self::can_undo), for a [redo](Self::redo).
    #[must_use]
    pub fn can_redo(&self) -> bool {
        self.0.can_revert(Direction::Redo)
    }

    /// Forgets all that this page could [undo](Self::undo) or [redo](Self::redo). Call it after a
    /// [restore](Self::restore) or an import that fills a new room, so that no undo empties the room again.
    ///
    /// # Panics
    ///
    /// Inside an edit of the same room.
    pub fn clear_history(&self) {
        self.0.clear_history();
    }

    /// The whole state as bytes, for [`restore`](Self::restore). Unlike an export through serde, a backup has the ids
    /// of the rows, and the data that this version of the page can't read. It is not encrypted. It names its room
    /// by a hash, which gives no access.
    ///
    /// # Panics
    ///
    /// Inside an edit of the same room.
    #[must_use]
    pub fn backup(&self) -> Vec<u8> {
        self.0.backup()
    }

    /// Replaces the state, for everybody, with a [backup](Self::backup) of this or another room. Like any edit, a
    /// restore removes only what this page has seen. It is one step to undo, even if it changes nothing, unless
    /// you [clear the history](Self::clear_history) afterwards.
    ///
    /// A backup of this room is merged first, as if a friend had sent it. So an undo keeps the backup's changes that
    /// this page had not received, and later changes that this page has not received win over the backup. To roll a
    /// room back, wait until the page has [loaded](super::use_loaded), and restore while connected.
    ///
    /// # Errors
    ///
    /// The backup is [invalid](Error::InvalidBackup) or too large, or this page is no longer in the room. Nothing has
    /// changed then.
    ///
    /// # Panics
    ///
    /// Inside an edit of the same room.
    pub fn restore(&self, backup: &[u8]) -> Result<(), Error> {
        self.0.restore(backup)
    }
}

impl<T> RoomHandle<T> {
    /// Returns what `read` computes from the state, also after this page has left the room. This is for callbacks. To
    /// show a part of the state, use [`use_selector`].
    ///
    /// # Panics
    ///
    /// Inside an edit of the same room, or if `read` changes that room's state.
    pub fn read<R>(&self, read: impl FnOnce(&T) -> R) -> R {
        read(&self.0.state())
    }

    /// The id of this person in the room, as the key of a vote or a seat. It is the same in all tabs of this browser,
    /// and at later visits. In a kept room, it is the id of the member that the browser keeps.
    #[must_use]
    pub fn person(&self) -> PlayerId {
        self.0.person()
    }

    /// The id under which this page writes, and no other. Its `player` is the [member](super::Member::id), which is one
    /// tab. For data that belongs to somebody, use [`person`](Self::person).
    #[must_use]
    pub fn me(&self) -> Replica {
        self.0.me()
    }

    /// The time since 1970 by the server's clock, for a deadline. Connected pages agree on it within 100 ms,
    /// unless the delays of their path's two directions differ by more than about 150 ms.
    ///
    /// A page measures that time whenever it reaches the server, and remembers how far its device is off. Until its first
    /// measurement, it takes its host's time, or alone its device's. Readings go back only when a wrong clock is corrected.
    /// So wait until the page has [loaded](super::use_loaded) before you change the state because a deadline has passed.
    #[must_use]
    pub fn now(&self) -> Duration {
        self.0.now()
    }

    /// A stamp for a write to your own CRDT, such as an `LwwRegister`. It is above every stamp in the changes that this
    /// page has made or merged, so the write wins over them. It is [the time](Self::now), unless a device with a wrong
    /// clock has stamped a write.
    #[must_use]
    pub fn stamp(&self) -> Duration {
        self.0.stamp()
    }

    /// The room's key. Whoever has it can join.
    #[must_use]
    pub fn key(&self) -> RoomKey {
        self.0.key()
    }

    /// The name of a member or a person, even of one who has left recently. To follow changes of a name, also call
    /// [`use_members`](super::use_members) in the component.
    #[must_use]
    pub fn name_of(&self, member: PlayerId) -> Option<AttrValue> {
        self.0.name_of(member)
    }

    /// Changes this member's name. Only its first 20 characters are kept.
    ///
    /// # Errors
    ///
    /// Nothing in the name is visible.
    pub fn set_name(&self, name: &str) -> Result<(), NameError> {
        let name = Name::clean(name)?;
        self.0.set_name(name);
        Ok(())
    }

    /// Hands an error to the provider's [`on_error`](super::RoomProps::on_error), as callbacks do with theirs.
    pub fn report(&self, error: Error) {
        self.0.report(error);
    }

    /// Leaves the room. Closing the page or removing the provider does that too.
    pub fn leave(&self) {
        self.0.leave();
    }

    /// Runs `write` as an edit, and returns its result. An error of `write` takes precedence over one of the room.
    fn try_write<R, E: From<Error>>(
        &self,
        step: UndoStep,
        write: impl FnOnce(&mut T) -> Result<R, E>,
    ) -> Result<R, E> {
        // `Access::edit` takes an `FnMut` with a fixed result type, so `write` and its result pass through options.
        let mut write = Some(write);
        let mut write_result = None;
        let room_result = self.0.edit(step, &mut |state| {
            write_result = write.take().map(|write| write(state));
            // Any error rolls the edit back. `Ended` is only a placeholder: the caller gets the error in
            // `write_result`.
            if matches!(write_result, Some(Ok(_))) { Ok(()) } else { Err(Error::Ended) }
        });

        match (write_result, room_result) {
            (Some(Err(error)), _) => Err(error),
            (Some(Ok(result)), Ok(())) => Ok(result),
            // The room has rejected the edit, before or after `write` ran.
            (_, room_result) => Err(room_result.err().unwrap_or(Error::Ended).into()),
        }
    }
}

/// A state that is a plain [`Lattice`](seesaw_room::crdt::Lattice).
impl<T: State + 'static> RoomHandle<T> {
    /// Changes the state. This page shows the change in its next frame, also while there is no connection.
    ///
    /// `change` gets a copy of the state and [this page's replica](Self::me). It returns a *delta*: a small state that
    /// has only the change, such as the result of `increment_delta`. The delta is merged into the state, and sent to the
    /// other pages. The copy is dropped.
    ///
    /// # Errors
    ///
    /// The CRDT has refused the change, the state would be too large, or this page is no longer in the room.
    pub fn change<D: IntoDelta<T>>(
        &self,
        change: impl FnOnce(&mut T, Replica) -> D,
    ) -> Result<(), Error> {
        let mut copy = self.0.state().clone();
        let delta = change(&mut copy, self.me()).into_delta()?;
        // An edit of a plain lattice starts from an empty state, and what it leaves there is merged as the delta.
        self.try_write(UndoStep::New, |empty| {
            *empty = delta;
            Ok(())
        })
    }

    /// A callback that makes a [change](Self::change) at each event. An error goes to the provider's
    /// [`on_error`](super::RoomProps::on_error).
    pub fn callback<Event, D: IntoDelta<T>>(
        &self,
        change: impl Fn(&mut T, Replica) -> D + 'static,
    ) -> Callback<Event> {
        self.callback_with(move |state, me, _| change(state, me))
    }

    /// As [`callback`](Self::callback), for a change that depends on the event.
    pub fn callback_with<Event, D: IntoDelta<T>>(
        &self,
        change: impl Fn(&mut T, Replica, Event) -> D + 'static,
    ) -> Callback<Event> {
        let room = self.clone();
        Callback::from(move |event| {
            if let Err(error) = room.change(|state, me| change(state, me, event)) {
                room.0.report(error);
            }
        })
    }
}

impl<T> Clone for RoomHandle<T> {
    fn clone(&self) -> Self {
        Self(Rc::clone(&self.0))
    }
}

impl<T> PartialEq for RoomHandle<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// The room of the nearest [`Room<T>`](super::Room). This hook never makes its component render again.
///
/// # Panics
///
/// If there is no such provider above the component.
#[hook]
pub fn use_room<T: Shareable + 'static>() -> RoomHandle<T> {
    use_provided::<RoomHandle<T>, T>()
}

/// The value that `select` computes from the shared state. The component renders again only when that value changes,
/// and at most once a frame.
///
/// # Panics
///
/// If there is no [`Room<T>`](super::Room) above the component.
#[hook]
pub fn use_selector<T, V, F>(select: F) -> V
where
    T: Shareable + 'static,
    V: Clone + PartialEq + 'static,
    F: Fn(&T) -> V + 'static,
{
    let RoomHandle(room) = use_room::<T>();
    let component = use_force_update();
    let value = select(&room.state());

    let watched = Rc::clone(&room);
    let rendered_value = value.clone();
    let render_if_changed = move |(): &()| {
        if select(&watched.state()) != rendered_value {
            component.force_update();
        }
    };
    use_listener(room.state_listeners(), Rc::new(render_if_changed));
    value
}
