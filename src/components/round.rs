//! The components of a running round.

pub(crate) mod canvas;
pub(super) mod paddles;
pub(super) mod race;
pub(super) mod timer;
