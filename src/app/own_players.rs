//! The players that this browser has in a game, in open tabs and in closed ones.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::name::Name;
use seesaw_protocol::profile::Profile;
use yew::Callback;

use crate::storage::former_players::{give_up, status};
use crate::storage::identity::{self, Identity, TabState};
use crate::storage::other_tabs::{LATE_ANSWER_MS, Probe};
use crate::storage::shared_notes::{HOSTED_LOBBIES, SECOND_PLAYERS};
use crate::view_model::{Player, Status};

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
    /// Whether the tab has last stored that a window shows it. A tab that was killed could not take that back.
    claims_window: bool,
}

/// Reads the parked players, and asks the other tabs which of them are open.
pub(super) struct OwnPlayers {
    game: RoomId,
    on_answer: Callback<String>,
    /// The players, beginning with the one that was parked last.
    players: Vec<OwnPlayer>,
    has_lost_player: bool,
    _probes: Vec<Probe>,
}

impl OwnPlayers {
    /// `on_answer` must forward its token to [`Self::hear`].
    pub(super) const fn new(game: RoomId, on_answer: Callback<String>) -> Self {
        Self { game, on_answer, players: Vec::new(), has_lost_player: false, _probes: Vec::new() }
    }

    /// An open tab counts as open until it says that it is closed.
    pub(super) fn read_storage(&mut self) {
        let mut open = core::mem::take(&mut self.players);
        open.retain(|player| player.tab == Tab::Open);
        let host = self.host_of_lobby();
        for parked in identity::all_parked(self.game) {
            // A host who comes to her own lobby in another tab wants a second player, although the first tab is hidden.
            let hosts_lobby = host.as_deref() == Some(parked.identity.profile.name.as_str());
            let claims_window = parked.tab == TabState::Shown || hosts_lobby;
            let token = parked.identity.token;
            let profile = Some(parked.identity.profile);
            let known = open.iter().position(|it| it.token == token).map(|at| open.remove(at));
            let tab = match (parked.tab, known) {
                (TabState::Closed, _) => Tab::Closed,
                (_, None) => Tab::Silent,
                (_, Some(_)) => Tab::Open,
            };
            self.players.push(OwnPlayer { token, profile, tab, claims_window });
        }
        self.players.append(&mut open);
    }

    /// Reads the storage again, and asks which tabs are open.
    pub(super) fn ask_tabs(&mut self) {
        self.read_storage();
        // The question about the game finds a tab that has parked no player.
        let mut probes = vec![self.ask(&self.game.to_string())];
        probes.extend(self.players.iter().map(|player| self.ask(&player.token)));
        self._probes = probes;
    }

    /// The tab of the player with this token has answered.
    pub(super) fn hear(&mut self, token: String) {
        match self.players.iter_mut().find(|player| player.token == token) {
            Some(player) => player.tab = Tab::Open,
            None => self.players.push(OwnPlayer {
                token,
                profile: None,
                tab: Tab::Open,
                claims_window: true,
            }),
        }
    }

    /// Whether a tab claims a window, and has not yet confirmed that it is open.
    pub(super) fn awaits_answer(&self) -> bool {
        self.players.iter().any(|player| player.claims_window && player.tab == Tab::Silent)
    }

    /// Forgets a player that could not be taken over.
    pub(super) fn lose(&mut self, token: &str) {
        self.players.retain(|player| player.token != token);
        self.has_lost_player = true;
    }

    pub(super) const fn has_lost_player(&self) -> bool {
        self.has_lost_player
    }

    /// The player who has played in this tab, or has just created the game here.
    pub(super) fn of_this_tab(&self) -> Option<Player> {
        let identity = Identity::load(self.game)?;
        if identity.profile.is_display() || identity::is_unplayed(&identity) {
            return None;
        }
        Some(self.describe(identity.token, identity.profile, false))
    }

    /// The parked players, apart from that of this tab.
    pub(super) fn of_other_tabs(&self) -> Vec<Player> {
        let own_token = Identity::load(self.game).map(|identity| identity.token);
        let mut players = Vec::new();
        for OwnPlayer { token, profile, tab, claims_window } in &self.players {
            if let Some(profile) = profile
                && own_token.as_ref() != Some(token)
            {
                let is_shown = *claims_window && *tab == Tab::Open;
                players.push(self.describe(token.clone(), profile.clone(), is_shown));
            }
        }
        players
    }

    /// The host's name, if a tab of this browser has noted that it hosts the game's lobby.
    pub(super) fn host_of_lobby(&self) -> Option<String> {
        HOSTED_LOBBIES.about(&self.game.to_string())
    }

    /// Whether a player has this name, or has a name that is not known.
    pub(super) fn may_have_name(&self, name: &Name) -> bool {
        self.players.iter().any(|player| player.profile.as_ref().is_none_or(|it| it.name == *name))
    }

    pub(super) fn is_given_up(&self, token: &str) -> bool {
        matches!(status(self.game, token), Status::GivenUp | Status::GivenUpForRemoved)
    }

    /// Notes that the person goes on as `successor` instead of the players whose tabs are closed.
    pub(super) fn give_up_closed(&self, successor: &str) {
        for OwnPlayer { token, tab, .. } in &self.players {
            // A player who is given up already keeps the first successor, who may have been removed.
            if *tab == Tab::Closed && !self.is_given_up(token) {
                give_up(token, successor);
            }
        }
    }

    /// The player as whom the person most likely wants to go on: one who is missing, or else one of an open tab.
    /// Among equals, that is the device's own player.
    pub(super) fn likeliest(&self) -> Option<&OwnPlayer> {
        self.players.iter().min_by_key(|OwnPlayer { token, tab, .. }| {
            (self.is_given_up(token), *tab, SECOND_PLAYERS.about(token).is_some())
        })
    }

    pub(super) fn all(&self) -> &[OwnPlayer] {
        &self.players
    }

    fn describe(&self, token: String, profile: Profile, is_shown: bool) -> Player {
        Player { status: status(self.game, &token), token, profile, is_shown }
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
