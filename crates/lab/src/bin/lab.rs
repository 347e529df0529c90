//! The binary from which Trunk builds the WebAssembly module. Trunk names its files after this binary, and `index.html`
//! loads them by that name. All exports are in the library.

use seesaw_lab as _;

fn main() {}
