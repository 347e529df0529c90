//! Controls and labels that several pages of a game share, and that depend on the properties of the game page.

use yew::prelude::*;

use super::{GamePage, GamePageProps};
use crate::browser;
use crate::components::icon;
use crate::components::{Preference, Switch};
use crate::storage::preferences;
use crate::text::Words;

/// The offer to turn the sounds on, while it is due. A phone shows only its icon, which says that they are off.
pub(super) fn sound_offer(ctx: &Context<GamePage>) -> Option<Html> {
    if !preferences::is_sound_offer_due() {
        return None;
    }
    let words = ctx.props().language.words();
    let onclick = ctx.props().on_preference.reform(|_| Preference::Sounds(true));
    Some(html! {
        <button type="button" class="offer" {onclick}>
            { icon::icon(icon::SILENT) }<span>{ words.sound_on() }</span>
        </button>
    })
}

/// The switch that shows or hides other players' reactions.
pub(super) fn reactions(ctx: &Context<GamePage>) -> Html {
    let words = ctx.props().language.words();
    let on_change = ctx.props().on_preference.reform(Preference::Reactions);
    html! { <Switch label={words.show_reactions()} icon={icon::SMILE} is_on={preferences::wants_reactions()} {on_change} /> }
}

/// The label of the button that leads from a practice to a game with people.
pub(super) fn friends_label(words: &Words, props: &GamePageProps) -> &'static str {
    match props.lobby {
        Some(_) => words.back_to_lobby(),
        None if browser::has_signalling() => words.play_with_friends(),
        None => words.two_players(),
    }
}
