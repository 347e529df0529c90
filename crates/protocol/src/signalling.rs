//! The messages between a browser and the signalling server: `PeerServer`'s protocol, JSON over a
//! WebSocket at `/peerjs?key=…&id=…&token=…`, as `PeerJS` clients use it.
//!
//! The server relays a payload without reading it; [`Envelope`] is generic over it for that reason.

use alloc::string::String;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The key that public clients present; `PeerServer`'s default.
pub const KEY: &str = "peerjs";

/// The `version` in a socket's query: the release of PeerJS whose messages ours resemble.
pub const CLIENT_VERSION: &str = "1.5.4";

/// The code (RFC 6455 section 7.4.2, private use) with which our server closes a socket whose
/// client reconnected on another socket with the same id and token. `PeerServer` leaves the old
/// socket open. A client that is closed with this code must not reconnect by itself, because it
/// would in turn replace the newer socket.
pub const CLOSE_REPLACED: u16 = 4000;

/// The prefix of a join code's signalling id. A host registers such an id, and a newcomer sends it an offer. A code is
/// short enough to be guessed, so our server limits how many codes an IP address may try.
pub const CODE_PREFIX: &str = "seesaw-code-";

/// The `msg` of the [`Kind::Error`] with which our server refuses an address that has tried too many join codes,
/// whether this one is right or wrong. It then closes the socket.
pub const TOO_MANY_CODES: &str = "Too many codes were tried from this address";

/// The header in which our server names its time, in milliseconds since 1970. The responses to `/{key}/id` and those of
/// the [store of rooms](crate::kept::ROUTE) have it.
pub const TIME_HEADER: &str = "seesaw-time";

/// A message's kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "SCREAMING-KEBAB-CASE")]
pub enum Kind {
    /// Server to client: the id is registered.
    Open,
    /// Server to client: another client holds the id. PeerJS's public server sends `ID-TAKEOVER` where our server closes
    /// the socket with [`CLOSE_REPLACED`].
    #[serde(alias = "ID-TAKEOVER")]
    IdTaken,
    /// Server to client: the connection's parameters are refused.
    Error,
    /// Client to client: the offer that begins a connection.
    Offer,
    /// Client to client: the answer to an offer.
    Answer,
    /// Client to client: an ICE candidate of the sender.
    Candidate,
    /// Client to client, or from the server on behalf of an absent client: the client has left.
    Leave,
    /// Server to client: a message expired because its destination did not connect in time.
    Expire,
    /// Client to server: the client is alive.
    Heartbeat,
    /// Any other kind; the server ignores it.
    #[serde(other)]
    Unknown,
}

/// A message on the signalling socket, with the key order of `PeerServer`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound(deserialize = "P: Deserialize<'de>"))]
pub struct Envelope<P> {
    /// The message's kind.
    #[serde(rename = "type")]
    pub kind: Kind,
    /// The sender's peer id. The server sets it, whatever the client wrote.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub src: Option<String>,
    /// The destination's peer id.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dst: Option<String>,
    /// The content, which the server does not read. A JSON `null` is kept as `Some`; only a missing field is `None`.
    #[serde(default, deserialize_with = "present", skip_serializing_if = "Option::is_none")]
    pub payload: Option<P>,
}

fn present<'de, D: Deserializer<'de>, P: Deserialize<'de>>(
    deserializer: D,
) -> Result<Option<P>, D::Error> {
    P::deserialize(deserializer).map(Some)
}

impl<P> Envelope<P> {
    /// A message of this kind without sender, destination or payload.
    #[must_use]
    pub const fn bare(kind: Kind) -> Self {
        Self { kind, src: None, dst: None, payload: None }
    }
}

/// The payload of an offer, answer, candidate or error, in the form that `PeerJS` gives it. The
/// kind decides which fields are present.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Payload {
    /// `"data"` for data connections.
    #[serde(rename = "type", skip_serializing_if = "Option::is_none")]
    pub connection_type: Option<String>,
    /// The connection's name, chosen by the offering side.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub connection_id: Option<String>,
    /// The session description, in an offer or answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub sdp: Option<Description>,
    /// The ICE candidate, in a candidate message.
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "without_nulls")]
    pub candidate: Option<Candidate>,
    /// The text of a [call or a reply](crate::join_code), in an offer or answer.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub metadata: Option<String>,
    /// The server's explanation, in an error. In an offer or answer that restarts ICE, the proof that it is
    /// from the other end of the link ([`prove_restart`](crate::handshake::prove_restart)).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub msg: Option<String>,
}

impl Envelope<Payload> {
    /// The message in the shape in which PeerJS sends it. Every client must send this shape, because PeerJS's public
    /// server closes a socket that sends another.
    #[must_use]
    pub fn as_peerjs(&self) -> impl Serialize {
        let is_offer = self.kind == Kind::Offer;
        let payload = self.payload.as_ref().map(|payload| PeerJsPayload {
            payload,
            offer: is_offer.then(|| OfferFields {
                label: payload.connection_id.as_deref().unwrap_or_default(),
                reliable: true,
                serialization: "raw",
            }),
        });
        Envelope { kind: self.kind, src: self.src.clone(), dst: self.dst.clone(), payload }
    }
}

#[derive(Serialize)]
struct PeerJsPayload<'a> {
    #[serde(flatten)]
    payload: &'a Payload,
    #[serde(flatten)]
    offer: Option<OfferFields<'a>>,
}

/// The fields that PeerJS adds to an offer. No page reads them.
#[derive(Serialize)]
struct OfferFields<'a> {
    label: &'a str,
    reliable: bool,
    serialization: &'static str,
}

/// Writes a candidate without its absent fields. [`Candidate`] itself can't skip them, because it also travels in
/// postcard's format, in which fields have no names.
fn without_nulls<S: Serializer>(
    candidate: &Option<Candidate>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    #[serde(rename_all = "camelCase")]
    struct PresentFields<'a> {
        candidate: &'a str,
        #[serde(skip_serializing_if = "Option::is_none")]
        sdp_mid: Option<&'a str>,
        #[serde(skip_serializing_if = "Option::is_none")]
        sdp_m_line_index: Option<u16>,
        #[serde(skip_serializing_if = "Option::is_none")]
        username_fragment: Option<&'a str>,
    }

    let fields = candidate.as_ref().map(|candidate| PresentFields {
        candidate: &candidate.candidate,
        sdp_mid: candidate.sdp_mid.as_deref(),
        sdp_m_line_index: candidate.sdp_m_line_index,
        username_fragment: candidate.username_fragment.as_deref(),
    });
    fields.serialize(serializer)
}

/// A session description (RFC 8829), as `RTCSessionDescription` is written in JSON.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Description {
    /// `"offer"` or `"answer"`.
    #[serde(rename = "type")]
    pub kind: String,
    /// The SDP text.
    pub sdp: String,
}

/// A candidate (RFC 8838), as `RTCIceCandidate` is written in JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Candidate {
    /// The candidate attribute; empty at the end of candidates.
    pub candidate: String,
    /// The media section's identification tag.
    pub sdp_mid: Option<String>,
    /// The media section's index.
    #[serde(rename = "sdpMLineIndex")]
    pub sdp_m_line_index: Option<u16>,
    /// The ICE user name fragment that the candidate belongs to.
    pub username_fragment: Option<String>,
}
