//! Opens key pairs without any help from the page: wasm-bindgen puts the script beside the WebAssembly. An
//! implementation of Ed25519 is compiled in for browsers that lack one, as every browser does on plain HTTP.

use ed25519_dalek::{Signature, Signer, SigningKey, VerifyingKey};
use js_sys::{Array, Promise};
use wasm_bindgen::prelude::{Closure, JsCast, JsValue, wasm_bindgen};
use wasm_bindgen_futures::JsFuture;

use super::KeyPair;

#[wasm_bindgen(module = "/js/keys.js")]
extern "C" {
    #[wasm_bindgen(js_name = useModule)]
    fn use_module(functions: &Array);

    fn open(name: &str) -> Promise;
}

impl KeyPair {
    /// The key pair that is stored under `name`, which is generated if it is missing.
    pub(crate) async fn open(name: &str) -> Option<Self> {
        thread_local! {
            static FUNCTIONS: Array = Array::of3(
                &Closure::<dyn Fn(_) -> _>::new(public_key_of).into_js_value(),
                &Closure::<dyn Fn(_, _) -> _>::new(sign).into_js_value(),
                &Closure::<dyn Fn(_, _, _) -> _>::new(verify).into_js_value(),
            );
        }
        // The script falls back to these functions if the browser lacks Ed25519.
        FUNCTIONS.with(use_module);
        Self::from_parts(JsFuture::from(open(name)).await.ok()?)
    }

    /// The key pair with this private key, which the caller stores.
    pub(crate) fn with_private_key(private_key: &[u8; 32]) -> Self {
        let key = SigningKey::from_bytes(private_key);
        let public = key.verifying_key().to_bytes().into();
        let sign = move |statement: Vec<u8>| key.sign(&statement).to_bytes().to_vec();
        // Each check is a key of 32 bytes, a statement of 32 bytes and a signature of 64 bytes.
        let verify = |checks: Vec<u8>| {
            checks.chunks(128).all(|check| is_valid(&check[..32], &check[32..64], &check[64..]))
        };
        Self {
            public,
            sign: Closure::<dyn Fn(_) -> _>::new(sign).into_js_value().unchecked_into(),
            verify: Closure::<dyn Fn(_) -> _>::new(verify).into_js_value().unchecked_into(),
        }
    }
}

fn signing_key(private_key: &JsValue) -> Option<SigningKey> {
    super::bytes(private_key).map(|bytes| SigningKey::from_bytes(&bytes))
}

#[expect(clippy::needless_pass_by_value, reason = "JavaScript passes values")]
fn public_key_of(private_key: JsValue) -> Option<Vec<u8>> {
    Some(signing_key(&private_key)?.verifying_key().to_bytes().into())
}

#[expect(clippy::needless_pass_by_value, reason = "JavaScript passes values")]
fn sign(private_key: JsValue, statement: Vec<u8>) -> Option<Vec<u8>> {
    Some(signing_key(&private_key)?.sign(&statement).to_bytes().into())
}

#[expect(clippy::needless_pass_by_value, reason = "JavaScript passes values")]
fn verify(public_key: JsValue, statement: Vec<u8>, signature: Vec<u8>) -> bool {
    super::bytes::<32>(&public_key).is_some_and(|key| is_valid(&key, &statement, &signature))
}

fn is_valid(public_key: &[u8], statement: &[u8], signature: &[u8]) -> bool {
    let Ok(key) = VerifyingKey::try_from(public_key) else { return false };
    let Ok(signature) = Signature::from_slice(signature) else { return false };
    key.verify_strict(statement, &signature).is_ok()
}
