//! What a player sees on the way into a game: its address, a pasted link, who enters, and the landing page's seesaw.

pub(super) mod doorbell;
pub(super) mod first_presses;
pub(super) mod pasted;
pub(super) mod public_servers;
pub(super) mod reach;
pub(super) mod route;
pub(super) mod typed_name;
pub(super) mod who_enters;
