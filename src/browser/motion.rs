//! The calm version of a game, which has no animations. It is on if the system asks for reduced motion, or if the
//! device is too slow.

use web_sys::MediaQueryList;

use crate::browser;

/// The attribute of the root element that the style sheet obeys.
const STILL: &str = "data-still";

thread_local! {
    /// Follows the system's setting.
    static REDUCED: Option<MediaQueryList> =
        browser::window().match_media("(prefers-reduced-motion: reduce)").ok().flatten();
}

/// A guard that turns the page's animations off until it is dropped.
pub(crate) struct Still(());

impl Still {
    /// Stops the animations.
    pub(crate) fn new() -> Self {
        browser::mark_root(STILL, true);
        Self(())
    }
}

impl Drop for Still {
    fn drop(&mut self) {
        browser::mark_root(STILL, false);
    }
}

/// Whether the page has no animations.
pub(crate) fn is_still() -> bool {
    browser::root().has_attribute(STILL)
}

/// Whether the person's system asks for reduced motion.
pub(crate) fn is_reduced() -> bool {
    REDUCED.with(|query| query.as_ref().is_some_and(MediaQueryList::matches))
}

/// Whether the device is too slow for motion. If so, a key handler must not request a frame: see [`browser::soon`].
pub(crate) fn is_too_slow() -> bool {
    is_still() && !is_reduced()
}
