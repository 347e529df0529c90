//! The [identity of this tab](seesaw_yew::shell::identity) in a game, and the join code that the tab shows.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::join_code::JoinCode;
use seesaw_room::Opening;
use seesaw_yew::shell::identity as library;
pub(crate) use seesaw_yew::shell::identity::*;

use super::former_players::is_removed;
use crate::browser::storage::Memory;

/// The key of the join code that this tab has shown last.
const CODE: &str = "seesaw.code";

/// The parked players of a game as whom a person can go on, beginning with the one that was parked last.
pub(crate) fn all_parked(game: RoomId) -> impl Iterator<Item = ParkedPlayer> {
    library::all_parked(game).filter(|player| !is_removed(&player.identity.token))
}

/// Whether this browser has a player in a game whose tab is hidden or closed.
pub(crate) fn has_unseen_player(game: RoomId) -> bool {
    all_parked(game).any(|player| player.tab != TabState::Shown)
}

/// Whether an identity was made to join a game, and its session has not begun.
pub(crate) fn is_unplayed(identity: &Identity) -> bool {
    identity.incarnation == 0 && identity.opening == Opening::Join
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
