//! The binary frames between a client and the relay of our server, on the signalling socket.
//!
//! A client asks for the relay with [`PARAMETER`] in the query of its socket. A server that has one says
//! so with [`ANNOUNCEMENT`]. Any other server ignores the parameter, and gets no binary frame.
//!
//! | first byte | then | meaning |
//! | --- | --- | --- |
//! | 0 | nothing | a probe, which the server sends back |
//! | 1 | a player's id (8 bytes), a record | for the control channel |
//! | 2 | the same | for the live channel |
//!
//! No JSON text begins with one of these bytes. The server does not read records;
//! [`transport`](crate::transport) describes them.

use alloc::vec::Vec;

use crate::id::PlayerId;
use crate::peer::Channel;
use crate::signalling::{Envelope, Kind, Payload};
use crate::transport::RECORD_BYTES;

/// The query parameter with which a client asks for the relay. Its value is `1`.
pub const PARAMETER: &str = "relay";

/// The [`Payload::msg`] of the `OPEN` with which a server grants the relay.
pub const ANNOUNCEMENT: &str = "relay";

/// The longest frame, in bytes. The server closes the socket of a longer one.
pub const FRAME_BYTES: usize = HEADER_BYTES + RECORD_BYTES;

const HEADER_BYTES: usize = 9;
const PROBE: u8 = 0;
const CONTROL: u8 = 1;
const LIVE: u8 = 2;

/// A binary message on a signalling socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Frame<'a> {
    /// Shows that the socket works, and measures its round trip.
    Probe,
    /// Bytes between two players of one room. The room is that of the sender's address.
    Record {
        /// A frame of the live channel may be dropped when it is late.
        channel: Channel,
        /// The destination on the way to the server, and the sender on the way from it.
        peer: PlayerId,
        /// The encrypted content.
        record: &'a [u8],
    },
}

impl<'a> Frame<'a> {
    /// Whether a message starts like a frame rather than like JSON.
    #[must_use]
    pub fn is_meant(bytes: &[u8]) -> bool {
        matches!(bytes.first(), Some(&(PROBE | CONTROL | LIVE)))
    }

    /// Decodes a frame; `None` if the bytes are malformed or longer than [`FRAME_BYTES`].
    #[must_use]
    pub fn decode(bytes: &'a [u8]) -> Option<Self> {
        let (channel, rest) = match bytes {
            [PROBE] => return Some(Self::Probe),
            [CONTROL, rest @ ..] => (Channel::Control, rest),
            [LIVE, rest @ ..] => (Channel::Live, rest),
            _ => return None,
        };
        let (&peer, record) = rest.split_first_chunk::<8>()?;
        if bytes.len() > FRAME_BYTES {
            return None;
        }
        Some(Self::Record { channel, peer: peer.into(), record })
    }

    /// The frame's bytes.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        let Self::Record { channel, peer, record } = *self else { return Vec::from([PROBE]) };
        let kind = if channel == Channel::Live { LIVE } else { CONTROL };
        [&[kind][..], &<[u8; 8]>::from(peer), record].concat()
    }
}

/// The `OPEN` that grants the relay.
#[must_use]
pub fn announcement() -> Envelope<Payload> {
    let payload = Payload { msg: Some(ANNOUNCEMENT.into()), ..Payload::default() };
    Envelope { payload: Some(payload), ..Envelope::bare(Kind::Open) }
}
/// Whether a page's address has the parameter `relay`, which forbids direct paths. The parameter may come before the
/// fragment or after the invitation in the fragment, because people append it to links. Other words may follow the
/// address.
#[must_use]
pub fn has_relay_parameter(address: &str) -> bool {
    let parameters = address.split('#').flat_map(|part| part.split(['?', '&']).skip(1));
    let mut names = parameters.filter_map(|it| it.split(|c: char| !c.is_alphanumeric()).next());
    names.any(|name| name.eq_ignore_ascii_case("relay"))
}
