//! The form for the settings of a match.

use core::ops::RangeInclusive;

use game::Control;
use game::limits::ROUNDS;
use game::settings::{Settings, Twist};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::components::{ControlProps, Sheet, Switch, use_room, use_words};
use crate::text::{self, Words};
use crate::view_model;

/// The pauses after a round that can be chosen, in seconds. `None`: the host goes on by hand.
const PAUSES: [Option<u8>; 2] = [None, Some(8)];

/// The minimum number of players for which teams are suggested.
const TEAMS: usize = 4;

/// The host's sheet for a rematch under other rules. It starts one at once with Party, a twist, teams or the usual
/// rules, or returns to the lobby to change the settings.
#[component]
pub(crate) fn OtherRules(ControlProps { snapshot, on_control }: &ControlProps) -> Html {
    let words = use_words();
    let warning = text::without_host(words, words.starts_without(), snapshot);
    let now = snapshot.settings;
    let try_out = |name| text::fill(words.try_twist(), &[name]);
    let mut offers = Vec::new();
    if !now.party() {
        offers.push((
            now.with_party_switched(true),
            try_out(words.party()),
            Some(text::party_rule(words, now)),
        ));
    }
    for twist in Twist::ALL.into_iter().filter(|&twist| now.twist() != Some(twist)) {
        let label = try_out(words.twist_name(Some(twist)));
        offers.push((now.with_twist(Some(twist)), label, Some(words.twist_rule(twist))));
    }
    if view_model::waited_for(snapshot).count() >= TEAMS {
        offers.push((now.with_teams(true), try_out(words.two_teams()), Some(words.team_rule())));
    }
    let usual = now.with_party(false).with_twist(None).with_teams(false);
    offers.push((usual, words.without_twist().into(), None));
    offers.retain(|(settings, ..)| *settings != now);
    html! {
        <Sheet name={words.other_rules()} button_class="quiet">
            <div class="entries">
                <p class="trouble">{ warning }</p>
                for (settings, label, rule) in offers {
                    <button onclick={on_control.reform(move |_| Control::Rematch(settings))}>{ label }</button>
                    <p class="hint">{ rule }</p>
                }
                <button onclick={on_control.reform(|_| Control::ToLobby)}>{ words.change_settings() }</button>
            </div>
        </Sheet>
    }
}

/// The card that turns the Party rules on and off.
pub(crate) fn party_card(
    words: &Words,
    settings: Settings,
    on_change: &Callback<Settings>,
) -> Html {
    let onclick = on_change.reform(move |_| settings.with_party_switched(!settings.party()));
    // Between teams, places earn nothing.
    let summary = if settings.teams() { words.party_of_teams() } else { words.party_in_short() };
    html! {
        <button class="switch card" aria-pressed={settings.party().to_string()}
            title={text::party_rule(words, settings)} {onclick}>
            <span>{ words.party() }{ " " }<small>{ summary }</small></span>
        </button>
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct SettingsProps {
    pub(crate) settings: Settings,
    pub(crate) on_change: Callback<Settings>,
    /// Further controls at the end of the form.
    pub(crate) children: Html,
}

/// The fields for the number and length of rounds, and for the variants of the rules.
#[component]
pub(crate) fn SettingsForm(props: &SettingsProps) -> Html {
    let words = use_words();
    let &SettingsProps { settings, ref on_change, ref children } = props;
    let room = use_room();
    let on_rounds = on_change.reform(move |rounds| settings.with_rounds(rounds));
    let on_secs = on_change.reform(move |secs| settings.with_round_secs(secs));
    let radio = |name: &'static str, label: String, chosen: Settings| {
        // The browser also fires `click` when an arrow key selects a radio button.
        let checked = chosen == settings;
        let onclick = on_change.reform(move |_| chosen);
        html! { <label><input type="radio" {name} {checked} {onclick} /><span>{ label }</span></label> }
    };
    let twist = |twist| {
        // The twist that is on already stays as it is, also if it came with Party.
        let chosen = if settings.twist() == twist { settings } else { settings.with_twist(twist) };
        radio("twist", words.twist_name(twist).into(), chosen)
    };
    let pause = |secs| radio("pause", pause_name(words, secs), settings.with_pause_secs(secs));
    html! {
        <div class="settings">
            { number(words.rounds(), settings.rounds(), 1..=ROUNDS, on_rounds) }
            { number(words.seconds(), settings.round_secs(), Settings::ROUND_SECS, on_secs) }
            <fieldset class="choices">
                <legend>{ words.twist() }</legend>
                { twist(None) }
                { for Twist::ALL.map(Some).map(twist) }
            </fieldset>
            <p class="hint" aria-live="polite" aria-atomic="true">{ settings.twist().map(|it| words.twist_rule(it)) }</p>
            <div class="explained">
                <Switch label={words.party()} is_on={settings.party()}
                    on_change={on_change.reform(move |party| settings.with_party_switched(party))} />
                <p class="hint">{ text::party_rule(words, settings) }</p>
            </div>
            <div class="explained">
                <Switch label={words.two_teams()} is_on={settings.teams()}
                    on_change={on_change.reform(move |teams| settings.with_teams(teams))} />
                <p class="hint">{ words.team_rule() }</p>
            </div>
            <fieldset class="choices">
                <legend>{ words.pause_after_round() }</legend>
                { for PAUSES.map(pause) }
            </fieldset>
            { children.clone() }
            <p class="notice" aria-live="polite" aria-atomic="true">{ room.notice.clone() }</p>
        </div>
    }
}

fn pause_name(words: &Words, secs: Option<u8>) -> String {
    match secs {
        None => words.by_hand().into(),
        Some(secs) => text::fill_in(words.after_seconds(), &[], &[secs.into()]),
    }
}

/// A field for a number in `range`. Input takes effect at once, clamped to the range, and the field shows the clamped
/// number when it loses the focus. An empty field, whose number is NaN, shows the current value. Input survives a
/// re-render.
fn number(
    label: &'static str,
    value: u8,
    range: RangeInclusive<u8>,
    on_change: Callback<u8>,
) -> Html {
    let (min, max) = range.into_inner();
    let take = Callback::from(move |(field, is_left): (HtmlInputElement, bool)| {
        if is_left {
            let number = field.value_as_number().floor();
            field.set_value_as_number(number.clamp(min.into(), max.into()));
        }
        // The settings clamp the number themselves.
        if let Ok(chosen) = field.value().parse() {
            on_change.emit(chosen);
        }
    });
    let oninput = take.reform(|event: InputEvent| (event.target_unchecked_into(), false));
    let onchange = take.reform(|event: Event| (event.target_unchecked_into(), true));
    let value = value.to_string();
    let field = html! {
        <input type="number" inputmode="numeric" min={min.to_string()} max={max.to_string()}
            ~defaultValue={value.clone()} placeholder={value} {oninput} {onchange} />
    };
    html! { <label><span>{ label }</span>{ field }</label> }
}
