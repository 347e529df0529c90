//! The page's side of the [`Stage`]: its canvas, and the elements that mark the places of its parts. These hold the
//! numbers as text too, for screen readers.

use game::PlayerSnapshot;
use yew::prelude::*;

pub(crate) use crate::browser::stage::Stage;
use crate::text::Words;
use crate::view_model::Balance;
use crate::view_model::stage::Part;

/// Returns the canvas of a stage. It must be the first child of the element that contains all the stage's parts.
#[hook]
pub(crate) fn use_canvas(stage: &Stage) -> Html {
    let node = use_node_ref();
    use_effect_with(stage.clone(), |stage| {
        let stage = stage.clone();
        move || stage.draw_on(None)
    });
    let (stage, canvas) = (stage.clone(), node.clone());
    use_effect(move || stage.draw_on(canvas.cast()));
    html! { <canvas ref={node} aria-hidden="true" /> }
}

/// The place of a large seesaw.
pub(crate) fn seesaw(words: &Words, part: Part) -> Html {
    html! { <div class="seesaw large" role="img" aria-label={words.seesaw()} data-draws={part.to_string()} /> }
}

/// The place of a player's score.
pub(crate) fn score(player: &PlayerSnapshot) -> Html {
    html! {
        <strong class="score" data-draws={Part::Score(player.id).to_string()}>
            <span class="balanced said">{ player.balanced }</span>
        </strong>
    }
}

/// The place of the pot.
pub(crate) fn pot(words: &Words, count: u64) -> Html {
    html! {
        <div class="pot" data-draws={Part::Pot.to_string()}>
            <span class="said">{ words.pot() }{ " " }<strong>{ count }</strong></span>
        </div>
    }
}

/// The groove for the bar of the time that is left.
pub(crate) fn sand() -> Html {
    html! { <div class="sand" data-draws={Part::Sand.to_string()} /> }
}

/// The presses of both sides.
pub(crate) fn counts(balance: Balance) -> Html {
    let [left, right] = balance.counts.unwrap_or_default();
    html! { <span class="counts said">{ format!("←\u{202f}{left} →\u{202f}{right}") }</span> }
}
