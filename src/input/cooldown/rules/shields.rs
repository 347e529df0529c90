//! *Shields* cover the parts of the window where the player was tapping during a round. They swallow taps until the
//! [quiet period](super) is over.

use std::collections::VecDeque;

use super::QUIET_PERIOD_MS;

/// How far a shield reaches beyond its paddle, in pixels. That closes the gap between the two paddles.
const PADDLE_MARGIN: f64 = 8.0;

/// How far a shield reaches from a tap outside the paddles, in pixels. A thumb that taps blindly wanders that far.
const TAP_MARGIN: f64 = 60.0;

/// The maximum number of taps outside the paddles that are kept: a few for each thumb.
const MAX_TAPS: usize = 8;

/// A rectangle in the window, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Shield {
    pub(crate) left: f64,
    pub(crate) top: f64,
    pub(crate) width: f64,
    pub(crate) height: f64,
}

impl Shield {
    /// The rectangle, extended by this many pixels on each side.
    fn grown(self, margin: f64) -> Self {
        let width = self.width + 2.0 * margin;
        let height = self.height + 2.0 * margin;
        Self { left: self.left - margin, top: self.top - margin, width, height }
    }
}

/// The last taps that have counted in a round. Times are in milliseconds.
#[derive(Clone, Debug, Default)]
pub(crate) struct Taps {
    last_tap_ms: Option<f64>,
    /// The place and the time of taps outside the paddles, which count in a round against bots.
    outside_paddles: VecDeque<([f64; 2], f64)>,
}

impl Taps {
    /// Records a tap that counted as a press. `position_outside_paddles` is `None` for a tap on a paddle.
    pub(crate) fn record(&mut self, at_ms: f64, position_outside_paddles: Option<[f64; 2]>) {
        self.last_tap_ms = Some(at_ms);
        if let Some(place) = position_outside_paddles {
            self.outside_paddles.push_back((place, at_ms));
        }
        if self.outside_paddles.len() > MAX_TAPS {
            self.outside_paddles.pop_front();
        }
    }

    /// The areas to cover when a round ends: the paddles, and a square around each recent tap outside them. Empty if
    /// the player has not tapped for [`QUIET_PERIOD_MS`].
    pub(crate) fn shields(&self, paddles: Vec<Shield>, now_ms: f64) -> Vec<Shield> {
        let is_recent = |at_ms: f64| now_ms - at_ms < QUIET_PERIOD_MS;
        if !self.last_tap_ms.is_some_and(is_recent) {
            return Vec::new();
        }

        let recent_taps = self.outside_paddles.iter().filter(|&&(_, at_ms)| is_recent(at_ms));
        let around_taps = recent_taps.map(|&([left, top], _)| {
            Shield { left, top, width: 0.0, height: 0.0 }.grown(TAP_MARGIN)
        });
        let around_paddles = paddles.into_iter().map(|paddle| paddle.grown(PADDLE_MARGIN));
        around_paddles.chain(around_taps).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PADDLE: Shield = Shield { left: 10.0, top: 450.0, width: 160.0, height: 170.0 };

    fn tops(taps: &Taps, now_ms: f64) -> Vec<f64> {
        taps.shields(vec![PADDLE], now_ms).iter().map(|shield| shield.top).collect()
    }

    #[test]
    fn only_the_places_of_recent_taps_are_shielded() {
        let mut taps = Taps::default();
        assert_eq!(tops(&taps, 0.0), [0.0; 0], "a player who used keys can click anywhere");
        taps.record(0.0, Some([100.0, 300.0]));
        taps.record(1_000.0, None);
        assert_eq!(tops(&taps, 1_500.0), [442.0, 240.0]);
        assert_eq!(tops(&taps, 2_500.0), [442.0]);
        assert_eq!(tops(&taps, 3_000.0), [0.0; 0]);
    }
}
