//! A model of signatures for sessions of one process: the simulation, the fuzz targets and the
//! practice with bots.
//!
//! A signature of this model is a hash of the public key and the statement, which everybody could
//! compute. It therefore protects nothing against real attackers. It behaves as Ed25519 does as long
//! as each player of the process asks for signatures with its own key only: a signature is valid for
//! one key and one statement, and does not change. It costs a hash in place of some 50 µs, so that a
//! million simulations take hours and not days.

use crate::hash::{Purpose, hash};
use crate::key::{Check, PublicKey, Signature, Statement};

/// The public key with this number.
#[must_use]
pub fn key(number: u64) -> PublicKey {
    PublicKey::from(hash(Purpose::Ideal, &[&number.to_be_bytes()]))
}

/// The signature of the holder of a key.
#[must_use]
pub fn sign(key: PublicKey, statement: Statement) -> Signature {
    let half = hash(Purpose::Ideal, &[key.as_bytes(), statement.as_bytes()]);
    let mut bytes = [0; 64];
    bytes[..32].copy_from_slice(&half);
    Signature::from(bytes)
}

/// Whether a signature is valid.
#[must_use]
pub fn verify(check: &Check) -> bool {
    sign(check.key, check.statement) == check.signature
}
