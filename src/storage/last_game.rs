//! The game in which this browser has played last, so that the landing page can lead back into it.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;

use super::identity;
use crate::browser::clock;
use crate::browser::storage::Memory;

const KEY: &str = "seesaw.last-game";

/// The key of the token of the player who has hosted last.
const HOST_KEY: &str = "seesaw.last-host";

/// How long the last game is offered, in milliseconds: six hours, which is longer than a party.
const LOOKED_FOR_MS: u64 = 6 * 3_600_000;

/// Stores the invitation of a game whose tab is being hidden or closed.
pub(crate) fn remember(invitation: Invitation) {
    Memory::Person.save(KEY, &format!("{} {invitation}", clock::wall_millis()));
}

/// The invitation that was stored lately, if its player can still return.
#[must_use]
pub(crate) fn recent() -> Option<Invitation> {
    let text = Memory::Person.load(KEY)?;
    let (at, invitation) = text.split_once(' ')?;
    let at: u64 = at.parse().ok()?;
    let invitation: Invitation = invitation.parse().ok()?;
    let is_recent = clock::wall_millis() < at.saturating_add(LOOKED_FOR_MS);
    let can_return = identity::has_unseen_player(invitation.room);
    (is_recent && can_return).then_some(invitation)
}

/// Notes that the player with this token has begun to host, or has stopped.
pub(crate) fn set_hosting(token: &str, is_hosting: bool) {
    if is_hosting {
        Memory::Person.save(HOST_KEY, token);
    } else if has_hosted(token) {
        Memory::Person.forget(HOST_KEY);
    }
}

/// Whether a parked player of a game was its host.
pub(crate) fn was_hosted_here(game: RoomId) -> bool {
    identity::all_parked(game).any(|player| has_hosted(&player.identity.token))
}

fn has_hosted(token: &str) -> bool {
    Memory::Person.load(HOST_KEY).is_some_and(|host| host == token)
}
