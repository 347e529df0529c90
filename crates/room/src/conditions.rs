//! The few facts about an application that the room's decisions depend on.

use seesaw_protocol::invitation::InviteCodes;

/// What an application needs of its room at one instant. The default needs nothing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Conditions {
    /// Whether a second without a host would hurt. The guests then watch the host closely, and replace it within a
    /// second if it is lost. A former host does not get its place back meanwhile.
    pub is_urgent: bool,
    /// Whether the host lets nobody new in.
    pub is_closed: bool,
    /// Whether the room is useless until somebody joins. The session of a host that is alone then ends if it can't
    /// reach the server at all.
    pub needs_newcomers: bool,
    /// Whether a newcomer that finds nobody in the room hosts it. Otherwise it waits for a member. A newcomer that may
    /// host has a state of its own, so its session is saved, and does not end while the server or the host can't be
    /// reached.
    pub newcomer_may_host: bool,
    /// The invite codes, if the application replicates them so that a host can
    /// [replace](crate::Room::replace_invitation) them.
    pub invite_codes: Option<InviteCodes>,
}

/// Tells one gathering of a room's players from the next; see [`Application::lobby`](crate::Application::lobby).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LobbyId(pub u16);
