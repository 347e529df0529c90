//! The signals of the twists, and the pictures that explain them. A picture is a small copy of its signal.

use game::twist::{Light, Rule, Signal};
use game::{Direction, Snapshot};
use yew::prelude::*;

use super::canvas;
use crate::components::shared::icon::{LEFT, RIGHT, icon};
use crate::text::{self, Words};
use crate::view_model::{self, Penalty};

/// The signal of a twisted round while it is played, and the metronome from the countdown on. The live region announces
/// the signal's changes.
pub(crate) fn signal(words: &Words, snapshot: &Snapshot, penalty: Penalty) -> Html {
    if view_model::has_beat(snapshot) {
        return canvas::metronome(words, snapshot, penalty);
    }
    let must_wait = snapshot.starts_late || penalty.is_held;
    match snapshot.signal() {
        Some(Signal::Light(light)) => traffic_light(words, light, must_wait),
        Some(Signal::Arrow(side)) => html! {
            <div class="signal" role="img" aria-label={words.side_name(side)} data-waits={must_wait.then_some("")}>
                { arrow(side) }
            </div>
        },
        Some(Signal::Beat(_)) | None => Html::default(),
    }
}

/// The card with which a result announces the rule of the next round.
pub(crate) fn preview(words: &Words, rule: Rule) -> Html {
    let twist = rule.twist();
    html! {
        <p class="preview">
            { picture(rule) }
            <span>
                <strong>{ text::fill(words.next_twist(), &[words.twist_name(Some(twist))]) }</strong>
                { " " }
                { words.twist_rule(twist) }
            </span>
        </p>
    }
}

/// The picture beside a rule.
pub(crate) fn picture(rule: Rule) -> Html {
    let content = match rule {
        Rule::Light(_) => html! { <span class="lamps"><i /><i /><i /></span> },
        Rule::Arrow(_) => html! { <>{ arrow(Direction::Left) }{ arrow(Direction::Right) }</> },
        Rule::Beat(_) => html! { <span class="drums"><i /><i /><b /></span> },
    };
    html! { <span class="picture" aria-hidden="true">{ content }</span> }
}

/// A band with a word, and a tint over the page. The light of a player who must wait is red.
fn traffic_light(words: &Words, light: Light, must_wait: bool) -> Html {
    let (colour, word) = match light {
        Light::Green | Light::Amber if must_wait => ("wait", words.wait()),
        Light::Green => ("green", words.go()),
        Light::Amber => ("amber", words.watch_out()),
        Light::Red => ("red", words.stop()),
    };
    html! { <p class="light" data-light={colour}><i /><i /><i />{ word }</p> }
}

fn arrow(side: Direction) -> Html {
    let (name, strokes) = match side {
        Direction::Left => ("left", LEFT),
        Direction::Right => ("right", RIGHT),
    };
    html! { <span class="pointer" data-side={name}>{ icon(strokes) }</span> }
}
