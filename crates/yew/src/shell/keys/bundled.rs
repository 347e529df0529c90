//! Opens key pairs without any help from the page. wasm-bindgen puts the script beside the WebAssembly, and the Ed25519
//! for browsers that lack it, such as every browser on plain HTTP, is compiled in.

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
        FUNCTIONS.with(use_module);
        Self::of(JsFuture::from(open(name)).await.ok()?)
    }

    /// The key pair with this private key, which the caller stores.
    pub(crate) fn with_private_key(private_key: &[u8; 32]) -> Self {
        let key = SigningKey::from_bytes(private_key);
        let public = key.verifying_key().to_bytes().into();
        let sign = move |statement: Vec<u8>| key.sign(&statement).to_bytes().to_vec();
        // Each check is a key, a statement and a signature.
        let verify = |checks: Vec<u8>| {
            checks.chunks(128).all(|it| is_valid(&it[..32], &it[32..64], &it[64..]))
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
    let parts = VerifyingKey::try_from(public_key).ok().zip(Signature::from_slice(signature).ok());
    parts.is_some_and(|(key, signature)| key.verify_strict(statement, &signature).is_ok())
}
