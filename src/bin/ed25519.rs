//! Ed25519 (RFC 8032) for pages whose browser does not offer it: those over plain HTTP in a local
//! network, and those in old browsers. `crates/yew/js/keys.js` loads this module when it is needed. It is
//! no part of the app's own WebAssembly, and trunk names its files after this program.
//!
//! The functions take and return bytes. Wrong lengths give an empty result or `false`.

use ed25519_dalek::{Signature, Signer, SigningKey, VerifyingKey};
use wasm_bindgen::prelude::wasm_bindgen;

#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

fn main() {}

/// The public key of 32 bytes that belongs to a private key of 32 random bytes.
#[wasm_bindgen(js_name = publicKeyOf)]
#[must_use]
pub fn public_key_of(private_key: &[u8]) -> Vec<u8> {
    key_pair(private_key).map_or_else(Vec::new, |pair| pair.verifying_key().to_bytes().to_vec())
}

/// The signature of 64 bytes that the holder of a private key makes of a statement.
#[wasm_bindgen]
#[must_use]
pub fn sign(private_key: &[u8], statement: &[u8]) -> Vec<u8> {
    key_pair(private_key).map_or_else(Vec::new, |pair| pair.sign(statement).to_bytes().to_vec())
}

/// Whether the holder of a key has signed a statement.
#[wasm_bindgen]
#[must_use]
pub fn verify(public_key: &[u8], statement: &[u8], signature: &[u8]) -> bool {
    let key = public_key.try_into().ok().and_then(|key| VerifyingKey::from_bytes(key).ok());
    match (key, Signature::from_slice(signature)) {
        (Some(key), Ok(signature)) => key.verify_strict(statement, &signature).is_ok(),
        _ => false,
    }
}

fn key_pair(private_key: &[u8]) -> Option<SigningKey> {
    Some(SigningKey::from_bytes(private_key.try_into().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bytes(hex: &str) -> Vec<u8> {
        let digits: Vec<u8> = hex
            .chars()
            .filter_map(|c| c.to_digit(16))
            .map(|digit| u8::try_from(digit).unwrap_or(0))
            .collect();
        digits.chunks(2).map(|pair| pair[0] << 4 | pair[1]).collect()
    }

    /// RFC 8032 section 7.1, test 2.
    #[test]
    fn the_vector_of_the_rfc_is_signed_and_verified() {
        let private = bytes("4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb");
        let public = bytes("3d4017c3e843895a92b70aa74d1b7ebc9c982ccf2ec4968cc0cd55f12af4660c");
        let signature = bytes(
            "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da\
             085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00",
        );
        assert_eq!(public_key_of(&private), public);
        assert_eq!(sign(&private, &[0x72]), signature);
        assert!(verify(&public, &[0x72], &signature));
        assert!(!verify(&public, &[0x73], &signature));
    }

    #[test]
    fn wrong_lengths_are_refused() {
        assert!(public_key_of(&[1; 31]).is_empty());
        assert!(sign(&[], &[]).is_empty());
        assert!(!verify(&[1; 32], &[], &[0; 63]));
        assert!(!verify(&[1; 33], &[], &[0; 64]));
    }
}
