//! The module as trunk builds it. Trunk names its files after this program, and `index.html` loads them by that name.
//! The library has all that it exports.

use seesaw_lab as _;

fn main() {}
