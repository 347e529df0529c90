//! What `cargo run` does outside a browser.
#![cfg(not(target_arch = "wasm32"))]

use std::process::Command;

#[test]
fn cargo_run_says_how_to_start_the_game() {
    let output = Command::new(env!("CARGO_BIN_EXE_seesaw-app")).output().expect("it is built");
    assert!(String::from_utf8_lossy(&output.stdout).contains("cargo xtask play"), "{output:?}");
}
