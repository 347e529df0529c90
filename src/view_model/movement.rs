//! The movements on the stage of a round, as functions of time. Each moves one element by its `transform`.

/// The kinds of movement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Motion {
    /// A racer moves to the right. Its target is in thousandths of its own width.
    Glide,
    /// The bar of the time moves in the same way, for a whole second.
    Drain,
    /// A plank turns, and overshoots a little. Its target is in hundredths of a degree.
    Swing,
    /// A character hops whenever its target changes.
    Hop,
}

impl Motion {
    const fn duration_ms(self) -> f64 {
        match self {
            Self::Glide => 300.0,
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
            Self::Swing => 1.0 + left * left * (1.5 - 2.5 * left),
            Self::Hop => 1.0 - left * left,
        }
    }

    /// Whether the transform depends on the element's width.
    pub(crate) const fn is_sideways(self) -> bool {
        matches!(self, Self::Glide | Self::Drain)
    }
}

/// An element on its way to a target. Times are in milliseconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Movement {
    motion: Motion,
    from: f64,
    to: f64,
    began_ms: f64,
}

impl Movement {
    /// An element that rests at its target.
    pub(crate) const fn at_rest(motion: Motion, target: f64) -> Self {
        let to = if matches!(motion, Motion::Hop) { 0.0 } else { target };
        Self { motion, from: to, to, began_ms: f64::NEG_INFINITY }
    }

    /// The movement from the present place to a new target.
    pub(crate) fn towards(self, target: f64, now_ms: f64) -> Self {
        let from = if self.motion == Motion::Hop { 1.0 } else { self.value(now_ms) };
        Self { from, began_ms: now_ms, ..Self::at_rest(self.motion, target) }
    }

    pub(crate) fn is_over(self, now_ms: f64) -> bool {
        now_ms - self.began_ms >= self.motion.duration_ms()
    }

    /// The element's `transform`. It moves sideways by whole pixels of the screen, which keeps its edges sharp and needs
    /// no filtering. `width` is in CSS pixels.
    pub(crate) fn transform(self, now_ms: f64, width: f64, pixel_ratio: f64) -> String {
        let value = self.value(now_ms);
        match self.motion {
            Motion::Glide | Motion::Drain => {
                let pixels = (value / 1_000.0 * width * pixel_ratio).round();
                format!("translateX({}px)", decimal(pixels / pixel_ratio))
            }
            Motion::Swing => format!("rotate({}deg)", decimal(value / 100.0)),
            Motion::Hop => {
                let [up, wide, high] =
                    [-10.0 * value, 1.0 - 0.04 * value, 1.0 + 0.05 * value].map(decimal);
                format!("translateY({up}%) scale({wide},{high})")
            }
        }
    }

    fn value(self, now_ms: f64) -> f64 {
        let time = ((now_ms - self.began_ms) / self.motion.duration_ms()).clamp(0.0, 1.0);
        self.from + (self.to - self.from) * self.motion.ease(time)
    }
}

/// A number for CSS, to a thousandth. The formatting of floats would add 20 kB to the app.
#[expect(clippy::cast_possible_truncation, reason = "it is rounded, and the cast saturates")]
fn decimal(number: f64) -> String {
    format!("{}e-3", (number * 1_000.0).round() as i32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_racer_that_gets_a_new_target_goes_on_from_where_it_is() {
        let first = Movement::at_rest(Motion::Glide, 0.0).towards(100.0, 0.0);
        let second = first.towards(250.0, 150.0);
        assert_eq!(
            [150.0, 300.0, 450.0, 9e9].map(|at| second.value(at)),
            [50.0, 150.0, 250.0, 250.0]
        );
        assert_eq!([449.0, 450.0].map(|at| second.is_over(at)), [false, true]);
    }

    #[test]
    fn a_racer_stands_on_a_whole_pixel_of_the_screen() {
        let racer = Movement::at_rest(Motion::Glide, 333.0);
        assert_eq!(racer.transform(0.0, 100.0, 1.0), "translateX(33000e-3px)");
        assert_eq!(racer.transform(0.0, 100.0, 1.25), "translateX(33600e-3px)");
    }

    #[test]
    fn a_plank_overshoots_and_comes_to_rest() {
        let plank = Movement::at_rest(Motion::Swing, 0.0).towards(-400.0, 0.0);
        assert_eq!(plank.value(0.0), 0.0);
        assert!((-440.0..-420.0).contains(&plank.value(156.0)));
        assert_eq!(plank.transform(260.0, 0.0, 1.0), "rotate(-4000e-3deg)");
    }

    #[test]
    fn each_hop_starts_at_the_top_and_ends_on_the_plank() {
        let rider = Movement::at_rest(Motion::Hop, 7.0);
        assert_eq!(rider.value(0.0), 0.0);
        let again = rider.towards(8.0, 0.0).towards(9.0, 50.0);
        assert_eq!([50.0, 200.0].map(|at| again.value(at)), [1.0, 0.0]);
    }
}
