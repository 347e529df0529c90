//! The components of a running round.

pub(crate) mod canvas;
pub(super) mod lost_focus;
pub(super) mod paddles;
pub(super) mod race;
pub(super) mod timer;
pub(super) mod twist;
