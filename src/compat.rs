//! What only programs need that were written against an earlier release. Each item is re-exported at its released
//! path, where the tests in `tests/web` use it. The app itself uses nothing of this module.

pub mod net;
pub(crate) mod pages;

pub use crate::input::keyboard;
pub use crate::view_model::Highlights as Emphasis;
