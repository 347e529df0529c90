//! A running session, with the player's identity in it and what the page has seen of it.

use std::rc::Rc;

use game::{Connection, Control, Ending, Snapshot};
use proof::key::PublicKey;
use protocol::delta::{Colour, Profile};
use protocol::id::GameId;
use protocol::invitation::Invitation;
use yew::Callback;

use super::feedback;
use super::hosted_lobby::HostedLobby;
use super::parking::Parking;
use super::records::Records;
use crate::browser::address;
use crate::driver::{self, BackendChoice, Driver};
use crate::storage::identity::{self, Identity};
use crate::storage::other_tabs::{self, TabResponder};
use crate::storage::shared_notes::{FORMER_PLAYERS, SECOND_PLAYERS};
use crate::storage::{last_game, match_settings, person, preferences};
use crate::view_model::{self, Company, FinishedRound, GameView, Page, Score, Shown};

pub(super) struct Callbacks {
    pub(super) driver: driver::Callbacks,
    /// Another tab wants to go on as this tab's player.
    pub(super) on_player_requested: Callback<()>,
}

pub(super) struct Playing {
    game: GameId,
    identity: Identity,
    driver: Rc<Driver>,
    shown: Shown,
    records: Records,
    hosted_lobby: Option<HostedLobby>,
    /// Tells other tabs of this player. A display has no player, and a practice exists in this tab only.
    _other_tabs: Option<(TabResponder, Parking)>,
}

impl Playing {
    pub(super) fn start(
        game: GameId,
        key: PublicKey,
        identity: Identity,
        backend: BackendChoice,
        callbacks: &Callbacks,
    ) -> Box<Self> {
        let company = match backend {
            BackendChoice::Browser(_) => Company::Online,
            BackendChoice::Practice(_) => Company::Bots,
            BackendChoice::Duel(_) => Company::Partner,
        };
        // A practice has no link. The address may hold the link of a lobby that stays open during the practice.
        let invitation = match address::invitation() {
            Some(invitation) if company == Company::Online => invitation,
            _ => Invitation::public(game),
        };
        let config = identity.clone().config(Invitation { game, ..invitation }, game, key);
        let driver = Driver::start(config, backend, feedback::ahead_of(callbacks.driver.clone()));
        let _other_tabs =
            (company == Company::Online && !identity.profile.is_display()).then(|| {
                FORMER_PLAYERS.set(&identity.token, None);
                let on_request = callbacks.on_player_requested.clone();
                let responder =
                    TabResponder::of(game, identity.token.clone(), move || on_request.emit(()));
                (responder, Parking::begin(game))
            });
        Box::new(Self {
            game,
            identity,
            driver,
            shown: Shown::new(company),
            records: Records::default(),
            hosted_lobby: None,
            _other_tabs,
        })
    }

    pub(super) const fn driver(&self) -> &Rc<Driver> {
        &self.driver
    }

    pub(super) const fn shown(&self) -> &Shown {
        &self.shown
    }

    pub(super) const fn records(&self) -> &Records {
        &self.records
    }

    pub(super) const fn records_mut(&mut self) -> &mut Records {
        &mut self.records
    }

    pub(super) const fn profile(&self) -> &Profile {
        &self.identity.profile
    }

    /// This view is shown from now on.
    pub(super) fn show(&mut self, view: &Rc<GameView>) {
        let new = &view.snapshot;
        self.records.observe(new);
        if self.shown.page() == Page::Lobby && Page::of(new) == Page::Countdown {
            preferences::close_sound_offer();
        }
        if new.connection == Connection::Ended(Ending::Removed) {
            FORMER_PLAYERS.set(&self.identity.token, Some(""));
        }
        let hosts = |it: &Rc<Snapshot>| it.is_host() && !has_ended(it);
        if self.is_online_player() && self.shown.snapshot().map(hosts) != Some(hosts(new)) {
            last_game::set_hosting(&self.identity.token, hosts(new));
        }
        let hosts_lobby = self.is_online_player() && hosts(new) && Page::of(new) == Page::Lobby;
        let name = &self.identity.profile.name;
        self.hosted_lobby.take_if(|lobby| !hosts_lobby || lobby.host() != name);
        if hosts_lobby {
            self.hosted_lobby.get_or_insert_with(|| HostedLobby::announce(self.game, name));
        }
        self.shown.show(Rc::clone(view));
    }

    /// Lets the landing page lead back into a game from which the person navigates away.
    pub(super) fn keep_way_back(&self) {
        if let Some(snapshot) = self.shown.snapshot()
            && self.is_online_player()
            && !has_ended(snapshot)
        {
            last_game::remember(snapshot.invitation);
        }
    }

    fn is_online_player(&self) -> bool {
        self.shown.company() == Company::Online && !self.identity.profile.is_display()
    }

    /// From now on an absent host is a failure.
    pub(super) const fn end_patience(&mut self) {
        self.shown.end_patience();
    }

    pub(super) fn record(&mut self, score: Option<Score>) {
        if let (Some(score), Company::Bots) = (score, self.shown.company()) {
            self.records.compare(score, &self.identity.profile);
        }
        self.records.record(score, &self.identity.profile);
    }

    /// This player's best round of the match, packed for the link of a challenge.
    pub(super) fn challenge(&self) -> Option<String> {
        self.records.challenge(&self.identity.profile)
    }

    /// The round against bots or a ghost whose result is shown, if there is one.
    pub(super) fn finished_round(&self) -> Option<FinishedRound> {
        let snapshot = self.shown.snapshot().filter(|_| self.shown.company() == Company::Bots)?;
        (self.shown.page() == Page::Result).then(|| FinishedRound {
            snapshot: Rc::clone(snapshot),
            progress: self.records.progress().clone(),
            challenge: self.challenge(),
        })
    }

    /// Passes a player's control to the session. A changed profile is stored for a reload, and for other games
    /// unless it is a second player's. A host's settings are stored for its next game.
    pub(super) fn control(&mut self, control: Control) {
        if let (Control::Profile(profile), Company::Online) = (&control, self.shown.company()) {
            if SECOND_PLAYERS.about(&self.identity.token).is_none() {
                person::remember_change(&self.identity.profile, profile);
            }
            self.identity.profile = profile.clone();
            self.store_identity();
        }
        if let Control::Settings(settings) | Control::Rematch(settings) = control
            && self.is_online_player()
        {
            match_settings::remember(settings);
        }
        let follow_up = self.shown.snapshot().and_then(|it| view_model::follow_up(&control, it));
        [control].into_iter().chain(follow_up).for_each(|it| self.driver.control(it));
    }

    /// Gives the lobby the settings that this person last chose as a host.
    pub(super) fn restore_settings(&self) {
        if let Some(settings) = match_settings::last() {
            self.driver.control(Control::Settings(settings));
        }
    }

    /// Takes a colour in this game only, and keeps it for a reload.
    pub(super) fn take_colour(&mut self, colour: Colour) {
        self.identity.profile.colour = colour;
        if self.shown.company() == Company::Online {
            self.store_identity();
        }
        self.driver.control(Control::Profile(self.identity.profile.clone()));
    }

    fn store_identity(&self) {
        self.identity.save(self.game);
        if self.is_online_player() {
            identity::park(self.game);
        }
    }

    /// Gives this tab's player to the tab that asked for it.
    pub(super) fn hand_over(self) {
        // The session saves itself when its driver is dropped.
        drop(self.driver);
        // The other tab writes a note of its own.
        drop(self.hosted_lobby);
        other_tabs::hand_over(self.game, &self.identity.token);
    }
}

const fn has_ended(snapshot: &Snapshot) -> bool {
    matches!(snapshot.connection, Connection::Ended(_))
}
