//! Tells when input that runs on after a round has stopped.
//!
//! No fixed time can tell that: a small child leaves longer gaps in the middle of a round than a fast player needs to
//! read the result. So the gaps that the player left during the round set the length of the pause.

use super::page::Page;

/// Input has paused once it has been absent for this multiple of the longest gap in the round.
const LONGER: f64 = 1.5;

/// The rhythm of one kind of input, such as the taps of fingers. Times are in milliseconds.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RunOn {
    shortest_pause_ms: f64,
    slowest_gap_ms: f64,
    page: Option<Page>,
    last_ms: Option<f64>,
    longest_gap_ms: f64,
}

impl RunOn {
    /// A pause lasts at least `shortest_pause_ms`. A gap above `slowest_gap_ms` is a break, and no part of the rhythm.
    pub(crate) const fn new(shortest_pause_ms: f64, slowest_gap_ms: f64) -> Self {
        Self { shortest_pause_ms, slowest_gap_ms, page: None, last_ms: None, longest_gap_ms: 0.0 }
    }

    /// This page is shown. Each round has a rhythm of its own.
    pub(crate) fn show(&mut self, page: Page) {
        if self.page.replace(page) != Some(page) && page == Page::Playing {
            self.forget();
        }
    }

    /// Forgets all input so far.
    pub(crate) const fn forget(&mut self) {
        (self.last_ms, self.longest_gap_ms) = (None, 0.0);
    }

    /// Takes an input. Returns whether it has come after a pause.
    pub(crate) fn hit(&mut self, at_ms: f64) -> bool {
        let has_paused = at_ms >= self.pauses_at_ms();
        let last_ms = self.last_ms.unwrap_or(at_ms);
        let is_in_round = matches!(self.page, Some(Page::Playing | Page::Tally));
        if is_in_round && at_ms - last_ms <= self.slowest_gap_ms {
            self.longest_gap_ms = self.longest_gap_ms.max(at_ms - last_ms);
        }
        self.last_ms = Some(last_ms.max(at_ms));
        has_paused
    }

    /// The time from which the input has paused, unless more of it comes.
    pub(crate) fn pauses_at_ms(&self) -> f64 {
        let pause_ms = self.shortest_pause_ms.max(LONGER * self.longest_gap_ms);
        self.last_ms.map_or(f64::NEG_INFINITY, |last_ms| last_ms + pause_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The pause that is needed after these taps in a round.
    fn pause_after(taps_ms: &[f64]) -> f64 {
        let mut taps = RunOn::new(700.0, 2_500.0);
        taps.show(Page::Playing);
        for &at_ms in taps_ms {
            taps.hit(at_ms);
        }
        taps.pauses_at_ms() - taps_ms[taps_ms.len() - 1]
    }

    #[test]
    fn a_slow_tapper_needs_a_longer_pause_and_two_stray_clicks_do_not() {
        assert_eq!(pause_after(&[0.0, 100.0, 200.0]), 700.0);
        assert_eq!(pause_after(&[0.0, 100.0, 900.0, 1_000.0]), 1_200.0);
        assert_eq!(pause_after(&[0.0, 50.0, 8_000.0, 8_050.0]), 700.0);
    }

    #[test]
    fn only_the_gaps_of_the_last_round_count() {
        let mut taps = RunOn::new(700.0, 2_500.0);
        let pages = [Page::Playing, Page::Playing, Page::Result, Page::Countdown, Page::Playing];
        for (page, at_ms) in pages.into_iter().zip([0.0, 2_000.0, 3_000.0, 5_000.0, 7_000.0]) {
            taps.show(page);
            taps.hit(at_ms);
        }
        assert_eq!(taps.pauses_at_ms(), 7_700.0);
    }
}
