//! What the window shows, by the page's address and by what the tab remembers.

use protocol::id::GameId;
use protocol::invitation::Invitation;
use protocol::join_code::JoinCode;

use crate::browser::address;
use crate::memory::identity::Identity;
use crate::view_model::Route;

/// The content of the window.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Content {
    Landing,
    /// The question for the name of a new player, who joins this game.
    Join(GameId),
    /// A game that this tab has an identity in, or that it shows as a display; `None` for a practice and a duel.
    Game {
        game: Option<GameId>,
        is_display: bool,
    },
    /// The question for the name of a person who has this code.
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
}

impl Content {
    /// The content at the page's present address. `is_named` says whether the person has just given its name.
    pub(super) fn of_page(is_named: bool) -> Self {
        match address::route() {
            Route::Practice | Route::Duel | Route::Challenge(_) => {
                Self::Game { game: None, is_display: false }
            }
            Route::Landing => Self::Landing,
            Route::Game(Invitation { game, .. }) if Identity::load(game).is_none() => {
                Self::Join(game)
            }
            Route::Game(Invitation { game, .. }) => {
                Self::Game { game: Some(game), is_display: false }
            }
            // Some browsers in apps open the display in the player's own tab, which must stay the player's.
            Route::Display(Invitation { game, .. }) => {
                Self::Game { game: Some(game), is_display: !is_player(game) }
            }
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
        matches!(self, Self::Game { .. } | Self::Knock { .. })
    }
}

/// Whether this tab has an identity in the game, other than that of a display.
fn is_player(game: GameId) -> bool {
    Identity::load(game).is_some_and(|identity| !identity.profile.is_display())
}
