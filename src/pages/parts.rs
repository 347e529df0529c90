//! Parts that several pages share.

use std::rc::Rc;

use game::{Control, GameProfile, Phase, Snapshot};
use seesaw_protocol::profile::{Participation, Profile};
use yew::prelude::*;

use crate::components::{
    ControlProps, DelayedWarning, InOpenSheet, SnapshotProps, alert, keycaps, use_keys, use_words,
};
use crate::text::{self, Keys, Words};
use crate::view_model;

/// A message about the connection, if something is wrong with it.
pub(super) fn trouble(words: &Words, snapshot: &Snapshot) -> Html {
    html! { <p class="trouble" aria-live="polite" aria-atomic="true"><DelayedWarning warning={text::trouble(words, snapshot)} /></p> }
}

/// This player's current profile; `None` before it is in the game.
pub(super) fn profile(snapshot: &Snapshot) -> Option<Profile> {
    let me = snapshot.player(snapshot.me)?;
    let profile = Profile::new(me.name.clone(), me.colour);
    Some(Profile { participation: me.participation, ..profile.with_team(me.chosen_team) })
}

/// What a pause waits for.
#[component]
pub(super) fn Waiting(SnapshotProps { snapshot }: &SnapshotProps) -> Html {
    let words = use_words();
    // Screen readers would say each second of a countdown.
    let live = snapshot.next_in.is_none().then_some("polite");
    html! { <p class="waiting" aria-live={live} aria-atomic="true">{ text::status(words, snapshot) }</p> }
}

#[derive(PartialEq, Properties)]
pub(super) struct MainActionProps {
    pub(super) snapshot: Rc<Snapshot>,
    /// The label of the host's button and the control that it sends; `None` if the game can't continue now.
    pub(super) next: Option<(AttrValue, Control)>,
    pub(super) on_control: Callback<Control>,
}

/// The main button of a pause: "continue" for the host, "ready" for another player, and "join" for a spectator. If none
/// applies, a placeholder reserves the space.
#[component]
pub(super) fn MainAction(MainActionProps { snapshot, next, on_control }: &MainActionProps) -> Html {
    let words = use_words();
    let keys = use_keys();
    let has_vote = match snapshot.phase {
        Phase::Result { last: false, .. } => !view_model::lacks_opponent(snapshot),
        // Ready only tells the host who waits for the next match.
        Phase::Podium { .. } if snapshot.is_host() => false,
        _ => view_model::waited_for(snapshot).count() > 1,
    };
    let me = view_model::waited_for(snapshot).find(|player| player.id == snapshot.me);
    let spectator = profile(snapshot).filter(|it| it.participation == Participation::Spectator);
    // In the lobby the keys warm up.
    let shortcut = (snapshot.phase != Phase::Lobby).then_some("Enter");
    let button = |label: &str, is_pressed: Option<bool>, control: Control| {
        let onclick = on_control.reform(move |_| control.clone());
        let is_pressed = is_pressed.map(|it| it.to_string());
        html! {
            <>
                // The key keeps the focus and a half-finished tap on Ready from passing to Start.
                <button key={label} class="primary" aria-pressed={is_pressed} aria-keyshortcuts={shortcut} {onclick}>
                    { label }
                </button>
                if shortcut.is_some() {
                    { how_to_go_on(words, keys, snapshot) }
                }
            </>
        }
    };
    let button = match (next, me, spectator) {
        _ if view_model::is_reconnecting_on_podium(snapshot) => html! { <p class="vacant" /> },
        (Some((label, control)), ..) if snapshot.is_host() => button(label, None, control.clone()),
        (_, Some(me), _) if has_vote => {
            let is_match_over = matches!(snapshot.phase, Phase::Podium { .. });
            let label = if is_match_over { words.ready_again() } else { words.ready() };
            button(label, Some(me.ready), Control::Ready(!me.ready))
        }
        (.., Some(profile)) => {
            let player = Profile { participation: Participation::Player, ..profile };
            button(words.join(), None, Control::Profile(player))
        }
        _ => html! { <p class="vacant" /> },
    };
    html! {
        <div class="main-action">
            { button }
            if snapshot.next_in.is_some() {
                <button onclick={on_control.reform(|_| Control::Hold)}>{ words.pause() }</button>
                <InOpenSheet><Deadline {snapshot} {on_control} /></InOpenSheet>
            }
        </div>
    }
}

/// The countdown of a pause and the button that stops it, for a player who reads a sheet.
#[component]
fn Deadline(ControlProps { snapshot, on_control }: &ControlProps) -> Html {
    let words = use_words();
    let text = text::status(words, snapshot);
    // Screen readers are told once, and not of each second.
    let first = use_state(|| text.clone());
    html! {
        <>
            { alert(first.as_deref().unwrap_or_default()) }
            <div class="deadline">
                <p role="timer">{ text }</p>
                <button type="button" class="yes" onclick={on_control.reform(|_| Control::Hold)}>{ words.pause() }</button>
            </div>
        </>
    }
}

/// Names the keys that press the button before it, which has `aria-keyshortcuts="Enter"`.
pub(super) fn how_to_go_on(words: &Words, keys: Keys, snapshot: &Snapshot) -> Html {
    let is_duel = snapshot.player(snapshot.me).is_none();
    html! { <p class="onward hint">{ keycaps(keys.onward(words, is_duel)) }</p> }
}

/// The host's action after a round's result. `None` if another round is due but lacks an opponent.
pub(super) fn after_result(words: &Words, snapshot: &Snapshot) -> Option<(AttrValue, Control)> {
    let Phase::Result { last, .. } = snapshot.phase else { return None };
    let label = if last { words.to_the_podium() } else { words.next_round() };
    (last || !view_model::lacks_opponent(snapshot)).then_some((label.into(), Control::Next))
}

/// A button that ends the match, for its host.
pub(super) fn end_match(words: &Words, on_control: &Callback<Control>) -> Html {
    html! { <button onclick={on_control.reform(|_| Control::EndMatch)}>{ words.end_match() }</button> }
}

/// The place of the rest after a round. It stays empty until `browser::rest` shows it and fills the bar.
pub(super) fn rest(words: &Words) -> Html {
    html! { <p class="rest" aria-hidden="true">{ words.rest() }<progress max="100" value="0" /></p> }
}
