//! Keeps the screen on for a page that nobody touches.

use yew::prelude::*;

use crate::browser::wake_lock::AlwaysAwake;

/// Holds a wake lock while `is_wanted` is true and the calling component is part of the page.
#[hook]
pub(crate) fn use_wake_lock(is_wanted: bool) {
    use_effect_with(is_wanted, |is_wanted| {
        let lock = if *is_wanted { Some(AlwaysAwake::new()) } else { None };
        || drop(lock)
    });
}
