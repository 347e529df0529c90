//! The binary from which Trunk builds the module of the lab. Trunk names its files after this binary, and `index.html`
//! loads them by that name. All exports are in the crate `seesaw-lab`.

use seesaw_lab as _;

fn main() {}
