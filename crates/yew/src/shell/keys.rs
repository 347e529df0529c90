//! Ed25519 key pairs, which `js/keys.js` generates, stores and uses.

#[cfg(feature = "hooks")]
mod bundled;

use js_sys::{Array, Function, Uint8Array};
use seesaw_proof::key::{Check, PublicKey, Signature, Statement};
use wasm_bindgen::{JsCast, JsValue};

use crate::shell::web;

/// A key pair. Its private key stays in the browser's own memory.
#[derive(Clone)]
pub struct KeyPair {
    public: PublicKey,
    sign: Function,
    verify: Function,
}

impl KeyPair {
    /// Calls `done` with the key pair stored under `name`, which is generated if it is missing.
    ///
    /// `open` takes the name and calls the script's function `open`. This lets a page load the script on demand.
    /// `done` gets `None` if that call fails.
    pub fn open_with(open: &Function, name: &str, done: impl FnOnce(Option<Self>) + 'static) {
        web::call(open, &name.into(), |parts| done(parts.and_then(Self::from_parts)));
    }

    /// Converts the result of the script's `open`, which is the array `[public key, sign, verify]`.
    fn from_parts(parts: JsValue) -> Option<Self> {
        let parts: Array = parts.dyn_into().ok()?;
        let public = PublicKey::from(bytes::<32>(&parts.get(0))?);
        let sign = parts.get(1).unchecked_into();
        let verify = parts.get(2).unchecked_into();
        Some(Self { public, sign, verify })
    }

    /// The public key.
    #[must_use]
    pub fn public(&self) -> PublicKey {
        self.public
    }

    /// Signs a statement, and calls `done` with the signature. Signing should not fail once the key pair exists. If it
    /// does, `done` is never called, and the peer that waits for the signature closes the link.
    pub fn sign(&self, statement: &Statement, done: impl FnOnce(Signature) + 'static) {
        let statement = Uint8Array::from(&statement.as_bytes()[..]);
        let done = |signature: Option<JsValue>| {
            if let Some(signature) = signature.and_then(|signature| bytes::<64>(&signature)) {
                done(Signature::from(signature));
            }
        };
        web::call(&self.sign, &statement, done);
    }

    /// Verifies signatures, and calls `done` with whether all of them are valid.
    pub fn verify(&self, checks: &[Check], done: impl FnOnce(bool) + 'static) {
        // The script's `verify` takes all checks as one array of fixed-size records.
        let mut records = Vec::new();
        for Check { key, statement, signature } in checks {
            for part in [key.as_bytes(), statement.as_bytes(), signature.as_bytes()] {
                records.extend_from_slice(part);
            }
        }
        let done = |are_valid: Option<JsValue>| {
            done(are_valid.is_some_and(|are_valid| are_valid.is_truthy()));
        };
        web::call(&self.verify, &Uint8Array::from(&records[..]), done);
    }
}

/// The bytes of an array, if it has `N` of them.
fn bytes<const N: usize>(array: &JsValue) -> Option<[u8; N]> {
    array.dyn_ref::<Uint8Array>()?.to_vec().try_into().ok()
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests;
