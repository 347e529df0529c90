//! A shopping list that is shared by everybody who opens the page's address. It works offline, and
//! is still there tomorrow.

mod correction;
mod items;
mod lists;
mod row;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use seesaw_yew::crdt::{List, Register, Shared};
use seesaw_yew::{Connection, Error, Room, RoomKey};
use seesaw_yew::{use_connection, use_kept, use_people, use_room, use_selector};
use web_sys::js_sys::Reflect;
use web_sys::{ShareData, window};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::items::Items;
use crate::lists::{Lists, open};

const APPLICATION: &str = "shopping-list";

/// Raise this whenever the types below change, so that a page with older code asks for a reload.
const VERSION: u32 = 1;

#[derive(Shared)]
struct Shopping {
    title: Register<String>,
    items: List<Item>,
}

#[derive(Shared, Clone, PartialEq)]
struct Item {
    text: Register<String>,
    is_done: Register<bool>,
}

#[component]
fn Heading() -> Html {
    let title = use_selector(|list: &Shopping| list.title.get().trim().to_owned());
    html! { <h1>{ if title.is_empty() { "Shopping list" } else { &title } }</h1> }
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
        <Room<Shopping> application={APPLICATION} version={VERSION} reopen=true {on_error} on_recovery={&hide}>
            <header><Heading /><Status /></header>
            if let Some(error) = latest {
                <p role="alert" class="problem">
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
