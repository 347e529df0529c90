//! Tells the linker what the tools that follow it need of the WebAssembly.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // Stripping would remove the list of features, which wasm-bindgen reads.
    if std::env::var("CARGO_CFG_TARGET_ARCH").is_ok_and(|it| it == "wasm32") {
        println!("cargo::rustc-link-arg-bins=--keep-section=target_features");
    }
    // `wasm-split-cli` finds by the relocations what refers to what.
    if std::env::var_os("CARGO_FEATURE_SPLIT").is_some() {
        println!("cargo::rustc-link-arg-bin=seesaw-app=--emit-relocs");
    }
}
