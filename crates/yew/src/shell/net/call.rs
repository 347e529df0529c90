//! Calls WebRTC methods defensively, because an extension may have replaced them. Such a method may be missing, throw,
//! or return anything. An exception that web-sys does not expect would leave the app's state half changed.

use js_sys::{Array, Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};

/// Calls a method.
///
/// # Errors
///
/// The method is missing or throws.
pub(super) fn call(target: &JsValue, name: &str, values: &[&JsValue]) -> Result<JsValue, JsValue> {
    let method: Function = Reflect::get(target, &name.into())?.dyn_into()?;
    Reflect::apply(&method, target, &values.iter().collect::<Array>())
}

/// Calls a method that should return a promise. An exception becomes a rejected promise.
pub(super) fn promise(target: &JsValue, name: &str, values: &[&JsValue]) -> Promise {
    match call(target, name, values) {
        Ok(value) => Promise::resolve(&value),
        Err(error) => Promise::reject(&error),
    }
}

/// Closes a peer connection.
pub(super) fn close(connection: &JsValue) {
    // A connection that can't be closed was never open.
    let _ = call(connection, "close", &[]);
}
