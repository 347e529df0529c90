//! The second part of the app's code: the session, its pages, and what the first pages do not show at once, such as the
//! content of their sheets. The first part draws the pages before a game, and downloads this one meanwhile.
//!
//! `cargo xtask` cuts the WebAssembly at [`game_page`], with the feature `split`. Without that feature both parts are
//! one file, as after a bare `trunk build`.

#[cfg(not(feature = "split"))]
use core::convert::Infallible as LoadError;

use seesaw_protocol::id::RoomId;
#[cfg(feature = "split")]
use wasm_split_helpers::SplitLoaderError as LoadError;
use yew::prelude::*;
use yew::virtual_dom::Key;

use super::update_notice::{UpdateNotice, UpdateNoticeProps};
use crate::components::{Preferences, PreferencesProps, TvChoice, TvChoiceProps};
use crate::driver::prepare;
use crate::game_page::{
    GamePageProps, KnockPageProps, WayBackProps, checked_game, checked_knock, checked_way_back,
};
use crate::report;
use crate::text::Words;

/// The functions of the second part.
#[derive(Clone, Copy)]
pub(super) struct GameCode {
    /// Renders a game. A different key creates a new component.
    pub(super) draw: fn(Key, GamePageProps) -> Html,
    /// Knocks at a game.
    pub(super) knock: fn(Key, KnockPageProps) -> Html,
    /// Offers the way back into a game that goes on.
    pub(super) way_back: fn(WayBackProps) -> Html,
    /// Draws the content of the menu outside of a game.
    pub(super) preferences: fn(PreferencesProps) -> Html,
    /// Draws the content of the landing page's sheet for a TV.
    pub(super) tv_choice: fn(TvChoiceProps) -> Html,
    /// Installs the service worker, and offers a newer version.
    pub(super) update_notice: fn(UpdateNoticeProps) -> Html,
    /// Prepares the connection of a new player with this token to a game.
    pub(super) prepare: fn(RoomId, String),
}

/// The download state of the second part.
#[derive(Clone, Copy)]
pub(super) enum SecondPart {
    /// It is being loaded.
    Coming,
    Loaded(GameCode),
    /// It could not be loaded so far.
    Missing,
}

impl SecondPart {
    /// The content of a sheet, or a message that the code is still loading or has failed to load.
    pub(super) fn sheet(self, words: &Words, content: impl FnOnce(GameCode) -> Html) -> Html {
        let reason = match self {
            Self::Loaded(code) => return content(code),
            Self::Coming => words.loading_game(),
            Self::Missing => words.not_loaded().heading,
        };
        html! { <p class="hint">{ reason }</p> }
    }
}

/// Returns the functions of the second part. With the feature `split`, the attribute turns this into an async function
/// that downloads the second part first.
#[cfg_attr(feature = "split", wasm_split_helpers::wasm_split(game, fallible))]
fn game_page() -> Result<GameCode, LoadError> {
    // This is the first code of the second part to run.
    report::start_recording();
    Ok(GameCode {
        draw: checked_game,
        knock: checked_knock,
        way_back: checked_way_back,
        preferences: |props| html! { <Preferences ..props /> },
        tv_choice: |props| html! { <TvChoice ..props /> },
        update_notice: |props| html! { <UpdateNotice ..props /> },
        prepare,
    })
}

/// Loads the second part, unless it is already loaded.
pub(super) async fn load() -> SecondPart {
    let loaded = game_page();
    #[cfg(feature = "split")]
    let loaded = loaded.await;
    loaded.map_or(SecondPart::Missing, SecondPart::Loaded)
}
