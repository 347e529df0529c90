//! The sessions of a game page: its own game, and the practice that a host may play in front of its lobby.

use game::StartGate;

use super::entry::JoinFlow;
use super::playing::Playing;
use crate::storage::solo_result;
use crate::view_model::Page;

/// One of the sessions of a game page.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Layer {
    /// The game in the page's address.
    Game,
    /// The practice of a host who waits for guests. It covers the lobby, which stays open.
    LobbyPractice,
}

pub(super) struct Layers {
    game: JoinFlow,
    lobby_practice: Option<JoinFlow>,
}

impl Layers {
    pub(super) const fn new(game: JoinFlow) -> Self {
        Self { game, lobby_practice: None }
    }

    /// The game in the page's address, also while a practice covers it.
    pub(super) const fn game(&self) -> &JoinFlow {
        &self.game
    }

    /// The layer that is shown, and that gets the player's input.
    pub(super) const fn front_layer(&self) -> Layer {
        if self.lobby_practice.is_some() { Layer::LobbyPractice } else { Layer::Game }
    }

    /// The session of the [front layer](Self::front_layer).
    pub(super) fn front(&self) -> &JoinFlow {
        self.lobby_practice.as_ref().unwrap_or(&self.game)
    }

    /// `None` for a practice that has ended. Its last messages may still arrive.
    pub(super) const fn get_mut(&mut self, layer: Layer) -> Option<&mut JoinFlow> {
        match layer {
            Layer::Game => Some(&mut self.game),
            Layer::LobbyPractice => self.lobby_practice.as_mut(),
        }
    }

    pub(super) fn playing_mut(&mut self, layer: Layer) -> Option<&mut Playing> {
        self.get_mut(layer)?.playing_mut()
    }

    pub(super) fn begin_practice(&mut self, practice: JoinFlow) {
        self.lobby_practice = Some(practice);
    }

    pub(super) fn end_practice(&mut self) {
        if self.lobby_practice.take().is_some() {
            solo_result::forget();
        }
    }

    /// The host's score, if its practice round is over and a guest is waiting in the lobby.
    pub(super) fn score_to_return_with(&self) -> Option<u64> {
        let practice = self.lobby_practice.as_ref()?;
        let has_guest = self.game.snapshot()?.start != StartGate::Alone;
        if !has_guest || practice.page() != Page::Result {
            return None;
        }
        Some(practice.playing()?.records().progress().score)
    }
}
