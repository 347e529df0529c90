//! What can go wrong with a shared state, and the errors that wait for the application.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use seesaw_protocol::kept::Refusal;

use super::limits;

/// Why a change or an ephemeral message was refused, or what else the application must know. A refused change has
/// changed nothing. The room goes on after every error but [`Ended`](Self::Ended).
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// The state would grow beyond [`STATE_BYTES`](limits::STATE_BYTES).
    #[error("the shared state would be larger than {} bytes", limits::STATE_BYTES)]
    StateTooLarge,
    /// The ephemeral message is longer than [`MESSAGE_BYTES`](limits::MESSAGE_BYTES), or the member's presence values are
    /// so together.
    #[error("the message or presence value is longer than {} bytes", limits::MESSAGE_BYTES)]
    MessageTooLarge,
    /// Two types of presence look alike to serde, such as `Vec<u8>` and `BTreeSet<u8>`. The type that was used later has
    /// no values until you wrap it in a struct with a name of its own.
    #[error(
        "two types of presence look alike; wrap one of them in a struct with a name of its own"
    )]
    AmbiguousPresence,
    /// Other pages could not decode the value, or would get another one. In a register that happens to `Some(None)`.
    /// [`State`](super::State) lists the causes in a lattice or an ephemeral message.
    #[error("the value does not survive its encoding")]
    Encoding,
    /// The CRDT has refused the change.
    #[error(transparent)]
    Crdt(delta_crdt::Error),
    /// The session is over.
    #[error("this page is no longer in the room")]
    Ended,
    /// The edit concerns a row that was removed.
    #[error("that row has been removed")]
    Gone,
    /// Another page has a higher version, or has the same version, another type of state, and was loaded later. This
    /// page goes on, but an edit fails with this error if it could lose a field that this page does not know.
    #[error("there is a newer version of this page, so please reload it")]
    Outdated,
    /// The edit could lose a field that this page does not know, and the page states no version. So it can't tell whether
    /// the field was removed from its code, or belongs to newer code. Set the `version` property of `Room`.
    #[error(
        "this edit could lose data from another version of this page; the page's author must set the `version` \
         property of its Room"
    )]
    Unversioned,
    /// Stored data does not fit this page's type. It is left as it is, for a page that can read it, so an edit
    /// that would replace it fails with this error.
    #[error("some stored data is from another version of this page, and is not shown")]
    Unreadable,
    /// The bytes to restore are not a complete backup of this type of state.
    #[error("that is not a backup of this application, or it is damaged")]
    InvalidBackup,
    /// The browser's storage is full or forbidden, was cleared, or does not answer. The page tries again.
    ///
    /// The [`log`] names the cause.
    #[error(
        "this browser's storage is full or forbidden, or was cleared, or another tab blocks it"
    )]
    Storage,
    /// The server does not keep the room's changes. They stay on the device, and the page tries again.
    #[error(transparent)]
    NotKept(Refusal),
    /// The room's key is that of a room that was not kept. It is too short to encrypt data for the server.
    #[error("this invitation is too short for the server to keep its room")]
    ShortKey,
    /// The server has sent a piece of the state that no holder of the invitation has made. It was ignored.
    #[error("the server has sent forged or damaged data, which was ignored")]
    Forged,
}

impl From<delta_crdt::Error> for Error {
    fn from(error: delta_crdt::Error) -> Self {
        match error {
            delta_crdt::Error::TooLarge => Self::StateTooLarge,
            delta_crdt::Error::Encoding => Self::Encoding,
            delta_crdt::Error::Gone => Self::Gone,
            delta_crdt::Error::Outdated => Self::Outdated,
            delta_crdt::Error::Unreadable => Self::Unreadable,
            delta_crdt::Error::InvalidBackup => Self::InvalidBackup,
            other => Self::Crdt(other),
        }
    }
}

/// The errors that arise outside of any call by the application. Each is reported only once while its cause lasts.
#[derive(Debug, Default)]
pub(super) struct ErrorQueue {
    /// The errors that the shell has not taken yet.
    undelivered: VecDeque<Error>,
    /// The errors whose cause still exists.
    active: Vec<Error>,
    /// The errors whose cause has gone, until the shell takes them.
    resolved: Vec<Error>,
}

impl ErrorQueue {
    /// Queues an error for the shell, unless the error is active already.
    pub(super) fn report(&mut self, error: Error) {
        if !self.is_active(error) {
            match error {
                Error::NotKept(_) | Error::ShortKey => {
                    log::warn!("the room is not saved on the server: {error}");
                }
                // It has several causes, each of which is logged where it is known.
                Error::Storage => {}
                _ => log::warn!("the room is not fully synced: {error}"),
            }
            self.active.push(error);
            self.resolved.retain(|other| *other != error);
            self.undelivered.retain(|other| *other != error);
            self.undelivered.push_back(error);
        }
    }

    /// Whether the error was reported, and its cause still exists.
    pub(super) fn is_active(&self, error: Error) -> bool {
        self.active.contains(&error)
    }

    /// Marks the errors that match `is_resolved` as resolved, so that they are reported again if they recur.
    pub(super) fn resolve(&mut self, is_resolved: impl Fn(&Error) -> bool) {
        for error in self.active.extract_if(.., |error| is_resolved(error)) {
            match error {
                Error::Storage => log::info!("the room is saved on this device again"),
                _ => log::info!("recovered from the error: {error}"),
            }
            self.resolved.push(error);
        }
    }

    pub(super) fn poll_resolved(&mut self) -> Option<Error> {
        self.resolved.pop()
    }

    pub(super) fn poll(&mut self) -> Option<Error> {
        self.undelivered.pop_front()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_that_comes_back_before_the_page_has_looked_is_shown_once_and_stays() {
        let mut errors = ErrorQueue::default();
        errors.report(Error::Storage);

        errors.resolve(|_| true);
        errors.report(Error::Storage);

        assert_eq!(errors.poll(), Some(Error::Storage));
        assert_eq!(errors.poll(), None);
        assert_eq!(errors.poll_resolved(), None);
    }
}
