//! Random values from the browser's cryptographic source, for ids, secrets and seeds.

use seesaw_proof::key::Secret;
use seesaw_protocol::id::PlayerId;

/// 64 random bits.
///
/// # Panics
///
/// Never in a browser that can join a room: every browser had `crypto.getRandomValues` before it had WebRTC.
#[must_use]
pub fn bits() -> u64 {
    getrandom::u64().expect("a browser with WebRTC has crypto.getRandomValues")
}

/// 256 random bits.
#[must_use]
pub fn secret() -> Secret {
    let mut bytes = [0; 32];
    for part in bytes.chunks_mut(8) {
        part.copy_from_slice(&bits().to_be_bytes());
    }
    Secret(bytes)
}

/// A secret of 128 random bits, as 26 base-32 digits.
#[must_use]
pub fn token() -> String {
    // `PlayerId` serves only to format 64 bits as base-32 digits.
    format!("{}{}", PlayerId::from_random(bits()), PlayerId::from_random(bits()))
}
