//! A group that waits for a match, in the lobby or on the podium: who is away, and who waits for the host.

use game::{Phase, PlayerSnapshot, Snapshot};
use seesaw_room::Connection;

use super::player::waited_for;

#[must_use]
pub(crate) const fn is_between_matches(snapshot: &Snapshot) -> bool {
    matches!(snapshot.phase, Phase::Lobby | Phase::Podium { .. })
}

/// The players other than the host who are there and want to play.
pub(crate) fn guests(snapshot: &Snapshot) -> impl Iterator<Item = &PlayerSnapshot> {
    waited_for(snapshot).filter(|player| !player.host)
}

/// The guests who wait for this player to start a match: all in a lobby, and on the podium those who are ready. `None`
/// unless this player hosts a lobby or a podium.
#[must_use]
pub(crate) fn waiting_guests(snapshot: &Snapshot) -> Option<Vec<&PlayerSnapshot>> {
    // A TV and the screen of a duel are not among the players.
    let me = snapshot.player(snapshot.me)?;
    let is_connected = matches!(snapshot.connection, Connection::Connected { .. });
    if !me.host || !is_connected || !is_between_matches(snapshot) {
        return None;
    }
    Some(guests(snapshot).filter(|guest| guest.ready || snapshot.phase == Phase::Lobby).collect())
}
