//! Callbacks whose changes are drawn before the browser's present task ends.
//!
//! After 16 ms of work, Yew leaves the rest and all later updates to a timer. That timer misses the frame on a slow
//! device, and takes a second in a hidden tab.

use core::pin::pin;
use core::task::{Context, Waker};

use yew::{Callback, scheduler};

use crate::browser;

/// Calls `callback`, and then makes Yew finish its work.
pub(super) fn drawn_at_once<T: 'static>(callback: Callback<T>) -> Callback<T> {
    Callback::from(move |value| {
        callback.emit(value);
        browser::spawn(async {
            // The first poll does the work. Two of these futures that were awaited would wake each other without end.
            _ = pin!(scheduler::flush()).poll(&mut Context::from_waker(Waker::noop()));
        });
    })
}
