//! Tells the browser's other tabs that this tab hosts a lobby. A tab that opens the game's invitation then offers to
//! join as a second player.

use gloo::events::EventListener;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::name::Name;

use crate::browser::page_lifecycle;
use crate::storage::shared_notes::HOSTED_LOBBIES;

/// The lobby's entry in the storage that all tabs share. It is removed when this is dropped, and when the page is
/// closed.
pub(super) struct HostedLobby {
    game: RoomId,
    host_name: Name,
    _listeners: [EventListener; 4],
}

impl HostedLobby {
    /// Writes the entry. It is removed on `pagehide`, and written again if the page returns from the back/forward
    /// cache.
    pub(super) fn register(game: RoomId, host_name: &Name) -> Self {
        let name = host_name.clone();
        let write = move || store_host_name(game, Some(&name));
        let remove = move || store_host_name(game, None);
        write();
        let _listeners = page_lifecycle::listen(remove, write, || ());
        Self { game, host_name: host_name.clone(), _listeners }
    }

    pub(super) const fn host_name(&self) -> &Name {
        &self.host_name
    }
}

impl Drop for HostedLobby {
    fn drop(&mut self) {
        store_host_name(self.game, None);
    }
}

/// Stores the host's name for the other tabs, or removes it if `host_name` is `None`.
fn store_host_name(game: RoomId, host_name: Option<&Name>) {
    HOSTED_LOBBIES.set(&game.to_string(), host_name.map(Name::as_str));
}
