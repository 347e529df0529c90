//! Stops all that moves by itself, as the system's setting for reduced motion does.

use crate::browser;

/// The attribute of the root element that the style sheet obeys.
const STILL: &str = "data-still";

/// A page without animations. It has them again when this is dropped.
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
pub(super) fn is_still() -> bool {
    browser::root().has_attribute(STILL)
}
