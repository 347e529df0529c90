//! Changing and reading the shared state.

use core::cell::Ref;
use core::time::Duration;
use std::rc::Rc;

use protocol::id::{PlayerId, Replica};
use protocol::invitation::Invitation;
use protocol::name::{Name, NameError};
use room::shared::{Error, IntoDelta, State};
use yew::prelude::*;

use super::listeners::{Listeners, use_listener};
use super::use_provided;

/// A page, whatever the type of its passing messages is.
pub(super) trait Access<T> {
    fn state(&self) -> Ref<'_, T>;
    /// They are told at most once a frame that the state has changed.
    fn watchers(&self) -> &Listeners<()>;
    fn merge(&self, delta: &T) -> Result<(), Error>;
    fn report(&self, error: Error);
    fn me(&self) -> Replica;
    fn now(&self) -> Duration;
    fn invitation(&self) -> Invitation;
    fn name_of(&self, member: PlayerId) -> Option<AttrValue>;
    fn set_name(&self, name: Name);
    fn leave(&self);
}

/// This page's way into a room with a state of the type `T`. It is cheap to clone.
pub struct RoomHandle<T>(pub(super) Rc<dyn Access<T>>);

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
        self.0.merge(&change(&mut copy, self.me()).into_delta()?)
    }

    /// A callback that makes a [change](Self::change) at each event. An error goes to the provider's
    /// [`on_error`](super::RoomProviderProps::on_error).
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

    /// The id under which this page writes, and no other. Its `player` is the [member](super::Member::id), which stays
    /// the same over a reload.
    #[must_use]
    pub fn me(&self) -> Replica {
        self.0.me()
    }

    /// The room's clock, which all connected pages take from the host. Only differences between readings have a meaning.
    #[must_use]
    pub fn now(&self) -> Duration {
        self.0.now()
    }

    /// The room's invitation. Whoever has it can join.
    #[must_use]
    pub fn invitation(&self) -> Invitation {
        self.0.invitation()
    }

    /// The name of a member, even of one who has left. To follow changes of a name, also call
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
        Name::clean(name).map(|name| self.0.set_name(name))
    }

    /// Leaves the room. Closing the page or removing the provider does that too.
    pub fn leave(&self) {
        self.0.leave();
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

/// The room of the nearest [`RoomProvider<T>`](super::RoomProvider). This hook never makes its component render again.
///
/// # Panics
///
/// If there is no such provider above the component.
#[hook]
pub fn use_room<T: State + 'static>() -> RoomHandle<T> {
    use_provided::<RoomHandle<T>, T>()
}

/// The value that `select` computes from the shared state. The component renders again only when that value changes,
/// and at most once a frame.
///
/// # Panics
///
/// If there is no [`RoomProvider<T>`](super::RoomProvider) above the component.
#[hook]
pub fn use_selector<T, V, F>(select: F) -> V
where
    T: State + 'static,
    V: Clone + PartialEq + 'static,
    F: Fn(&T) -> V + 'static,
{
    let (RoomHandle(room), component) = (use_room::<T>(), use_force_update());
    let value = select(&room.state());
    let (watched, shown) = (Rc::clone(&room), value.clone());
    let compare = move |(): &()| {
        if select(&watched.state()) != shown {
            component.force_update();
        }
    };
    use_listener(room.watchers(), Rc::new(compare));
    value
}
