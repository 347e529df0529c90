//! The movements on the canvas, as functions of time. Times are in milliseconds.

use std::collections::BTreeMap;

use super::slot::Drawable;

/// The duration of a frame at 60 Hz. A movement is backdated by this much, so that its first frame shows motion.
const FRAME_MS: f64 = 16.0;

/// The kinds of movement. The first three lead to their target. The others fall from 1 to 0 whenever it changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Motion {
    /// A racer advances, or a glow grows.
    Glide,
    /// The bar of the time shrinks for a whole second.
    Drain,
    /// A plank tilts, and overshoots a little.
    Swing,
    /// A character comes down from a hop.
    Hop,
    /// A call-out appears.
    Pop,
}

impl Motion {
    const fn duration_ms(self) -> f64 {
        match self {
            Self::Glide | Self::Pop => 300.0,
            Self::Drain => 1_000.0,
            Self::Swing => 260.0,
            Self::Hop => 150.0,
        }
    }

    /// The easing function: maps the elapsed fraction of the time to the fraction of the distance.
    fn ease(self, time: f64) -> f64 {
        let left = 1.0 - time;
        match self {
            Self::Glide | Self::Drain => time,
            // It overshoots by 8 %.
            Self::Swing | Self::Pop => 1.0 + left * left * (1.5 - 2.5 * left),
            Self::Hop => 1.0 - left * left,
        }
    }
}

#[derive(Clone, Copy, Debug)]
struct Movement {
    from: f64,
    target: f64,
    ends_ms: f64,
}

impl Movement {
    fn value(self, motion: Motion, now_ms: f64) -> f64 {
        let left = ((self.ends_ms - now_ms) / motion.duration_ms()).clamp(0.0, 1.0);
        let ahead = 1.0 - motion.ease(1.0 - left);
        match motion {
            Motion::Hop | Motion::Pop => ahead,
            _ => self.target + (self.from - self.target) * ahead,
        }
    }
}

/// The movements of all parts. Each frame names its targets again, and a part that it omits is forgotten.
#[derive(Debug, Default)]
pub(super) struct Movements {
    now_ms: f64,
    before: BTreeMap<(Drawable, Motion), Movement>,
    present: BTreeMap<(Drawable, Motion), Movement>,
}

impl Movements {
    pub(super) fn begin_frame(&mut self, now_ms: f64) {
        self.now_ms = now_ms;
        self.before = core::mem::take(&mut self.present);
    }

    /// The value that a part has in this frame on its way to `target`. A new part is at rest.
    pub(super) fn follow(&mut self, part: Drawable, motion: Motion, target: f64) -> f64 {
        let began_ms = self.now_ms - FRAME_MS;
        let movement = match self.before.get(&(part, motion)) {
            None => Movement { from: target, target, ends_ms: began_ms },
            Some(&old) if old.target == target => old,
            Some(old) => {
                let from = old.value(motion, began_ms);
                Movement { from, target, ends_ms: began_ms + motion.duration_ms() }
            }
        };
        self.present.insert((part, motion), movement);
        movement.value(motion, self.now_ms)
    }

    /// Whether a later frame would differ from this one.
    pub(super) fn go_on(&self) -> bool {
        self.present.values().any(|movement| movement.ends_ms > self.now_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The value in each frame, which is a time and a target, and whether the movement goes on after the last.
    fn values<const N: usize>(motion: Motion, frames: [(u16, i16); N]) -> ([f64; N], bool) {
        let mut movements = Movements::default();
        let values = frames.map(|(at, target)| {
            movements.begin_frame(at.into());
            (movements.follow(Drawable::Seesaw, motion, target.into()) * 10.0).round() / 10.0
        });
        (values, movements.go_on())
    }

    #[test]
    fn a_racer_that_gets_a_new_target_goes_on_from_where_it_is() {
        let frames = [(0, 0), (16, 300), (150, 300), (166, 750), (450, 750)];
        let (positions, goes_on) = values(Motion::Glide, frames);
        assert_eq!(positions, [0.0, 16.0, 150.0, 182.0, 750.0]);
        assert!(!goes_on);
    }

    #[test]
    fn a_plank_overshoots_and_comes_to_rest() {
        let ([.., farthest, last], _) =
            values(Motion::Swing, [(0, 0), (16, -400), (156, -400), (260, -400)]);
        assert_eq!(farthest, -432.0);
        assert_eq!(last, -400.0);
    }

    #[test]
    fn each_hop_starts_at_the_top_and_ends_on_the_plank() {
        let frames = [(0, 7), (16, 8), (150, 8), (200, 9)];
        let (heights, goes_on) = values(Motion::Hop, frames);
        assert_eq!(heights, [0.0, 0.8, 0.0, 0.8]);
        assert!(goes_on);
    }
}
