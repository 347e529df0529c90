//! The state of a person who has opened a game's link and is asked for a name. If another tab of the browser already
//! has a player in that game, the person can continue as that player, or join as a second player.

use game::Opening;
use gloo::events::EventListener;
use protocol::delta::{Colour, Profile};
use protocol::id::GameId;
use protocol::name::Name;
use yew::Callback;

use super::second_part::SecondPart;
use crate::browser::{self, random};
use crate::driver::warm_up;
use crate::storage::identity::{self, Identity};
use crate::storage::other_tabs::{self, Probe, Takeover};
use crate::storage::person;
use crate::storage::shared_notes::{HOSTED_LOBBIES, SECOND_PLAYERS};

/// What is known of a player in another tab.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OtherTab {
    /// The other tab has left a player behind, and has not answered. It may be closed or suspended.
    Silent,
    /// The other tab is open, and hosts the game's lobby.
    HostsLobby,
    /// The other tab is open, as a guest or in a match.
    Plays,
    /// The other tab has been asked to hand over its player.
    HandsOver,
    /// The other tab was asked for its player and did not answer.
    Closed,
}

pub(super) struct Newcomer {
    game: GameId,
    on_answer: Callback<Option<String>>,
    /// The question to the other tabs whether they are in the game.
    probe: Option<Probe>,
    /// The token of another tab's player, from that tab's answer or from the parked copy.
    other_player: Option<String>,
    has_answer: bool,
    /// The request for that player, if the person has made one.
    takeover: Option<Takeover>,
    /// The token of the new player whose connection is prepared.
    token: String,
    /// The profile that is offered if another tab has a player.
    second_player: Profile,
    _storage: EventListener,
}

impl Newcomer {
    /// Asks the other tabs whether they are in the game. `on_answer` must forward its value to [`Self::hear`].
    /// `on_change` is called when [`Self::other_tab`] may have changed without an answer.
    pub(super) fn new(
        game: GameId,
        on_answer: Callback<Option<String>>,
        on_change: Callback<()>,
    ) -> Self {
        let answer = on_answer.clone();
        let done = move |player| answer.emit(player);
        let probe = Some(Probe::ask(&game.to_string(), other_tabs::LATE_ANSWER_MS, done));
        let other_player = identity::parked(game).map(|(player, _)| player.token);
        let token = random::token();
        warm_up(&token);
        Self {
            game,
            on_answer,
            probe,
            other_player,
            has_answer: false,
            takeover: None,
            token,
            second_player: person::second_player(),
            _storage: browser::when_storage_changes(move || on_change.emit(())),
        }
    }

    pub(super) fn other_tab(&self) -> Option<OtherTab> {
        match (&self.other_player, &self.takeover) {
            (None, None) => None,
            (Some(_), None) if !self.has_answer => Some(OtherTab::Silent),
            (Some(_), None) if host_of_lobby(self.game).is_some() => Some(OtherTab::HostsLobby),
            (Some(_), None) => Some(OtherTab::Plays),
            (Some(_), Some(_)) => Some(OtherTab::HandsOver),
            (None, Some(_)) => Some(OtherTab::Closed),
        }
    }

    /// The profile that the form offers in place of the device's own, if another tab has a player.
    pub(super) fn second_player(&self) -> Option<&Profile> {
        self.other_player.is_some().then_some(&self.second_player)
    }

    /// Takes the character that the person has chosen for the second player.
    pub(super) const fn choose(&mut self, colour: Colour) {
        self.second_player.colour = colour;
    }

    /// Records the token of another tab's player, or `None` if no tab answered.
    pub(super) fn hear(&mut self, player: Option<String>) {
        self.has_answer = player.is_some();
        // A parked player can be taken without an answer.
        if self.has_answer || self.takeover.is_some() {
            self.other_player = player;
        }
    }

    /// Asks for the player of the other tab. Calls `on_arrival` once this tab has stored it.
    pub(super) fn take_over(&mut self, on_arrival: Callback<()>) {
        let Some(token) = &self.other_player else { return };
        self.probe = None;
        let on_answer = self.on_answer.clone();
        let (done, on_silence) = (move || on_arrival.emit(()), move || on_answer.emit(None));
        self.takeover = Some(Takeover::ask(self.game, token, done, on_silence));
    }

    /// Prepares the connection of the new player while the person types, if the code for that is loaded.
    pub(super) fn prepare(&self, second_part: SecondPart) {
        if let SecondPart::Loaded(code) = second_part {
            (code.prepare)(self.game, self.token.clone());
        }
    }

    /// Enters the game as a new player, with whatever has been prepared for that player.
    pub(super) fn join(&self, profile: Profile) {
        if self.second_player().is_some() {
            SECOND_PLAYERS.set(&self.token, Some(""));
        } else {
            person::remember(&profile);
        }
        let fresh = Identity::fresh(Opening::Join, profile);
        Identity { token: self.token.clone(), ..fresh }.save(self.game);
    }
}

/// The host's name, if a tab of this browser has noted that it hosts the game's lobby.
pub(super) fn host_of_lobby(game: GameId) -> Option<String> {
    HOSTED_LOBBIES.about(&game.to_string())
}

/// Whether a person who has already given a name must still choose between this browser's player and a new one.
pub(super) fn must_choose(game: GameId, name: &Name) -> bool {
    host_of_lobby(game)
        .map_or_else(|| identity::parked(game).is_some(), |host| host == name.as_str())
}
