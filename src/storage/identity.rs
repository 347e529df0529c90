//! The [identity of this tab](seesaw_yew::shell::identity) in a game, and the join code that the tab shows.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::name::Name;
use seesaw_yew::shell::identity as library;
pub(crate) use seesaw_yew::shell::identity::*;

use super::shared_notes::{FORMER_PLAYERS, REMOVED};
use crate::browser::storage::Memory;

/// The key of the join code that this tab has shown last.
const CODE: &str = "seesaw.code";

/// The parked players of a game as whom a person can go on, beginning with the one that was parked last.
pub(crate) fn all_parked(game: RoomId) -> impl Iterator<Item = ParkedPlayer> {
    library::all_parked(game).filter(|player| !is_removed(&player.identity))
}

/// Whether this browser has a player in a game whose tab is hidden or closed.
pub(crate) fn has_unseen_player(game: RoomId) -> bool {
    all_parked(game).any(|player| player.tab != TabState::Shown)
}

/// Whether this browser has learnt that a host has removed a player.
pub(crate) fn is_removed(player: &Identity) -> bool {
    FORMER_PLAYERS.about(&player.token).as_deref() == Some(REMOVED)
}

/// Whether this browser knows that one of its players was removed from a game.
pub(crate) fn knows_of_removal(game: RoomId) -> bool {
    library::all_parked(game).any(|player| is_removed(&player.identity))
}

/// The name of this browser's player who was removed from a game last.
pub(crate) fn removed_name(game: RoomId) -> Option<Name> {
    let removed = library::all_parked(game).find(|player| is_removed(&player.identity))?;
    Some(removed.identity.profile.name)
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
