//! Chooses what the window shows, from the page's address and the tab's storage.

use seesaw_protocol::id::RoomId;
use seesaw_protocol::invitation::Invitation;
use seesaw_protocol::join_code::JoinCode;

use crate::browser::{self, address};
use crate::game_page::Mode;
use crate::storage::identity::Identity;
use crate::view_model::Route;

/// The content of the window.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Content {
    Landing,
    /// The form that asks for a new player's name before joining this game.
    Join(RoomId),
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
    /// The content at the page's present address. `is_named` says whether the person has just given its name.
    pub(super) fn of_page(is_named: bool) -> Self {
        match address::route() {
            Route::Practice | Route::Duel | Route::Challenge(_) => Self::Game(Mode::Local),
            Route::Landing => Self::Landing,
            Route::Game(_) | Route::Display(_) | Route::Code { .. }
                if !browser::has_signalling() =>
            {
                Self::NoServer
            }
            Route::Game(Invitation { room: game, .. }) if Identity::load(game).is_none() => {
                Self::Join(game)
            }
            Route::Game(Invitation { room: game, .. }) => Self::Game(Mode::Player(game)),
            // Some in-app browsers open the display link in the player's own tab. That tab must keep its player.
            Route::Display(Invitation { room: game, .. }) if is_player(game) => {
                Self::Game(Mode::Player(game))
            }
            Route::Display(Invitation { room: game, .. }) => Self::Game(Mode::Display(game)),
            Route::Code { code, is_display } if is_display || is_named => {
                Self::Knock { code, is_display }
            }
            Route::Code { code, .. } => Self::Code(code),
            Route::Lab(_) => Self::Lab,
            Route::Wrong => Self::WrongLink,
        }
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
