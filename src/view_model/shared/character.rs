//! A player's character: a shape in a colour, with a face. Shape or colour is enough to tell players apart. The document
//! and the canvas both draw it from this definition.

use seesaw_protocol::profile::Colour;

/// For each colour: the shape as an SVG path, and the [place of the face](Character::place_of_face) on it.
const SHAPES: [(&str, [f64; 3]); 12] = [
    ("M12 3a9.3 9.3 0 1 0 0 18.6A9.3 9.3 0 1 0 12 3z", [12.0, 12.5, 1.0]),
    ("M12 3l10 18.5H2z", [12.0, 15.5, 0.85]),
    (
        "M6 4.5h12q2.5 0 2.5 2.5v12q0 2.5-2.5 2.5H6q-2.5 0-2.5-2.5V7q0-2.5 2.5-2.5z",
        [12.0, 13.0, 1.0],
    ),
    ("M12 2l9 10l-9 10l-9-10z", [12.0, 12.0, 0.85]),
    (
        "M12 2.5l3.4 5.9l6.6 1.4l-4.5 5l.7 6.7l-6.2-2.7l-6.2 2.7l.7-6.7l-4.5-5l6.6-1.4z",
        [12.0, 13.0, 0.75],
    ),
    ("M8 2.5h8V8h5.5v8H16v5.5H8V16H2.5V8H8z", [12.0, 12.0, 0.8]),
    (
        "M12 21.5C5 16 2.5 12.5 2.5 8.7A5 5 0 0 1 12 6.7a5 5 0 0 1 9.5 2c0 3.8-2.5 7.3-9.5 12.8z",
        [12.0, 12.5, 0.9],
    ),
    ("M12 21.5L2 4h20z", [12.0, 9.5, 0.85]),
    ("M7 4.5h10l5 8.5l-5 8.5H7L2 13z", [12.0, 13.0, 1.0]),
    ("M12.5 3a9.3 9.3 0 1 0 8.7 10.5A7 7 0 0 1 12.5 3z", [9.7, 14.5, 0.8]),
    ("M7 2.5l5 4l5-4L21.5 7l-4 5l4 5L17 21.5l-5-4l-5 4L2.5 17l4-5l-4-5z", [12.0, 12.0, 0.78]),
    ("M12 3l9.7 7.2L18 21.5H6L2.3 10.2z", [12.0, 13.5, 1.0]),
];

/// Two eyes, around the middle of a face.
const EYES: &str = "M-2.7-1.8h.01M2.7-1.8h.01";

/// The `|P − N|` at which a character starts to look worried.
const TIPPING: u64 = 4;

/// The face of a character.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Mood {
    #[default]
    Calm,
    Glad,
    Worried,
}

impl Mood {
    /// The face of a player who leans by `P − N`.
    pub(crate) const fn of(lean: i64, is_glad: bool) -> Self {
        match is_glad {
            _ if lean.unsigned_abs() >= TIPPING => Self::Worried,
            true => Self::Glad,
            false => Self::Calm,
        }
    }
}

/// A line of a character, with round ends and corners.
#[derive(Clone, Copy)]
pub(crate) struct Stroke {
    /// An SVG path.
    pub(crate) path: &'static str,
    pub(crate) width: f64,
    pub(crate) is_filled: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Character {
    pub(crate) colour: Colour,
    pub(crate) mood: Mood,
}

impl Character {
    /// The side of the square in which a character is drawn.
    pub(crate) const SIZE: f64 = 24.0;

    pub(crate) fn body(self) -> Stroke {
        Stroke { path: self.shape().0, width: 1.2, is_filled: true }
    }

    /// The x and y of the middle of the face, and its scale.
    pub(crate) fn place_of_face(self) -> [f64; 3] {
        self.shape().1
    }

    /// The eyes and the mouth.
    pub(crate) fn face(self) -> [Stroke; 2] {
        let mouth = match self.mood {
            Mood::Calm => "M-2.4 1.6q2.4 2.2 4.8 0",
            Mood::Glad => "M-2.4 1.2h4.8a2.4 2.4 0 0 1-4.8 0z",
            Mood::Worried => "M0 1.6a1 1.2 0 1 0 .01 0M-4-3.7l2-.9M4-3.7l-2-.9",
        };
        [
            Stroke { path: EYES, width: 2.1, is_filled: false },
            Stroke { path: mouth, width: 0.9, is_filled: self.mood != Mood::Calm },
        ]
    }

    fn shape(self) -> (&'static str, [f64; 3]) {
        SHAPES[usize::from(u8::from(self.colour)) % SHAPES.len()]
    }
}
