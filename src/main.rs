//! The entry point of the WebAssembly module that `index.html` loads. It mounts the app.

/// The single-threaded variant of the Talc allocator, which is 7 kB smaller than the default allocator. It can't be
/// built for a multi-threaded target.
#[cfg(target_arch = "wasm32")]
#[global_allocator]
static ALLOCATOR: talc::wasm::WasmDynamicTalc = talc::wasm::new_wasm_dynamic_allocator();

/// Mounts the app in a browser. A native build says how to get there.
fn main() {
    #[cfg(target_arch = "wasm32")]
    seesaw::mount();
    #[cfg(not(target_arch = "wasm32"))]
    {
        use std::io::{Write, stdout};
        // `println!` would panic at a closed pipe.
        _ = writeln!(
            stdout(),
            "Seesaw runs in a browser. To build the game, serve it and open it, run:\n\n    cargo xtask play"
        );
    }
}
