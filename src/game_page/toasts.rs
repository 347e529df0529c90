//! The toasts of a game page, each of which is shown for some seconds.

use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::components::{self, Toast};

/// How long a toast is shown: time to look up and read a few words.
const SHOWN_MS: u32 = 4_000;

/// The greatest number of toasts at once. Only the newest is seen, but a screen reader reads all. A
/// further one replaces the oldest.
const MAX_TOASTS: usize = 4;

/// The toasts that are shown, the oldest first.
#[derive(Default)]
pub(super) struct Toasts {
    shown: Vec<(Toast, Timeout)>,
    last_id: u32,
}

impl Toasts {
    /// Shows a toast. `on_expired` takes its id when its time is over; then it is to be
    /// [removed](Self::remove).
    pub(super) fn add(&mut self, text: AttrValue, on_expired: Callback<u32>) {
        self.last_id += 1;
        let id = self.last_id;
        if self.shown.len() == MAX_TOASTS {
            drop(self.shown.remove(0));
        }
        let timeout = Timeout::new(SHOWN_MS, move || on_expired.emit(id));
        self.shown.push((Toast { id, text }, timeout));
    }

    pub(super) fn remove(&mut self, id: u32) {
        self.shown.retain(|(toast, _)| toast.id != id);
    }

    /// The text of the newest toast; empty if there is none.
    pub(super) fn latest(&self) -> AttrValue {
        self.shown.last().map(|(toast, _)| toast.text.clone()).unwrap_or_default()
    }

    pub(super) fn draw(&self) -> Html {
        components::toasts(self.shown.iter().map(|(toast, _)| toast))
    }
}
