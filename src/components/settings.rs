//! The form for the settings of a match.

use core::ops::RangeInclusive;

use game::{Control, Snapshot};
use protocol::limits::ROUNDS;
use protocol::settings::{Settings, Twist};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use super::choices::{check, choices};
use super::room::notice;
use crate::text::{self, words};
use crate::view_model;

/// The pauses after a round that can be chosen, in seconds. `None`: the host goes on by hand.
const PAUSES: [Option<u8>; 2] = [None, Some(8)];

/// The twists that are offered, after none. Swapped sides change nothing for somebody who alternates, and Party has a
/// late start of its own. Both still work when another version of the page hosts.
const TWISTS: [Option<Twist>; 2] = [None, Some(Twist::Blind)];

/// From this number of players on teams are worth a try.
const TEAMS: usize = 4;

fn twist_name(twist: Option<Twist>) -> &'static str {
    words().twists()[twist.map_or(0, |twist| twist as usize + 1)]
}

/// The host's buttons that play another match at once, each with its rule: Party, a twist, teams, and the usual rules.
pub(crate) fn other_rules_to_try(snapshot: &Snapshot, on_control: &Callback<Control>) -> Vec<Html> {
    let now = snapshot.settings;
    let mut offers = vec![(now.with_party(true), words().party(), words().party_rule())];
    for &twist in &TWISTS[1..] {
        let twisted = now.with_twist(twist);
        offers.push((twisted, twist_name(twist), text::twist_rule(twisted).unwrap_or_default()));
    }
    if view_model::waited_for(snapshot).count() >= TEAMS {
        offers.push((now.with_teams(true), words().two_teams(), words().team_rule()));
    }
    let button = |settings, label: String, rule: &'static str| {
        let onclick = on_control.reform(move |_: MouseEvent| Control::Rematch(settings));
        (settings != now).then(
            || html! { <><button {onclick}>{ label }</button><p class="hint">{ rule }</p></> },
        )
    };
    let usual = now.with_party(false).with_twist(None).with_teams(false);
    let offer =
        |(settings, name, rule)| button(settings, text::fill(words().try_twist(), &[name]), rule);
    offers
        .into_iter()
        .filter_map(offer)
        .chain(button(usual, words().without_twist().into(), ""))
        .collect()
}

/// The card that turns the Party rules on and off.
pub(crate) fn party_card(settings: Settings, on_change: &Callback<Settings>) -> Html {
    let onclick = on_change.reform(move |_: MouseEvent| settings.with_party(!settings.party()));
    html! {
        <button class="switch card" aria-pressed={settings.party().to_string()}
            title={words().party_rule()} {onclick}>
            <span>{ words().party() }{ " " }<small>{ words().party_in_short() }</small></span>
        </button>
    }
}

/// Fields for the rounds, the choices that make a match another game, and `more`.
pub(crate) fn settings_form(
    settings: Settings,
    more: Html,
    on_change: &Callback<Settings>,
) -> Html {
    let on_rounds = on_change.reform(move |rounds| settings.with_rounds(rounds));
    let on_secs = on_change.reform(move |secs| settings.with_round_secs(secs));
    let twist = TWISTS.iter().position(|&twist| twist == settings.twist());
    let on_twist = on_change.reform(move |at| settings.with_twist(TWISTS[at]));
    let twists = TWISTS.map(|twist| AttrValue::Static(twist_name(twist)));
    let on_teams = on_change.reform(move |_| settings.with_teams(!settings.teams()));
    let on_party = on_change.reform(move |_| settings.with_party(!settings.party()));
    html! {
        <div class="settings">
            { number(words().rounds(), settings.rounds(), 1..=ROUNDS, on_rounds) }
            { number(words().seconds(), settings.round_secs(), Settings::ROUND_SECS, on_secs) }
            { choices("twist", words().twist(), &twists, twist, &on_twist) }
            <p class="hint" role="status">{ text::twist_rule(settings) }</p>
            { check(words().party(), settings.party(), on_party) }
            { check(words().two_teams(), settings.teams(), on_teams) }
            { pause(settings, on_change) }
            { more }
            { notice() }
        </div>
    }
}

/// The choice of the pause after a round.
fn pause(settings: Settings, on_change: &Callback<Settings>) -> Html {
    let secs = |pause: Option<u8>| match pause {
        None => AttrValue::Static(words().by_hand()),
        Some(secs) => text::fill_in(words().after_seconds(), &[], &[secs.into()]).into(),
    };
    let pause = settings.pause().map(|pause| pause.as_secs());
    let pause = PAUSES.iter().position(|secs| secs.map(u64::from) == pause);
    let on_pause = on_change.reform(move |at| settings.with_pause_secs(PAUSES[at]));
    choices("pause", words().pause_after_round(), &PAUSES.map(secs), pause, &on_pause)
}

/// A field for a number within bounds. What is typed counts at once, as the nearest number that is allowed. The
/// field shows that one when it is left; an empty field, whose number is NaN, shows the current value. The field keeps
/// what is being typed when the page is drawn again.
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
            let [least, most] = [min, max].map(f64::from);
            // `f64::clamp` could panic, with a message for which numbers are formatted.
            let nearest = if number < least { least } else { number };
            field.set_value_as_number(if nearest > most { most } else { nearest });
        }
        // The settings take the nearest number that is allowed.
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
