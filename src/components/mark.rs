//! A player's [`Character`] in the document.

use protocol::delta::Colour;
use yew::prelude::*;

use crate::view_model::{Character, Mood, Stroke};

/// The character of a colour. It is hidden from screen readers: the name is beside it.
pub(crate) fn character(colour: Colour, mood: Mood) -> Html {
    let character = Character { colour, mood };
    let [x, y, size] = character.place_of_face();
    let transform = format!("translate({x} {y})scale({size})");
    mark(character, html! { <g {transform}>{ for character.face().map(path) }</g> })
}

/// The shape without a face, for the labels of a chart.
pub(super) fn shape(colour: Colour) -> Html {
    mark(Character { colour, mood: Mood::Calm }, Html::default())
}

fn mark(character: Character, face: Html) -> Html {
    let (colour, square) = (u8::from(character.colour), format!("0 0 {0} {0}", Character::SIZE));
    html! {
        <svg class="mark" data-colour={colour.to_string()} viewBox={square} aria-hidden="true">
            { path(character.body()) }{ face }
        </svg>
    }
}

fn path(Stroke { path, width, is_filled }: Stroke) -> Html {
    html! { <path d={path} stroke-width={width.to_string()} fill={(!is_filled).then_some("none")} /> }
}
