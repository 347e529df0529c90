//! The messages between a page and a server that keeps rooms.
//!
//! A kept room is a set of encrypted [`Piece`]s that never change. The only operation is `POST` to [`ROUTE`], with a
//! [`Request`] as its body and a [`Response`] as its answer. The server files the room under the SHA-256 of the
//! request's access token, so only a holder of the invitation can read, add or delete.
//!
//! The server adds and deletes in one atomic step, and judges its limits on the result. An answer has the status 200,
//! even if it has a refusal. After a lost answer, the change may have happened, and it is safe to send the request
//! again. A malformed request gets the status 400, and an oversized request gets 413.

use alloc::vec::Vec;

use serde::{Deserialize, Serialize};

use crate::encoding;

/// The route, below the server's base path.
pub const ROUTE: &str = "/kept-rooms";

/// The most pieces of a room, and the most ids in [`Request::known`] or [`Request::delete`]. Pages compact a room long
/// before it has this many. A further piece is refused with [`Refusal::RoomFull`].
pub const PIECES: usize = 512;

/// The longest piece, in bytes. It holds a room's whole state. A request with a longer piece is invalid.
pub const PIECE_BYTES: usize = 5 * 1024 * 1024;

/// The most bytes in the pieces of a room: the whole states of two pages that compact at once, and some changes. A
/// further piece is refused with [`Refusal::RoomFull`].
pub const ROOM_BYTES: usize = 12 * 1024 * 1024;

/// The longest valid request, in bytes: a piece, two full lists of ids, and space for the token and the lengths.
pub const REQUEST_BYTES: usize = PIECE_BYTES + 2 * PIECES * size_of::<PieceId>() + 64;

/// The first byte of a request and of a response.
const VERSION: u8 = 1;

/// Identifies a piece within its room. The page that adds the piece chooses its id.
pub type PieceId = [u8; 16];

/// A part of a room's state, which the server can't read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[doc(alias = "chunk")]
pub struct Piece {
    /// The piece's id.
    pub id: PieceId,
    /// The encrypted content, at most [`PIECE_BYTES`] long.
    #[serde(with = "serde_bytes")]
    pub bytes: Vec<u8>,
}

/// Changes a room, and reads the pieces that the page lacks. The default request only reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The pieces that the page has already.
    pub known: Vec<PieceId>,
    /// A piece to store. If the room has a piece with this id, that piece stays as it is.
    pub add: Option<Piece>,
    /// The pieces to delete, which happens only if `add` is durable.
    pub delete: Vec<PieceId>,
}

/// The answer to a [`Request`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Response {
    /// The room's pieces, except those that the request knew or added.
    pub pieces: Vec<Piece>,
    /// The ids of [`Request::known`] that the room no longer has.
    pub gone: Vec<PieceId>,
    /// Why nothing was added or deleted. `None` confirms that [`Request::add`] is durable.
    pub refusal: Option<Refusal>,
}

/// Why a server did not change a room.
///
/// With `RoomFull`, `TooManyRooms` and `StoreFull`, the lists of the [`Response`] are valid. With the other reasons,
/// the lists are empty and say nothing about the room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[non_exhaustive]
pub enum Refusal {
    /// The server has no store for rooms. A page also reports this for a plain file server, which lacks the route.
    #[error(
        "the server offers no store for rooms; start seesaw-server with --keep-rooms, or name such a server in the \
         page's seesaw-signalling meta tag"
    )]
    Off,
    /// The room would pass its limit of pieces or of bytes.
    #[error("this room has reached the size that the server keeps for one room")]
    RoomFull,
    /// The page's address has added its share of rooms or of bytes for now.
    #[error(
        "this network has stored as much as the server allows for now, so the server takes this change later"
    )]
    TooManyRooms,
    /// The store has reached its limit, or its disk is full.
    #[error("the server has no space left for rooms")]
    StoreFull,
    /// The server has too many requests at the moment. Trying again can help.
    #[error("the server is busy")]
    Busy,
    /// The server could not use its store, and may not know whether the change was made. Trying again is safe.
    #[error("the server could not use its store of rooms")]
    Failed,
}

/// Why bytes are not a [`Request`] or a [`Response`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DecodeError {
    /// The first byte names another version of the format.
    #[error("the message has version {0} of the format of kept rooms, and not version {VERSION}")]
    Version(u8),
    /// The message is truncated, has an unknown value, or is followed by further bytes.
    #[error("the bytes are not a message about a kept room")]
    Malformed,
    /// A piece is longer than [`PIECE_BYTES`], or a list is longer than [`PIECES`].
    #[error("a piece has more than {PIECE_BYTES} bytes, or a list has more than {PIECES} ids")]
    TooLarge,
}

impl Request {
    /// The version, the room's access token, and this request.
    #[must_use]
    pub fn encode(&self, access: &[u8; 32]) -> Vec<u8> {
        encoding::append(Vec::from([VERSION]), &(access, self))
    }

    /// Decodes the access token and the request.
    ///
    /// # Errors
    ///
    /// If the bytes are not a request of this version, or the request passes a limit.
    pub fn decode(bytes: &[u8]) -> Result<([u8; 32], Self), DecodeError> {
        let (access, request): (_, Self) = decode(bytes)?;
        let is_too_large = request.known.len().max(request.delete.len()) > PIECES
            || request.add.as_ref().is_some_and(|piece| piece.bytes.len() > PIECE_BYTES);
        if is_too_large { Err(DecodeError::TooLarge) } else { Ok((access, request)) }
    }
}

impl Response {
    /// The version and this response.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        encoding::append(Vec::from([VERSION]), self)
    }

    /// Decodes a response.
    ///
    /// # Errors
    ///
    /// If the bytes are not a response of this version.
    pub fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
        decode(bytes)
    }
}

fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Result<T, DecodeError> {
    match bytes.split_first() {
        Some((&VERSION, rest)) => match postcard::take_from_bytes(rest) {
            Ok((value, [])) => Ok(value),
            _ => Err(DecodeError::Malformed),
        },
        Some((&version, _)) => Err(DecodeError::Version(version)),
        None => Err(DecodeError::Malformed),
    }
}
