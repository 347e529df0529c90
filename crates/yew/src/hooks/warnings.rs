//! The errors of a page that no call could return, on their way to the application.

use core::cell::RefCell;

use seesaw_protocol::kept::Refusal;
use seesaw_room::shared::Error;
use yew::Callback;

use crate::shell::web;

/// A server without a store for rooms is the choice of the site's author, and no visitor can do anything about it.
/// Visitors see that the room is saved on their device.
const NO_STORE: Error = Error::NotKept(Refusal::Off);

pub(super) struct Warnings {
    /// What the next frame reports, in order.
    queued: RefCell<Vec<Notice>>,
    /// The errors that the application may be showing.
    shown: RefCell<Vec<Error>>,
    on_error: Callback<Error>,
    on_recovery: Callback<Error>,
}

enum Notice {
    Error(Error),
    Recovery(Error),
}

impl Warnings {
    pub(super) fn new(on_error: Callback<Error>, on_recovery: Callback<Error>) -> Self {
        Self { queued: RefCell::default(), shown: RefCell::default(), on_error, on_recovery }
    }

    /// Queues an error for the next [`flush`](Self::flush).
    pub(super) fn queue(&self, error: Error) {
        self.queued.borrow_mut().push(Notice::Error(error));
    }

    /// Queues the notice that the cause of an earlier error has gone.
    pub(super) fn queue_recovery(&self, error: Error) {
        self.queued.borrow_mut().push(Notice::Recovery(error));
    }

    /// Passes an error to the application at once, and remembers it so that it can be withdrawn.
    pub(super) fn report(&self, error: Error) {
        if error == NO_STORE {
            web::log(&format!("Room: {error}"));
            return;
        }
        if !self.shown.borrow().contains(&error) {
            self.shown.borrow_mut().push(error);
        }
        self.on_error.emit(error);
    }

    pub(super) fn has_queued(&self) -> bool {
        !self.queued.borrow().is_empty()
    }

    /// Passes all queued errors and recoveries to the application.
    pub(super) fn flush(&self) {
        for notice in self.queued.take() {
            match notice {
                Notice::Error(error) => self.report(error),
                Notice::Recovery(NO_STORE) => {}
                Notice::Recovery(error) => {
                    self.shown.borrow_mut().retain(|shown| *shown != error);
                    self.on_recovery.emit(error);
                }
            }
        }
    }

    /// Reports a recovery from each error that may still be shown. Call this when the page leaves its room.
    pub(super) fn withdraw_all(&self) {
        for error in self.shown.take() {
            self.on_recovery.emit(error);
        }
    }
}
