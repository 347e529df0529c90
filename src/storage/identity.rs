//! The [identity of this tab](seesaw_yew::shell::identity) in a game, and the join code that the tab shows.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::join_code::JoinCode;
pub(crate) use seesaw_yew::shell::identity::*;

use super::shared_notes::{FORMER_PLAYERS, REMOVED};
use crate::browser::storage::Memory;

/// The key of the join code that this tab has shown last.
const CODE: &str = "seesaw.code";

/// Whether this browser has a player in a game whose tab is hidden or closed.
pub(crate) fn has_unseen_player(game: RoomId) -> bool {
    all_parked(game).any(|player| player.tab != TabState::Shown)
}

/// Whether the host has removed this tab's player from a game or, if the tab has none, all players of this browser.
pub(crate) fn was_removed(game: RoomId) -> bool {
    let is_removed =
        |identity: &Identity| FORMER_PLAYERS.about(&identity.token).as_deref() == Some(REMOVED);
    if let Some(own) = Identity::load(game) {
        return is_removed(&own);
    }
    let parked: Vec<_> = all_parked(game).collect();
    !parked.is_empty() && parked.iter().all(|player| is_removed(&player.identity))
}

/// Stores the join code of this tab's game, so that a host keeps it over a reload.
pub(crate) fn save_code(code: JoinCode) {
    Memory::Tab.save(CODE, &code.to_string());
}

/// The code that [`save_code`] stored. It may belong to an earlier game.
#[must_use]
pub(crate) fn load_code() -> Option<JoinCode> {
    Memory::Tab.load(CODE)?.parse().ok()
}
