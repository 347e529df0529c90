//! A shopping list that is shared by everybody who opens the page's address. It works offline, and
//! is still there tomorrow.

use std::collections::BTreeMap;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use seesaw_yew::crdt::{List, Register, RowId, Shared};
use seesaw_yew::{Connection, Error, Origin, Room, RoomKey, forget_room, kept_rooms};
use seesaw_yew::{use_connection, use_kept, use_origin, use_people, use_room, use_selector};
use web_sys::js_sys::Reflect;
use web_sys::wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement, ShareData, window};
use yew::platform::spawn_local;
use yew::prelude::*;

const APPLICATION: &str = "shopping-list";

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

#[derive(PartialEq, Properties)]
struct RowProps {
    id: RowId,
    /// Receives the row's height when a finger or a mouse removes the row.
    on_gap: Callback<i32>,
}

#[component]
fn Row(props: &RowProps) -> Html {
    let id = props.id;
    let element = use_node_ref();
    let room = use_room::<Shopping>();
    let text = use_selector(move |list: &Shopping| list.items[id].text.get().clone());
    let is_done = use_selector(move |list: &Shopping| *list.items[id].is_done.get());
    let tick = room.edit_callback(move |list, event: Event| {
        let is_checked = event.target_unchecked_into::<HtmlInputElement>().checked();
        list.items[id].is_done.set(is_checked);
    });
    let up = room.edit_callback(move |list, event: MouseEvent| {
        // The second click of a double tap hits the row that has moved down, and would move it back.
        let is_repeat = event.detail() > 1;
        if !is_repeat && let Some(index @ 1..) = list.items.index_of(id) {
            list.items.move_to(id, index - 1);
        }
    });
    let remove = room.edit_callback(move |list, ()| list.items.remove(id));
    let row = element.clone();
    let on_gap = props.on_gap.clone();
    let remove = remove.reform(move |event: MouseEvent| {
        let is_pointer = event.detail() > 0;
        if is_pointer && let Some(row) = row.cast::<HtmlElement>() {
            on_gap.emit(row.offset_height());
        }
    });
    html! {
        <li ref={element}>
            <label><input type="checkbox" checked={is_done} onchange={tick} /><span>{ &text }</span></label>
            <button class="up" aria-label={format!("Move {text} up")} onclick={up}>{ "↑" }</button>
            <button aria-label={format!("Remove {text}")} onclick={remove}>{ "×" }</button>
        </li>
    }
}

/// A row loses the keyboard's focus when it moves or goes. This returns the focus to that row, or
/// else passes it to the next row, the previous row, or the field.
#[hook]
fn use_steady_focus() {
    let candidates = [
        "li :focus-visible",
        "li:has(:focus-visible) + li input",
        "li:has(+ li :focus-visible) input",
        "main:has(li :focus-visible) #new",
    ];
    let candidates = candidates.map(|it| gloo::utils::document().query_selector(it).ok().flatten());
    use_effect(move || {
        if let Some(element) = candidates.iter().flatten().find(|it| it.is_connected()) {
            _ = element.unchecked_ref::<HtmlElement>().focus();
        }
    });
}

/// The place of a removed row. It stays open, so that the next row does not slide under the finger.
#[derive(Clone, Copy, PartialEq)]
struct Gap {
    id: RowId,
    height: i32,
}

#[component]
fn Items() -> Html {
    use_steady_focus();
    let gaps = use_state_eq(BTreeMap::<usize, Gap>::new);
    let ids = use_selector(|list: &Shopping| Vec::from_iter(list.items.ids()));
    let hint = match use_origin() {
        Origin::Searching => "Looking for the list…",
        Origin::Missing => "This list is not stored here, and nobody who has it is online.",
        _ => "Nothing to buy. Send this page's address to a friend, and fill the list together.",
    };
    // A row that an undo has brought back fills its gap.
    let open_gaps = Vec::from_iter(gaps.iter().filter(|(_, gap)| !ids.contains(&gap.id)));
    let mut places = Vec::from_iter(ids.iter().map(|&id| (id, None)));
    for (&index, gap) in open_gaps {
        places.insert(index.min(places.len()), (gap.id, Some(gap.height)));
    }

    let show = |(index, &(id, gap)): (usize, &(RowId, Option<i32>))| {
        let key = id.to_string();
        if let Some(height) = gap {
            return html! { <li {key} class="gap" style={format!("height: {height}px")}>{ "Removed" }</li> };
        }
        let gaps = gaps.clone();
        let on_gap = Callback::from(move |height| {
            let mut all = (*gaps).clone();
            all.retain(|_, gap| gap.id != id);
            all.insert(index, Gap { id, height });
            gaps.set(all);
        });
        html! { <Row {key} {id} {on_gap} /> }
    };
    // The gaps close when the user types, because no finger is on the list then.
    let set_gaps = gaps.setter();
    let close_gaps = move |event: InputEvent| {
        if event.target_unchecked_into::<HtmlElement>().id() == "new" {
            set_gaps.set(BTreeMap::new());
        }
    };
    html! {
        <main oninput={close_gaps}>
            <NewItem />
            if !places.is_empty() { <ul>{ for places.iter().enumerate().map(show) }</ul> }
            if ids.is_empty() { <p class="hint">{ hint }</p> }
        </main>
    }
}

#[component]
fn UndoAndRedo() -> Html {
    let room = use_room::<Shopping>();
    let watched = use_room::<Shopping>();
    let (can_undo, can_redo) =
        use_selector(move |_: &Shopping| (watched.can_undo(), watched.can_redo()));
    let step = Callback::from(move |is_undo| {
        let result = if is_undo { room.undo() } else { room.redo() };
        if let Err(error) = result {
            room.report(error);
        }
    });
    html! {
        <>
            <button disabled={!can_undo} onclick={step.reform(|_| true)}>{ "Undo" }</button>
            <button disabled={!can_redo} onclick={step.reform(|_| false)}>{ "Redo" }</button>
        </>
    }
}

/// Offers the page's address to other apps, or else copies it. Returns a note for the user.
async fn share() -> Option<String> {
    let navigator = window()?.navigator();
    let link = window()?.location().href().ok()?;
    let has = |name: &str| Reflect::get(&navigator, &name.into()).is_ok_and(|it| it.is_truthy());
    let data = ShareData::new();
    data.set_url(&link);
    if has("share") && navigator.share_with_data(&data).await.is_ok() {
        None
    } else if has("clipboard") && navigator.clipboard().write_text(&link).await.is_ok() {
        Some("The link is copied.".into())
    } else {
        Some(format!("Send this link: {link}"))
    }
}

fn open(key: RoomKey) {
    if let Some(window) = window() {
        _ = window.location().set_hash(&key.to_string());
    }
}

#[component]
fn Actions() -> Html {
    let note = use_state(|| None);
    let share = use_callback(note.setter(), |_, note| {
        let note = note.clone();
        spawn_local(async move { note.set(share().await) });
    });
    html! {
        <footer>
            <button onclick={share}>{ "Share" }</button>
            <button onclick={|_| open(RoomKey::strong())}>{ "New list" }</button>
            <UndoAndRedo />
            if let Some(note) = &*note { <output>{ note }</output> }
        </footer>
    }
}

/// Deletes a list from this browser if the user confirms that, and opens another list.
async fn forget(key: RoomKey) -> Result<(), Error> {
    let question = "Remove this list from this device? Others keep their copies.";
    if gloo::utils::window().confirm_with_message(question) == Ok(true) {
        forget_room(APPLICATION, key).await?;
        let others = kept_rooms(APPLICATION).await?;
        open(others.first().copied().unwrap_or_else(RoomKey::strong));
    }
    Ok(())
}

/// The kept lists, and a field for a link, because an installed page has no address bar.
#[component]
fn Lists() -> Html {
    let room = use_room::<Shopping>();
    let keys = use_state(Vec::new);
    let is_wrong = use_state(|| false);
    use_effect_with((room.clone(), keys.setter()), |(room, keys)| {
        let room = room.clone();
        let keys = keys.clone();
        let kept = kept_rooms(APPLICATION);
        spawn_local(async move {
            match kept.await {
                Ok(kept) => keys.set(kept),
                Err(error) => room.report(error),
            }
        });
    });
    let field = use_node_ref();
    let input = field.clone();
    let set_wrong = is_wrong.setter();
    let enter = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        let Some(input) = input.cast::<HtmlInputElement>() else { return };
        // A messenger may have escaped the `#`, or added words. A list's key has 26 or 28 characters.
        let text = input.value().replace("%25", "%").replace("%23", "#");
        let words = text.rsplit(|it: char| !it.is_ascii_alphanumeric());
        let key = words.filter(|it| it.len() >= 26).find_map(|it| it.parse().ok());
        match key {
            Some(key) => {
                open(key);
                set_wrong.set(false);
            }
            None => set_wrong.set(true),
        }
    });
    let remove = use_callback(room.clone(), |_, room| {
        let room = room.clone();
        spawn_local(async move {
            if let Err(error) = forget(room.key()).await {
                room.report(error);
            }
        });
    });
    html! {
        <nav aria-label="Your lists">
            for key in keys.iter() {
                <a href={format!("#{key}")} aria-current={(*key == room.key()).then_some("page")}>
                    { "List " }{ &key.to_string()[2..6] }
                </a>
            }
            <form onsubmit={enter}>
                <label for="link">{ "Link to a list" }</label>
                <input id="link" ref={field} autocomplete="off" inputmode="url" />
                <button>{ "Open" }</button>
            </form>
            if *is_wrong { <p role="alert">{ "This is not the whole link of a list." }</p> }
            <button onclick={remove}>{ "Remove this list" }</button>
        </nav>
    }
}

/// Whether the browser claims to have a network. That is only a hint: a server on the same computer
/// answers without a network, and a network may lead nowhere.
#[hook]
fn use_network_hint() -> bool {
    let component = use_force_update();
    use_effect_with((), move |()| {
        let listeners = ["online", "offline"].map(|event| {
            let component = component.clone();
            EventListener::new(&gloo::utils::window(), event, move |_| component.force_update())
        });
        || drop(listeners)
    });
    gloo::utils::window().navigator().on_line()
}

/// Whether the server has been missing for longer than a page needs to reach it on a slow network.
#[hook]
fn use_server_overdue(lacks_server: bool) -> bool {
    let is_overdue = use_state_eq(|| false);
    let setter = is_overdue.setter();
    use_effect_with(lacks_server, move |&lacks_server| {
        setter.set(false);
        let timer = lacks_server.then(|| Timeout::new(5_000, move || setter.set(true)));
        || drop(timer)
    });
    lacks_server && *is_overdue
}

#[component]
fn Status() -> Html {
    let connection = use_connection();
    let kept = use_kept();
    let here = use_people().len();
    let has_network = use_network_hint();
    let lacks_server =
        matches!(connection, Connection::ReachingServer | Connection::Connected { server: false });
    let is_overdue = use_server_overdue(lacks_server);
    let had_server = use_mut_ref(|| false);
    if !lacks_server {
        had_server.replace(true);
    }

    // Every page lacks the server as it opens, so that alone is no failure.
    let has_failed = is_overdue || (lacks_server && *had_server.borrow());
    let status = match connection {
        Connection::Ended(reason) => return html! { <p role="alert">{ reason.to_string() }</p> },
        Connection::Connected { server: true } if here > 1 => format!("{kept} · {here} here"),
        Connection::Connected { server: true } => kept.to_string(),
        _ if has_failed && here <= 1 && !has_network => format!("offline · {kept}"),
        _ if is_overdue => format!("the server can't be reached · {kept}"),
        _ => format!("connecting · {kept}"),
    };
    html! { <p role="status">{ status }</p> }
}

#[component]
fn App() -> Html {
    let problems = use_mut_ref(Vec::<Error>::new);
    let app = use_force_update();
    let latest = problems.borrow().last().copied();
    let show = Callback::from(move |(error, is_shown): (Error, bool)| {
        problems.borrow_mut().retain(|it| *it != error);
        if is_shown {
            problems.borrow_mut().push(error);
        }
        app.force_update();
    });
    let on_error = show.reform(|it| (it, true));
    let hide = show.reform(|it| (it, false));
    html! {
        <Room<Shopping> application={APPLICATION} reopen=true {on_error} on_recovery={&hide}>
            <header><h1>{ "Shopping list" }</h1><Status /></header>
            if let Some(error) = latest {
                <p role="alert">
                    { error.to_string() }
                    <button aria-label="Close" onclick={hide.reform(move |_| error)}>{ "×" }</button>
                </p>
            }
            <Items />
            <Actions />
            <Lists />
        </Room<Shopping>>
    }
}

fn main() {
    yew::Renderer::<App>::new().render();
}
