//! The errors of a page that no call could return, on their way to the application.

use core::cell::RefCell;

use room::shared::Error;
use yew::Callback;

pub(super) struct Warnings {
    /// What the next frame tells: errors, each with whether it is over.
    waiting: RefCell<Vec<(Error, bool)>>,
    /// The errors that the application may be showing.
    shown: RefCell<Vec<Error>>,
    on_error: Callback<Error>,
    on_recovery: Callback<Error>,
}

impl Warnings {
    pub(super) fn new(on_error: Callback<Error>, on_recovery: Callback<Error>) -> Self {
        Self { waiting: RefCell::default(), shown: RefCell::default(), on_error, on_recovery }
    }

    pub(super) fn queue(&self, errors: impl IntoIterator<Item = Error>) {
        self.waiting.borrow_mut().extend(errors.into_iter().map(|error| (error, false)));
    }

    pub(super) fn queue_recoveries(&self, errors: impl IntoIterator<Item = Error>) {
        self.waiting.borrow_mut().extend(errors.into_iter().map(|error| (error, true)));
    }

    pub(super) fn report(&self, error: Error) {
        if !self.shown.borrow().contains(&error) {
            self.shown.borrow_mut().push(error);
        }
        self.on_error.emit(error);
    }

    pub(super) fn are_waiting(&self) -> bool {
        !self.waiting.borrow().is_empty()
    }

    pub(super) fn flush(&self) {
        for (error, is_over) in self.waiting.take() {
            if is_over {
                self.shown.borrow_mut().retain(|it| *it != error);
                self.on_recovery.emit(error);
            } else {
                self.report(error);
            }
        }
    }

    /// The page has left its room.
    pub(super) fn withdraw_all(&self) {
        self.shown.take().into_iter().for_each(|error| self.on_recovery.emit(error));
    }
}
