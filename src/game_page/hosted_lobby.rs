//! Tells the browser's other tabs that this tab hosts a lobby, so that the game's link offers them a second player.

use gloo::events::EventListener;
use protocol::id::GameId;
use protocol::name::Name;

use crate::browser::page_lifecycle;
use crate::storage::shared_notes::HOSTED_LOBBIES;

/// The note for the other tabs. It is removed when this is dropped, and when the page is closed.
pub(super) struct HostedLobby {
    game: GameId,
    host: Name,
    _listeners: [EventListener; 4],
}

impl HostedLobby {
    /// Writes the note. It is removed on `pagehide`, and written again if the page returns from the back/forward cache.
    pub(super) fn announce(game: GameId, host: &Name) -> Self {
        let name = host.clone();
        let write = move || set_note(game, Some(&name));
        let remove = move || set_note(game, None);
        write();
        let _listeners = page_lifecycle::listen(remove, write, || ());
        Self { game, host: host.clone(), _listeners }
    }

    pub(super) const fn host(&self) -> &Name {
        &self.host
    }
}

impl Drop for HostedLobby {
    fn drop(&mut self) {
        set_note(self.game, None);
    }
}

/// Stores the host's name for the other tabs, or removes it if `host` is `None`.
fn set_note(game: GameId, host: Option<&Name>) {
    HOSTED_LOBBIES.set(&game.to_string(), host.map(Name::as_str));
}
