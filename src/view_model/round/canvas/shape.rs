//! The shapes that a picture of the canvas consists of.

use game::Direction;
use seesaw_protocol::profile::Colour;

use crate::view_model::shared::character::Character;

/// A shape at its place.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Figure {
    pub(crate) at: Transform,
    pub(crate) shape: Shape,
}

/// A shape around the origin of its own coordinates.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Shape {
    /// A character in a square of 1.
    Character(Character),
    /// A circle with a radius of 1.
    Disc(Paint),
    /// A rectangle with round corners.
    Bar { paint: Paint, width: f64, height: f64, radius: f64 },
    /// A horizontal line with round ends, which its `length` includes. It looks like a `Bar`, and is cheaper to draw
    /// with a halo. Its paint must be opaque.
    Line { paint: Paint, length: f64, thickness: f64 },
    /// An SVG path. If there is a `level`, it is filled only below that.
    Outline { paint: Paint, path: &'static str, level: Option<f64> },
    /// One line with a font size of 1.
    Text { paint: Paint, text: String },
    /// A band with a height of 1, above and to the left of the origin. It would fade out at a `length` of 1.
    Trail { paint: Paint, length: f64, opacity: f64 },
    /// A disc that fades towards its edge.
    Glow { paint: Paint, opacity: f64 },
}

/// A colour of the style sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Paint {
    /// The custom property with this name.
    Token(&'static str),
    /// The inside of a character.
    Body(Colour),
    /// The outline of a character.
    Player(Colour),
}

impl Paint {
    pub(crate) const INK: Self = Self::Token("--ink");
    pub(super) const FAINT: Self = Self::Token("--faint");
    pub(crate) const PAPER: Self = Self::Token("--paper");
    pub(super) const GOLD: Self = Self::Token("--gold");
    pub(super) const ACCENT: Self = Self::Token("--accent");
    pub(super) const ALARM: Self = Self::Token("--alarm");
    pub(crate) const FACE: Self = Self::Token("--face");

    /// The colour of a side.
    pub(super) const fn of_side(side: Direction) -> Self {
        match side {
            Direction::Left => Self::Token("--left"),
            Direction::Right => Self::Token("--right"),
        }
    }

    /// Whether the colour is dark in the light theme and light in the dark theme, so that it is visible only as long as
    /// the page has the theme's background.
    pub(crate) fn needs_paper(self) -> bool {
        [Self::INK, Self::FAINT, Self::ACCENT, Self::ALARM].contains(&self)
    }

    /// The name of the custom property.
    pub(crate) fn token(self) -> String {
        match self {
            Self::Token(name) => name.into(),
            Self::Body(colour) => format!("--body-{}", u8::from(colour)),
            Self::Player(colour) => format!("--player-{}", u8::from(colour)),
        }
    }
}

/// An affine map to pixels of the screen, in the order of a canvas's `setTransform`. Each method works in the
/// coordinates that the earlier ones have made.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Transform(pub(crate) [f64; 6]);

impl Transform {
    /// Coordinates whose origin is the whole pixel nearest to a point, and whose unit has this many pixels.
    pub(crate) fn at(x: f64, y: f64, unit: f64) -> Self {
        Self([unit, 0.0, 0.0, unit, x.round(), y.round()])
    }

    /// The number of pixels in a vertical unit.
    pub(crate) fn unit(self) -> f64 {
        let [_, _, c, d, ..] = self.0;
        (c * c + d * d).sqrt()
    }

    pub(crate) fn moved(self, x: f64, y: f64) -> Self {
        let [a, b, c, d, e, f] = self.0;
        Self([a, b, c, d, e + a * x + c * y, f + b * x + d * y])
    }

    pub(crate) fn scaled(self, factor: f64) -> Self {
        self.stretched(factor, factor)
    }

    pub(super) fn stretched(self, x: f64, y: f64) -> Self {
        let [a, b, c, d, e, f] = self.0;
        Self([a * x, b * x, c * y, d * y, e, f])
    }

    /// These coordinates, moved to the whole pixel that is nearest to the origin of `other`.
    pub(super) fn moved_to(self, Self([.., x, y]): Self) -> Self {
        let [a, b, c, d, ..] = self.0;
        Self([a, b, c, d, x.round(), y.round()])
    }

    /// Turns clockwise.
    pub(super) fn turned(self, degrees: f64) -> Self {
        let [a, b, c, d, e, f] = self.0;
        let (sin, cos) = degrees.to_radians().sin_cos();
        Self([a * cos + c * sin, b * cos + d * sin, c * cos - a * sin, d * cos - b * sin, e, f])
    }
}
