//! Chooses what the window shows, from the page's address and the tab's storage.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::JoinCode;

use crate::browser::{self, address};
use crate::game_page::Mode;
use crate::storage::identity::Identity;
use crate::storage::typed;
use crate::view_model::Route;

/// The content of the window.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Content {
    Landing,
    /// The way into this game, until it is decided which player enters.
    Join(Invitation),
    /// An online game, a practice or a duel.
    Game(Mode),
    /// The form that asks for a name before knocking with this code.
    Code(JoinCode),
    /// A knock at the game that has this code.
    Knock {
        code: JoinCode,
        is_display: bool,
    },
    /// The lab, which draws itself.
    Lab,
    /// The lab can't be loaded.
    MissingLab,
    /// The address can't name a game.
    WrongLink,
    /// The address leads to a game with friends, but the page names no signalling server.
    NoServer,
}

impl Content {
    /// The content at the page's present address. A player's game always begins with [`Self::Join`].
    pub(super) fn of_page() -> Self {
        match address::route() {
            Route::Practice | Route::Duel | Route::Challenge(_) => Self::Game(Mode::Local),
            Route::Landing => Self::Landing,
            Route::Game(_) | Route::Display(_) | Route::Code { .. }
                if !browser::has_signalling() =>
            {
                Self::NoServer
            }
            Route::Game(invitation) => Self::Join(invitation),
            // Some in-app browsers open the display link in the player's own tab. That tab must keep its player.
            Route::Display(invitation) if is_player(invitation.room) => Self::Join(invitation),
            Route::Display(Invitation { room: game, .. }) => Self::Game(Mode::Display(game)),
            Route::Code { code, is_display } if is_display || typed::kept(None).is_some() => {
                Self::Knock { code, is_display }
            }
            Route::Code { code, .. } => Self::Code(code),
            Route::Lab(_) => Self::Lab,
            Route::Wrong => Self::WrongLink,
        }
    }

    /// Whether this leads to a game in which the person plays.
    pub(super) const fn is_way_in(self) -> bool {
        matches!(self, Self::Join(_) | Self::Knock { is_display: false, .. })
    }

    /// Whether the second part of the code draws this.
    pub(super) fn is_game(self) -> bool {
        matches!(self, Self::Game(_) | Self::Knock { .. })
    }
}

/// Whether this tab has an identity in the game that is not a display.
fn is_player(game: RoomId) -> bool {
    Identity::load(game).is_some_and(|identity| !identity.profile.is_display())
}
