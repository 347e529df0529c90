//! A shopping list that is shared by everybody who opens the page's address. It works offline, and
//! is still there tomorrow.

use std::cell::Cell;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use seesaw_yew::crdt::{List, Register, RowId, Shared};
use seesaw_yew::{Connection, Error, Origin, Room, RoomKey, kept_rooms};
use seesaw_yew::{use_connection, use_kept, use_origin, use_people, use_room, use_selector};
use web_sys::js_sys::Reflect;
use web_sys::wasm_bindgen::JsCast;
use web_sys::{HtmlElement, HtmlInputElement, ShareData, window};
use yew::platform::spawn_local;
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

/// Drops the second click of a double tap, which would hit the row that has moved under the finger.
fn single_taps(on_tap: Callback<()>) -> Callback<MouseEvent> {
    thread_local!(static LAST: Cell<(f64, i32)> = const { Cell::new((f64::MIN, 0)) });
    Callback::from(move |event: MouseEvent| {
        let (last_ms, last_y) = LAST.replace((event.time_stamp(), event.client_y()));
        let is_repeat =
            event.time_stamp() - last_ms < 400.0 && event.client_y().abs_diff(last_y) < 20;
        let is_key = event.detail() == 0;
        if is_key || !is_repeat {
            on_tap.emit(());
        }
    })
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
    let up = room.edit_callback(move |list, ()| {
        if let Some(index @ 1..) = list.items.index_of(id) {
            list.items.move_to(id, index - 1);
        }
    });
    let remove = room.edit_callback(move |list, ()| list.items.remove(id));
    html! {
        <li>
            <label><input type="checkbox" checked={is_done} onchange={tick} /><span>{ text }</span></label>
            <button aria-label="Up" onclick={single_taps(up)}>{ "↑" }</button>
            <button aria-label="Remove" onclick={single_taps(remove)}>{ "×" }</button>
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

#[component]
fn Items() -> Html {
    use_steady_focus();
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

/// The kept lists, and a field for a link, because an installed page has no address bar.
#[component]
fn Lists() -> Html {
    let room = use_room::<Shopping>();
    let keys = use_state(Vec::new);
    let is_wrong = use_state(|| false);
    use_effect_with((room.clone(), keys.setter()), |(room, keys)| {
        let room = room.clone();
        let keys = keys.clone();
        let kept = kept_rooms("shopping-list");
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
        <Room<Shopping> application="shopping-list" reopen=true {on_error} on_recovery={&hide}>
            <header><h1>{ "Shopping list" }</h1><Status /></header>
            if let Some(error) = latest {
                <p role="alert">
                    { error.to_string() }
                    <button aria-label="Close" onclick={hide.reform(move |_| error)}>{ "×" }</button>
                </p>
            }
            <main><NewItem /><Items /></main>
            <Actions />
            <Lists />
        </Room<Shopping>>
    }
}

fn main() {
    yew::Renderer::<App>::new().render();
}
