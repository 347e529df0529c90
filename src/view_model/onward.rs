//! Tells the input with which a player leaves a result from the input that runs on after a round.

use super::page::Page;
use super::run_on::RunOn;
use super::trial::Press;

/// A new page takes no input for this many milliseconds, and two presses that are further apart are no gesture.
pub(crate) const PAUSE_MS: u32 = 700;

/// Keys have paused after this many milliseconds at the least. A player may hesitate for a second when the page changes.
const KEYS_PAUSE_MS: f64 = 2_000.0;

/// Recognises the two ways to go on: both sides in quick succession, and Enter or Space. Keys that the player has used
/// in the round must [pause](RunOn) first.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Onward {
    /// When the page appeared; `None` if it does not offer to go on.
    offered_ms: Option<f64>,
    sides: RunOn,
    confirmations: RunOn,
    /// The last press, if the presses since the pause were all on its side and in quick succession.
    begun: Option<Press>,
}

impl Default for Onward {
    fn default() -> Self {
        let keys = RunOn::new(KEYS_PAUSE_MS, f64::INFINITY);
        Self { offered_ms: None, sides: keys, confirmations: keys, begun: None }
    }
}

impl Onward {
    /// Another page is shown.
    pub(crate) fn page_appears(&mut self, page: Page, now_ms: f64) {
        self.sides.show(page);
        self.confirmations.show(page);
        self.offered_ms = matches!(page, Page::Result | Page::Podium).then_some(now_ms);
        self.begun = None;
    }

    /// The time from which every way to go on works, unless more keys come; `None` if the page offers none.
    pub(crate) fn opens_at_ms(&self) -> Option<f64> {
        let paused_ms = self.sides.pauses_at_ms().max(self.confirmations.pauses_at_ms());
        Some(paused_ms.max(self.offered_ms? + f64::from(PAUSE_MS)))
    }

    /// Takes a press. Returns whether the player wants to go on.
    pub(crate) fn press(&mut self, (side, at_ms): Press) -> bool {
        let is_quick = |since_ms| at_ms - since_ms < f64::from(PAUSE_MS);
        let begins = self.sides.hit(at_ms) && self.offered_ms.is_some_and(|it| !is_quick(it));
        let begun = self.begun.filter(|&(_, then_ms)| is_quick(then_ms));
        let goes_on = begun.is_some_and(|(first, _)| first != side);
        self.begun = (!goes_on && (begins || begun.is_some())).then_some((side, at_ms));
        goes_on
    }

    /// Takes Enter or Space. Returns whether the player wants to go on.
    pub(crate) fn confirm(&mut self, at_ms: f64) -> bool {
        let goes_on = self.confirmations.hit(at_ms) && self.offered_ms.is_some();
        if goes_on {
            self.confirmations.forget();
        }
        goes_on
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use game::Direction::{Left, Right};

    const END_MS: f64 = 15_000.0;

    /// Gaps between keys in milliseconds, each list repeated: steady, in pairs, in bursts, and irregular.
    const RHYTHMS: [&[u32]; 9] = [
        &[20],
        &[699],
        &[1_500],
        &[100, 800],
        &[100, 1_999],
        &[50, 3_000],
        &[300, 6_000],
        &[80, 80, 80, 80, 80, 80, 80, 80, 80, 80, 80, 2_500],
        &[200, 1_100, 90, 2_400, 400, 700, 60, 1_800],
    ];

    /// Plays a round and half a minute more in a rhythm. Returns whether `key` ever says that the player goes on.
    fn goes_on(gaps_ms: &[u32], mut key: impl FnMut(&mut Onward, Press) -> bool) -> bool {
        let (mut onward, mut at_ms) = (Onward::default(), 0.0);
        onward.page_appears(Page::Playing, 0.0);
        for (&gap_ms, side) in gaps_ms.iter().cycle().zip([Left, Right].into_iter().cycle()) {
            if key(&mut onward, (side, at_ms)) {
                return true;
            }
            if at_ms > 3.0 * END_MS {
                break;
            }
            if (at_ms..at_ms + f64::from(gap_ms)).contains(&END_MS) {
                onward.page_appears(Page::Result, END_MS);
            }
            at_ms += f64::from(gap_ms);
        }
        false
    }

    /// A result that appears right after a fast player's last press.
    fn result() -> Onward {
        let mut onward = Onward::default();
        onward.page_appears(Page::Playing, -500.0);
        onward.press((Left, -100.0));
        onward.press((Right, 0.0));
        onward.page_appears(Page::Result, 0.0);
        onward
    }

    #[test]
    fn keys_that_run_on_start_nothing_in_any_rhythm() {
        for gaps_ms in RHYTHMS {
            assert!(!goes_on(gaps_ms, Onward::press), "the sides with gaps of {gaps_ms:?}");
            let confirm = |onward: &mut Onward, (_, at_ms)| onward.confirm(at_ms);
            assert!(!goes_on(gaps_ms, confirm), "Enter with gaps of {gaps_ms:?}");
        }
    }

    #[test]
    fn a_fast_player_who_hesitates_at_the_end_starts_nothing() {
        let mut onward = result();
        assert!(!onward.press((Left, 1_500.0)) && !onward.press((Right, 1_600.0)));
    }

    #[test]
    fn both_sides_go_on_once_from_the_time_that_the_page_announces() {
        let mut onward = result();
        assert_eq!(onward.opens_at_ms(), Some(2_000.0));
        let presses = [(Right, 2_000.0), (Right, 2_100.0), (Left, 2_190.0), (Right, 2_199.0)];
        assert_eq!(presses.map(|it| onward.press(it)), [false, false, true, false]);
    }

    #[test]
    fn enter_goes_on_at_once_unless_it_was_hammered_in_the_round() {
        assert!(result().confirm(1.0));
        let mut onward = Onward::default();
        onward.page_appears(Page::Playing, 0.0);
        assert!(!onward.confirm(0.0));
        onward.page_appears(Page::Result, 100.0);
        assert_eq!([400.0, 1_200.0, 3_200.0].map(|at| onward.confirm(at)), [false, false, true]);
    }
}
