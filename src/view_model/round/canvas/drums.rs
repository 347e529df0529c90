//! The picture of the [metronome](crate::view_model::round::metronome): two drums, and a ball on its way between them.

use game::Direction;

use super::scene::{ARROW, Scene};
use super::shape::{Paint, Shape, Transform};
use crate::view_model::round::metronome::Swing;

/// The height of the picture, in the units in which it is drawn. Its origin is the middle of its lower edge.
pub(super) const HEIGHT: f64 = 10.0;

/// In a wider picture the ball would be too fast to follow.
const MAX_WIDTH: f64 = 30.0;

const DRUM_HEIGHT: f64 = 2.6;
const BALL_RADIUS: f64 = 1.7;

/// The part of a beat for which a drum that was struck is lit.
const LIT: f64 = 0.3;

/// The number of steps between the dots that mark the ball's way.
const STEPS: u8 = 10;

/// The measures that follow from the width of the picture.
#[derive(Clone, Copy)]
pub(super) struct Drums {
    ground: Transform,
    drum_width: f64,
    /// The distance of a drum's middle from the origin.
    reach: f64,
}

impl Drums {
    pub(super) fn new(ground: Transform, width: f64) -> Self {
        let width = width.min(MAX_WIDTH);
        let drum_width = width * 0.27;
        Self { ground, drum_width, reach: (width - drum_width) / 2.0 - 0.4 }
    }

    /// Draws the drums and the ball. If the picture `is_calm`, the ball steps from one drum to the other.
    pub(super) fn draw(self, scene: &mut Scene, swing: Swing, is_calm: bool) {
        let progress = if is_calm { 0.0 } else { swing.progress };
        self.drum(scene, swing.from, progress < LIT);
        self.drum(scene, swing.from.opposite(), false);

        let steps = (1..=STEPS).map(|step| f64::from(step) / f64::from(STEPS));
        for ahead in steps.filter(|&step| step > progress) {
            scene.add(self.on_way(swing.from, ahead).scaled(0.2), Shape::Disc(Paint::FAINT));
        }

        let ball = self.on_way(swing.from, progress).scaled(BALL_RADIUS);
        scene.add(ball, Shape::Disc(Paint::INK));
        scene.add(ball.scaled(0.86), Shape::Disc(Paint::GOLD));
    }

    /// Writes a few words between the drums, in this part of their full `size`.
    pub(super) fn write(self, scene: &mut Scene, paint: Paint, words: String, size: f64) {
        const FONT: f64 = 1.8;
        let room = (2.0 * self.reach - self.drum_width - 1.2) / FONT;
        let at = self.ground.moved(0.0, -DRUM_HEIGHT / 2.0 - 0.4).scaled(FONT * size);
        scene.label_within(at, room, paint, words);
    }

    /// A drum in the colour of its paddle, and with its arrow.
    fn drum(self, scene: &mut Scene, side: Direction, is_lit: bool) {
        let token = if side == Direction::Left { "--left" } else { "--right" };
        let at = self.ground.moved(sign(side) * self.reach, -DRUM_HEIGHT / 2.0 - 0.4);
        let bar = |paint, rim: f64| Shape::Bar {
            paint,
            width: self.drum_width + 2.0 * rim,
            height: DRUM_HEIGHT + 2.0 * rim,
            radius: 0.7 + rim,
        };
        if is_lit {
            scene.add(at, bar(Paint::GOLD, 0.4));
        }
        scene.add(at, bar(Paint::Token(token), 0.0));
        let arrow = Shape::Outline { paint: Paint::Token("--on-side"), path: ARROW, level: None };
        scene.add(at.scaled(2.8).stretched(sign(side), 1.0), arrow);
    }

    /// The middle of a ball that has done this part of its way from a drum. It flies like a thrown ball, so it is
    /// fastest when it lands.
    fn on_way(self, from: Direction, progress: f64) -> Transform {
        let resting = DRUM_HEIGHT + 0.4 + BALL_RADIUS;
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
