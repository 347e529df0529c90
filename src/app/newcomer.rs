//! The state of a person who has opened a game's link and is asked for a name. If another tab of the browser already
//! has a player in that game, the person can continue as that player, or join as a second player.

use gloo::events::EventListener;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::{Colour, Profile};
use seesaw_room::Opening;
use yew::Callback;

use super::own_players::{OwnPlayers, Tab};
use super::second_part::SecondPart;
use crate::browser::{self, random};
use crate::driver::warm_up;
use crate::storage::identity::{self, Identity};
use crate::storage::other_tabs::Takeover;
use crate::storage::person;
use crate::storage::shared_notes::{FORMER_PLAYERS, HOSTED_LOBBIES, SECOND_PLAYERS};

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

pub(super) enum Msg {
    /// The tab of the player with this token has answered.
    Answered(String),
    /// Another tab has stored something, such as its player or the end of its lobby.
    StorageChanged,
    /// The person goes on as the player with this token.
    Continue(String),
    /// No tab has handed over that player, and it is not parked.
    NotHandedOver(String),
}

pub(super) struct Newcomer {
    game: RoomId,
    send: Callback<Msg>,
    on_arrival: Callback<()>,
    players: OwnPlayers,
    /// The request for one of these players, while it is under way.
    takeover: Option<Takeover>,
    has_lost_player: bool,
    /// The token of the new player whose connection is prepared.
    token: String,
    /// The profile that is offered if another tab has a player.
    second_player: Profile,
    /// The profile that the person has given before arriving here, if none of the browser's players has its name.
    given_profile: Option<Profile>,
    _storage: EventListener,
}

impl Newcomer {
    /// `send` must forward its messages to [`Self::update`]. `on_arrival` is called once this tab has stored the player of
    /// another tab.
    pub(super) fn new(game: RoomId, send: Callback<Msg>, on_arrival: Callback<()>) -> Self {
        let token = random::token();
        let on_storage = send.clone();
        warm_up(&token);
        Self {
            game,
            players: OwnPlayers::find(game, send.reform(Msg::Answered)),
            send,
            on_arrival,
            takeover: None,
            has_lost_player: false,
            token,
            second_player: person::second_player(),
            given_profile: None,
            _storage: browser::when_storage_changes(move || on_storage.emit(Msg::StorageChanged)),
        }
    }

    pub(super) fn update(&mut self, msg: Msg) {
        match msg {
            Msg::Answered(token) => self.players.hear(token),
            Msg::StorageChanged => self.players.refresh(),
            Msg::Continue(token) => self.take_over(token),
            Msg::NotHandedOver(token) => {
                self.players.forget(&token);
                self.takeover = None;
                self.has_lost_player = true;
            }
        }
    }

    /// What is known of the tab of the [likeliest](OwnPlayers::likeliest) player.
    pub(super) fn other_tab(&self) -> Option<OtherTab> {
        match self.players.likeliest().map(|player| player.tab) {
            _ if self.takeover.is_some() => Some(OtherTab::HandsOver),
            None => self.has_lost_player.then_some(OtherTab::Closed),
            Some(Tab::Closed | Tab::Silent) => Some(OtherTab::Silent),
            Some(Tab::Open) if host_of_lobby(self.game).is_some() => Some(OtherTab::HostsLobby),
            Some(Tab::Open) => Some(OtherTab::Plays),
        }
    }

    pub(super) const fn players(&self) -> &OwnPlayers {
        &self.players
    }

    /// The profile that the form offers in place of the device's own, if another tab has a player.
    pub(super) fn second_player(&self) -> Option<&Profile> {
        if self.given_profile.is_some() {
            return None;
        }
        self.players.likeliest().and(Some(&self.second_player))
    }

    /// Takes the profile that the person has given together with the link or the code.
    pub(super) fn give_profile(&mut self, profile: Profile) {
        if !has_player_named(self.game, &profile.name) {
            self.given_profile = Some(profile);
        }
    }

    /// The profile of the new player as whom the person can join without a further form.
    pub(super) const fn given_profile(&self) -> Option<&Profile> {
        self.given_profile.as_ref()
    }

    /// Takes the character that the person has chosen for the second player.
    pub(super) const fn choose(&mut self, colour: Colour) {
        self.second_player.colour = colour;
    }

    /// Goes on as this browser's player without asking, if there is only one and no window shows it. A person who has
    /// given another name is asked.
    pub(super) fn resume(&mut self) {
        if let [only] = self.players.all()
            && identity::has_unseen_player(self.game)
            && self.given_profile.is_none()
        {
            self.take_over(only.token.clone());
        }
    }

    fn take_over(&mut self, token: String) {
        let on_arrival = self.on_arrival.clone();
        let send = self.send.clone();
        let wanted = token.clone();
        let on_silence = move || send.emit(Msg::NotHandedOver(token));
        self.takeover =
            Some(Takeover::ask(self.game, &wanted, move || on_arrival.emit(()), on_silence));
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
        for player in self.players.all().iter().filter(|player| player.tab == Tab::Closed) {
            FORMER_PLAYERS.set(&player.token, Some(""));
        }
        let fresh = Identity::fresh(Opening::Join, profile);
        Identity { token: self.token.clone(), ..fresh }.save(self.game);
    }
}

/// The host's name, if a tab of this browser has noted that it hosts the game's lobby.
pub(super) fn host_of_lobby(game: RoomId) -> Option<String> {
    HOSTED_LOBBIES.about(&game.to_string())
}

/// Whether a person who has already given a name must still choose between this browser's player and a new one.
pub(super) fn must_choose(game: RoomId, name: &Name) -> bool {
    has_player_named(game, name)
        || host_of_lobby(game)
            .map_or_else(|| identity::has_unseen_player(game), |host| host == name.as_str())
}

fn has_player_named(game: RoomId, name: &Name) -> bool {
    identity::all_parked(game).any(|player| player.identity.profile.name == *name)
}
