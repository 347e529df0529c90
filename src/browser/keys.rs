//! Ed25519 key pairs, which `static/keys.js` generates, stores and uses. The page loads that script only when a player
//! enters a game.

use js_sys::{Array, Function, Uint8Array};
use proof::key::{Check, PublicKey, Signature, Statement};
use wasm_bindgen::{JsCast, JsValue};

use crate::browser;

/// The function of `index.html` that loads the script and opens a key pair. It takes a name, and
/// resolves to an array: the public key, and the functions `sign` and `verify`.
const ENTRY: &str = "seesawKeys";

/// A key pair. Its private key stays in the browser's own memory.
#[derive(Clone)]
pub(crate) struct KeyPair {
    public: PublicKey,
    sign: Function,
    verify: Function,
}

impl KeyPair {
    /// Calls `done` with the key pair stored under `name`, which is generated if it is missing. `done` gets `None` if
    /// the script can't be loaded, or if the fallback module for browsers without Ed25519 can't.
    pub(crate) fn open(name: &str, done: impl FnOnce(Option<Self>) + 'static) {
        let done = |parts: Option<JsValue>| done(parts.and_then(Self::of));
        browser::call_page(ENTRY, &name.into(), done);
    }

    fn of(parts: JsValue) -> Option<Self> {
        let parts: Array = parts.dyn_into().ok()?;
        let public = PublicKey::from(bytes::<32>(&parts.get(0))?);
        let [sign, verify] = [1, 2].map(|at| parts.get(at).unchecked_into());
        Some(Self { public, sign, verify })
    }

    /// The public key.
    #[must_use]
    pub(crate) fn public(&self) -> PublicKey {
        self.public
    }

    /// Signs a statement, and calls `done` with the signature. Signing should not fail once the key pair exists. If it
    /// does, `done` is never called, and the waiting peer closes the link.
    pub(crate) fn sign(&self, statement: &Statement, done: impl FnOnce(Signature) + 'static) {
        let statement = Uint8Array::from(&statement.as_bytes()[..]);
        let done = |signature: Option<JsValue>| {
            if let Some(signature) = signature.and_then(|signature| bytes::<64>(&signature)) {
                done(Signature::from(signature));
            }
        };
        browser::call(&self.sign, &statement, done);
    }

    /// Verifies signatures, and calls `done` with whether all of them are valid.
    pub(crate) fn verify(&self, checks: &[Check], done: impl FnOnce(bool) + 'static) {
        let mut records = Vec::new();
        for Check { key, statement, signature } in checks {
            for part in [key.as_bytes(), statement.as_bytes(), signature.as_bytes()] {
                records.extend_from_slice(part);
            }
        }
        let done = |are_valid: Option<JsValue>| {
            done(are_valid.is_some_and(|are_valid| are_valid.is_truthy()));
        };
        browser::call(&self.verify, &Uint8Array::from(&records[..]), done);
    }
}

/// The bytes of an array, if it has `N` of them.
fn bytes<const N: usize>(array: &JsValue) -> Option<[u8; N]> {
    array.dyn_ref::<Uint8Array>()?.to_vec().try_into().ok()
}
