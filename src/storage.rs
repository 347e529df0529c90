//! What the app keeps in the browser's storage. A tab stores who its player is in a game, so that the player survives a
//! reload. The device stores the person's name, colour and preferences, the scores of each name, the last game and
//! its settings. `other_tabs` makes sure that only one tab at a time plays as a given player.

pub(crate) mod best_round;
pub(crate) mod former_players;
pub(crate) mod identity;
pub(crate) mod last_game;
pub(crate) mod match_settings;
pub(crate) mod person;
pub(crate) mod preferences;
pub(crate) mod public_servers;
pub(crate) mod scores;
pub(crate) mod shared_notes;
pub(crate) mod solo_result;
mod suggested_name;
pub(crate) mod typed;

pub(crate) use seesaw_yew::shell::other_tabs;
