//! What all pages share.

pub(super) mod character;
pub(super) mod connection;
pub(super) mod contact;
pub(super) mod page;
pub(super) mod place;
pub(super) mod player;
pub(super) mod shortcut;
pub(super) mod statistics;
pub(super) mod text_width;
pub(super) mod waiting;
pub(super) mod wakefulness;
