//! The transcript that the two sides of a handshake sign.

use alloc::string::String;

use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::Statement;

use crate::base32;
use crate::peer::Hello;
use crate::term::Claim;

/// The hash of one part of a [`Transcript`].
pub type PartHash = [u8; 32];

/// One of the two sides of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// The side that made the offer.
    Offerer,
    /// The side that made the answer.
    Answerer,
}

impl Side {
    /// The other side.
    #[must_use]
    pub const fn other(self) -> Self {
        match self {
            Self::Offerer => Self::Answerer,
            Self::Answerer => Self::Offerer,
        }
    }
}

/// Everything that the two sides told each other before their proofs, as each of them has seen it.
///
/// - The session descriptions contain the fingerprints of both DTLS certificates (RFC 8122), which
///   the browsers compare with the certificates of the connection. A signalling server that puts its
///   own certificate in between makes the two sides see different descriptions, and neither accepts
///   the other's proof.
/// - The hellos contain the protocol version, the room, both keys, and a fresh nonce of each side. A
///   proof of an earlier handshake or of another room is worthless.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Transcript {
    /// The session description of the offer.
    pub offer: PartHash,
    /// The session description of the answer.
    pub answer: PartHash,
    /// The hello of the side that made the offer.
    pub offerers_hello: PartHash,
    /// The hello of the side that made the answer.
    pub answerers_hello: PartHash,
}

impl Transcript {
    /// The statement that one side signs. It covers which side signs, so that a proof can't be sent
    /// back to its sender.
    #[must_use]
    pub fn statement(&self, signer: Side) -> Statement {
        let Self { offer, answer, offerers_hello, answerers_hello } = self;
        let signer = [u8::from(signer == Side::Offerer)];
        let parts: [&[u8]; 5] = [&signer, offer, answer, offerers_hello, answerers_hello];
        Statement::new(Purpose::Handshake, &parts)
    }
}

/// The hash of a session description.
#[must_use]
pub fn hash_description(sdp: &str) -> PartHash {
    hash(Purpose::Transcript, &[b"description", sdp.as_bytes()])
}

/// The hash of a hello, without the signatures of its request and its claim. Those signatures are verified separately,
/// and may still be pending at the sender.
#[must_use]
pub fn hash_hello(hello: &Hello) -> PartHash {
    let claim = hello.host_term().map(|term| Claim { term, signed_by: None });
    let hello = Hello { claim, request: None, ..hello.clone() };
    hash(Purpose::Transcript, &[b"hello", &crate::encoding::plain_bytes(&hello)])
}

/// Digits of the number of a restart in its proof: 35 bits.
const NUMBER_DIGITS: u32 = 7;

/// Authenticates a session description that restarts ICE. Returns the restart's number and a message authentication
/// code, as text for [`Payload::msg`](crate::signalling::Payload::msg).
///
/// The key is the statement that the offerer signed in the handshake. That statement depends on both hellos, which
/// travel on the link itself, so the signalling server does not know it. The number rises with each restart, so the
/// server can't replay an old description.
#[must_use]
pub fn prove_restart(handshake: Statement, signer: Side, number: u32, sdp: &str) -> String {
    let signer = [u8::from(signer == Side::Offerer)];
    let description = hash_description(sdp);
    let parts: [&[u8]; 4] = [handshake.as_bytes(), &signer, &number.to_be_bytes(), &description];
    let code = u64::from_be_bytes(truncated(hash(Purpose::Restart, &parts)));
    base32::encode(number.into(), NUMBER_DIGITS) + &base32::encode(code, 13)
}

/// Reads the restart's number from a proof, without verifying the proof. `None` if the text starts with no number.
#[must_use]
pub fn number_of_restart(proof: &str) -> Option<u32> {
    let number = proof.get(..NUMBER_DIGITS as usize)?;
    base32::decode(number, NUMBER_DIGITS as usize)?.try_into().ok()
}
