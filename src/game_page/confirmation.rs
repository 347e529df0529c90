//! Delays irreversible controls, such as leaving a match with the browser's Back, until the player confirms them.

use game::Control;
use yew::Callback;

use crate::browser::back::BackGuard;
use crate::view_model::{Shown, is_needed_by_others, must_confirm};

pub(super) struct Confirmation {
    back_guard: BackGuard,
    /// A control that the player has used, and has not yet confirmed or cancelled.
    unconfirmed: Option<Control>,
}

impl Confirmation {
    pub(super) fn new(on_back: Callback<()>) -> Self {
        let back_guard = BackGuard::new(move || on_back.emit(()));
        Self { back_guard, unconfirmed: None }
    }

    pub(super) const fn unconfirmed(&self) -> Option<&Control> {
        self.unconfirmed.as_ref()
    }

    /// Holds a control back until the player has answered the question about it.
    pub(super) fn ask_about(&mut self, control: Control) {
        self.unconfirmed = Some(control);
    }

    /// Ends the question, and returns the control that it was about.
    pub(super) const fn end_question(&mut self) -> Option<Control> {
        self.unconfirmed.take()
    }

    /// Intercepts the browser's Back while leaving would affect other players, and withdraws an outdated question.
    pub(super) fn before_drawing(&mut self, shown: Option<&Shown>) {
        self.back_guard.set_armed(shown.is_some_and(is_needed_by_others));

        let Some(control) = &self.unconfirmed else { return };
        let still_applies = shown.is_some_and(|shown| must_confirm(shown, control));
        if !still_applies {
            // For example, the match has ended while "End the match?" was shown. If the question stayed, a late "yes"
            // would end the next match.
            self.unconfirmed = None;
        }
    }
}
