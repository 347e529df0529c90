//! Delays irreversible controls, such as leaving a match with the browser's Back, until the player confirms them.

use game::Control;
use gloo::events::EventListener;
use yew::Callback;

use crate::browser::{self, back::BackGuard};
use crate::view_model::{GameMode, Shown, is_needed_by_others, must_confirm};

pub(super) struct Confirmation {
    on_back: Callback<()>,
    /// `Some` once the page has shown a game with other people.
    back_guard: Option<BackGuard>,
    /// `Some` during the match of a duel. Unlike an online game, a duel does not survive a reload.
    unload_guard: Option<EventListener>,
    /// A control that the player has used, and has not yet confirmed or cancelled.
    unconfirmed: Option<Control>,
}

impl Confirmation {
    pub(super) fn new(on_back: Callback<()>) -> Self {
        Self { on_back, back_guard: None, unload_guard: None, unconfirmed: None }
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

    /// Intercepts the browser's Back and a duel's reload while leaving would affect other players, and withdraws an
    /// outdated question.
    pub(super) fn before_drawing(&mut self, shown: Option<&Shown>) {
        self.guard_exits(shown);

        let Some(control) = &self.unconfirmed else { return };
        let still_applies = shown.is_some_and(|shown| must_confirm(shown, control));
        if !still_applies {
            // For example, the match has ended while "End the match?" was shown. If the question stayed, a late "yes"
            // would end the next match.
            self.unconfirmed = None;
        }
    }

    fn guard_exits(&mut self, shown: Option<&Shown>) {
        let mode = shown.map(Shown::mode);
        let is_needed = shown.is_some_and(is_needed_by_others);
        if self.back_guard.is_none() && matches!(mode, Some(GameMode::Online | GameMode::Duel)) {
            let on_back = self.on_back.clone();
            self.back_guard = Some(BackGuard::new(move || on_back.emit(())));
        }
        if let Some(back_guard) = &self.back_guard {
            back_guard.set_armed(is_needed);
        }

        if is_needed && mode == Some(GameMode::Duel) {
            self.unload_guard.get_or_insert_with(browser::ask_before_unloading);
        } else {
            self.unload_guard = None;
        }
    }
}
