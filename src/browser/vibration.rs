//! Lets a phone vibrate.

use crate::browser::{self, motion};

/// Vibrates for `millis` milliseconds. Nothing happens on a device that can't, and for a person who
/// asked the system for less motion.
pub(crate) fn start(millis: u32) {
    let navigator = browser::window().navigator();
    if browser::has(&navigator, "vibrate") && !motion::is_reduced() {
        let _ = navigator.vibrate_with_duration(millis);
    }
}
