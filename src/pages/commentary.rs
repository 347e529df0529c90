//! The line above the paddles of a round. It says one thing at a time: how to play, which side is
//! missing, what the twist asks for, or the player's place.

use game::twist::{Light, Rule, Signal};
use game::{Direction, Phase, Snapshot};
use seesaw_protocol::profile::Participation;
use yew::prelude::*;

use crate::components::canvas;
use crate::components::keycaps;
use crate::text::{self, Keys, Words};
use crate::view_model::canvas::Drawable;
use crate::view_model::{self, Lesson, Penalty};

pub(super) fn commentary(words: &Words, keys: Keys, snapshot: &Snapshot, penalty: Penalty) -> Html {
    let me = snapshot.player(snapshot.me);
    let plays = me.is_some_and(|me| me.plays);
    let signal = snapshot.signal();
    let arrow = view_model::arrow(snapshot);
    let is_red = signal == Some(Signal::Light(Light::Red));
    let is_blocked = snapshot.starts_late || is_red || penalty.is_held;
    let line = match snapshot.phase {
        _ if me.is_some_and(|me| me.participation == Participation::Spectator) => {
            words.you_chose_to_watch().into()
        }
        _ if !plays && snapshot.round >= snapshot.settings.rounds() => {
            words.you_watch_the_last().into()
        }
        _ if !plays => words.you_watch().into(),
        _ if snapshot.starts_late => {
            html! { <strong>{ text::own_late_start(words, snapshot) }</strong> }
        }
        _ if is_red => html! { <strong class="alarm">{ words.stop() }</strong> },
        // A foul that costs a wait is shown during that wait. The metronome tells of a missed beat.
        Phase::Playing { .. }
            if penalty.is_held
                && let Some(foul) = penalty.last_foul =>
        {
            // With a new key, each further foul shakes the words again.
            html! { <strong key={penalty.fouls} class="alarm foul">{ words.foul(foul) }</strong> }
        }
        _ if let Some(side) = arrow => key_to_press(words, side),
        Phase::Playing { .. }
            if me.is_some_and(|me| me.positive + me.negative == 0)
                && !view_model::has_beat(snapshot) =>
        {
            let call = if signal == Some(Signal::Light(Light::Amber)) {
                words.watch_out()
            } else {
                words.go()
            };
            html! { <strong>{ call }</strong> }
        }
        Phase::Playing { .. } => playing(words, keys, snapshot),
        // The usual hint would suggest alternating.
        Phase::Countdown { .. } if matches!(snapshot.rule(), Some(Rule::Arrow(_))) => {
            words.get_ready().into()
        }
        Phase::Countdown { .. } => keycaps(keys.choose(words.wait_for_go())),
        _ => Html::default(),
    };
    let missing = match arrow.or_else(|| view_model::missing_side(snapshot)) {
        // A player who must wait is not urged to press.
        _ if is_blocked => None,
        Some(Direction::Left) => Some("left"),
        Some(Direction::Right) => Some("right"),
        None => None,
    };
    html! {
        <p class="hint" data-missing={missing} data-arrow={arrow.map(|_| "")}
            data-late={is_blocked.then_some("")}>{ line }</p>
    }
}

fn playing(words: &Words, keys: Keys, snapshot: &Snapshot) -> Html {
    if let Some(side) = view_model::missing_side(snapshot) {
        if snapshot.player(snapshot.me).is_some_and(|me| me.balanced == 0) {
            return keycaps(&keys.lesson(words, Lesson::ScoreStaysZero(side)));
        }
        return key_to_press(words, side);
    }
    if view_model::has_beat(snapshot) {
        return html! { <strong>{ words.when_ball_lands() }</strong> };
    }
    match canvas::written(words, Drawable::Place, snapshot) {
        Some(place) if !view_model::is_blind(snapshot) => place,
        _ => keycaps(keys.choose(words.tagline())),
    }
}

fn key_to_press(words: &Words, side: Direction) -> Html {
    html! { <strong>{ keycaps(text::arrow(side)) }{ " " }{ words.side_name(side) }</strong> }
}
