//! The characters and icons. Their classes are those of the app's style sheet.

use yew::prelude::*;

use crate::model::Id;

/// For each replica, one of the game's characters: its colour, its shape, and the place of its face.
const CHARACTERS: [(&str, &str, [f64; 3]); 5] = [
    ("1", "M12 3l10 18.5H2z", [12.0, 15.5, 0.85]),
    (
        "2",
        "M6 4.5h12q2.5 0 2.5 2.5v12q0 2.5-2.5 2.5H6q-2.5 0-2.5-2.5V7q0-2.5 2.5-2.5z",
        [12.0, 13.0, 1.0],
    ),
    (
        "6",
        "M12 21.5C5 16 2.5 12.5 2.5 8.7A5 5 0 0 1 12 6.7a5 5 0 0 1 9.5 2c0 3.8-2.5 7.3-9.5 12.8z",
        [12.0, 12.5, 0.9],
    ),
    ("8", "M7 4.5h10l5 8.5l-5 8.5H7L2 13z", [12.0, 13.0, 1.0]),
    (
        "4",
        "M12 2.5l3.4 5.9l6.6 1.4l-4.5 5l.7 6.7l-6.2-2.7l-6.2 2.7l.7-6.7l-4.5-5l6.6-1.4z",
        [12.0, 13.0, 0.75],
    ),
];

const EYES: &str = "M-2.7-1.8h.01M2.7-1.8h.01";

/// A mood's mouth.
pub(super) type Mood = &'static str;

pub(super) const CALM: Mood = "M-2.4 1.6q2.4 2.2 4.8 0";
pub(super) const GLAD: Mood = "M-2.4 1.2h4.8a2.4 2.4 0 0 1-4.8 0z";
pub(super) const WORRIED: Mood = "M0 1.6a1 1.2 0 1 0 .01 0M-4-3.7l2-.9M4-3.7l-2-.9";

pub(super) const BEFORE: &str = "M15 5l-7 7l7 7";
pub(super) const LEFT: &str = "M20 12H4m7-7l-7 7l7 7";
pub(super) const RIGHT: &str = "M4 12h16m-7-7l7 7l-7 7";
pub(super) const TICK: &str = "M4 13l5 5L20 7";
pub(super) const SCISSORS: &str =
    "M8.5 15.5L18 3M15.5 15.5L6 3M6.5 15a3 3 0 1 0 .01 0M17.5 15a3 3 0 1 0 .01 0";
pub(super) const PLUG: &str = "M9 3v5M15 3v5M6 8h12v3a6 6 0 0 1-12 0zM12 17v4";

/// A replica's colour, for the attribute `data-colour`.
pub(super) const fn colour(id: Id) -> &'static str {
    CHARACTERS[id].0
}

#[derive(PartialEq, Properties)]
pub(super) struct CharacterProps {
    pub(super) id: Id,
    pub(super) mood: Mood,
}

/// A replica's character. It is hidden from screen readers: the name is beside it.
#[component]
pub(super) fn Character(&CharacterProps { id, mood }: &CharacterProps) -> Html {
    let (colour, shape, [x, y, size]) = CHARACTERS[id];
    html! {
        <svg class="mark" data-colour={colour} viewBox="0 0 24 24" aria-hidden="true">
            <path d={shape} stroke-width="1.2" />
            <g transform={format!("translate({x} {y})scale({size})")}>
                <path d={EYES} stroke-width="2.1" />
                <path d={mood} stroke-width="0.9" fill={(mood == CALM).then_some("none")} />
            </g>
        </svg>
    }
}

pub(super) fn icon(strokes: &'static str) -> Html {
    html! { <svg class="pen" viewBox="0 0 24 24" aria-hidden="true"><path d={strokes} /></svg> }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The lab is a module of its own, and can't call the app's code.
    #[test]
    fn the_characters_are_those_of_the_game() {
        let game = include_str!("../../../../src/view_model/shared/character.rs");
        let shapes = CHARACTERS
            .into_iter()
            .flat_map(|(_, shape, face)| [format!("{shape:?}"), format!("{face:?}")]);
        for part in shapes.chain([EYES, CALM, GLAD, WORRIED].map(|it| format!("{it:?}"))) {
            assert!(game.contains(&part), "{part}");
        }
    }
}
