//! The time that a fault gets to heal by itself before the page warns of it.

use gloo::timers::callback::Timeout;

/// In milliseconds. A socket on a mobile network opens again within this time.
const GRACE_MS: u32 = 1_000;

/// Calls `on_end` when that time is over, unless the result is dropped before.
pub(crate) fn begin(on_end: impl FnOnce() + 'static) -> Timeout {
    Timeout::new(GRACE_MS, on_end)
}
