//! The page that `cargo xtask bench library` measures: a list that shows its length and its last ten rows. `yjs.js`
//! is the same page with Yjs.

use std::cell::Cell;

use seesaw_yew::crdt::{List, Register, RowId, Shared};
use seesaw_yew::{Connection, Error, Kept, Room};
use seesaw_yew::{use_connection, use_kept, use_members, use_room, use_selector};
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

impl Item {
    fn new() -> Self {
        let text: String = (0..60).filter_map(|_| ('a'..='z').nth(random(26))).collect();
        Self { text: text.into(), is_done: false.into() }
    }
}

impl Shopping {
    fn tick(&mut self, id: RowId) {
        let is_done = &mut self.items[id].is_done;
        is_done.set(!is_done.get());
    }

    fn churn(&mut self) {
        let mut ids = Vec::from_iter(self.items.ids());
        for _ in 0..1_000 {
            ids.push(self.items.insert(random(ids.len() + 1), Item::new()));
        }
        while ids.len() > 20 {
            self.items.remove(ids.swap_remove(random(ids.len())));
        }
    }
}

/// The next number of Lehmer's generator, of which both pages draw the same series.
fn random(below: usize) -> usize {
    thread_local!(static LAST: Cell<u64> = const { Cell::new(1) });
    LAST.set(LAST.get() * 48_271 % 0x7fff_ffff);
    usize::try_from(LAST.get()).expect("it has 31 bits") % below
}

#[component]
fn Items() -> Html {
    let room = use_room::<Shopping>();
    let added = use_mut_ref(Vec::new);
    let length = use_selector(|list: &Shopping| list.items.len());
    let last = use_selector(|list: &Shopping| Vec::from_iter(list.items.ids().rev().take(10)));
    let add = |rows| {
        let added = added.clone();
        room.edit_callback(move |list, _| {
            added.borrow_mut().extend((0..rows).map(|_| list.items.push(Item::new())));
        })
    };
    let short = add(10);
    let long = add(1_000);
    let tick = room.edit_callback(Shopping::tick);
    let reader = room.clone();
    let burst = move |_| {
        if added.borrow().is_empty() {
            // An earlier page has made the list.
            added.replace(reader.read(|list| list.items.ids().collect()));
        }
        for _ in 0..40 {
            tick.emit(added.borrow()[random(length)]);
        }
    };
    let churn = room.edit_callback(|list, _| list.churn());
    html! {
        <>
            <output>{ length }</output>
            <Status />
            <button id="short" onclick={short}>{ "Add 10" }</button>
            <button id="long" onclick={long}>{ "Add 1,000" }</button>
            <button id="burst" onclick={burst}>{ "Tick 40" }</button>
            <button id="churn" onclick={churn}>{ "Add 1,000, and leave 20" }</button>
            <ul>for id in last { <Row key={id.to_string()} {id} /> }</ul>
        </>
    }
}

/// The store that has a change last.
#[derive(Clone, PartialEq)]
struct LastStore(Kept);

#[component]
fn Status() -> Html {
    let connection = use_connection();
    let members = use_members();
    let kept = use_kept();
    let is_connected = matches!(connection, Connection::Connected { .. }) && members.len() > 1;
    // The attribute changes at each tick, and a text would cost a layout that the other page lacks.
    let is_saving = Some(LastStore(kept)) != use_context();
    html! {
        <p role="status" aria-busy={is_saving.to_string()}>{ if is_connected { "connected" } else { "" } }</p>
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
    let tick = room.edit_callback(move |list, _| list.tick(id));
    html! { <li><input type="checkbox" checked={is_done} onchange={tick} />{ text }</li> }
}

#[component]
fn App() -> Html {
    // The benchmark adds this query to the address of a server that keeps no rooms.
    let query = web_sys::window().and_then(|window| window.location().search().ok());
    let has_no_store = query.is_some_and(|it| it == "?no-store");
    let context = if has_no_store { Kept::OnDevice } else { Kept::OnServer };
    let on_error = Callback::from(|error: Error| panic!("the room has failed: {error}"));
    html! {
        <Room<Shopping> application="list" {on_error}>
            <ContextProvider<LastStore> context={LastStore(context)}><Items /></ContextProvider<LastStore>>
        </Room<Shopping>>
    }
}

fn main() {
    let performance = web_sys::window().and_then(|window| window.performance());
    performance.and_then(|it| it.mark("start").ok()).expect("a page can set a mark");
    yew::Renderer::<App>::new().render();
}
