//! Texts that appear and are read out at once by a screen reader.

use yew::prelude::*;

use super::lasting::Lasting;
use crate::text::words;

/// The turns of the game, for screen readers alone. They interrupt other speech, since they are
/// about the time. The element is always there: a screen reader reads out changes of an element
/// that it knows.
pub(crate) fn live_region(text: &AttrValue) -> Html {
    html! { <p class="said" aria-live="assertive">{ text }</p> }
}

/// A warning that key presses go to another window, if they do. Clicks pass through it.
pub(crate) fn focus_warning(shown: bool) -> Html {
    let warning = shown.then(|| words().keys_go_elsewhere());
    html! { <p class="elsewhere" role="alert"><Lasting {warning} /></p> }
}

/// A notice that this device has no network, if it has none. The style sheet then hides what a page says
/// about the host, which it can't know.
pub(crate) fn offline_notice(shown: bool) -> Html {
    let warning = shown.then(|| words().no_network());
    html! { <p class="offline" role="status"><Lasting {warning} /></p> }
}
