//! Why a page refuses a message, and which [`Refusal`] the sender gets for it.

use crate::limits::{PARTY_VERSION, PROTOCOL_VERSION};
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
    /// The hello names another game.
    #[error("another game")]
    OtherGame,
    /// The hello names another player than the address of the link does.
    #[error("another player's name")]
    Impersonation,
    /// A player's signature is missing, or was not made with that player's key.
    #[error("false signature")]
    FalseSignature,
    /// A count or a seal does not follow from its player's commitment.
    #[error("false proof")]
    FalseProof,
    /// The sender was removed from the game.
    #[error("removed player")]
    Removed,
    /// The game has as many players as it may have.
    #[error("game full")]
    Full,
    /// The host lets nobody new in.
    #[error("nobody is let in")]
    Closed,
    /// The match has the Party rules, which the sender does not know.
    #[error("no Party rules")]
    Outdated,
    /// The sender is new, and does not know the game's invite code.
    #[error("old link")]
    Uninvited,
    /// A guest wrote another player's count.
    #[error("another player's count")]
    ForeignCount,
    /// A guest wrote what only a host writes (a stage, a member or a removal), or claimed a term that it
    /// can't have.
    #[error("only a host may write this")]
    HostOnly,
    /// A guest wrote another player's profile.
    #[error("another player's profile")]
    ForeignProfile,
    /// A count of a round that is closed or has not begun.
    #[error("closed round")]
    ClosedRound,
    /// A number that no honest player has: a term, match, seat or incarnation out of reach, or
    /// a stage that no host calls.
    #[error("impossible")]
    Impossible,
    /// The host's clock was stepped by more than an honest host's can be.
    #[error("clock stepped")]
    ClockJump,
    /// More messages than an honest player sends.
    #[error("too many messages")]
    Flood,
    /// A count that rose faster than anybody can press.
    #[error("too fast")]
    TooFast,
    /// More incarnations of a player than [`INCARNATIONS`](crate::limits::INCARNATIONS).
    #[error("too many incarnations")]
    OverBound,
    /// The hello is that of another application.
    #[error("another application")]
    OtherApplication,
}

impl RefusalReason {
    /// Whether an honest peer sends many such messages while it is behind the others. It sends counts of a closed round
    /// until it learns of the round's end, and its counts seem too fast if it has played the round with another group.
    #[must_use]
    pub const fn may_be_late(self) -> bool {
        matches!(self, Self::ClosedRound | Self::TooFast)
    }

    /// The refusal with which the link is closed at once. `None` if the link survives a few such messages.
    #[must_use]
    pub const fn refusal(self) -> Option<Refusal> {
        Some(match self {
            Self::Undecodable(DecodeError::Version { .. }) => {
                Refusal::Version { ours: PROTOCOL_VERSION }
            }
            Self::Undecodable(_) | Self::OutOfPlace => Refusal::Malformed,
            Self::Outdated => Refusal::Version { ours: PARTY_VERSION },
            Self::OtherGame | Self::OtherApplication => Refusal::OtherGame,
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
