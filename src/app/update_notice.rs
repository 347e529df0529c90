//! The notice that a newer version of the app is ready.

use yew::prelude::*;

use crate::browser::address;
use crate::browser::service_worker::UpdateWatch;
use crate::components::use_words;

#[derive(PartialEq, Properties)]
pub(super) struct UpdateNoticeProps {
    /// Nobody is at a display to accept the offer. A display reloads itself if its game runs a newer version.
    pub(super) is_display: bool,
}

/// Installs the service worker, and offers a reload when the worker has a newer version. The style sheet hides the
/// offer during a match.
#[component]
pub(super) fn UpdateNotice(props: &UpdateNoticeProps) -> Html {
    let words = use_words();
    let is_ready = use_state_eq(|| false);
    let setter = is_ready.setter();
    use_effect_with((), move |()| {
        let watch = UpdateWatch::start(move || setter.set(true));
        || drop(watch)
    });
    html! {
        // Always render the live region: a screen reader announces changes only in an element that already existed.
        <div class="renewal" aria-live="polite" aria-atomic="true">
            if *is_ready && !props.is_display {
                <div>
                    <p>{ words.newer_version() }</p>
                    <button class="quiet" onclick={|_| address::reload()}>{ words.reload() }</button>
                </div>
            }
        </div>
    }
}
