//! The menu in the corner of every page, with the person's preferences.

use yew::prelude::*;

use super::element::{element, text_in};
use super::icon::{BARS, KEYS, LOUD, MENU, SILENT, icon};
use super::sheet::{Opener, sheet};
use crate::text::{self, Language, words};
use crate::view_model::STATISTICS_KEY;

/// A choice of the person.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Preference {
    Language(&'static Language),
    /// Whether the page plays sounds.
    Sounds(bool),
    /// Whether the page shows the reactions of players.
    Reactions(bool),
    /// Whether the keys A and D and gamepads count.
    ExtraKeys(bool),
    /// Whether the statistics are shown.
    Statistics(bool),
}

/// The preferences that are on.
#[derive(Clone, Copy)]
pub(crate) struct Switches {
    pub(crate) sounds: bool,
    pub(crate) extra_keys: bool,
    /// `None` outside of a game.
    pub(crate) statistics: Option<bool>,
}

/// The menu: `first`, which a game puts there, the preferences, the other languages, and the rules. It closes when its
/// key changes.
pub(crate) fn menu(
    key: &'static str,
    first: Html,
    on: Switches,
    on_choice: &Callback<Preference>,
) -> Html {
    let current = text::current_language();
    let others = text::languages().into_iter().filter(|language| *language != current);
    let language = |language: &'static Language| {
        let onclick = on_choice.reform(move |_| Preference::Language(language));
        html! { <button type="button" lang={language.code} {onclick}>{ language.name }</button> }
    };
    let statistics = on.statistics.map(|open| {
        toggle(
            words().statistics(),
            BARS,
            Some(STATISTICS_KEY),
            open,
            Preference::Statistics,
            on_choice,
        )
    });
    let switches = vec![
        sound_switch(on.sounds, on_choice),
        toggle(words().extra_keys(), KEYS, None, on.extra_keys, Preference::ExtraKeys, on_choice),
        statistics.unwrap_or_default(),
    ];
    let rules = words().rules().iter().map(|rule| text_in("li", "", *rule)).collect();
    let body = html! {
        <>
            { first }
            { element("div", "preferences", switches) }
            { element("div", "row", others.map(language).collect()) }
            <h3>{ words().how_to_play() }</h3>
            { element("ol", "rules", rules) }
        </>
    };
    html! { <nav {key} class="menu">{ sheet("", Opener::Icon(MENU), words().menu(), body) }</nav> }
}

/// The button that turns the sounds on and off.
pub(crate) fn sound_switch(on: bool, on_choice: &Callback<Preference>) -> Html {
    let loudspeaker = if on { LOUD } else { SILENT };
    toggle(words().sounds(), loudspeaker, None, on, Preference::Sounds, on_choice)
}

/// The offer to turn the sounds on.
pub(crate) fn sound_offer(on_choice: &Callback<Preference>) -> Html {
    let onclick = on_choice.reform(|_| Preference::Sounds(true));
    html! { <button type="button" class="offer" {onclick}>{ icon(LOUD) }<span>{ words().sound_on() }</span></button> }
}

/// A button that turns a preference on and off. `key` is a key that does the same.
fn toggle(
    name: &'static str,
    strokes: &'static str,
    key: Option<&'static str>,
    on: bool,
    preference: fn(bool) -> Preference,
    on_choice: &Callback<Preference>,
) -> Html {
    let onclick = on_choice.reform(move |_| preference(!on));
    html! {
        <button type="button" class="switch" aria-pressed={on.to_string()} title={key} {onclick}>
            { icon(strokes) }<span>{ name }</span>
        </button>
    }
}
