//! Decides when announcements for screen readers must wait, because they would be cut off.

use gloo::timers::callback::Timeout;
use yew::Callback;

use crate::view_model::Page;

/// How long an announcement waits after the focus has moved, in milliseconds. A screen reader discards what it has to
/// say when it learns of the key that has changed the page, and that may be after it has learnt of the new page.
const AFTER_FOCUS_MS: u32 = 300;

/// Lasts while the player's keys run on after a round, and for a moment after the focus has moved to a new page.
pub(super) struct Hush {
    on_timeout: Callback<()>,
    section: Option<Page>,
    is_resting: bool,
    timer: Option<Timeout>,
}

impl Hush {
    /// `on_timeout` must lead to [`Self::handle_timeout`], and then to [`Self::follow`].
    pub(super) const fn new(on_timeout: Callback<()>) -> Self {
        Self { on_timeout, section: None, is_resting: false, timer: None }
    }

    /// Takes the page that is about to be drawn, and the time until the player's hands have rested.
    pub(super) fn follow(&mut self, page: Page, rest_left_ms: Option<u32>) {
        let focus_moves = self.section != Some(page.section()) || self.is_resting;
        self.section = Some(page.section());
        self.is_resting = rest_left_ms.is_some();

        let wait_ms = match rest_left_ms {
            Some(left_ms) => left_ms,
            None if focus_moves => AFTER_FOCUS_MS,
            None => return,
        };
        let on_timeout = self.on_timeout.clone();
        self.timer = Some(Timeout::new(wait_ms, move || on_timeout.emit(())));
    }

    pub(super) fn handle_timeout(&mut self) {
        self.timer = None;
    }

    /// Whether a round is over, and the player's hands have not rested yet.
    pub(super) const fn is_resting(&self) -> bool {
        self.is_resting
    }

    pub(super) const fn is_over(&self) -> bool {
        self.timer.is_none()
    }
}
