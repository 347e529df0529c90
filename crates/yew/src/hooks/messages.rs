//! Ephemeral messages.

use std::rc::Rc;

use seesaw_protocol::id::PlayerId;
use seesaw_room::shared::EphemeralMessage;
use yew::prelude::*;

use super::listeners::{Listeners, use_listener};
use super::use_provided;

/// What [`use_messages`] needs from a page. The trait erases the type of the page's state.
pub(super) trait MessageAccess<M> {
    fn send(&self, message: M);
    fn message_listeners(&self) -> &Listeners<(PlayerId, M)>;
}

/// The context through which components send and receive.
pub(super) struct Mailbox<M>(pub(super) Rc<dyn MessageAccess<M>>);

impl<M> Clone for Mailbox<M> {
    fn clone(&self) -> Self {
        Self(Rc::clone(&self.0))
    }
}

impl<M> PartialEq for Mailbox<M> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Calls `receive` with the sender and the content of each ephemeral message from another page. Returns a callback that
/// sends a message to all other pages.
///
/// An ephemeral message is not stored. It may be lost, or overtake another. That suits data which the next message
/// replaces, such as a pointer's position. An error goes to the provider's
/// [`on_error`](super::RoomProps::on_error).
///
/// # Panics
///
/// If there is no [`Room<_, M>`](super::Room) above the component.
#[hook]
pub fn use_messages<M, F>(receive: F) -> Callback<M>
where
    M: EphemeralMessage + 'static,
    F: Fn(PlayerId, &M) + 'static,
{
    let mailbox = use_provided::<Mailbox<M>, M>();
    use_listener(
        mailbox.0.message_listeners(),
        Rc::new(move |(sender, message)| receive(*sender, message)),
    );
    use_callback(mailbox, |message, mailbox| mailbox.0.send(message))
}
