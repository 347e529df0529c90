//! The warning over the paddles while another window has the keyboard. A page without paddles omits it.

use yew::prelude::*;

use crate::browser::grace;
use crate::components::{use_room, use_words};
use crate::input::focus_warning;

/// Appears when the focus has been lost for a second. Any click, tap or key removes the warning, so it can't keep a
/// player from the paddles in a browser that never reports the focus.
#[component]
pub(crate) fn LostFocus() -> Html {
    let words = use_words();
    let room = use_room();
    let warning = use_node_ref();
    let is_shown = use_state_eq(|| false);
    let setter = is_shown.setter();
    use_effect_with(room.presses_are_lost, move |&are_lost| {
        let follow = move || setter.set(are_lost);
        let timeout = if are_lost { grace::begin(follow) } else { focus_warning::linger(follow) };
        || drop(timeout)
    });
    let setter = is_shown.setter();
    use_effect_with(warning.clone(), move |warning| {
        let listeners =
            warning.cast().map(|it| focus_warning::listen(it, move || setter.set(false)));
        || drop(listeners)
    });
    html! { <p ref={warning} class="elsewhere" role="alert">{ is_shown.then(|| words.keys_go_elsewhere()) }</p> }
}
