//! Keeps the parked copy of this tab's player up to date. From that copy, the browser's other tabs know that the player
//! is in the game, and can continue as the player when this tab is gone.

use gloo::events::EventListener;
use seesaw_protocol::id::RoomId;

use crate::browser::{self, address, page_lifecycle};
use crate::storage::{identity, last_game};

/// Parks the player whenever the tab is shown, hidden or closed, and when this is dropped.
pub(super) struct Parking {
    game: RoomId,
    _listeners: ([EventListener; 2], EventListener),
}

impl Parking {
    /// Starts to store a copy of the player for the other tabs. Create and drop this after the driver, which saves the
    /// session on the same events, so that the copy is made after each save.
    pub(super) fn begin(game: RoomId) -> Self {
        identity::park(game);
        let on_visibility = move |is_visible: bool| {
            identity::park(game);
            // A phone may close a hidden tab without warning. The landing page then offers a way back into the game.
            if !is_visible && let Some(invitation) = address::invitation() {
                last_game::remember(invitation);
            }
        };
        let _listeners = (
            browser::listen(["pagehide", "pageshow"], move || identity::park(game)),
            page_lifecycle::when_seen_or_hidden(on_visibility),
        );
        Self { game, _listeners }
    }
}

impl Drop for Parking {
    fn drop(&mut self) {
        identity::park(self.game);
    }
}
