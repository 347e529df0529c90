//! The list's rows, and the field for a new item.

use std::collections::BTreeSet;

use seesaw_yew::crdt::RowId;
use seesaw_yew::{Origin, use_origin, use_room, use_selector};
use web_sys::wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

use crate::row::Row;
use crate::{Item, Shopping};

/// The most removed rows that keep their places, on a page where nobody types for a long time.
const MAX_GAPS: usize = 200;

#[component]
pub(crate) fn Items() -> Html {
    use_steady_focus();
    let component = use_force_update();
    let ids = use_selector(|list: &Shopping| Vec::from_iter(list.items.ids()));
    let shown = use_mut_ref(Vec::new);
    let places = with_gaps(&ids, &shown.borrow());
    shown.replace(places.clone());

    let hint = match use_origin() {
        Origin::Searching => "Looking for the list…",
        Origin::Missing => "This list is not stored here, and nobody who has it is online.",
        _ => "Nothing to buy. Send this page's address to a friend, and fill the list together.",
    };
    // The gaps close when the user types a new item, because no finger is on the list then.
    let has_gaps = places.len() > ids.len();
    let close_gaps = move |event: InputEvent| {
        if has_gaps && event.target_unchecked_into::<HtmlElement>().id() == "new" {
            shown.borrow_mut().clear();
            component.force_update();
        }
    };
    html! {
        <main oninput={close_gaps}>
            <NewItem />
            if !places.is_empty() {
                <ul>
                    for (place, id) in places.into_iter().enumerate() {
                        <Row key={id.to_string()} {id} {place} />
                    }
                </ul>
            }
            if ids.is_empty() { <p class="hint">{ hint }</p> }
        </main>
    }
}

/// The list's rows, and between them the `shown` rows that somebody has removed. Those keep their
/// places as gaps, so that the next row does not slide under a finger.
fn with_gaps(ids: &[RowId], shown: &[RowId]) -> Vec<RowId> {
    let present = BTreeSet::from_iter(ids);
    let gaps = shown.iter().enumerate().filter(|(_, id)| !present.contains(id));
    let mut places = ids.to_vec();
    for (place, &id) in gaps.take(MAX_GAPS) {
        places.insert(place.min(places.len()), id);
    }
    places
}

#[component]
fn NewItem() -> Html {
    let room = use_room::<Shopping>();
    let field = use_node_ref();
    let input = field.clone();
    let add = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        let Some(input) = input.cast::<HtmlInputElement>() else { return };
        let text = input.value().trim().to_owned();
        if text.is_empty() {
            return;
        }
        let item = Item { text: text.into(), is_done: false.into() };
        // A text that the room refuses stays in the field.
        match room.edit(|list| list.items.push(item)) {
            Ok(_) => input.set_value(""),
            Err(error) => room.report(error),
        }
    });
    html! {
        <form onsubmit={add}>
            <label for="new">{ "New item" }</label>
            <input id="new" ref={field} autocomplete="off" enterkeyhint="enter" />
            <button>{ "Add" }</button>
        </form>
    }
}

/// A row loses the keyboard's focus when it moves or goes. This returns the focus to that row, or
/// else passes it to the next row, the previous row, or the field. If a row goes while the user is
/// correcting it, its gap gets the focus, because a typed space would tick the next row.
#[hook]
fn use_steady_focus() {
    let candidates = [
        "li :focus-visible",
        "li:has(.correction:focus), .gap:focus",
        "li:has(:focus-visible) ~ li input",
        "ul:has(:focus-visible) li:nth-last-child(2 of :not(.gap)) input",
        "main:has(li :focus-visible) #new",
    ];
    let candidates = candidates.map(|it| gloo::utils::document().query_selector(it).ok().flatten());
    use_effect(move || {
        if let Some(element) = candidates.iter().flatten().find(|it| it.is_connected()) {
            _ = element.unchecked_ref::<HtmlElement>().focus();
        }
    });
}
