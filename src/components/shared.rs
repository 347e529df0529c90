//! The components that all pages share.

pub(super) mod alert;
pub(super) mod arrow_keys;
pub(super) mod delayed_warning;
pub(super) mod device;
pub(super) mod frame;
pub(crate) mod icon;
pub(super) mod keycaps;
pub(super) mod mark;
pub(super) mod name;
pub(super) mod preferences;
pub(super) mod reaction_pictures;
pub(super) mod reactions;
pub(super) mod room;
pub(super) mod seesaw;
pub(super) mod sheet;
pub(super) mod switch;
pub(super) mod wake_lock;
