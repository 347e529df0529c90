//! Provides the app that a release build embeds, so that `cargo install` gives the whole game.
//!
//! `cargo xtask app` builds the app into `dist/`. It needs a separate target folder, because the cargo that runs this
//! script has locked the usual one. If `SEESAW_APP_IS_BUILT` is set, `dist/` is used as it is. A development build
//! embeds nothing, and reads that folder at run time. With the feature `without-game`, there is no app.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The variable that says that `dist/` holds the app.
const APP_IS_BUILT: &str = "SEESAW_APP_IS_BUILT";

/// The app's source files and folders, relative to the repository's root.
const SOURCES: [&str; 8] = [
    "Cargo.lock",
    "Cargo.toml",
    "Trunk.toml",
    "crates",
    "examples/shopping-list/offline.js",
    "index.html",
    "src",
    "static",
];

/// Prefixes of the environment variables that configure the server's build. They must not leak into the app's build.
const OF_THIS_BUILD: [&str; 5] = [
    "CARGO_BUILD_TARGET",
    "CARGO_CFG_",
    "CARGO_ENCODED_RUSTFLAGS",
    "CARGO_FEATURE_",
    "RUSTC_WORKSPACE_WRAPPER",
];

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rustc-check-cfg=cfg(without_game)");
    if cfg!(all(feature = "without-game", not(feature = "packed"))) {
        println!("cargo::rustc-cfg=without_game");
    } else if let Err(message) = provide_app(&variable("CARGO_MANIFEST_DIR").join("../..")) {
        for line in message.lines() {
            println!("cargo::error={line}");
        }
    }
}

fn provide_app(root: &Path) -> Result<(), String> {
    // A program that uses the library brings its own app, or needs none.
    let is_dependency = option_env!("CARGO_PRIMARY_PACKAGE").is_none();
    if env::var_os("CARGO_CFG_DEBUG_ASSERTIONS").is_some() {
        // Cargo leaves this file in the repositories that it has fetched itself.
        let is_installed = !is_dependency && root.join(".cargo-ok").exists();
        let advice =
            "a development build has no game inside: run `cargo install` without `--debug`";
        return if is_installed { Err(advice.to_owned()) } else { Ok(()) };
    }
    println!("cargo::rerun-if-env-changed={APP_IS_BUILT}");
    // The embedding macro tracks the files that exist, but cargo would not notice new ones.
    println!("cargo::rerun-if-changed=../../dist");
    if is_dependency {
        return Ok(());
    }
    if env::var_os(APP_IS_BUILT).is_none() {
        for source in SOURCES {
            println!("cargo::rerun-if-changed=../../{source}");
        }
        build_app(root)?;
    }
    if !root.join("dist/index.html").is_file() {
        let advice = "there is no app in dist/ to put into the server: run `cargo xtask app`";
        return Err(advice.to_owned());
    }
    Ok(())
}

fn build_app(root: &Path) -> Result<(), String> {
    let mut xtask = Command::new(variable("CARGO"));
    xtask
        .args(["run", "--quiet", "--locked", "--package", "xtask-play", "--", "app"])
        .current_dir(root);
    for (name, _) in env::vars_os() {
        if OF_THIS_BUILD.iter().any(|start| name.to_string_lossy().starts_with(start)) {
            xtask.env_remove(name);
        }
    }
    let target = variable("OUT_DIR").join("app");
    xtask.env("CARGO_TARGET_DIR", &target).env("CARGO_BUILD_BUILD_DIR", &target);
    let output = xtask.output().map_err(|error| format!("can't run cargo: {error}"))?;
    // Pass on xtask's warnings about missing optional tools, which only make the app smaller.
    for warning in
        String::from_utf8_lossy(&output.stdout).lines().filter_map(|line| line.strip_prefix("! "))
    {
        println!("cargo::warning={warning}");
    }
    if !output.status.success() {
        let reason = String::from_utf8_lossy(&output.stderr);
        return Err(format!("can't build the app:\n{reason}"));
    }
    Ok(())
}

fn variable(name: &str) -> PathBuf {
    env::var_os(name).expect("cargo sets it for build scripts").into()
}
