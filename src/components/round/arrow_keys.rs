//! The element for which screen readers pass the arrow keys to the page, instead of reading with them.

use yew::prelude::*;

use crate::components::{use_keys, use_words};

/// An invisible element that takes the focus in place of the page. It is not part of the round's page, so that it can
/// keep the focus while the player's keys run on into the result.
#[component]
pub(crate) fn ArrowKeys() -> Html {
    let words = use_words();
    let keys = use_keys();
    // Orca enters an application only if it has a text inside and no name, so the page's heading is its description.
    html! {
        <div id="arrow-keys" class="said" role="application" tabindex="-1" aria-describedby="heading special">
            <p>{ keys.choose(words.tagline()) }</p>
        </div>
    }
}
