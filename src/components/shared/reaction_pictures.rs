//! The pictures of the reactions, drawn like the characters. Emoji would be empty boxes on a device without their font.

use game::gesture::{REACTIONS, Reaction};
use yew::prelude::*;

use self::Layer::{Body, Line, Solid};

/// An SVG path in a square of 24.
#[derive(Clone, Copy)]
enum Layer {
    /// A shape with an outline, in the colours of the character with this number.
    Body(u8, &'static str),
    /// A line of a face.
    Line(&'static str),
    /// A filled part of a face.
    Solid(&'static str),
}

const BLUE: u8 = 0;
const ORANGE: u8 = 1;
const YELLOW: u8 = 4;
const RED: u8 = 6;

const HEAD: Layer = Body(YELLOW, "M12 2a10 10 0 1 0 0 20a10 10 0 1 0 0-20z");

/// The layers of each picture from the back to the front: applause, laughter, surprise, fire, tears and a heart.
const PICTURES: [&[Layer]; REACTIONS as usize] = [
    &[
        Body(ORANGE, "M2 5l1.6 1.4M6 1.8l.8 2M11 1.4l-.5 2"),
        Body(ORANGE, "M11 16L8 9c-1-2 2-3.4 3-2l5 4.5V7c0-2 2.6-2.2 3-.3l2.5 6.3c2 6-6 10-10.5 3z"),
        Body(
            YELLOW,
            "M8 20.5l-5-5q-1.2-1.8.6-2.3q-1.8-2.2.7-2.7q-.3-2.7 2.2-1.8l6 4.8V9.5\
             c0-2 2.6-2.2 3-.3l2.3 6.3c1.5 5.5-5.5 9-9.8 5z",
        ),
        Body(YELLOW, "M3.6 13.2l4 3.8M4.3 10.5l5.2 4.7"),
    ],
    &[
        HEAD,
        Line("M7 7.5l3 1.6l-3 1.4M17 7.5l-3 1.6l3 1.4"),
        Solid("M7.5 13.7h9a4.5 4.5 0 0 1-9 0z"),
    ],
    &[
        HEAD,
        Line("M7 7q1.2-1.3 2.8-1M17 7q-1.2-1.3-2.8-1"),
        Solid("M8.7 9.3a.7 .9 0 1 0 .01 0M15.3 9.3a.7 .9 0 1 0 .01 0M12 13.8a1.8 2.4 0 1 0 .01 0"),
    ],
    &[
        Body(ORANGE, "M12 2c1 4.5 8 6.5 8 13a8 7 0 0 1-16 0q0-4 2.5-7q.5 2 2 2.7Q8 5.5 12 2z"),
        Body(YELLOW, "M12 12.5c1 2 3.5 3.5 3.5 6a3.5 3.5 0 0 1-7 0c0-2.5 2.5-3.5 3.5-6z"),
    ],
    &[
        HEAD,
        Line("M6.5 9.5q2 .8 3.5-1M17.5 9.5q-2 .8-3.5-1M9.6 16.5q2.4-3 4.8 0"),
        Body(BLUE, "M6 12c-7 6 2.5 9.5 0 0zM18 12c7 6-2.5 9.5 0 0z"),
    ],
    &[Body(
        RED,
        "M12 21C5 16 2 12.5 2 8.5A5.2 5.2 0 0 1 12 6.5a5.2 5.2 0 0 1 10 2c0 4-3 7.5-10 12.5z",
    )],
];

/// All reactions, in the order of their names.
pub(super) fn all() -> impl Iterator<Item = Reaction> {
    (0..REACTIONS).filter_map(|number| Reaction::try_from(number).ok())
}

pub(super) fn picture(reaction: Reaction) -> Html {
    let layer = |layer: &Layer| match *layer {
        Body(colour, d) => html! { <path {d} data-colour={colour.to_string()} /> },
        Line(d) => html! { <path {d} fill="none" /> },
        Solid(d) => html! { <path {d} /> },
    };
    let number = u8::from(reaction);
    html! {
        <svg class="reaction" data-reaction={number.to_string()} viewBox="0 0 24 24" aria-hidden="true">
            { for PICTURES[usize::from(number)].iter().map(layer) }
        </svg>
    }
}

/// The hidden originals, which `browser::reactions` copies for each reaction that arrives.
#[component]
pub(crate) fn ReactionPictures() -> Html {
    html! { <div hidden=true>{ for all().map(picture) }</div> }
}
