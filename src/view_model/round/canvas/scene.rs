//! One picture of the canvas, and the toys that it is made of. The seesaw and the pot have the measures of those that
//! the style sheet draws outside of a round.

use seesaw_protocol::id::PlayerId;

use super::shape::{Figure, Paint, Shape, Transform};
use crate::view_model::round::numbers::Balance;
use crate::view_model::shared::character::Character;
use crate::view_model::shared::text_width::text_width;

const FULCRUM: &str = "M-1 0H1L0-1.65z";
const JAR: &str = "M-.52-.96H.52A.93 1.24 0 0 1 1.45 .28A1.22 1.02 0 0 1 .23 1.3\
    H-.23A1.22 1.02 0 0 1-1.45 .28A.93 1.24 0 0 1-.52-.96z";

/// An arrow to the right. Our typeface has none.
pub(super) const ARROW: &str = "M-.38-.09H0V-.32L.4 0L0 .32V.09H-.38z";

/// The letters in a line of a call-out.
const CALL_LETTERS: usize = 11;

/// One picture of the canvas.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Scene {
    /// From the back to the front.
    pub(crate) figures: Vec<Figure>,
    /// The players whose counts it shows.
    pub(crate) counted: Vec<PlayerId>,
}

/// The state of a seesaw in one frame.
#[derive(Clone, Copy)]
pub(super) struct Pose {
    /// Clockwise, in degrees.
    pub(super) tilt: f64,
    /// The height of the rider's hop, from 0 to 1.
    pub(super) hop: f64,
    pub(super) rider: Option<Character>,
}

impl Scene {
    pub(super) fn add(&mut self, at: Transform, shape: Shape) {
        self.figures.push(Figure { at, shape });
    }

    /// A bar with round ends.
    pub(super) fn bar(&mut self, at: Transform, paint: Paint, width: f64, height: f64) {
        self.add(at, Shape::Bar { paint, width, height, radius: width.min(height) / 2.0 });
    }

    pub(super) fn label(&mut self, at: Transform, paint: Paint, text: String) {
        self.add(at, Shape::Text { paint, text });
    }

    /// A label that shrinks if it would be wider than `width`.
    pub(super) fn label_within(&mut self, at: Transform, width: f64, paint: Paint, text: String) {
        self.label(at.scaled((width / text_width(&text)).min(1.0)), paint, text);
    }

    /// A sentence in one line. If it is wider than `width`, its part in brackets or after a dot gets a second line.
    pub(super) fn sentence(&mut self, at: Transform, width: f64, text: &str) {
        let parts = match text.strip_suffix(')') {
            Some(unclosed) => unclosed.split_once(" ("),
            None => text.split_once(" · "),
        };
        let lines: &[_] = match parts {
            Some((first, second)) if text_width(text) > width => &[(-0.57, first), (0.53, second)],
            _ => &[(0.0, text)],
        };
        for &(y, line) in lines {
            self.label_within(at.moved(0.0, y), width, Paint::INK, line.into());
        }
    }

    /// A seesaw that is 10 wide and stands on the origin. The weight on the side to press next has a ring.
    pub(super) fn seesaw(&mut self, ground: Transform, pose: Pose, balance: Balance) {
        let paint = Paint::Token("--border");
        self.add(ground, Shape::Outline { paint, path: FULCRUM, level: None });
        let pivot = ground.moved(0.0, -1.81);
        let plank = pivot.turned(pose.tilt);
        self.add(plank, Shape::Line { paint: Paint::INK, length: 10.0, thickness: 0.42 });
        for (at, x, side, token) in [(0, -3.75, "left", "--left"), (1, 3.75, "right", "--right")] {
            let weight = plank.moved(x, -1.31);
            if balance.press == Some(side) {
                self.add(weight.scaled(1.24), Shape::Disc(Paint::INK));
            }
            self.add(weight.scaled(1.1), Shape::Disc(Paint::Token(token)));
            if let Some(counts) = balance.counts {
                // The digits stay upright, because a browser rasterises them again for each angle.
                self.label(
                    ground.moved_to(weight),
                    Paint::Token("--on-side"),
                    counts[at].to_string(),
                );
            }
        }
        self.rider(pivot, pose);
    }

    /// The character on a plank that turns around the origin.
    pub(super) fn rider(&mut self, pivot: Transform, Pose { tilt, hop, rider }: Pose) {
        let Some(character) = rider else { return };
        let at = pivot.turned(tilt).moved(0.0, -2.05 - 0.44 * hop).scaled(4.4);
        self.add(at.stretched(1.0 - 0.04 * hop, 1.0 + 0.05 * hop), Shape::Character(character));
    }

    /// A pot that is 2.6 high, and `filled` from 0 to 1.
    pub(super) fn pot(&mut self, at: Transform, count: u64, filled: f64) {
        self.bar(at.moved(0.0, -1.14), Paint::ACCENT, 2.2, 0.32);
        self.add(at, Shape::Outline { paint: Paint::Token("--glass"), path: JAR, level: None });
        let level = Some(1.03 - 1.99 * filled);
        self.add(at, Shape::Outline { paint: Paint::GOLD, path: JAR, level });
        self.label(at.moved(0.0, 0.225), Paint::FACE, count.to_string());
    }

    /// The sum of ← above the sum of →, each in the colour of its side. Together they are 2.9 high.
    pub(super) fn sums(&mut self, at: Transform, width: f64, [left, right]: [u64; 2]) {
        let paint = Paint::Token("--on-side");
        for (sum, sign, token) in [(left, -1.0, "--left"), (right, 1.0, "--right")] {
            let row = at.moved(0.0, 0.78 * sign);
            self.bar(row, Paint::Token(token), width, 1.32);
            let arrow = row.moved(0.7 - width / 2.0, 0.0).stretched(sign, 1.0);
            self.add(arrow, Shape::Outline { paint, path: ARROW, level: None });
            self.label_within(row.moved(0.45, 0.0), width - 1.4, paint, sum.to_string());
        }
    }

    /// A sign with a few words, which stands on the origin and has grown to this part of its `size`.
    pub(super) fn call(&mut self, foot: Transform, words: &str, size: f64) {
        let mut lines: Vec<String> = Vec::new();
        for word in words.split(' ') {
            match lines.last_mut() {
                Some(line) if line.chars().count() + word.chars().count() < CALL_LETTERS => {
                    line.extend([" ", word]);
                }
                _ => lines.push(word.into()),
            }
        }
        let height = lines.len() as f64 + 0.4;
        let sign = foot.moved(0.0, -height / 2.0).turned(-5.0).scaled(size);
        self.add(sign, Shape::Bar { paint: Paint::GOLD, width: 6.4, height, radius: 0.5 });
        for (row, line) in lines.into_iter().enumerate() {
            self.label(sign.moved(0.0, 0.7 + row as f64 - height / 2.0), Paint::FACE, line);
        }
    }
}
