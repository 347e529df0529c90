//! Encrypts what a link sends through the relay.
//!
//! Each end makes an X25519 key pair for the link, and puts the public key into its session description. The session's
//! handshake signs both descriptions. So a server that substitutes its own keys is detected before anything but the
//! hellos has been sent. Each direction has its own key and counter.

// The key of a direction is the SHA-256 hash of these bytes, in order:
//
// 1. the text `seesaw:relaykeys`
// 2. one byte: 1 if the sender is the peer that made the offer, and otherwise 0
// 3. the shared X25519 secret
// 4. the public key of the peer that made the offer
// 5. the public key of the peer that answered
//
// Relayed messages travel in numbered records, which are encrypted with ChaCha20-Poly1305. A record's number is its
// nonce, and the receiver accepts only rising numbers.

use alloc::vec::Vec;

use crate::input::LinkId;
use chacha20poly1305::aead::Aead;
use chacha20poly1305::{ChaCha20Poly1305, KeyInit, Nonce};
use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_proof::key::Secret;
use seesaw_protocol::handshake::Side;
use seesaw_protocol::transport::{Record, Route};
use x25519_dalek::{X25519_BASEPOINT_BYTES, x25519};

/// The key pair of one end of a link.
#[derive(Debug)]
pub struct KeyPair {
    private: Secret,
    public: [u8; 32],
}

impl KeyPair {
    /// Derives the key pair of a link. It is unique: each page has a new `secret`, and never reuses a link id.
    #[must_use]
    pub fn new(secret: &Secret, link: LinkId) -> Self {
        let private = hash(Purpose::Relay, &[b"pair", &secret.0, &link.0.to_be_bytes()]);
        Self { private: Secret(private), public: x25519(private, X25519_BASEPOINT_BYTES) }
    }

    /// The public key, which the other end needs.
    #[must_use]
    pub const fn public(&self) -> [u8; 32] {
        self.public
    }

    /// The tag that identifies this link's records on the relay. It comes from the offerer's public key, so the result
    /// is meaningless for the answerer's key pair.
    pub(super) fn route(&self) -> Route {
        truncated(self.public)
    }

    /// Derives the cipher for `side` from the peer's public key. `None` if that key would make the shared secret
    /// predictable (RFC 7748 section 6.1).
    #[must_use]
    pub fn agree(&self, side: Side, peer_key: [u8; 32]) -> Option<Cipher> {
        let shared = x25519(self.private.0, peer_key);
        if shared == [0; 32] {
            return None;
        }

        // Both ends must hash the two public keys in the same order.
        let offerer_key = if side == Side::Offerer { self.public } else { peer_key };
        let answerer_key = if side == Side::Offerer { peer_key } else { self.public };
        let key = |sender: Side| {
            let sender = [u8::from(sender == Side::Offerer)];
            Secret(hash(Purpose::Relay, &[b"keys", &sender, &shared, &offerer_key, &answerer_key]))
        };
        Some(Cipher {
            route: truncated(offerer_key),
            sending: key(side),
            receiving: key(side.other()),
            sent: 0,
            received: 0,
        })
    }
}

/// The keys and the counters of one end.
#[derive(Debug)]
pub struct Cipher {
    route: Route,
    sending: Secret,
    receiving: Secret,
    /// The number of the last record that was sealed.
    sent: u32,
    /// The number of the last record that was opened.
    received: u32,
}

impl Cipher {
    pub(super) const fn route(&self) -> Route {
        self.route
    }

    /// Encrypts a packet into a record. `None` once record numbers run out, after months: the link then falls silent.
    pub fn seal(&mut self, packet: &[u8]) -> Option<Vec<u8>> {
        self.sent = self.sent.checked_add(1)?;
        let sealed = aead(&self.sending).encrypt(&nonce(self.sent), packet).ok()?;
        Some(Record { route: self.route, number: self.sent, sealed: &sealed }.encode())
    }

    /// Decrypts a record. `None` if it was tampered with, or its number is not above that of the last record opened.
    pub fn open(&mut self, record: &Record<'_>) -> Option<Vec<u8>> {
        if record.number <= self.received {
            return None;
        }
        let packet = aead(&self.receiving).decrypt(&nonce(record.number), record.sealed).ok()?;
        // Only an authentic record advances the counter, so a forged number can't block later records.
        self.received = record.number;
        Some(packet)
    }
}

fn aead(key: &Secret) -> ChaCha20Poly1305 {
    ChaCha20Poly1305::new(&key.0.into())
}

/// A record's nonce: its number, padded with leading zeros.
fn nonce(number: u32) -> Nonce {
    let mut nonce = [0; 12];
    nonce[8..].copy_from_slice(&number.to_be_bytes());
    nonce.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pair(link: u32) -> KeyPair {
        KeyPair::new(&Secret([7; 32]), LinkId(link))
    }

    fn ends() -> (Cipher, Cipher) {
        let offerer = pair(1);
        let answerer = pair(2);
        let offerers = offerer.agree(Side::Offerer, answerer.public()).unwrap();
        (offerers, answerer.agree(Side::Answerer, offerer.public()).unwrap())
    }

    fn open(cipher: &mut Cipher, record: &[u8]) -> Option<Vec<u8>> {
        cipher.open(&Record::decode(record).unwrap())
    }

    #[test]
    fn a_record_opens_once_at_the_other_end_and_not_after_a_later_one() {
        let (mut offerer, mut answerer) = ends();
        let [first, second, third] = [b"1", b"2", b"3"].map(|text| offerer.seal(text).unwrap());
        assert_eq!(open(&mut offerer, &first), None, "sent back");
        assert_eq!(open(&mut answerer, &first).unwrap(), b"1");
        assert_eq!(open(&mut answerer, &first), None, "repeated");
        assert_eq!(open(&mut answerer, &third).unwrap(), b"3");
        assert_eq!(open(&mut answerer, &second), None, "overtaken");
    }

    #[test]
    fn a_changed_record_does_not_open_and_does_not_use_up_its_number() {
        let (mut offerer, mut answerer) = ends();
        let record = offerer.seal(b"delta").unwrap();
        // The route only finds the link, whose keys are its own.
        for at in size_of::<Route>()..record.len() {
            let mut changed = record.clone();
            changed[at] ^= 2;
            assert_eq!(open(&mut answerer, &changed), None, "byte {at}");
        }
        assert_eq!(open(&mut answerer, &record).unwrap(), b"delta");
    }

    #[test]
    fn no_nonce_is_used_twice() {
        let (mut offerer, _) = ends();
        offerer.sent = u32::MAX - 1;
        assert!(offerer.seal(b"last").is_some());
        assert!(offerer.seal(b"more").is_none());
    }

    #[test]
    fn a_key_of_small_order_is_refused() {
        assert!(pair(1).agree(Side::Offerer, [0; 32]).is_none());
    }
}
