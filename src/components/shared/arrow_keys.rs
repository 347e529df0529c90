//! The element for which screen readers pass the arrow keys to the page, instead of reading with them.

use yew::prelude::*;

use crate::components::use_words;

const DESCRIPTION: &str = "heading heading-note";

#[derive(PartialEq, Properties)]
pub(crate) struct ArrowKeysProps {
    /// Whether it has the parts over which a round leads the focus. Only Orca needs them. To any other screen reader
    /// they would be buttons that do nothing.
    #[prop_or_default]
    pub(crate) has_detour: bool,
}

/// An invisible element that takes the focus in place of the page. It is not part of the round's page, so that it can
/// keep the focus while the player's keys run on into the result.
///
/// A screen reader speaks the elements with the ids `heading` and, if the page has one, `heading-note`.
#[component]
pub(crate) fn ArrowKeys(props: &ArrowKeysProps) -> Html {
    let words = use_words();
    // Orca enters an application only if it has no name, and a text inside. That text is short, because a screen
    // reader speaks it before the countdown.
    html! {
        <div id="arrow-keys" class="said" role="application" tabindex="-1" aria-describedby={DESCRIPTION}>
            if props.has_detour {
                { detour(words.title()) }
            } else {
                <p>{ words.title() }</p>
            }
        </div>
    }
}

/// The toolbars and tooltips of `browser::focus::take_arrow_keys`.
///
/// If the last reading key was a letter such as H, Orca keeps browse mode in spite of that function. The player's first
/// arrow then moves Orca's caret into one of the tooltips, and the second one on into a toolbar, which ends browse mode.
fn detour(name: &'static str) -> Html {
    // These are no `button` elements, so that Space and Enter keep their meaning in the game. Orca ignores a tooltip
    // that can't take the focus.
    let part = |role: &'static str, id: Option<&'static str>| {
        html! {
            <div {role} tabindex="-1">
                <span {id} role="button" tabindex="-1" aria-describedby={DESCRIPTION}>{ name }</span>
            </div>
        }
    };
    html! {
        <>
            { part("toolbar", None) }
            { part("tooltip", Some("arrow-keys-detour")) }
            { part("toolbar", Some("arrow-keys-home")) }
            { part("tooltip", None) }
            { part("toolbar", None) }
        </>
    }
}
