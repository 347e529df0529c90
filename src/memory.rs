//! The memory of the tab and of the device, in the browser's storage: the identity of this tab in a
//! game, the person's name, colour and best scores, and the person's preferences.

pub(crate) mod identity;
pub(crate) mod last_game;
pub(crate) mod other_tabs;
pub(crate) mod person;
pub(crate) mod preferences;
