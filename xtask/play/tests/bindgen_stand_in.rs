//! The stand-in for wasm-bindgen, as trunk calls it.

use xtask_play::{
    process::{capture, command},
    workspace::Workspace,
};

const PROGRAM: &str = env!("CARGO_BIN_EXE_bindgen-stand-in");

#[test]
fn it_states_the_version_of_the_workspace() {
    let id = capture(Workspace::load().unwrap().cargo("pkgid wasm-bindgen")).unwrap();
    let stated = capture(command(PROGRAM, "--version")).unwrap();
    assert_eq!(stated.split_whitespace().nth(1), id.trim().rsplit('@').next());
}

#[test]
fn an_unknown_option_is_refused_with_the_way_to_the_real_command() {
    let line = "--target=web --out-dir=out --out-name=app app.wasm --split-linked-modules";
    let error = capture(command(PROGRAM, line)).unwrap_err().to_string();
    assert!(error.contains("'--split-linked-modules'"), "{error}");
    assert!(error.contains("xtask setup"), "{error}");
}
