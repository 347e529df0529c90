//! A shopping list that is shared by everybody who opens the page's address. It works offline, and
//! is still there tomorrow.

use seesaw_yew::crdt::{List, Register, RowId, Shared};
use seesaw_yew::{Connection, Error, Origin, Room};
use seesaw_yew::{use_connection, use_kept, use_origin, use_people, use_room, use_selector};
use web_sys::HtmlInputElement;
use yew::prelude::*;

#[derive(Shared)]
struct Shopping {
    items: List<Item>,
}

#[derive(Shared)]
struct Item {
    text: Register<String>,
    is_done: Register<bool>,
}

#[component]
fn NewItem() -> Html {
    let (room, field) = (use_room::<Shopping>(), use_node_ref());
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

#[derive(PartialEq, Properties)]
struct RowProps {
    id: RowId,
}

#[component]
fn Row(&RowProps { id }: &RowProps) -> Html {
    let room = use_room::<Shopping>();
    let text = use_selector(move |list: &Shopping| list.items[id].text.get().clone());
    let is_done = use_selector(move |list: &Shopping| *list.items[id].is_done.get());
    let tick = room.edit_callback(move |list, event: Event| {
        let is_checked = event.target_unchecked_into::<HtmlInputElement>().checked();
        list.items[id].is_done.set(is_checked);
    });
    let up = room.edit_callback(move |list, _| {
        if let Some(index @ 1..) = list.items.index_of(id) {
            list.items.move_to(id, index - 1);
        }
    });
    let remove = room.edit_callback(move |list, _| list.items.remove(id));
    html! {
        <li>
            <label><input type="checkbox" checked={is_done} onchange={tick} /><span>{ text }</span></label>
            <button aria-label="Up" onclick={up}>{ "↑" }</button>
            <button aria-label="Remove" onclick={remove}>{ "×" }</button>
        </li>
    }
}

#[component]
fn Items() -> Html {
    let ids = use_selector(|list: &Shopping| Vec::from_iter(list.items.ids()));
    let hint = match use_origin() {
        Origin::Searching => "Looking for the list…",
        Origin::Missing => "This list is not stored here, and nobody who has it is online.",
        _ => "Nothing to buy. Send this page's address to a friend, and fill the list together.",
    };
    html! {
        if ids.is_empty() {
            <p class="hint">{ hint }</p>
        } else {
            <ul>for id in ids { <Row key={id.to_string()} {id} /> }</ul>
        }
    }
}

#[component]
fn Undo() -> Html {
    let (room, watched) = (use_room::<Shopping>(), use_room::<Shopping>());
    let can_undo = use_selector(move |_: &Shopping| watched.can_undo());
    let undo = move |_| {
        if let Err(error) = room.undo() {
            room.report(error);
        }
    };
    html! { if can_undo { <button onclick={undo}>{ "Undo" }</button> } }
}

#[component]
fn Status() -> Html {
    let (connection, kept, here) = (use_connection(), use_kept(), use_people().len());
    html! {
        if let Connection::Ended(reason) = connection {
            <p role="alert">{ reason.to_string() }</p>
        } else {
            <p role="status">{ kept.to_string() } if here > 1 { { format!(" · {here} here") } }</p>
        }
    }
}

#[component]
fn App() -> Html {
    let problem = use_state(|| None);
    let (show, hide) = (problem.setter(), problem.setter());
    let on_error = Callback::from(move |error: Error| show.set(Some(error)));
    html! {
        <Room<Shopping> application="shopping-list" keep=true {on_error}>
            <header><h1>{ "Shopping list" }</h1><Status /></header>
            if let Some(error) = *problem {
                <p role="alert">
                    { error.to_string() }
                    <button aria-label="Close" onclick={move |_| hide.set(None)}>{ "×" }</button>
                </p>
            }
            <main><NewItem /><Items /></main>
            <footer><Undo /></footer>
        </Room<Shopping>>
    }
}

fn main() {
    yew::Renderer::<App>::new().render();
}
