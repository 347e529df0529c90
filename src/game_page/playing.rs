//! A running session, with the player's identity in it and what the page has seen of it.

use std::rc::Rc;

use game::{Control, Snapshot};
use gloo::events::EventListener;
use practice::Ghost;
use seesaw_proof::key::PublicKey;
use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::profile::{Colour, Profile};
use seesaw_room::{Connection, Ending};
use yew::Callback;

use super::hosted_lobby::HostedLobby;
use super::parking::Parking;
use super::records::Records;
use super::{challenge, feedback};
use crate::browser::address;
use crate::driver::{self, BackendChoice, Driver};
use crate::storage::identity::{self, Identity};
use crate::storage::other_tabs::{self, TabResponder};
use crate::storage::shared_notes::SECOND_PLAYERS;
use crate::storage::{
    best_round, former_players, last_game, match_settings, person, preferences, typed,
};
use crate::view_model::{self, FinishedRound, GameMode, GameView, Page, Score, Shown};

pub(super) struct Callbacks {
    pub(super) driver: driver::Callbacks,
    /// Another tab wants to continue as this tab's player.
    pub(super) on_player_requested: Callback<()>,
}

pub(super) struct Playing {
    game: RoomId,
    identity: Identity,
    driver: Rc<Driver>,
    shown: Shown,
    records: Records,
    hosted_lobby: Option<HostedLobby>,
    /// Whether the session was last told that the menu or a question is open.
    is_deciding: bool,
    /// Tells other tabs of this player. A display has no player, and a practice exists in this tab only.
    other_tabs: Option<(TabResponder, Parking)>,
    _cue_listener: EventListener,
}

impl Playing {
    /// Starts the session. An online player is also made known to the browser's other tabs.
    pub(super) fn start(
        game: RoomId,
        key: PublicKey,
        identity: Identity,
        backend: BackendChoice,
        callbacks: &Callbacks,
    ) -> Box<Self> {
        let mode = match backend {
            BackendChoice::Browser(_) => GameMode::Online,
            BackendChoice::Practice(_) => GameMode::Practice,
            BackendChoice::Duel(_) => GameMode::Duel,
        };
        // A practice must not use the invitation in the address, which may belong to a lobby that is open behind it.
        let invitation = match address::invitation() {
            Some(invitation) if mode == GameMode::Online => invitation,
            _ => Invitation::public(game),
        };
        let config = identity.clone().config(Invitation { room: game, ..invitation }, game, key);
        let (with_cues, _cue_listener) = feedback::with_cues(callbacks.driver.clone(), mode);
        let driver = Driver::start(config, backend, with_cues);

        let is_online_player = mode == GameMode::Online && !identity.profile.is_display();
        let other_tabs = if is_online_player {
            former_players::reinstate(&identity.token);
            let on_request = callbacks.on_player_requested.clone();
            let responder =
                TabResponder::of(game, identity.token.clone(), move || on_request.emit(()));
            Some((responder, Parking::begin(game)))
        } else {
            None
        };

        Box::new(Self {
            game,
            identity,
            driver,
            shown: Shown::new(mode),
            records: Records::default(),
            hosted_lobby: None,
            is_deciding: false,
            other_tabs,
            _cue_listener,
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

    /// Whether the player has had a session before this one.
    pub(super) const fn is_returning(&self) -> bool {
        self.identity.incarnation > 1
    }

    /// Makes `view` the one that is shown, and updates the records and the entries in the shared storage that depend on
    /// it.
    pub(super) fn show(&mut self, view: &Rc<GameView>) {
        let new = &view.snapshot;
        self.records.observe(new);

        let match_starts = self.shown.page() == Page::Lobby && Page::of(new) == Page::Countdown;
        // Only an online game's lobby has shown the offer.
        if match_starts && self.shown.mode() == GameMode::Online {
            preferences::close_sound_offer();
        }
        if self.is_online_player() {
            self.store_membership(new);
        }
        self.store_hosting_status(new);

        // This comes last, because the steps above compare the new view with the old one.
        self.shown.show(Rc::clone(view));
    }

    /// Stores that the game has accepted or removed the player, for the next decision about who enters.
    fn store_membership(&mut self, new: &Snapshot) {
        if new.connection == Connection::Ended(Ending::Removed) {
            // No tab offers to continue as this player any more.
            self.other_tabs = None;
            former_players::mark_removed(&self.identity.token);
            // The address is newer than the invitation of a player who was removed while away.
            former_players::remember_invitation(address::invitation().unwrap_or(new.invitation));
            return;
        }

        let old = self.shown.snapshot();
        let is_news = |old: &Rc<Snapshot>| !is_accepted(old) || old.invitation != new.invitation;
        if is_accepted(new) && old.is_none_or(is_news) {
            // The host's answer to a knock must not outweigh a later removal.
            typed::forget();
            former_players::remember_invitation(new.invitation);
        }
    }

    /// Tells the browser's other tabs whether this tab hosts the game, and whether it hosts a lobby.
    fn store_hosting_status(&mut self, new: &Snapshot) {
        let is_hosting = hosts_game(new);
        let was_hosting = self.shown.snapshot().map(|old| hosts_game(old));
        if self.is_online_player() && was_hosting != Some(is_hosting) {
            last_game::set_hosting(&self.identity.token, is_hosting);
        }

        let hosts_lobby = self.is_online_player() && is_hosting && Page::of(new) == Page::Lobby;
        if !hosts_lobby {
            self.hosted_lobby = None;
            return;
        }
        let name = &self.identity.profile.name;
        let is_up_to_date =
            self.hosted_lobby.as_ref().is_some_and(|lobby| lobby.host_name() == name);
        if !is_up_to_date {
            // Dropping a `HostedLobby` removes the game's storage entry. In a single assignment, the old value would be
            // dropped last, and would remove the entry that the new value has just written.
            self.hosted_lobby = None;
            self.hosted_lobby = Some(HostedLobby::register(self.game, name));
        }
    }

    /// Stores the invitation of an online game that is still running, so that the landing page can offer to rejoin it.
    pub(super) fn remember_as_last_game(&self) {
        if let Some(snapshot) = self.shown.snapshot()
            && self.is_online_player()
            && !has_ended(snapshot)
        {
            last_game::remember(snapshot.invitation);
        }
    }

    pub(super) fn is_online_player(&self) -> bool {
        self.shown.mode() == GameMode::Online && !self.identity.profile.is_display()
    }

    /// Ends the grace period for an absent host: from now on, the page shows a failure while the host is absent.
    pub(super) const fn expire_host_timeout(&mut self) {
        self.shown.expire_host_timeout();
    }

    /// Records this player's score of a round; `None` if it did not play. A round against bots is first compared with
    /// the person's earlier rounds.
    pub(super) fn record(&mut self, score: Option<Score>) {
        if let Some(score) = score
            && self.shown.mode() == GameMode::Practice
        {
            self.records.compare_with_earlier(score, &self.identity.profile);
        }
        if let Some(snapshot) = self.shown.snapshot() {
            self.records.record(score, snapshot, &self.identity.profile);
        }
        self.keep_best_round();
    }

    /// Stores the challenge of an online match for a reload.
    fn keep_best_round(&self) {
        if self.is_online_player()
            && let Some(snapshot) = self.shown.snapshot()
            && let Some(ghost) = self.challenge()
        {
            best_round::keep(snapshot.me, snapshot.match_no, &ghost.encode());
        }
    }

    /// This player's best round of the match, for a challenge.
    pub(super) fn challenge(&self) -> Option<Ghost> {
        let snapshot = self.shown.snapshot()?;
        let before_reload = challenge::decode(best_round::kept(snapshot.me, snapshot.match_no));
        let since_reload = self.records.best_of_match().cloned();
        let best =
            challenge::best_of_match(snapshot, before_reload.into_iter().chain(since_reload))?;
        // The player may have changed its name since.
        Some(best.renamed(self.profile().name.as_str(), self.profile().colour))
    }

    /// The practice round that has just ended, if the page is showing its result.
    pub(super) fn finished_round(&self) -> Option<FinishedRound> {
        if self.shown.mode() != GameMode::Practice || self.shown.page() != Page::Result {
            return None;
        }
        let snapshot = self.shown.snapshot()?;
        Some(FinishedRound {
            snapshot: Rc::clone(snapshot),
            progress: self.records.progress().clone(),
            challenge: self.records.last_round().map(Ghost::encode),
        })
    }

    /// Passes a player's control to the session. A changed profile is stored for a reload, and for other games
    /// unless it is a second player's. A host's settings are stored for its next game.
    pub(super) fn control(&mut self, control: Control) {
        if let Control::Profile(profile) = &control
            && self.shown.mode() == GameMode::Online
        {
            // A second player in the same browser must not replace the person's usual name and colour.
            let is_second_player = SECOND_PLAYERS.about(&self.identity.token).is_some();
            if !is_second_player {
                person::remember_change(&self.identity.profile, profile);
            }
            // After a reload, the typed name would no longer find this player.
            typed::forget();
            self.identity.profile = profile.clone();
            self.store_identity();
        }
        if let Control::Settings(settings) | Control::Rematch(settings) = control
            && self.is_online_player()
        {
            match_settings::remember(settings);
        }

        let skips_podium =
            self.shown.snapshot().is_some_and(|it| view_model::skips_podium(&control, it));
        self.driver.control(if skips_podium { Control::ToLobby } else { control });
    }

    /// Tells the session when the menu or a question opens, and when none is left, so that a result can wait.
    pub(super) fn set_deciding(&mut self, is_deciding: bool) {
        if is_deciding != self.is_deciding {
            self.is_deciding = is_deciding;
            self.driver.set_deciding(is_deciding);
        }
    }

    /// Gives the lobby the settings that this person last chose as a host.
    pub(super) fn restore_settings(&self) {
        if let Some(settings) = match_settings::last() {
            self.driver.control(Control::Settings(settings));
        }
    }

    /// Changes the player's colour in this game, without changing the person's usual colour. In an online game, the new
    /// colour survives a reload.
    pub(super) fn change_colour(&mut self, colour: Colour) {
        self.identity.profile.colour = colour;
        if self.shown.mode() == GameMode::Online {
            self.store_identity();
        }
        self.driver.control(Control::Profile(self.identity.profile.clone()));
    }

    /// Stores the identity for a reload, and updates the copy that is parked for other tabs.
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
        // Remove this tab's lobby entry from the shared storage now, before the other tab writes its own.
        drop(self.hosted_lobby);
        other_tabs::hand_over(self.game, &self.identity.token);
    }
}

/// Whether another page has kept its link with this player long enough to answer a ping. The connection's status can't
/// tell: a returning player counts as connected until the host's refusal arrives.
fn is_accepted(snapshot: &Snapshot) -> bool {
    snapshot.players.iter().any(|player| player.round_trip.is_some())
}

fn hosts_game(snapshot: &Snapshot) -> bool {
    snapshot.is_host() && !has_ended(snapshot)
}

const fn has_ended(snapshot: &Snapshot) -> bool {
    matches!(snapshot.connection, Connection::Ended(_))
}
