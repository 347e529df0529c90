//! The bytes of a piece: a delta as the device or the server stores it.
//!
//! A piece is the byte [`FORMAT`], its page's highest [stamp](crate::shared::stamps),
//! and the encoded delta. For the server, that is encrypted with XChaCha20-Poly1305 and follows its nonce.
//! The piece's id is the associated data.
//!
//! The delta of a `#[derive(Shared)]` state begins with a format number of its own. A page that does not know one of
//! the two numbers reports the piece as unreadable, never replaces it, and goes on adding pieces in its own format.

use alloc::vec::Vec;

use chacha20poly1305::aead::{Aead, Payload};
use chacha20poly1305::{KeyInit, XChaCha20Poly1305};
use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::Secret;
use seesaw_protocol::kept::{Piece, PieceId};
use seesaw_protocol::time::RoomTime;

use crate::shared::frame;
use crate::shared::value::State;

const FORMAT: u8 = 1;

/// The length of an XChaCha20 nonce.
const NONCE_BYTES: usize = 24;

pub(super) fn encode<D: State>(timestamp: RoomTime, delta: &D) -> Vec<u8> {
    frame::encode(&(FORMAT, timestamp, delta))
}

/// The length of a piece's plaintext with the longest possible stamp.
pub(super) fn max_len<D: State>(delta: &D) -> usize {
    encode(RoomTime::from_micros(u64::MAX), delta).len()
}

/// `None` if the piece is of another format or type.
pub(super) fn decode<D: State>(bytes: &[u8]) -> Option<(RoomTime, D)> {
    frame::decode(bytes.strip_prefix(&[FORMAT])?).ok()
}

/// Gives pieces their ids, and encrypts them if it has a key.
#[derive(Debug)]
pub(super) struct PieceCipher {
    key: Option<Secret>,
    /// Random bytes that no other page has, from which ids and nonces are derived.
    seed: Secret,
    /// How many pieces were made. It makes each id and nonce unique.
    piece_count: u64,
}

impl PieceCipher {
    pub(super) const fn new(key: Option<Secret>, seed: Secret) -> Self {
        Self { key, seed, piece_count: 0 }
    }

    /// Makes a piece with a new id. Its bytes are encrypted if there is a key.
    pub(super) fn seal(&mut self, plaintext: &[u8]) -> Piece {
        self.piece_count += 1;
        let number = self.piece_count.to_be_bytes();
        // The device and the server use the same seed, but only the server has a key. This byte keeps their ids apart.
        let store_tag = [u8::from(self.key.is_some())];
        let random = |label| hash(Purpose::Nonce, &[label, &self.seed.0, &store_tag, &number]);
        let id = self.id_from(truncated(random(b"piece id")));
        let Some(key) = &self.key else { return Piece { id, bytes: plaintext.to_vec() } };

        let nonce: [u8; NONCE_BYTES] = truncated(random(b"piece iv"));
        let ciphertext = aead(key).encrypt(&nonce.into(), Payload { msg: plaintext, aad: &id });
        let ciphertext =
            ciphertext.expect("a piece is far shorter than the cipher's limit of 256 GB");
        Piece { id, bytes: [&nonce, &ciphertext[..]].concat() }
    }

    /// Whether this cipher has made the piece with this id.
    pub(super) fn has_made(&self, id: PieceId) -> bool {
        id.first_chunk().is_some_and(|half| self.id_from(*half) == id)
    }

    /// Completes the first half of an id with a hash that needs the seed. To all others, both halves look random.
    fn id_from(&self, half: [u8; 8]) -> PieceId {
        let mut id: PieceId = truncated(hash(Purpose::Nonce, &[b"piece by", &self.seed.0, &half]));
        id[..half.len()].copy_from_slice(&half);
        id
    }

    /// Returns the plaintext of a piece, or `None` if decryption fails. Without a key, returns the bytes unchanged.
    pub(super) fn open(&self, Piece { id, bytes }: Piece) -> Option<Vec<u8>> {
        let Some(key) = &self.key else { return Some(bytes) };
        let (nonce, msg) = bytes.split_first_chunk::<NONCE_BYTES>()?;
        aead(key).decrypt(&(*nonce).into(), Payload { msg, aad: &id }).ok()
    }
}

fn aead(key: &Secret) -> XChaCha20Poly1305 {
    XChaCha20Poly1305::new(&key.0.into())
}
