//! The page's side of the [`Canvas`]: its element, and the elements that mark the places of its parts. These hold the
//! numbers as text too, for screen readers.

use game::{Direction, PlayerSnapshot, Snapshot};
use yew::prelude::*;

pub(crate) use crate::browser::canvas::Canvas;
use crate::text::{self, Words};
use crate::view_model::canvas::Drawable;
use crate::view_model::{self, Balance, Penalty};

/// Returns the `canvas` element. It must be the first child of the element that contains all slots.
#[hook]
pub(crate) fn use_canvas(canvas: &Canvas) -> Html {
    let node = use_node_ref();
    use_effect_with(canvas.clone(), |canvas| {
        let canvas = canvas.clone();
        move || canvas.draw_on(None, caption)
    });
    let canvas = canvas.clone();
    let element = node.clone();
    use_effect(move || canvas.draw_on(element.cast(), caption));
    html! { <canvas ref={node} aria-hidden="true" /> }
}

fn caption(part: Drawable, snapshot: &Snapshot, penalty: Penalty) -> Option<String> {
    let words = text::current_language().words();
    match part {
        Drawable::Metronome => text::timing(words, snapshot, penalty).map(String::from),
        _ => text::caption(words, part, snapshot),
    }
}

/// The place of the metronome.
pub(crate) fn metronome(words: &Words, snapshot: &Snapshot, penalty: Penalty) -> Html {
    html! {
        <div class="signal metronome" data-draws={Drawable::Metronome.to_string()}>
            <span class="said">{ text::timing(words, snapshot, penalty) }</span>
        </div>
    }
}

/// The places of this player's counts on the paddles. They are no part of the paddles, which move with each press.
pub(crate) fn counts_on_paddles() -> Html {
    let place = |side| html! { <div data-draws={Drawable::Paddle(side).to_string()} /> };
    html! { <div class="paddle-counts">{ place(Direction::Left) }{ place(Direction::Right) }</div> }
}

/// The place of a part that is a text; `None` if it has nothing to say.
pub(crate) fn written(words: &Words, part: Drawable, snapshot: &Snapshot) -> Option<Html> {
    let text = text::caption(words, part, snapshot)?;
    Some(
        html! { <span class="written" data-draws={part.to_string()}><span class="said">{ text }</span></span> },
    )
}

/// The place of a large seesaw.
pub(crate) fn seesaw(words: &Words, part: Drawable) -> Html {
    html! { <div class="seesaw large" role="img" aria-label={words.seesaw()} data-draws={part.to_string()} /> }
}

/// The place of a player's score.
pub(crate) fn score(player: &PlayerSnapshot) -> Html {
    html! {
        <strong class="score" data-draws={Drawable::Score(player.id).to_string()}>
            <span class="balanced said">{ player.balanced }</span>
        </strong>
    }
}

/// The place of the pot, and beside it that of the two sums.
pub(crate) fn pot(words: &Words, snapshot: &Snapshot) -> Html {
    html! {
        <div class="stake">
            <span class="label">{ words.pot() }{ " " }</span>
            <div class="pot" data-draws={Drawable::Pot.to_string()}><strong class="said">{ snapshot.pot }</strong></div>
            <div class="sums" data-draws={Drawable::Sums.to_string()}>
                <span class="said">{ words.everybody() }{ " " }{ text::counts(view_model::sums(snapshot)) }</span>
            </div>
        </div>
    }
}

/// The groove for the bar of the time that is left.
pub(crate) fn sand() -> Html {
    html! { <div class="sand" data-draws={Drawable::Sand.to_string()} /> }
}

/// The presses of both sides.
pub(crate) fn counts(balance: Balance) -> Html {
    html! { <span class="counts said">{ text::counts(balance.counts.unwrap_or_default()) }</span> }
}
