//! The players of this browser whom a host has removed, and those whom the person has given up for another player.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::name::Name;
use seesaw_yew::shell::identity::all_parked;

use super::shared_notes::{FORMER_PLAYERS, LINKS_AFTER_REMOVAL};
use crate::view_model::Status;

/// The note about a removed player. The note about a player who was given up is the token of the successor.
const REMOVED: &str = "removed";

/// Notes that the person goes on as `successor` instead of the player with this token.
pub(crate) fn give_up(token: &str, successor: &str) {
    FORMER_PLAYERS.set(token, Some(successor));
}

/// Notes that a player is in the game again, and so is no longer given up.
pub(crate) fn reinstate(token: &str) {
    if !is_removed(token) {
        FORMER_PLAYERS.set(token, None);
    }
}

pub(crate) fn mark_removed(token: &str) {
    FORMER_PLAYERS.set(token, Some(REMOVED));
}

pub(crate) fn is_removed(token: &str) -> bool {
    FORMER_PLAYERS.about(token).as_deref() == Some(REMOVED)
}

/// The name of this browser's player who was removed from a game last.
pub(crate) fn removed_name(game: RoomId) -> Option<Name> {
    let removed = all_parked(game).find(|player| is_removed(&player.identity.token))?;
    Some(removed.identity.profile.name)
}

/// What has become of the player with this token.
pub(crate) fn status(game: RoomId, token: &str) -> Status {
    let Some(mut note) = FORMER_PLAYERS.about(token) else { return Status::Current };
    if note == REMOVED {
        return Status::Removed;
    }
    if note.is_empty() {
        // Versions up to 0.1.17 name no successor, so any removed player may be the successor.
        let knows_of_removal = removed_name(game).is_some();
        return if knows_of_removal { Status::GivenUpForRemoved } else { Status::GivenUp };
    }

    let tokens: Vec<String> = all_parked(game).map(|player| player.identity.token).collect();
    if !tokens.contains(&note) {
        // The game has refused the successor, who is forgotten.
        return Status::Current;
    }
    // The successor may have been given up in turn. Such a chain has each player at most once.
    for _ in &tokens {
        let Some(next) = FORMER_PLAYERS.about(&note) else { break };
        if next == REMOVED {
            return Status::GivenUpForRemoved;
        }
        note = next;
    }
    Status::GivenUp
}

/// Stores the invitation of a game if a player of this browser was removed from it, for [`invitation_with_code`].
pub(crate) fn remember_invitation(invitation: Invitation) {
    if removed_name(invitation.room).is_some() {
        LINKS_AFTER_REMOVAL.set(&invitation.room.to_string(), Some(&invitation.to_string()));
    }
}

/// The invitation that has this code, among the games from which a player of this browser was removed.
pub(crate) fn invitation_with_code(code: JoinCode) -> Option<Invitation> {
    let invitations = LINKS_AFTER_REMOVAL.texts().into_iter().filter_map(|text| text.parse().ok());
    invitations
        .filter(|invitation: &Invitation| removed_name(invitation.room).is_some())
        .find(|&invitation| JoinCode::candidates(invitation).any(|candidate| candidate == code))
}
