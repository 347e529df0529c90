//! Tells the linker to keep relocations in an app that is to be split: `wasm-split-cli` finds by them
//! what refers to what.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_FEATURE_SPLIT").is_some() {
        println!("cargo::rustc-link-arg-bin=seesaw-app=--emit-relocs");
    }
}
