//! The players that this browser has in a game, in open tabs and in closed ones.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::profile::Profile;
use yew::Callback;

use crate::storage::identity::{self, TabState};
use crate::storage::other_tabs::{LATE_ANSWER_MS, Probe};
use crate::storage::shared_notes::{FORMER_PLAYERS, SECOND_PLAYERS};

/// What is known of a player's tab. The person most likely wants the player whose tab comes first in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Tab {
    Closed,
    /// The tab has not answered. It may be killed or suspended.
    Silent,
    Open,
}

pub(super) struct OwnPlayer {
    pub(super) token: String,
    /// `None` if the tab has not parked its player, as in a browser without storage.
    pub(super) profile: Option<Profile>,
    pub(super) tab: Tab,
}

/// Reads the parked players, and asks the other tabs which of them are open.
pub(super) struct OwnPlayers {
    game: RoomId,
    on_answer: Callback<String>,
    /// The players, beginning with the one that was parked last.
    players: Vec<OwnPlayer>,
    _probes: Vec<Probe>,
}

impl OwnPlayers {
    /// `on_answer` must forward its token to [`Self::hear`].
    pub(super) fn find(game: RoomId, on_answer: Callback<String>) -> Self {
        let mut found = Self { game, on_answer, players: Vec::new(), _probes: Vec::new() };
        found.refresh();
        found
    }

    /// Call this when another tab has stored something. An open tab counts as open until it says that it is closed.
    pub(super) fn refresh(&mut self) {
        let mut open = core::mem::take(&mut self.players);
        open.retain(|player| player.tab == Tab::Open);
        // The question about the game finds a tab that has parked no player.
        self._probes = vec![self.ask(&self.game.to_string())];
        for parked in identity::all_parked(self.game) {
            let token = parked.identity.token;
            let profile = Some(parked.identity.profile);
            let known = open.iter().position(|it| it.token == token).map(|at| open.remove(at));
            let tab = match (parked.tab, known) {
                (TabState::Closed, _) => Tab::Closed,
                (_, None) => Tab::Silent,
                (_, Some(_)) => Tab::Open,
            };
            self._probes.push(self.ask(&token));
            self.players.push(OwnPlayer { token, profile, tab });
        }
        self.players.append(&mut open);
    }

    /// The tab of the player with this token has answered.
    pub(super) fn hear(&mut self, token: String) {
        match self.players.iter_mut().find(|player| player.token == token) {
            Some(player) => player.tab = Tab::Open,
            None => self.players.push(OwnPlayer { token, profile: None, tab: Tab::Open }),
        }
    }

    /// Forgets a player that could not be taken over.
    pub(super) fn forget(&mut self, token: &str) {
        self.players.retain(|player| player.token != token);
    }

    /// The player as whom the person most likely wants to go on: one who is missing, or else one of an open tab.
    /// Among equals, that is the device's own player.
    pub(super) fn likeliest(&self) -> Option<&OwnPlayer> {
        self.players.iter().min_by_key(|OwnPlayer { token, tab, .. }| {
            (FORMER_PLAYERS.about(token).is_some(), *tab, SECOND_PLAYERS.about(token).is_some())
        })
    }

    pub(super) fn all(&self) -> &[OwnPlayer] {
        &self.players
    }

    fn ask(&self, name: &str) -> Probe {
        let on_answer = self.on_answer.clone();
        Probe::ask(name, LATE_ANSWER_MS, move |token| {
            if let Some(token) = token {
                on_answer.emit(token);
            }
        })
    }
}
