//! The errors of this crate.

use core::time::Duration;

use thiserror::Error;

/// The text is not a plain name of a counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error(
    "a counter's name is 1 to 64 letters, digits, `-`, `_` and `.`, and begins with neither of the last three"
)]
pub struct InvalidName;

/// The text can't name a counter, not even as free text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("a counter's name is a line of at most 512 bytes that begins with a letter or a digit")]
pub struct InvalidText;

/// The text is not a pattern for the names of counters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("a pattern is a counter's name with `*` for any characters, such as `page-*`")]
pub struct InvalidPattern;

/// The text is not an idempotency key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("an idempotency key is 1 to 64 visible ASCII characters")]
pub struct InvalidKey;

/// The text is not the id of a node or a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("an id is 32 hexadecimal digits")]
pub struct InvalidId;

/// Why a request was refused. Nothing was counted, except after [`NotStored`](Self::NotStored).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum Refusal {
    /// This node has no counter of that name.
    #[error("there is no counter of this name")]
    UnknownCounter,
    /// The amount exceeds what one request may add.
    #[error("one request may add {max} at most")]
    TooMuch {
        /// The largest amount allowed.
        max: u64,
    },
    /// The idempotency key was used with another amount or direction.
    #[error("the idempotency key was used for another change")]
    KeyReused,
    /// The client hands over more presses than a person could have made. The same hand-off is accepted later.
    #[error("the client hands over more than hands can press")]
    TooFast {
        /// After this time it is accepted.
        retry_after: Duration,
    },
    /// The node has reached its limit of idempotency keys. A later retry can succeed.
    #[error("the node is busy; try again later")]
    Busy,
    /// The view has more tokens than a client may hold.
    #[error("the view has more than {max} tokens")]
    TooManyTokens {
        /// The maximum number of tokens allowed.
        max: usize,
    },
    /// The id of the client is that of the node.
    #[error("the client has the id of this node")]
    InvalidClient,
    /// The counter has reached the maximum of 64 bits.
    #[error("the counter can't count further")]
    Overflow,
    /// The commit failed, for example because the disk is full. The change is not counted, unless the store kept it
    /// after all and the node restarts before its next commit. It is safe to retry a hand-off, or a request with an
    /// idempotency key.
    #[error("the change could not be stored")]
    NotStored,
    /// Another node has a higher count for this node than the node itself. Either this node's store is an old copy, or
    /// another node uses a copy of it. The node counts nothing until it begins a new incarnation.
    #[error("the store of this node is an old copy")]
    OldStore,
    /// The name is allowed, but there is no space for another counter.
    #[error("no counter can be made: this node has its limit of {max}")]
    TooManyCounters {
        /// The limit on the number of counters.
        max: usize,
    },
}

/// Why a node can't start from what its store contains.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum RestoreError {
    /// The store was written by a program with another format.
    #[error(
        "the counts have format {found}, and this program reads format {expected}; use a newer version"
    )]
    Format {
        /// The store's format.
        found: u8,
        /// The format of this program.
        expected: u8,
    },
    /// The store has rows, but not the row with the id of its node.
    #[error("the store does not say which node it belongs to")]
    NoIncarnation,
    /// The value of a row can't be read.
    #[error("the row {key:?} of the store is damaged")]
    Damaged {
        /// The key of the row.
        key: Vec<u8>,
    },
}

/// Why the bytes of another node were ignored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum DecodeError {
    /// The message is longer than [`MESSAGE_BYTES`](crate::limits::MESSAGE_BYTES).
    #[error("the message has {0} bytes")]
    TooLong(usize),
    /// The message is of another version of the protocol.
    #[error("the message has version {0}")]
    Version(u8),
    /// The message can't be decoded, or has trailing bytes.
    #[error("the bytes are no message")]
    Malformed,
}
