//! Tests that run in a browser, through `cargo xtask test browser`.
#![cfg(target_arch = "wasm32")]
#![allow(clippy::unwrap_used, reason = "a test fails where it can't go on")]

mod keyboard;
mod keys;
mod network;
mod pages;
mod storage;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);
