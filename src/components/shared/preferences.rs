//! The menu in the corner of every page, with the person's preferences.

use game::settings::Settings;
use seesaw_protocol::name::Name;
use yew::prelude::*;

use super::icon::{BARS, KEYS, LOUD, MENU, SILENT, SPACE};
use super::sheet::Sheet;
use crate::components::{Switch, use_device, use_words};
use crate::text::{self, Language, Words};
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
    /// Whether Space and Enter press the two sides in turn.
    OneKey(bool),
    /// Whether the statistics are shown.
    Statistics(bool),
}

/// The button in the corner, and its sheet. The sheet closes when `key` changes.
pub(crate) fn menu(words: &Words, key: &'static str, content: Html) -> Html {
    html! { <nav {key} class="menu"><Sheet name={words.menu()} icon={MENU}>{ content }</Sheet></nav> }
}

#[derive(PartialEq, Properties)]
pub(crate) struct PreferencesProps {
    /// Whether the sounds are on; `None` if the menu has their switch further up.
    pub(crate) sounds: Option<bool>,
    pub(crate) extra_keys: bool,
    pub(crate) one_key: bool,
    /// Whether the statistics are open; `None` outside of a game.
    #[prop_or_default]
    pub(crate) statistics: Option<bool>,
    /// The settings of the match whose rules are explained; `None` outside of a game.
    #[prop_or_default]
    pub(crate) settings: Option<Settings>,
    pub(crate) on_choice: Callback<Preference>,
    /// The name whose scores can be forgotten; `None` if there are none.
    pub(crate) scores_of: Option<Name>,
    pub(crate) on_forget: Callback<()>,
}

/// The part that every menu has: the switches, the other languages, and the rules.
#[component]
pub(crate) fn Preferences(props: &PreferencesProps) -> Html {
    let words = use_words();
    let &PreferencesProps { sounds, extra_keys, one_key, statistics, ref on_choice, .. } = props;
    let device = use_device();
    let how_to_win = text::how_to_win(words, props.settings.unwrap_or_default());
    let rules = device.keys.rules(words, device.lacks_server).into_iter().chain(how_to_win);
    let current = text::current_language();
    let others = text::languages().into_iter().filter(|language| *language != current);
    let language = |language: &'static Language| {
        let onclick = on_choice.reform(move |_| Preference::Language(language));
        html! { <button type="button" lang={language.code} {onclick}>{ language.name }</button> }
    };
    let switches = html! {
        <div class="preferences">
            { sounds.map(|is_on| sound_switch(words, is_on, on_choice)) }
            <Switch label={words.extra_keys()} icon={KEYS} is_on={extra_keys}
                on_change={on_choice.reform(Preference::ExtraKeys)} />
            <Switch label={words.one_key()} icon={SPACE} is_on={one_key} on_change={on_choice.reform(Preference::OneKey)} />
            if let Some(is_on) = statistics {
                <Switch label={words.statistics()} icon={BARS} shortcut={STATISTICS_KEY} {is_on}
                    on_change={on_choice.reform(Preference::Statistics)} />
            }
            if let Some(name) = &props.scores_of {
                <ForgetScores name={name.clone()} on_forget={&props.on_forget} />
            }
        </div>
    };
    let rules =
        html! { <ol class="rules">{ for rules.map(|rule| html! { <li>{ rule }</li> }) }</ol> };
    html! {
        <>
            { group(words.this_device(), switches) }
            { group(words.language(), html! { <div class="row">{ for others.map(language) }</div> }) }
            { group(words.how_to_play(), rules) }
        </>
    }
}

/// Entries of the menu that belong together, below their heading.
pub(crate) fn group(heading: &'static str, entries: Html) -> Html {
    html! { <div class="group"><h3>{ heading }</h3>{ entries }</div> }
}

#[derive(PartialEq, Properties)]
struct ForgetScoresProps {
    name: Name,
    on_forget: Callback<()>,
}

/// The button that forgets the scores of a name. It asks first, because that can't be undone.
#[component]
fn ForgetScores(ForgetScoresProps { name, on_forget }: &ForgetScoresProps) -> Html {
    let words = use_words();
    let name = text::isolated(name);
    let onclick = on_forget.reform(|_| ());
    html! {
        <Sheet name={text::fill(words.forget_scores(), &[&name])}>
            // The sheet goes away with the scores.
            <div class="entries">
                <p class="hint">{ words.forgetting_hint() }</p>
                <button type="button" class="alarm" {onclick}>{ words.forget() }</button>
            </div>
        </Sheet>
    }
}

/// The button that turns the sounds on and off.
pub(crate) fn sound_switch(words: &Words, is_on: bool, on_choice: &Callback<Preference>) -> Html {
    let icon = if is_on { LOUD } else { SILENT };
    html! { <Switch label={words.sounds()} {icon} {is_on} on_change={on_choice.reform(Preference::Sounds)} /> }
}
