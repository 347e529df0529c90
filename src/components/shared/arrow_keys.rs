//! The element for which screen readers pass the arrow keys to the page, instead of reading with them.

use yew::prelude::*;

use crate::components::use_words;

/// An invisible element that takes the focus in place of the page. It is not part of the round's page, so that it can
/// keep the focus while the player's keys run on into the result.
///
/// A screen reader speaks the elements with the ids `heading` and, if the page has one, `heading-note`.
#[component]
pub(crate) fn ArrowKeys() -> Html {
    let words = use_words();
    // Orca enters an application only if it has no name, and a text inside. That text is short, because a screen
    // reader speaks it before the countdown. The three parts serve `focus::take_arrow_keys`. Their buttons are no
    // `button` elements, so that Space and Enter keep their meaning in the game.
    html! {
        <div id="arrow-keys" class="said" role="application" tabindex="-1" aria-describedby="heading heading-note">
            <div role="toolbar"><span role="button" tabindex="-1">{ words.title() }</span></div>
            // Orca ignores a tooltip that can't take the focus.
            <div role="tooltip" tabindex="-1">
                <span id="arrow-keys-detour" role="button" tabindex="-1">{ words.title() }</span>
            </div>
            <div role="toolbar">
                <span id="arrow-keys-home" role="button" tabindex="-1" aria-describedby="heading heading-note">
                    { words.title() }
                </span>
            </div>
        </div>
    }
}
