//! The script that signs and verifies. What is built for other pages does not exist here, so the browser's
//! own Ed25519 is tested.

use js_sys::{Array, Function, Promise, Uint8Array};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use wasm_bindgen_test::wasm_bindgen_test;

const SCRIPT: &str = include_str!("../../../js/keys.js");

/// The base point of the curve: the public key that belongs to the scalar 1.
const BASE: [u8; 32] = {
    let mut bytes = [0x66; 32];
    bytes[0] = 0x58;
    bytes
};

/// The scalar 1, and the neutral point.
const ONE: [u8; 32] = {
    let mut bytes = [0; 32];
    bytes[0] = 1;
    bytes
};

/// Calls a function that returns a promise.
async fn call(function: &JsValue, argument: &[u8]) -> JsValue {
    let argument = Uint8Array::from(argument).into();
    let promise = function.unchecked_ref::<Function>().call1(&JsValue::NULL, &argument).unwrap();
    JsFuture::from(promise.unchecked_into::<Promise>()).await.unwrap()
}

/// The key pair of this name, as the script returns it: the public key, and the functions `sign` and `verify`.
async fn open(name: &str) -> [JsValue; 3] {
    let script = js_sys::encode_uri_component(SCRIPT);
    let load =
        format!("import(\"data:text/javascript,{script}\").then(keys => keys.open('{name}'))");
    let opening = js_sys::eval(&load).unwrap().unchecked_into::<Promise>();
    let parts = JsFuture::from(opening).await.unwrap().unchecked_into::<Array>();
    [0, 1, 2].map(|at| parts.get(at))
}

#[wasm_bindgen_test]
async fn the_signature_of_a_key_is_valid_for_its_statement() {
    let [public, sign, verify] = open("test").await;
    let public = public.unchecked_into::<Uint8Array>().to_vec();
    let signature = call(&sign, &[7; 32]).await.unchecked_into::<Uint8Array>().to_vec();
    let check = |statement| [&public, &[statement; 32][..], &signature].concat();
    assert_eq!(call(&verify, &check(7)).await, true);
    assert_eq!(call(&verify, &check(8)).await, false);
}

/// A page that has forgotten what it signed may be asked to sign the same statement again.
#[wasm_bindgen_test]
async fn a_statement_keeps_its_signature_in_a_browser_that_randomises_them() {
    let [_, sign, _] = open("randomised").await;
    let randomise = "crypto.subtle.sign = async () => crypto.getRandomValues(new Uint8Array(64))";
    js_sys::eval(randomise).unwrap();
    let signature = async |byte| Uint8Array::new(&call(&sign, &[byte; 32]).await).to_vec();
    let first = signature(7).await;
    let other = signature(8).await;
    let again = signature(7).await;
    js_sys::eval("delete crypto.subtle.sign").unwrap();
    assert_eq!(first, again);
    assert_ne!(first, other);
}

/// Everybody can sign for such a key, at least some statements, and Chromium takes the signatures to be valid.
#[wasm_bindgen_test]
async fn a_key_of_small_order_has_no_valid_signature() {
    let [_, _, verify] = open("test").await;
    let order_8 = [
        "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
        "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
    ];
    let order_8 = order_8.map(|digits| {
        core::array::from_fn(|at| u8::from_str_radix(&digits[2 * at..][..2], 16).unwrap())
    });
    let below_2_to_255 = [0xec, 0xed, 0xee].map(|first| {
        let mut bytes = [0xff; 32];
        bytes[0] = first;
        bytes[31] = 0x7f;
        bytes
    });
    for key in [[0; 32], ONE].into_iter().chain(order_8).chain(below_2_to_255) {
        for sign in [0, 0x80] {
            let mut key: [u8; 32] = key;
            key[31] |= sign;
            for statement in 0..40 {
                let check = [key, [statement; 32], BASE, ONE].concat();
                assert_eq!(call(&verify, &check).await, false, "{key:x?} has signed {statement}");
            }
        }
    }
}

#[wasm_bindgen_test]
async fn a_signature_with_a_point_of_small_order_is_invalid() {
    /// The hash of the neutral point, the key and a statement of zeros, modulo the order of the base point.
    const SCALAR: [u8; 32] = [
        0xd5, 0x86, 0x54, 0x6a, 0x7c, 0xba, 0x81, 0x4a, 0x2a, 0x23, 0xa5, 0x58, 0x53, 0x81, 0xc8,
        0xf9, 0x64, 0x23, 0x3b, 0x06, 0xca, 0xbd, 0xba, 0x3f, 0x09, 0xa3, 0x94, 0xf8, 0x24, 0x89,
        0x71, 0x05,
    ];
    let [_, _, verify] = open("test").await;
    assert_eq!(call(&verify, &[BASE, [0; 32], ONE, SCALAR].concat()).await, false);
}

#[wasm_bindgen_test]
async fn the_key_of_a_player_outlasts_those_of_pages_on_which_nobody_joined() {
    let public = async |name: &str| Uint8Array::new(&open(name).await[0]).to_vec();
    let [played, sign, _] = open("played").await;
    call(&sign, &[7; 32]).await;
    let first_spare = public("spare").await;
    // The script keeps 64 keys of each kind.
    for view in 0..70 {
        open(&format!("view {view}")).await;
    }
    assert_eq!(public("played").await, Uint8Array::new(&played).to_vec());
    assert_ne!(public("spare").await, first_spare, "spare keys are bounded too");
}

#[wasm_bindgen_test]
async fn a_damaged_key_is_replaced_by_one_that_signs_and_stays() {
    let damages = [
        "'junk'",
        "{ ...row, privateKey: null }",
        "{ ...row, publicKey: row.publicKey.reverse() }",
    ];
    for damage in damages {
        open("damaged").await;
        let spoil = format!(
            "new Promise(done => indexedDB.open('seesaw').onsuccess = ({{ target: {{ result: base }} }}) => {{
                const store = base.transaction('keys', 'readwrite').objectStore('keys');
                store.get('damaged').onsuccess = ({{ target: {{ result: row }} }}) => store.put({damage}, 'damaged');
                store.transaction.oncomplete = () => done(base.close());
            }})"
        );
        JsFuture::from(js_sys::eval(&spoil).unwrap().unchecked_into::<Promise>()).await.unwrap();
        let [public, sign, verify] = reopen("damaged").await;
        let public = Uint8Array::new(&public).to_vec();
        let signature = Uint8Array::new(&call(&sign, &[7; 32]).await).to_vec();
        let check = [&public, &[7; 32][..], &signature].concat();
        assert_eq!(call(&verify, &check).await, true, "{damage}");
        assert_eq!(Uint8Array::new(&reopen("damaged").await[0]).to_vec(), public, "{damage}");
    }
}

/// Opens a pair from the store. The script remembers the one that was opened last.
async fn reopen(name: &str) -> [JsValue; 3] {
    open("another").await;
    open(name).await
}
