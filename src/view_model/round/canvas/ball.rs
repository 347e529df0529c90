//! The picture of the [metronome](crate::view_model::round::metronome): a ball on its way between two landing places.
//! On a phone these are the player's paddles, and elsewhere two drums.

use game::Direction;

use super::scene::{ARROW, Scene};
use super::shape::{Paint, Shape, Transform};
use crate::view_model::round::metronome::Swing;

/// The height of the picture, in the units in which it is drawn. Its origin is the middle of its lower edge.
pub(super) const HEIGHT: f64 = 10.0;

/// Between drums that are further apart, the ball would be too fast to follow.
const MAX_WIDTH: f64 = 26.0;

/// The body of a drum, below the middle of its skin.
const SHELL: &str = "M-2.3 0L-1.9 2.4A1.9 .6 0 0 0 1.9 2.4L2.3 0z";

/// The cord that runs up and down the body of a drum.
const CORD: &str = "M-2.1 .3L-1.3 2.45L-.75 .6L0 2.65L.75 .6L1.3 2.45L2.1 .3L2.05 .85L1.3 2.85\
    L.73 1.15L0 3L-.73 1.15L-1.3 2.85L-2.05 .85z";

/// Half the width of a drum.
const DRUM_RADIUS: f64 = 2.3;

/// The height of the middle of a drum's skin.
const DRUM_HEIGHT: f64 = 3.0;

const BALL_RADIUS: f64 = 1.5;

/// The part of a beat for which the place of the last landing is lit.
const LIT: f64 = 0.3;

/// The number of steps between the dots that mark the ball's way.
const STEPS: u8 = 10;

/// What the ball lands on.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Target {
    Drums,
    /// The paddles, whose upper edges are at the lower edge of the picture.
    Paddles,
}

/// The way of the ball.
#[derive(Clone, Copy)]
pub(super) struct Flight {
    ground: Transform,
    target: Target,
    /// The distance of each landing place from the origin.
    reach: f64,
}

impl Flight {
    /// Between two drums, in a picture of this width.
    pub(super) fn between_drums(ground: Transform, width: f64) -> Self {
        let reach = width.min(MAX_WIDTH) / 2.0 - DRUM_RADIUS - 0.6;
        Self { ground, target: Target::Drums, reach }
    }

    /// Between two paddles, whose middles are this far apart.
    pub(super) fn between_paddles(ground: Transform, distance: f64) -> Self {
        Self { ground, target: Target::Paddles, reach: distance / 2.0 }
    }

    /// Draws the ball, and the drums if there are any. If the picture `is_calm`, the ball steps from side to side.
    pub(super) fn draw(self, scene: &mut Scene, swing: Swing, is_calm: bool) {
        let progress = if is_calm { 0.0 } else { swing.progress };
        let is_lit = progress < LIT;
        if self.target == Target::Drums {
            self.drum(scene, swing.from, is_lit);
            self.drum(scene, swing.from.opposite(), false);
        } else if is_lit {
            scene.bar(self.landing(swing.from), Paint::GOLD, 4.0 * BALL_RADIUS, 0.8);
        }

        let steps = (1..STEPS).map(|step| f64::from(step) / f64::from(STEPS));
        for ahead in steps.filter(|&step| step > progress) {
            scene.add(self.on_way(swing.from, ahead).scaled(0.2), Shape::Disc(Paint::FAINT));
        }

        let ball = self.on_way(swing.from, progress).scaled(BALL_RADIUS);
        scene.add(ball, Shape::Disc(Paint::INK));
        scene.add(ball.scaled(0.86), Shape::Disc(Paint::GOLD));
    }

    /// Writes a few words between the landing places, in this part of their full `size`.
    pub(super) fn write(self, scene: &mut Scene, paint: Paint, words: String, size: f64) {
        let (font, clearance) = match self.target {
            Target::Drums => (1.8, DRUM_RADIUS),
            Target::Paddles => (2.2, BALL_RADIUS),
        };
        let room = 2.0 * (self.reach - clearance - 0.6) / font;
        let at = self.ground.moved(0.0, -1.7).scaled(font * size);
        scene.label_within(at, room, paint, words);
    }

    /// A drum in the colour of its side. Its arrow stands above it, because a coloured shape with an arrow on it would
    /// look like a button.
    fn drum(self, scene: &mut Scene, side: Direction, is_lit: bool) {
        let outline = |paint, path| Shape::Outline { paint, path, level: None };
        let at = self.landing(side);
        scene.add(at, outline(Paint::of_side(side), SHELL));
        scene.add(at, outline(Paint::Token("--on-side"), CORD));

        let skin = if is_lit { Paint::GOLD } else { Paint::Token("--card") };
        scene.add(at.stretched(DRUM_RADIUS + 0.1, 0.8), Shape::Disc(Paint::INK));
        scene.add(at.stretched(DRUM_RADIUS - 0.1, 0.62), Shape::Disc(skin));

        let arrow = at.moved(0.0, -2.0).scaled(2.0).stretched(sign(side), 1.0);
        scene.add(arrow, outline(Paint::FAINT, ARROW));
    }

    /// The point that the ball touches on a side.
    fn landing(self, side: Direction) -> Transform {
        self.ground.moved(sign(side) * self.reach, -self.landing_height())
    }

    const fn landing_height(self) -> f64 {
        match self.target {
            Target::Drums => DRUM_HEIGHT,
            Target::Paddles => 0.0,
        }
    }

    /// The middle of a ball that has done this part of its way from a side. It flies like a thrown ball, so it is
    /// fastest when it lands.
    fn on_way(self, from: Direction, progress: f64) -> Transform {
        let resting = self.landing_height() + BALL_RADIUS;
        let rise = HEIGHT - resting - BALL_RADIUS;
        let x = sign(from) * self.reach * (1.0 - 2.0 * progress);
        self.ground.moved(x, -resting - rise * 4.0 * progress * (1.0 - progress))
    }
}

const fn sign(side: Direction) -> f64 {
    match side {
        Direction::Left => -1.0,
        Direction::Right => 1.0,
    }
}
