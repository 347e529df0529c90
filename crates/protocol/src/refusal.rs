//! Why a page refuses a message, and which [`Refusal`] the sender gets for it.

use crate::limits::PROTOCOL_VERSION;
use crate::peer::{DecodeError, Refusal};

/// Why a message was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum RefusalReason {
    /// The bytes are not a message.
    #[error(transparent)]
    Undecodable(#[from] DecodeError),
    /// The message came before the hello, on the wrong channel, or without having been asked for.
    #[error("out of place")]
    OutOfPlace,
    /// The hello names another room.
    #[error("another room")]
    OtherRoom,
    /// The hello names another player than the address of the link does.
    #[error("another player's name")]
    Impersonation,
    /// A player's signature is missing, or was not made with that player's key.
    #[error("false signature")]
    FalseSignature,
    /// An entry of the application has a false proof.
    #[error("false proof")]
    FalseProof,
    /// The sender was removed from the room.
    #[error("removed player")]
    Removed,
    /// The room has as many players as it may have.
    #[error("room full")]
    Full,
    /// The host lets nobody new in.
    #[error("nobody is let in")]
    Closed,
    /// The sender is new, and does not know the room's invite code.
    #[error("old link")]
    Uninvited,
    /// A guest wrote what only a host writes (such as a member or a removal), or claimed a term that it
    /// can't have.
    #[error("only a host may write this")]
    HostOnly,
    /// A guest wrote another player's profile.
    #[error("another player's profile")]
    ForeignProfile,
    /// An entry that can no longer be written, or not yet.
    #[error("too late or too early")]
    Untimely,
    /// A number that no honest player has: a term, a seat or an incarnation out of reach, or an entry
    /// that the application knows to be false.
    #[error("impossible")]
    Impossible,
    /// The host's clock was stepped by more than an honest host's can be.
    #[error("clock stepped")]
    ClockJump,
    /// More messages than an honest player sends.
    #[error("too many messages")]
    Flood,
    /// An entry that changed faster than a person can change it.
    #[error("too fast")]
    TooFast,
    /// More incarnations of a player than the application stores.
    #[error("too many incarnations")]
    OverBound,
    /// The hello is that of another application.
    #[error("another application")]
    OtherApplication,
}

impl RefusalReason {
    /// Whether an honest peer sends many such messages while it is behind the others. It writes entries until it
    /// learns that their time is over, and they seem too fast if it has written them in another group.
    #[must_use]
    pub const fn may_be_late(self) -> bool {
        matches!(self, Self::Untimely | Self::TooFast)
    }

    /// The refusal with which the link is closed at once. `None` if the link survives a few such messages.
    #[must_use]
    pub const fn refusal(self) -> Option<Refusal> {
        Some(match self {
            Self::Undecodable(DecodeError::Version { .. }) => {
                Refusal::Version { ours: PROTOCOL_VERSION }
            }
            Self::Undecodable(_) | Self::OutOfPlace => Refusal::Malformed,
            Self::OtherRoom | Self::OtherApplication => Refusal::OtherRoom,
            Self::Removed => Refusal::Removed,
            Self::Full => Refusal::Full,
            Self::Closed => Refusal::Closed,
            Self::Uninvited => Refusal::Uninvited,
            Self::Flood => Refusal::Flood,
            Self::Impersonation | Self::FalseSignature | Self::Impossible => Refusal::Misconduct,
            _ => return None,
        })
    }
}
