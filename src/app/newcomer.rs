//! A person on the way into a game. This gathers the facts for [`who_enters`], and carries out its answer.

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::profile::Profile;
use seesaw_room::Opening;
use yew::Callback;

use super::own_players::OwnPlayers;
use super::second_part::SecondPart;
use crate::browser::{self, random};
use crate::driver::warm_up;
use crate::storage::identity::{self, Identity};
use crate::storage::other_tabs::{ANSWER_MS, Takeover};
use crate::storage::shared_notes::SECOND_PLAYERS;
use crate::storage::{former_players, person, typed};
use crate::view_model::{Arrival, Choice, Decision, Typed, who_enters};

pub(super) enum Msg {
    /// The tab of the player with this token has answered.
    Answered(String),
    /// Another tab has stored something, such as its player or the end of its lobby.
    StorageChanged,
    Chosen(Choice),
    /// The person has submitted the form for a name.
    Named(Profile),
    /// The host has said yes, or the other tabs have had their time to answer.
    DecideAgain,
    /// This tab has stored the player of another tab.
    HandedOver,
    /// No tab has handed over the player with this token, and it is not parked.
    NotHandedOver(String),
}

/// What the person waits for.
pub(super) enum Step {
    /// Waiting to hear which players another window shows.
    CheckingTabs(#[expect(dead_code, reason = "the wait ends when it is dropped")] Timeout),
    /// See [`Decision::AskPerson`].
    AskingPerson {
        kept: Option<Profile>,
    },
    AskingHost(Profile),
    TakingOver(#[expect(dead_code, reason = "the request ends when it is dropped")] Takeover),
    /// This tab has stored its player, so the game can begin.
    Entered,
}

pub(super) struct Newcomer {
    game: RoomId,
    send: Callback<Msg>,
    step: Step,
    choice: Option<Choice>,
    players: OwnPlayers,
    /// The token that a new player gets, and for which a connection is prepared.
    token: String,
    /// The profile that the form offers if a player of this browser has the device's name.
    second_player: Profile,
    _storage: EventListener,
}

impl Newcomer {
    /// The first step may be [`Step::Entered`] already. `send` must forward its messages to [`Self::update`].
    pub(super) fn new(game: RoomId, choice: Option<Choice>, send: Callback<Msg>) -> Self {
        let on_storage = send.clone();
        let mut newcomer = Self {
            game,
            players: OwnPlayers::new(game, send.reform(Msg::Answered)),
            send,
            step: Step::AskingPerson { kept: None },
            choice,
            token: random::token(),
            second_player: person::second_player(),
            _storage: browser::when_storage_changes(move || on_storage.emit(Msg::StorageChanged)),
        };
        newcomer.begin();
        newcomer
    }

    pub(super) fn update(&mut self, msg: Msg) {
        match msg {
            Msg::Answered(token) => {
                self.players.hear(token);
                if matches!(self.step, Step::CheckingTabs(_)) && !self.players.awaits_answer() {
                    self.decide();
                }
            }
            Msg::StorageChanged => self.players.ask_tabs(),
            Msg::Chosen(choice) => {
                self.choice = Some(choice);
                self.decide();
            }
            Msg::Named(profile) => {
                if self.second_player().is_none() {
                    person::remember(&profile);
                }
                typed::keep(Some(self.game), &profile);
                self.choice = Some(Choice::NewPlayer);
                self.decide();
            }
            Msg::DecideAgain => self.decide(),
            Msg::HandedOver => self.step = Step::Entered,
            Msg::NotHandedOver(token) => {
                self.players.lose(&token);
                self.step = Step::AskingPerson { kept: None };
            }
        }
    }

    /// Decides at once, unless the answer may depend on whether another window is still there.
    fn begin(&mut self) {
        self.players.read_storage();
        let has_wish = self.choice.is_some() || self.typed_profile().is_some();
        if !has_wish || !self.players.awaits_answer() {
            return self.decide();
        }
        self.players.ask_tabs();
        let send = self.send.clone();
        self.step =
            Step::CheckingTabs(Timeout::new(ANSWER_MS, move || send.emit(Msg::DecideAgain)));
    }

    fn decide(&mut self) {
        self.players.read_storage();
        let is_approved = typed::is_approved(self.game);
        let arrival = Arrival {
            typed: self.typed_profile().map(|profile| Typed { profile, is_approved }),
            choice: self.choice.clone(),
            tab_player: self.players.of_this_tab(),
            other_players: self.players.of_other_tabs(),
            knows_of_removal: former_players::removed_name(self.game).is_some(),
        };
        self.step = match who_enters(&arrival) {
            Decision::Continue(token) => self.continue_as(token),
            Decision::New(profile) => self.enter_as_new_player(profile),
            Decision::AskPerson { kept } => {
                self.players.ask_tabs();
                warm_up(&self.token);
                Step::AskingPerson { kept }
            }
            Decision::AskHost(profile) => {
                // The host's answer will count for this name only.
                typed::keep(Some(self.game), &profile);
                Step::AskingHost(profile)
            }
        };
    }

    /// What the person has typed. An identity of this tab that has not played yet is no more than that.
    fn typed_profile(&self) -> Option<Profile> {
        let unplayed = Identity::load(self.game).filter(identity::is_unplayed);
        typed::kept(Some(self.game)).or(unplayed.map(|identity| identity.profile))
    }

    fn continue_as(&self, token: String) -> Step {
        if self.choice == Some(Choice::Player(token.clone())) {
            // Otherwise a reload would follow the typed name, which the person has decided against.
            typed::forget();
        }
        if self.players.is_given_up(&token) {
            self.players.give_up_closed(&token);
        }
        if Identity::load(self.game).is_some_and(|identity| identity.token == token) {
            return Step::Entered;
        }

        let on_handover = self.send.reform(|()| Msg::HandedOver);
        let send = self.send.clone();
        let wanted = token.clone();
        let on_silence = move || send.emit(Msg::NotHandedOver(token));
        Step::TakingOver(Takeover::ask(
            self.game,
            &wanted,
            move || on_handover.emit(()),
            on_silence,
        ))
    }

    fn enter_as_new_player(&self, profile: Profile) -> Step {
        let owns_device_name =
            profile.name == person::suggestion().name && self.second_player().is_none();
        if !owns_device_name {
            SECOND_PLAYERS.set(&self.token, Some(""));
        }
        self.players.give_up_closed(&self.token);
        // The new player must not inherit the saved session of this tab's last player.
        identity::forget(self.game);
        let fresh = Identity::fresh(Opening::Join, profile);
        Identity { token: self.token.clone(), ..fresh }.save(self.game);
        Step::Entered
    }

    pub(super) const fn step(&self) -> &Step {
        &self.step
    }

    pub(super) const fn players(&self) -> &OwnPlayers {
        &self.players
    }

    /// The profile that the form offers in place of the device's own, if a player of this browser has that name.
    pub(super) fn second_player(&self) -> Option<&Profile> {
        self.players.may_have_name(&person::suggestion().name).then_some(&self.second_player)
    }

    /// Takes the character that the person has chosen for the second player.
    pub(super) const fn choose_second_character(&mut self, profile: &Profile) {
        self.second_player.colour = profile.colour;
    }

    /// Prepares the connection of a new player while the person is asked, if the code for that is loaded.
    pub(super) fn prepare(&self, second_part: SecondPart) {
        if let (SecondPart::Loaded(code), Step::AskingPerson { .. }) = (second_part, &self.step) {
            (code.prepare)(self.game, self.token.clone());
        }
    }
}
