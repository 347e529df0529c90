//! A text field that friends see as it is typed.

use seesaw_yew::use_room;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::Shopping;

/// The state and the listeners of a field.
pub(crate) struct Typing {
    /// What the user has typed since the field got the focus. The field shows this instead of the
    /// shared text, because the letters of two people who type at once would otherwise be mixed.
    pub(crate) draft: Option<String>,
    pub(crate) onfocus: Callback<FocusEvent>,
    pub(crate) oninput: Callback<InputEvent>,
    pub(crate) onblur: Callback<FocusEvent>,
}

/// A field whose text `write` puts into the list. One undo takes back all that was typed since the
/// field got the focus.
#[hook]
pub(crate) fn use_typing<F>(write: F) -> Typing
where
    F: Fn(&mut Shopping, String) + 'static,
{
    let room = use_room::<Shopping>();
    let draft = use_state_eq(|| None);
    // An edit begins a step even if it changes nothing, and each amendment joins that step.
    let onfocus = room.edit_callback(|_, _| ());
    let set_draft = draft.setter();
    let oninput = Callback::from(move |event: InputEvent| {
        let text = event.target_unchecked_into::<HtmlInputElement>().value();
        set_draft.set(Some(text.clone()));
        if let Err(error) = room.amend(|list| write(list, text)) {
            room.report(error);
        }
    });
    let set_draft = draft.setter();
    let onblur = Callback::from(move |_| set_draft.set(None));
    Typing { draft: (*draft).clone(), onfocus, oninput, onblur }
}
