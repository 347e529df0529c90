//! The list's rows, and the field for a new item.

use std::collections::BTreeMap;

use gloo::timers::callback::Timeout;
use gloo::utils::{body, document};
use seesaw_yew::{Origin, use_origin, use_room, use_selector};
use web_sys::wasm_bindgen::JsCast;
use web_sys::{DomRect, Element, HtmlElement, HtmlInputElement};
use yew::prelude::*;

use crate::row::Row;
use crate::{Item, Shopping};

/// How long a person needs to notice that a row has moved. That is also longer than a double tap.
const REACTION_MS: u32 = 600;

/// This component renders whenever a row changes, so that its hooks see the rows before and after.
#[component]
pub(crate) fn Items() -> Html {
    use_steady_focus();
    use_tap_guard();
    // On a slow device, their effects run late. Until then, no tap and no loss of the focus counts.
    _ = body().set_attribute("data-rendering", "");
    use_effect(|| _ = body().remove_attribute("data-rendering"));

    let items = use_selector(|list: &Shopping| list.items.clone());
    let component = use_force_update();
    let on_resize = use_callback((), move |(), ()| component.force_update());
    let hint = match use_origin() {
        Origin::Searching => "Looking for the list…",
        Origin::Missing => "This list is not stored here, and nobody who has it is online.",
        _ => "Nothing to buy. Send this page's address to a friend, and fill the list together.",
    };
    // A tap on a moved row lands on the list. It must not take the focus out of a correction.
    let onmousedown = |event: MouseEvent| {
        if event.target_unchecked_into::<HtmlElement>().tag_name() == "UL" {
            event.prevent_default();
        }
    };
    html! {
        <main tabindex="-1">
            <NewItem />
            if items.is_empty() {
                <p class="hint">{ hint }</p>
            } else {
                <ul {onmousedown}>
                    for (id, item) in &items {
                        <Row key={id.to_string()} {id} item={item.clone()} on_resize={&on_resize} />
                    }
                </ul>
            }
        </main>
    }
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

/// A tap on a row that has just moved on the screen was meant for another row. Such a row gets the
/// attribute `data-moved`, for which the style sheet turns off fingers and mice, and nothing else.
#[hook]
fn use_tap_guard() {
    let timers = use_mut_ref(BTreeMap::new);
    let before = use_mut_ref(|| None);
    before.borrow_mut().get_or_insert_with(places);
    use_effect(move || {
        let before = before.take().unwrap_or_default();
        let after = places();
        timers.borrow_mut().retain(|id, _| after.contains_key(id));
        for (id, (row, new)) in after {
            let has_stayed = before.get(&id).is_some_and(|(_, old)| {
                (new.top() - old.top()).abs() <= 1.0 && (new.bottom() - old.bottom()).abs() <= 1.0
            });
            if !has_stayed {
                _ = row.set_attribute("data-moved", "");
                let unmark = move || _ = row.remove_attribute("data-moved");
                timers.borrow_mut().insert(id, Timeout::new(REACTION_MS, unmark));
            }
        }
    });
}

/// Each row with its place on the screen, by its id.
fn places() -> BTreeMap<String, (Element, DomRect)> {
    let rows = document().get_elements_by_tag_name("li");
    let rows = (0..rows.length()).filter_map(|index| rows.item(index));
    rows.map(|row| (row.id(), (row.clone(), row.get_bounding_client_rect()))).collect()
}

/// A row loses the keyboard's focus when it moves or goes. This returns the focus to that row, or
/// else passes it to the next row, the previous row, or the field. If a row goes while the user is
/// correcting it, the whole list gets the focus, because a typed space would tick the next row.
#[hook]
fn use_steady_focus() {
    let candidates = [
        "li :focus-visible",
        "main:has(.correction:focus)",
        "li:has(:focus-visible) ~ li input",
        "ul:has(:focus-visible) li:nth-last-child(2) input",
        "main:has(li :focus-visible) #new",
    ];
    let candidates = candidates.map(|it| document().query_selector(it).ok().flatten());
    use_effect(move || {
        if let Some(element) = candidates.iter().flatten().find(|it| it.is_connected()) {
            _ = element.unchecked_ref::<HtmlElement>().focus();
        }
    });
}
