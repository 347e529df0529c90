//! A sheet: a modal dialog that a button opens. The browser moves the focus into it and back, makes the rest of the
//! page inert, and closes it on Escape. A form with `method="dialog"` closes it too.
//!
//! Yew matches siblings starting from the last, and `None` does not count as a sibling. An optional sibling after a
//! sheet must therefore be `Html::default()` while absent, or Yew recreates the sheet, which closes it.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlDialogElement, HtmlFormElement};
use yew::html::ChildrenProps;
use yew::prelude::*;

use super::icon::{CLOSE, icon};
use crate::browser::sheets::{self, topmost_open_sheet};
use crate::components::use_words;

#[derive(PartialEq, Properties)]
pub(crate) struct SheetProps {
    /// The heading of the sheet, and the name of its button.
    pub(crate) name: AttrValue,
    /// With the class `unfolds`, a wide page shows the sheet's content inline.
    #[prop_or_default]
    pub(crate) class: Option<&'static str>,
    #[prop_or_default]
    pub(crate) button_class: Option<&'static str>,
    /// The strokes of an icon that the button shows in place of the name.
    #[prop_or_default]
    pub(crate) icon: Option<&'static str>,
    /// For a page that also opens the sheet itself, with [`show_sheet`].
    #[prop_or_default]
    pub(crate) dialog: Option<NodeRef>,
    pub(crate) children: Html,
}

/// A button, and the sheet that it opens.
#[component]
pub(crate) fn Sheet(props: &SheetProps) -> Html {
    let words = use_words();
    let name = &props.name;
    let own = use_node_ref();
    let dialog = props.dialog.clone().unwrap_or(own);
    let onclick = use_callback(dialog.clone(), |_, dialog| show_sheet(dialog));
    let (class, label, face) = match props.icon {
        Some(strokes) => (Some("icon"), Some(name.clone()), icon(strokes)),
        None => (props.button_class, None, name.clone().into()),
    };
    html! {
        <div class={classes!("sheet", props.class)}>
            <button type="button" {class} aria-haspopup="dialog" aria-label={label.clone()} title={label}
                {onclick}>{ face }</button>
            <dialog ref={dialog} closedby="any" aria-label={name}>
                <form class="top" method="dialog">
                    <h2>{ name }</h2>
                    <button class="icon" aria-label={words.close()}>{ icon(CLOSE) }</button>
                </form>
                { props.children.clone() }
            </dialog>
        </div>
    }
}

/// Shows its children above any open sheet. An open sheet makes everything outside it inert, for pointers and for
/// screen readers, so the children move into the sheet while it is open.
#[component]
pub(crate) fn AboveSheets(ChildrenProps { children }: &ChildrenProps) -> Html {
    match use_open_sheet() {
        Some(sheet) => into_sheet(sheet, children),
        None => children.clone(),
    }
}

/// Shows its children in the open sheet, and only while one is open. It repeats what the sheet hides of the page.
#[component]
pub(crate) fn InOpenSheet(ChildrenProps { children }: &ChildrenProps) -> Html {
    use_open_sheet().map(|sheet| into_sheet(sheet, children)).unwrap_or_default()
}

/// A portal that Yew moves to another element loses its listeners, so each sheet gets a portal of its own.
fn into_sheet(sheet: Element, children: &Html) -> Html {
    let key = sheet.get_attribute("aria-label").unwrap_or_default();
    html! { <Keyed {key}>{ create_portal(children.clone(), sheet) }</Keyed> }
}

/// Recreates its children when its key changes.
#[component]
fn Keyed(ChildrenProps { children }: &ChildrenProps) -> Html {
    children.clone()
}

#[hook]
fn use_open_sheet() -> Option<Element> {
    let sheet = use_state_eq(topmost_open_sheet);
    let setter = sheet.setter();
    use_effect_with(setter.clone(), |setter| {
        let setter = setter.clone();
        let listeners = sheets::listen(move || setter.set(topmost_open_sheet()));
        || drop(listeners)
    });
    // A sheet that goes away with its page sends no event.
    use_effect(move || setter.set(topmost_open_sheet()));
    (*sheet).clone()
}

pub(crate) fn show_sheet(dialog: &NodeRef) {
    if let Some(dialog) = dialog.cast::<HtmlDialogElement>() {
        // Discards changes that were not saved.
        if let Ok(Some(form)) = dialog.query_selector(":scope > .name-form") {
            form.unchecked_into::<HtmlFormElement>().reset();
        }
        // `show_modal` throws only if the dialog is already open.
        let _ = dialog.show_modal();
    }
}

/// Opens the sheet that contains `content`.
pub(crate) fn show_sheet_around(content: &NodeRef) {
    if let Some(content) = content.cast::<Element>()
        && let Ok(Some(dialog)) = content.closest("dialog")
    {
        // `show_modal` throws only if the dialog is already open.
        let _ = dialog.unchecked_into::<HtmlDialogElement>().show_modal();
    }
}
