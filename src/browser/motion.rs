//! The system's setting for reduced motion.

use web_sys::MediaQueryList;

use crate::browser;

thread_local! {
    /// Follows the system's setting.
    static REDUCED: Option<MediaQueryList> =
        browser::window().match_media("(prefers-reduced-motion: reduce)").ok().flatten();
}

/// Whether the person's system asks for reduced motion.
pub(crate) fn is_reduced() -> bool {
    REDUCED.with(|query| query.as_ref().is_some_and(MediaQueryList::matches))
}
