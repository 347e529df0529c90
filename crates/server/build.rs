//! Recompiles the crate when the embedded app has changed. The embedding macro tracks the files
//! that exist, but cargo would not notice new ones.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // A development build reads the folder at run time.
    if std::env::var_os("CARGO_CFG_DEBUG_ASSERTIONS").is_none() {
        println!("cargo::rerun-if-changed=../../dist");
    }
}
