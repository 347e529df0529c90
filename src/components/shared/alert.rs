//! A message that a screen reader speaks when it appears.

use yew::prelude::*;

/// An invisible alert, which is recreated when its text changes. Put it beside the elements that appear with it, and
/// not inside them: in Firefox, Orca misses an alert that arrives inside a new parent.
pub(crate) fn alert(text: &str) -> Html {
    html! { <p key={text} class="said" role="alert">{ text }</p> }
}
