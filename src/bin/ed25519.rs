//! The Ed25519 module as trunk builds it. Trunk names its files after this program, and `crates/yew/js/keys.js` loads them by
//! that name. The crate `seesaw-ed25519` has all that it exports.

use seesaw_ed25519 as _;

fn main() {}
