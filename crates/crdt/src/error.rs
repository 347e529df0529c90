//! The one error type of the crate.

use core::fmt::{Display, Formatter, Result};

/// The reason why an operation was refused. The state is then unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Error {
    /// The new count of the replica would exceed the maximum of the counter's integer type.
    Overflow,
    /// A handoff counter was to merge a state of its own id.
    SameId,
    /// A handoff counter was to merge a state of another client of its tier.
    SameTier,
    /// A node was to merge the state of another node that has a greater value of it than the node
    /// itself: the node has lost its state, or was restored from an old one, and needs a new id.
    Forgotten,
    /// The state would grow beyond its limit, or nest too deeply.
    TooLarge,
    /// An edit indexed a list with the id of a row that is not there, or no longer.
    Gone,
    /// A value or key could not be encoded, or was not the same when decoded, as with `Some(None)`.
    Encoding,
    /// A replica with an earlier version of the state's type could have lost fields that it does
    /// not know. Only `seesaw-room` tells a document that its type is outdated.
    Outdated,
    /// An edit would have replaced a stored value that its register's type can't read.
    Unreadable,
    /// The bytes are not a complete backup of this type of state.
    InvalidBackup,
}

impl Display for Error {
    fn fmt(&self, formatter: &mut Formatter<'_>) -> Result {
        match self {
            Self::Overflow => formatter.write_str("the count exceeds the maximum of its type"),
            Self::SameId => formatter.write_str("the state has the id of its receiver"),
            Self::SameTier => formatter.write_str("the state is that of a client of the same tier"),
            Self::Forgotten => {
                formatter.write_str("the node has forgotten a part of its own count")
            }
            Self::TooLarge => formatter.write_str("the state would exceed its limit"),
            Self::Gone => formatter.write_str("the row is not in the list"),
            Self::Encoding => formatter.write_str("a value can't be encoded and decoded again"),
            Self::Outdated => formatter.write_str("the edit could lose fields of a newer version"),
            Self::Unreadable => formatter.write_str("a stored value can't be read as its type"),
            Self::InvalidBackup => {
                formatter.write_str("the backup is damaged, or is not one of this type of state")
            }
        }
    }
}

impl core::error::Error for Error {}
