//! The menu in the corner of every page, with the person's preferences.

use protocol::name::Name;
use yew::prelude::*;

use super::icon::{BARS, KEYS, LOUD, MENU, SILENT, SPACE, icon};
use super::sheet::Sheet;
use super::{use_device, use_words};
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
    pub(crate) sounds: bool,
    pub(crate) extra_keys: bool,
    pub(crate) one_key: bool,
    /// Whether the statistics are open; `None` outside of a game.
    #[prop_or_default]
    pub(crate) statistics: Option<bool>,
    pub(crate) on_choice: Callback<Preference>,
    /// The name whose scores can be forgotten; `None` if there are none.
    pub(crate) scores_of: Option<Name>,
    pub(crate) on_forget: Callback<()>,
}

/// The last part of every menu: the switches, the other languages, and the rules.
#[component]
pub(crate) fn Preferences(props: &PreferencesProps) -> Html {
    let words = use_words();
    let &PreferencesProps { sounds, extra_keys, one_key, statistics, ref on_choice, .. } = props;
    let device = use_device();
    let rules = device.keys.rules(words, device.lacks_server);
    let current = text::current_language();
    let others = text::languages().into_iter().filter(|language| *language != current);
    let language = |language: &'static Language| {
        let onclick = on_choice.reform(move |_| Preference::Language(language));
        html! { <button type="button" lang={language.code} {onclick}>{ language.name }</button> }
    };
    let keys = Switch { name: words.extra_keys(), strokes: KEYS, shortcut: None };
    let space = Switch { name: words.one_key(), strokes: SPACE, shortcut: None };
    let bars = Switch { name: words.statistics(), strokes: BARS, shortcut: Some(STATISTICS_KEY) };
    html! {
        <>
            <div class="preferences">
                { sound_switch(words, sounds, on_choice) }
                { keys.view(extra_keys, &on_choice.reform(Preference::ExtraKeys)) }
                { space.view(one_key, &on_choice.reform(Preference::OneKey)) }
                if let Some(is_open) = statistics {
                    { bars.view(is_open, &on_choice.reform(Preference::Statistics)) }
                }
                if let Some(name) = &props.scores_of {
                    <ForgetScores name={name.clone()} on_forget={&props.on_forget} />
                }
            </div>
            <div class="row">{ for others.map(language) }</div>
            <h3>{ words.how_to_play() }</h3>
            <ol class="rules">{ for rules.map(|rule| html! { <li>{ rule }</li> }) }</ol>
        </>
    }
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
    let (name, onclick) = (text::isolated(name), on_forget.reform(|_| ()));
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
    let strokes = if is_on { LOUD } else { SILENT };
    let switch = Switch { name: words.sounds(), strokes, shortcut: None };
    switch.view(is_on, &on_choice.reform(Preference::Sounds))
}

/// A button that turns a preference on and off.
struct Switch {
    name: &'static str,
    strokes: &'static str,
    /// A key that does the same.
    shortcut: Option<&'static str>,
}

impl Switch {
    fn view(self, is_on: bool, on_change: &Callback<bool>) -> Html {
        let onclick = on_change.reform(move |_| !is_on);
        html! {
            <button type="button" class="switch" aria-pressed={is_on.to_string()} title={self.shortcut} {onclick}>
                { icon(self.strokes) }<span>{ self.name }</span>
            </button>
        }
    }
}
