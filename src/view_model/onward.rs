//! Tells the input with which a player leaves a result from the input that runs on after a round.

use game::Direction;

use super::trial::Press;

/// Input has paused if there was none for this many milliseconds. The slowest players press twice a second.
pub(crate) const PAUSE_MS: u32 = 700;

/// Recognises a pause and then both sides without one. Steady presses of any pace are not that.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Onward {
    is_offered: bool,
    /// The time of the last press, or of the page's appearance.
    last_ms: f64,
    /// The side of the first press after a pause.
    first: Option<Direction>,
    /// When Enter or Space was last hit in vain.
    refused_ms: Option<f64>,
}

impl Onward {
    /// Another page is shown, which offers to go on or does not.
    pub(crate) const fn page_appears(&mut self, is_offered: bool, now_ms: f64) {
        (self.is_offered, self.last_ms, self.first) = (is_offered, now_ms, None);
    }

    /// Takes a press. Returns whether the player wants to go on.
    pub(crate) fn press(&mut self, (side, at_ms): Press) -> bool {
        if is_pause(self.last_ms, at_ms) {
            self.first = Some(side);
        }
        self.last_ms = self.last_ms.max(at_ms);
        self.is_offered && self.first.take_if(|first| *first != side).is_some()
    }

    /// Takes Enter or Space, which go on at once unless the player has been hammering on them.
    pub(crate) fn confirm(&mut self, at_ms: f64) -> bool {
        let goes_on = self.is_offered && self.refused_ms.is_none_or(|then| is_pause(then, at_ms));
        self.refused_ms = (!goes_on).then_some(at_ms);
        goes_on
    }
}

fn is_pause(from_ms: f64, to_ms: f64) -> bool {
    to_ms - from_ms >= f64::from(PAUSE_MS)
}

#[cfg(test)]
mod tests {
    use super::*;
    use Direction::{Left, Right};

    fn result() -> Onward {
        let mut onward = Onward::default();
        onward.page_appears(true, 0.0);
        onward
    }

    #[test]
    fn presses_that_run_on_start_nothing_at_any_pace() {
        for gap_ms in [20, 100, 500, 699, 700, 1_500] {
            let (mut onward, sides) = (result(), [Left, Right].into_iter().cycle());
            let mut presses = sides.zip((1..50).map(|nth| f64::from(nth * gap_ms)));
            assert!(!presses.any(|press| onward.press(press)), "every {gap_ms} ms");
        }
    }

    #[test]
    fn both_sides_after_a_pause_go_on_once() {
        let mut onward = result();
        let presses = [(Left, 50.0), (Right, 800.0), (Right, 900.0), (Left, 990.0), (Right, 999.0)];
        assert_eq!(presses.map(|it| onward.press(it)), [false, false, false, true, false]);
    }

    #[test]
    fn enter_goes_on_at_once_unless_it_was_hammered_in_the_round() {
        assert!(result().confirm(1.0));
        let mut onward = Onward::default();
        assert!(!onward.confirm(0.0));
        onward.page_appears(true, 100.0);
        assert_eq!([400.0, 800.0, 1_500.0].map(|at| onward.confirm(at)), [false, false, true]);
    }
}
