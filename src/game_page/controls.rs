//! Controls and labels that several pages of a game share, and that depend on the state of the game page.

use game::{Phase, Snapshot};
use yew::prelude::*;

use super::layers::Layer;
use super::{GamePage, Mode, Msg, entry};
use crate::browser;
use crate::components::icon;
use crate::components::{Preference, Switch};
use crate::storage::{person, preferences};
use crate::text::Words;
use crate::view_model;

/// The offer to turn the sounds on, while it is due. A phone shows only its icon, which says that they are off.
pub(super) fn sound_offer(ctx: &Context<GamePage>) -> Option<Html> {
    preferences::is_sound_offer_due().then(|| sound_button(ctx, "offer"))
}

/// The same offer in the countdown of a round with a beat. It is made whenever the sounds are off, because the beat is
/// easier by ear.
pub(super) fn sound_offer_for_beat(ctx: &Context<GamePage>, snapshot: &Snapshot) -> Option<Html> {
    let is_counting_in =
        matches!(snapshot.phase, Phase::Countdown { .. }) && view_model::has_beat(snapshot);
    (is_counting_in && !preferences::wants_sounds()).then(|| sound_button(ctx, "by-ear"))
}

fn sound_button(ctx: &Context<GamePage>, class: &'static str) -> Html {
    let words = ctx.props().language.words();
    let onclick = ctx.props().on_preference.reform(|_| Preference::Sounds(true));
    html! {
        <button type="button" {class} {onclick}>
            { icon::icon(icon::SILENT) }<span>{ words.sound_on() }</span>
        </button>
    }
}

/// The switch that shows or hides other players' reactions.
pub(super) fn reactions(ctx: &Context<GamePage>) -> Html {
    let words = ctx.props().language.words();
    let on_change = ctx.props().on_preference.reform(Preference::Reactions);
    html! { <Switch label={words.show_reactions()} icon={icon::SMILE} is_on={preferences::wants_reactions()} {on_change} /> }
}

impl GamePage {
    /// Whether the game that is shown is played with people at other devices.
    pub(super) fn is_online(&self, ctx: &Context<Self>) -> bool {
        ctx.props().mode != Mode::Local && self.layers.front_layer() == Layer::Game
    }

    /// Sends its messages to the session that is shown.
    pub(super) fn to_front(&self, ctx: &Context<Self>) -> Callback<entry::Msg> {
        let layer = self.layers.front_layer();
        ctx.link().callback(move |msg| Msg::JoinFlow(layer, msg))
    }

    /// The label of the button that leads from a practice to a game with people.
    pub(super) fn friends_label(&self, words: &Words) -> &'static str {
        match self.layers.front_layer() {
            Layer::LobbyPractice => words.back_to_lobby(),
            Layer::Game if browser::has_signalling() => words.play_with_friends(),
            Layer::Game => words.two_players(),
        }
    }

    /// The action of the button with the [`friends_label`](Self::friends_label).
    pub(super) fn on_friends(&self, ctx: &Context<Self>) -> Callback<MouseEvent> {
        match self.layers.front_layer() {
            Layer::LobbyPractice => ctx.link().callback(|_| Msg::LobbyPractice(false)),
            Layer::Game => ctx.props().on_start.reform(|_| person::suggestion()),
        }
    }
}
