//! Public keys, signatures and signed statements of Ed25519 (RFC 8032), as bytes. Signing and
//! verifying happen outside of this crate.

use serde::{Deserialize, Serialize};
use serde_bytes::ByteArray;

use crate::hash::{Purpose, hash};

/// A public key. On the wire it is its length and its 32 bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct PublicKey(ByteArray<32>);

impl From<[u8; 32]> for PublicKey {
    fn from(bytes: [u8; 32]) -> Self {
        Self(ByteArray::new(bytes))
    }
}

impl PublicKey {
    /// The key's 32 bytes.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        self.0.as_slice()
    }
}

/// 32 random bytes that never leave the process.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(pub [u8; 32]);

/// Prints nothing of the bytes.
impl core::fmt::Debug for Secret {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.write_str("Secret")
    }
}

/// A signature. On the wire it is its length and its 64 bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Signature(ByteArray<64>);

impl From<[u8; 64]> for Signature {
    fn from(bytes: [u8; 64]) -> Self {
        Self(ByteArray::new(bytes))
    }
}

impl Signature {
    /// The signature's 64 bytes.
    #[must_use]
    pub fn as_bytes(&self) -> &[u8] {
        self.0.as_slice()
    }
}

/// A signature together with the key that it belongs to. The signer's id is made of the key, so whoever
/// reads the two can check both.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SignedBy {
    /// The signer's public key.
    pub key: PublicKey,
    /// The signature.
    pub signature: Signature,
}

/// The hash that is signed. It covers the data and their purpose. A signature of one
/// statement is worthless for every other one, so it can't be shown in another place.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Statement([u8; 32]);

impl Statement {
    /// The statement that these data are true. Each part but the last must have a fixed length.
    #[must_use]
    pub fn new(purpose: Purpose, parts: &[&[u8]]) -> Self {
        Self(hash(purpose, parts))
    }

    /// The bytes to be signed.
    #[must_use]
    pub const fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

/// A signature that is to be verified before anything is believed: whether the holder of the key
/// signed the statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Check {
    /// The key of the supposed signer.
    pub key: PublicKey,
    /// The statement.
    pub statement: Statement,
    /// The signature.
    pub signature: Signature,
}
