//! What the user of a page can do with a shared state.

use alloc::vec::Vec;

use protocol::application::ApplicationId;
use protocol::id::{PlayerId, Replica};
use protocol::time::Instant;

use super::frame::{self, Passing};
use super::value::TooLarge;
use super::{PassingMessage, Shared, State, limits};
use crate::config::Config;
use crate::session::Session;

/// Why a change or a passing message was refused. Nothing has changed then, and the room goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The state would grow beyond [`STATE_BYTES`](limits::STATE_BYTES).
    #[error("the shared state would be larger than {} bytes", limits::STATE_BYTES)]
    StateTooLarge,
    /// The message is longer than [`MESSAGE_BYTES`](limits::MESSAGE_BYTES).
    #[error("the message is longer than {} bytes", limits::MESSAGE_BYTES)]
    MessageTooLarge,
    /// Other pages could not decode the value. See [`State`] for the attributes of serde that cause this.
    #[error("the value does not survive postcard's encoding")]
    Encoding,
    /// The CRDT has refused the change.
    #[error(transparent)]
    Crdt(#[from] crdt::Error),
    /// The session is over.
    #[error("this page is no longer in the room")]
    Ended,
}

/// What a change may return: a delta, or the result of a method such as `increment_delta`.
pub trait IntoDelta<T> {
    /// The delta.
    ///
    /// # Errors
    ///
    /// The CRDT has refused the change.
    fn into_delta(self) -> Result<T, crdt::Error>;
}

impl<T> IntoDelta<T> for T {
    fn into_delta(self) -> Result<T, crdt::Error> {
        Ok(self)
    }
}

impl<T> IntoDelta<T> for Result<T, crdt::Error> {
    fn into_delta(self) -> Self {
        self
    }
}

impl<T: State, M: PassingMessage> Session<Shared<T, M>> {
    /// As [`new`](Self::new), for a shared state. Pages with another `application` name are refused. Choose a new name
    /// whenever the encoding of `T` or `M` changes.
    #[must_use]
    pub fn shared(config: Config, application: &str, now: Instant) -> Self {
        Self::new(config, ApplicationId::named(application), now, Shared::new)
    }

    /// The shared state, as this page knows it.
    #[must_use]
    pub const fn state(&self) -> &T {
        self.application().value.state()
    }

    /// A number that rises whenever the [state](Self::state) changes.
    #[must_use]
    pub const fn version(&self) -> u64 {
        self.application().value.version()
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
        let bytes = encode(delta)?.len();
        let merged = self.act(now, |shared, room| {
            if shared.value.merge(delta, bytes, limits::STATE_BYTES)? {
                shared.spread(room, delta, None);
            }
            Ok(())
        });
        merged.ok_or(Error::Ended)?.map_err(|TooLarge| Error::StateTooLarge)
    }

    /// Sends a message to all other pages that are connected now. It may be lost, or overtake another.
    ///
    /// # Errors
    ///
    /// The message is too large or can't be encoded, or the session is over.
    pub fn send(&mut self, now: Instant, message: &M) -> Result<(), Error> {
        let bytes = &encode(message)?;
        if bytes.len() > limits::MESSAGE_BYTES {
            return Err(Error::MessageTooLarge);
        }
        let message = Passing { sender: self.room().view().identity.me.player, bytes };
        self.act(now, |shared, room| shared.pass(room, &message, None)).ok_or(Error::Ended)
    }

    /// Takes the oldest passing message that has arrived, with its sender.
    pub fn poll_message(&mut self) -> Option<(PlayerId, M)> {
        self.parts_mut().0.inbox.pop_front()
    }
}

/// Encodes a value, and makes sure that it can be decoded. Otherwise it would cost this page its link.
fn encode<V: PassingMessage>(value: &V) -> Result<Vec<u8>, Error> {
    let bytes = frame::encode(value);
    frame::decode::<V>(&bytes).map_err(|_| Error::Encoding)?;
    Ok(bytes)
}
