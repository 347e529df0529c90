//! Decides whether a page has loaded: whether it has the room's state and the time, as far as anybody can supply them.
//!
//! Every fact here changes only once, so a page that has loaded stays so.

use super::keeping::{Keeping, Store};
use super::value::State;

/// What a page has waited for, besides the responses of its stores.
#[derive(Debug, Default)]
pub(super) struct Loading {
    /// Whether the browser refuses access to its storage, so that waiting for the device is in vain.
    has_device_refused: bool,
    has_time_request_ended: bool,
    /// Whether the page has ever hosted, or has ever had its host's state.
    has_caught_up_with_host: bool,
}

impl Loading {
    pub(super) const fn record_device_refusal(&mut self) {
        self.has_device_refused = true;
    }

    pub(super) const fn record_end_of_time_request(&mut self) {
        self.has_time_request_ended = true;
    }

    pub(super) const fn record_hosts_state(&mut self) {
        self.has_caught_up_with_host = true;
    }

    pub(super) fn has_ended<D: State>(&self, keeping: &Keeping<D>) -> bool {
        let is_device_done = keeping.has_answered(Store::Device) || self.has_device_refused;
        // If the server does not keep the room, the changes of the other members can only come from the host.
        let has_changes_of_others = keeping.has_read(Store::Server)
            || (keeping.has_answered(Store::Server) && self.has_caught_up_with_host);
        is_device_done && has_changes_of_others && self.has_time_request_ended
    }
}
