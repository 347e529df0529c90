//! A text field that friends see as it is typed.

use seesaw_yew::use_room;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::Shopping;

/// The `onfocus` and `oninput` of a field whose text `write` puts into the list. One undo takes back
/// all that was typed since the field got the focus.
#[hook]
pub(crate) fn use_typing<F>(write: F) -> (Callback<FocusEvent>, Callback<InputEvent>)
where
    F: Fn(&mut Shopping, String) + 'static,
{
    let room = use_room::<Shopping>();
    // An edit begins a step even if it changes nothing, and each amendment joins that step.
    let begin_step = room.edit_callback(|_, _| ());
    let amend = Callback::from(move |event: InputEvent| {
        let text = event.target_unchecked_into::<HtmlInputElement>().value();
        if let Err(error) = room.amend(|list| write(list, text)) {
            room.report(error);
        }
    });
    (begin_step, amend)
}
