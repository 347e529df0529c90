//! A player's character: a shape in a colour, with a face. Shape or colour is enough to tell players apart.

use protocol::delta::Colour;
use yew::prelude::*;

use crate::view_model::Mood;

/// For each colour: the shape as a path in a square of 24, and the place of the face on it.
const SHAPES: [(&str, &str); 12] = [
    ("M12 3a9.3 9.3 0 1 0 0 18.6A9.3 9.3 0 1 0 12 3z", "translate(12 12.5)"),
    ("M12 3l10 18.5H2z", "translate(12 15.5)scale(.85)"),
    (
        "M6 4.5h12q2.5 0 2.5 2.5v12q0 2.5-2.5 2.5H6q-2.5 0-2.5-2.5V7q0-2.5 2.5-2.5z",
        "translate(12 13)",
    ),
    ("M12 2l9 10l-9 10l-9-10z", "translate(12 12)scale(.85)"),
    (
        "M12 2.5l3.4 5.9l6.6 1.4l-4.5 5l.7 6.7l-6.2-2.7l-6.2 2.7l.7-6.7l-4.5-5l6.6-1.4z",
        "translate(12 13)scale(.75)",
    ),
    ("M8 2.5h8V8h5.5v8H16v5.5H8V16H2.5V8H8z", "translate(12 12)scale(.8)"),
    (
        "M12 21.5C5 16 2.5 12.5 2.5 8.7A5 5 0 0 1 12 6.7a5 5 0 0 1 9.5 2c0 3.8-2.5 7.3-9.5 12.8z",
        "translate(12 12.5)scale(.9)",
    ),
    ("M12 21.5L2 4h20z", "translate(12 9.5)scale(.85)"),
    ("M7 4.5h10l5 8.5l-5 8.5H7L2 13z", "translate(12 13)"),
    ("M12.5 3a9.3 9.3 0 1 0 8.7 10.5A7 7 0 0 1 12.5 3z", "translate(9.7 14.5)scale(.8)"),
    (
        "M7 2.5l5 4l5-4L21.5 7l-4 5l4 5L17 21.5l-5-4l-5 4L2.5 17l4-5l-4-5z",
        "translate(12 12)scale(.78)",
    ),
    ("M12 3l9.7 7.2L18 21.5H6L2.3 10.2z", "translate(12 13.5)"),
];

/// Two eyes, around the middle of a face.
const EYES: &str = "M-2.7-1.8h.01M2.7-1.8h.01";

/// The character of a colour. It is hidden from screen readers: the name is beside it.
pub(crate) fn character(colour: Colour, mood: Mood) -> Html {
    let colour = u8::from(colour);
    let (shape, face) = SHAPES[usize::from(colour) % SHAPES.len()];
    let (mood, mouth) = match mood {
        Mood::Calm => ("calm", "M-2.4 1.6q2.4 2.2 4.8 0"),
        Mood::Glad => ("glad", "M-2.4 1.2h4.8a2.4 2.4 0 0 1-4.8 0z"),
        Mood::Worried => ("worried", "M0 1.6a1 1.2 0 1 0 .01 0M-4-3.7l2-.9M4-3.7l-2-.9"),
    };
    html! {
        <svg class="mark" data-colour={colour.to_string()} data-mood={mood} viewBox="0 0 24 24" aria-hidden="true">
            <path d={shape} />
            <g transform={face}><path class="eyes" d={EYES} /><path class="mouth" d={mouth} /></g>
        </svg>
    }
}

/// The shape without a face, for the labels of a chart.
pub(super) fn shape(colour: Colour) -> Html {
    let colour = u8::from(colour);
    let (d, _) = SHAPES[usize::from(colour) % SHAPES.len()];
    let colour = colour.to_string();
    html! { <svg class="mark" data-colour={colour} viewBox="0 0 24 24" aria-hidden="true"><path {d} /></svg> }
}
