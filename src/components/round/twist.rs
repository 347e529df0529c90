//! The signals of the twists, and the pictures that explain them. A picture is a small copy of its signal.

use game::twist::{Light, Rule, Signal};
use game::{Direction, Snapshot};
use yew::prelude::*;

use crate::components::shared::icon::{LEFT, RIGHT, icon};
use crate::text::{self, Words};

/// The strokes of a musical note.
const NOTE: &str = "M12 17V4l6 3M9.5 14.5a2.5 2.5 0 1 0 .01 0";

/// The signal of a twisted round while it is played. `must_wait` says that this player's presses do not count yet. The
/// live region announces the signal's changes.
pub(crate) fn signal(words: &Words, snapshot: &Snapshot, must_wait: bool) -> Html {
    match snapshot.signal() {
        Some(Signal::Light(light)) => traffic_light(words, light, must_wait),
        Some(Signal::Arrow(side)) => html! {
            <div class="signal" role="img" aria-label={words.side_name(side)} data-waits={must_wait.then_some("")}>
                { arrow(side) }
            </div>
        },
        Some(Signal::Beat(number)) => html! { <div class="signal">{ drums(number) }</div> },
        None => Html::default(),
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
        Rule::Beat(_) => drums(0),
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

/// Two drums that are struck in turn.
fn drums(beat: u32) -> Html {
    let drum = |name, parity| {
        html! { <span class="drum" data-side={name} data-struck={(beat % 2 == parity).then_some("")}>{ icon(NOTE) }</span> }
    };
    html! { <>{ drum("left", 0) }{ drum("right", 1) }</> }
}
