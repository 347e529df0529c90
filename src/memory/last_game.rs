//! The game in which this browser has played last, so that the landing page can lead back into it.

use protocol::invitation::Invitation;

use super::identity;
use crate::browser::clock;
use crate::browser::storage::Memory;

const KEY: &str = "seesaw.last-game";

/// How long the last game is offered, in milliseconds: six hours, which is longer than a party.
const LOOKED_FOR_MS: u64 = 6 * 3_600_000;

/// Stores the invitation of a game whose tab is being hidden or closed.
pub(crate) fn remember(invitation: Invitation) {
    Memory::Person.save(KEY, &format!("{} {invitation}", clock::wall_millis()));
}

/// The invitation that was stored lately, if its player can still be taken over.
#[must_use]
pub(crate) fn recent() -> Option<Invitation> {
    let text = Memory::Person.load(KEY)?;
    let (at, invitation) = text.split_once(' ')?;
    let (at, invitation): (u64, Invitation) = (at.parse().ok()?, invitation.parse().ok()?);
    let is_recent = clock::wall_millis() < at.saturating_add(LOOKED_FOR_MS);
    (is_recent && identity::parked(invitation.game).is_some()).then_some(invitation)
}
