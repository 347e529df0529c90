//! Opens key pairs without any help from the page. wasm-bindgen puts the script beside the WebAssembly, and the Ed25519
//! for browsers that lack it, such as every browser on plain HTTP, is compiled in.

use ed25519_dalek::{Signature, Signer, SigningKey, VerifyingKey};
use js_sys::{Array, Promise};
use wasm_bindgen::prelude::{Closure, JsValue, wasm_bindgen};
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
    let key = super::bytes(&public_key).and_then(|key| VerifyingKey::from_bytes(&key).ok());
    key.zip(Signature::from_slice(&signature).ok())
        .is_some_and(|(key, signature)| key.verify_strict(&statement, &signature).is_ok())
}
