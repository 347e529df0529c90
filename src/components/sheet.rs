//! A sheet: what a page has one tap away, in a dialog behind a button. The browser moves the focus into it and back,
//! makes the rest of the page inert, and closes it on Escape. A form with `method="dialog"` closes it too.
//!
//! Yew pairs siblings from the last one on, and `None` is no sibling. A sibling that comes and goes after a sheet must
//! therefore be `Html::default()` while it is away, or the sheet is made anew and closes.

use wasm_bindgen::JsCast;
use web_sys::{HtmlDialogElement, HtmlFormElement};
use yew::html::ChildrenProps;
use yew::prelude::*;

use super::icon::{CLOSE, icon};
use crate::browser::sheets::{self, open_sheet};
use crate::text::words;

/// The button of a sheet.
#[derive(Clone, Copy)]
pub(crate) enum Opener {
    /// The sheet's name, as a button with this class.
    Text(&'static str),
    /// An icon of these strokes.
    Icon(&'static str),
}

/// A button with a name, and the sheet of that name. A sheet of the class `unfolds` is a part of a wide page.
pub(crate) fn sheet(
    class: &'static str,
    opener: Opener,
    name: impl Into<AttrValue>,
    body: Html,
) -> Html {
    let (name, dialog) = (name.into(), NodeRef::default());
    let onclick = {
        let dialog = dialog.clone();
        move |_| open(&dialog)
    };
    let (look, label, face) = match opener {
        Opener::Text(look) => (look, None, name.clone().into()),
        Opener::Icon(strokes) => ("icon", Some(name.clone()), icon(strokes)),
    };
    html! {
        <div ~className={format!("sheet {class}")}>
            <button type="button" ~className={look} aria-haspopup="dialog" aria-label={label.clone()} title={label}
                {onclick}>{ face }</button>
            <dialog ref={dialog} closedby="any" aria-label={name.clone()}>
                <form class="top" method="dialog">
                    <h2>{ name }</h2>
                    <button class="icon" aria-label={words().close()}>{ icon(CLOSE) }</button>
                </form>
                { body }
            </dialog>
        </div>
    }
}

/// Shows its children above any open sheet. An open sheet makes all that is outside of it inert, for fingers and for
/// screen readers, so the children move into that sheet for as long as it is open.
#[component]
pub(crate) fn AboveSheets(ChildrenProps { children }: &ChildrenProps) -> Html {
    let sheet = use_state_eq(open_sheet);
    let setter = sheet.setter();
    use_effect_with(setter.clone(), |setter| {
        let setter = setter.clone();
        let listeners = sheets::listen(move || setter.set(open_sheet()));
        || drop(listeners)
    });
    // A sheet that goes away with its page sends no event.
    use_effect(move || setter.set(open_sheet()));
    match &*sheet {
        Some(sheet) => create_portal(children.clone(), sheet.clone()),
        None => children.clone(),
    }
}

fn open(dialog: &NodeRef) {
    if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
        // Discards changes that were not saved.
        if let Ok(Some(form)) = dialog.query_selector(":scope > .name-form") {
            form.unchecked_into::<HtmlFormElement>().reset();
        }
        // It throws only if the dialog is open already.
        let _ = dialog.show_modal();
    }
}
