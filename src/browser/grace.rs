//! The grace period in which a fault may clear before the page warns about it.

use gloo::timers::callback::Timeout;

/// In milliseconds. A socket on a mobile network opens again within this time.
const GRACE_MS: u32 = 1_000;

/// Calls `on_end` after the grace period, unless the returned timer is dropped first.
pub(crate) fn begin(on_end: impl FnOnce() + 'static) -> Timeout {
    Timeout::new(GRACE_MS, on_end)
}
