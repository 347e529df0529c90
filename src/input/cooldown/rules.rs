//! Decides whether a player wants to leave a result, or is merely still pressing after the end of the round.
//!
//! *Round input* is a key or a tap of a kind that counts as a press in a round. It can leave the page only after a
//! *quiet period*: [`QUIET_PERIOD_MS`] without round input, during which the page says "Rest your hands". Each page
//! needs the quiet period only once. All other input works as soon as the page is [`REACTION_TIME_MS`] old.

mod shields;

use game::Direction;

pub(super) use self::shields::{Shield, Taps};
use crate::view_model::{Page, Press};

/// A new page ignores input for this many milliseconds, which a person needs to notice it.
pub(crate) const REACTION_TIME_MS: u32 = 700;

/// The length of the quiet period in milliseconds. A player may hesitate for a second when the page changes.
const QUIET_PERIOD_MS: f64 = 2_000.0;

/// Decides whether an input continues to the next page. Times are in milliseconds.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Rules {
    /// The page, and when it appeared.
    page: Option<(Page, f64)>,
    /// The time of the last input of a kind that counts in a round.
    last_round_input_ms: Option<f64>,
    /// Whether such an input has come after a quiet period on this page.
    is_quiet_period_over: bool,
    /// The side that was pressed since the quiet period. A press of the other side continues.
    first_side: Option<Direction>,
}

impl Rules {
    /// The page that is shown.
    pub(crate) fn page(&self) -> Option<Page> {
        self.page.map(|(page, _)| page)
    }

    /// Starts over for a new page. The time of the last input stays, because a quiet period can span two pages.
    pub(crate) fn page_appears(&mut self, page: Page, now_ms: f64) {
        *self = Self {
            page: Some((page, now_ms)),
            last_round_input_ms: self.last_round_input_ms,
            ..Self::default()
        };
    }

    /// Whether the page is one of a round, from the countdown to the tally.
    pub(crate) fn is_in_round(&self) -> bool {
        self.page().map(Page::section) == Some(Page::Playing)
    }

    /// Whether the page has a button that keys can press.
    pub(crate) fn has_continue_button(&self) -> bool {
        matches!(self.page(), Some(Page::Result | Page::Podium))
    }

    /// How much of the quiet period has passed, from 0 to 1; `None` if the page waits for no quiet period.
    pub(crate) fn quiet_progress(&self, now_ms: f64) -> Option<f64> {
        if self.is_quiet_period_over || self.is_in_round() {
            return None;
        }
        let idle_ms = (now_ms - self.last_round_input_ms?).max(0.0);
        let progress = idle_ms / QUIET_PERIOD_MS;
        (progress < 1.0).then_some(progress)
    }

    /// The time until the quiet period ends if no further input comes; `None` if the page waits for no quiet period.
    pub(crate) fn quiet_left_ms(&self, now_ms: f64) -> Option<f64> {
        self.quiet_progress(now_ms).map(|progress| (1.0 - progress) * QUIET_PERIOD_MS)
    }

    /// Records an input of a kind that counts in a round, which restarts an unfinished quiet period. Returns whether
    /// the quiet period on this page is over.
    pub(crate) fn record_round_input(&mut self, at_ms: f64) -> bool {
        if self.has_had_time_to_react(at_ms) && self.quiet_progress(at_ms).is_none() {
            self.is_quiet_period_over = true;
        }
        // An event's time stamp may be older than an input that was already recorded, so keep the later time.
        self.last_round_input_ms =
            Some(self.last_round_input_ms.map_or(at_ms, |last_ms| last_ms.max(at_ms)));
        self.is_quiet_period_over
    }

    /// Records a press. Returns whether the player wants to continue, which takes both ← and → after the quiet period.
    pub(crate) fn handle_press(&mut self, (side, at_ms): Press) -> bool {
        let is_quiet_period_over = self.record_round_input(at_ms);
        if !is_quiet_period_over {
            return false;
        }
        let completes_pair = self.first_side.is_some_and(|first| first != side);
        if !completes_pair {
            self.first_side = Some(side);
            return false;
        }
        self.first_side = None;
        self.has_continue_button()
    }

    /// Handles Enter, Space or a gamepad's confirming button. Returns whether the player wants to continue. A key that
    /// `counts_in_round` needs the quiet period, and any other only needs a page that the player has had time to
    /// notice.
    pub(crate) fn handle_confirm(&mut self, at_ms: f64, counts_in_round: bool) -> bool {
        let is_deliberate = if counts_in_round {
            self.record_round_input(at_ms)
        } else {
            self.has_had_time_to_react(at_ms)
        };
        is_deliberate && self.has_continue_button()
    }

    /// Whether the round is over, and the player has had time to see that.
    fn has_had_time_to_react(&self, at_ms: f64) -> bool {
        let is_old = |(_, shown_ms)| at_ms - shown_ms >= f64::from(REACTION_TIME_MS);
        !self.is_in_round() && self.page.is_some_and(is_old)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use game::Direction::{Left, Right};

    const END_MS: f64 = 15_000.0;

    /// Gaps between keys in milliseconds, each list repeated: steady, in pairs, in bursts, and irregular.
    const RHYTHMS: [&[u32]; 6] = [
        &[20],
        &[699],
        &[1_999],
        &[100, 800],
        &[80, 80, 80, 80, 80, 80, 80, 80, 80, 80, 80, 1_900],
        &[200, 1_100, 90, 1_400, 400, 700, 60, 1_800],
    ];

    /// Plays a round and half a minute more in a rhythm. Returns whether `key` ever says that the player goes on.
    fn goes_on(gaps_ms: &[u32], mut key: impl FnMut(&mut Rules, Press) -> bool) -> bool {
        let mut rules = Rules::default();
        let mut at_ms = 0.0;
        rules.page_appears(Page::Playing, 0.0);
        for (&gap_ms, side) in gaps_ms.iter().cycle().zip([Left, Right].into_iter().cycle()) {
            if key(&mut rules, (side, at_ms)) {
                return true;
            }
            if at_ms > 3.0 * END_MS {
                break;
            }
            for (page, from_ms) in [(Page::Result, END_MS), (Page::Podium, 2.0 * END_MS)] {
                if (at_ms..at_ms + f64::from(gap_ms)).contains(&from_ms) {
                    rules.page_appears(page, from_ms);
                }
            }
            at_ms += f64::from(gap_ms);
        }
        false
    }

    /// A result that appears right after the last press of a player who has once stopped for a long time.
    fn result() -> Rules {
        let mut rules = Rules::default();
        rules.page_appears(Page::Playing, -9_000.0);
        rules.handle_press((Left, -8_000.0));
        rules.handle_press((Right, 0.0));
        rules.page_appears(Page::Result, 0.0);
        rules
    }

    #[test]
    fn keys_that_run_on_start_nothing_in_any_rhythm_without_a_quiet_period() {
        for gaps_ms in RHYTHMS {
            assert!(!goes_on(gaps_ms, Rules::handle_press), "the sides with gaps of {gaps_ms:?}");
            let handle_confirm = |rules: &mut Rules, (_, at_ms)| rules.handle_confirm(at_ms, true);
            assert!(!goes_on(gaps_ms, handle_confirm), "the one key with gaps of {gaps_ms:?}");
        }
    }

    #[test]
    fn the_quiet_period_takes_two_seconds_after_any_round_and_a_press_restarts_it() {
        let mut rules = result();
        let quiet_progress =
            |rules: &Rules| [1_000.0, 2_000.0, 3_500.0].map(|at| rules.quiet_progress(at));
        assert_eq!(quiet_progress(&rules), [Some(0.5), None, None]);
        assert!(!rules.handle_press((Left, 1_400.0)));
        assert!(!rules.handle_press((Right, 1_500.0)));
        assert_eq!(quiet_progress(&rules), [Some(0.0), Some(0.25), None]);
        assert_eq!(rules.quiet_left_ms(2_000.0), Some(1_500.0));
    }

    #[test]
    fn after_the_quiet_period_both_sides_go_on_once_at_any_pace() {
        for gap_ms in [50.0, 1_500.0, 5_000.0] {
            let mut rules = result();
            let presses = [(Right, 0.0), (Right, 1.0), (Left, 2.0), (Right, 3.0)];
            let answers =
                presses.map(|(side, gaps)| rules.handle_press((side, 2_000.0 + gaps * gap_ms)));
            assert_eq!(answers, [false, false, true, false], "gaps of {gap_ms} ms");
            assert_eq!(rules.quiet_progress(2_000.0 + 3.0 * gap_ms), None);
        }
    }

    #[test]
    fn enter_works_once_the_page_is_noticed_however_often_it_or_a_side_was_hit() {
        let mut rules = result();
        let answers = [300.0, 699.0, 700.0].map(|at_ms| {
            rules.handle_press((Left, at_ms));
            rules.handle_confirm(at_ms, false)
        });
        assert_eq!(answers, [false, false, true]);
    }

    #[test]
    fn the_one_key_needs_the_quiet_period() {
        let mut rules = result();
        let answers = [800.0, 2_300.0, 4_300.0].map(|at_ms| rules.handle_confirm(at_ms, true));
        assert_eq!(answers, [false, false, true]);
    }

    #[test]
    fn a_player_who_starts_pressing_as_the_round_ends_skips_nothing() {
        let mut rules = result();
        rules.page_appears(Page::Podium, 9_000.0);
        let presses = [(Left, 9_500.0), (Right, 9_800.0), (Left, 10_100.0)];
        assert_eq!(presses.map(|it| rules.handle_press(it)), [false; 3]);
    }
}
