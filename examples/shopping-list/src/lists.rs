//! The lists that this browser keeps, and their names.

use seesaw_yew::{Error, Kept, Origin, RoomKey, forget_room, kept_rooms};
use seesaw_yew::{use_kept, use_origin, use_room, use_selector};
use web_sys::{HtmlInputElement, Storage, window};
use yew::platform::spawn_local;
use yew::prelude::*;

use crate::{APPLICATION, Shopping};

/// The most characters of a list's name, which then fits one line of a phone.
const MAX_NAME_CHARS: usize = 30;

/// The kept lists, and a field for a link, because an installed page has no address bar.
#[component]
pub(crate) fn Lists() -> Html {
    let room = use_room::<Shopping>();
    let kept = use_kept();
    let name = use_remembered_name();
    let keys = use_state(Vec::new);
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
    let remove = use_callback((room.clone(), kept), |_, (room, kept)| {
        let room = room.clone();
        let kept = *kept;
        spawn_local(async move {
            if let Err(error) = forget(room.key(), kept).await {
                room.report(error);
            }
        });
    });
    let link = |&key: &RoomKey| {
        let is_open = key == room.key();
        let mut name = if is_open { name.clone() } else { recall_name(key).unwrap_or_default() };
        if name.is_empty() {
            name = format!("List {}", &key.to_string()[2..6]);
        }
        html! { <a href={format!("#{key}")} aria-current={is_open.then_some("page")}>{ name }</a> }
    };
    html! {
        <nav aria-label="Your lists">
            { for keys.iter().map(link) }
            <Title />
            <LinkForm />
            <button onclick={remove}>{ "Remove this list" }</button>
        </nav>
    }
}

/// Friends see the name as it is typed, and one undo takes back all that was typed at once.
#[component]
fn Title() -> Html {
    let room = use_room::<Shopping>();
    let title = use_selector(|list: &Shopping| list.title.get().clone());
    // The field shows its own draft, or the letters of two people who type at once would be mixed.
    let draft = use_state_eq(|| None);
    let onblur = use_callback(draft.setter(), |_, draft| draft.set(None));
    // An edit begins a step even if it changes nothing, and each amendment joins that step.
    let onfocus = room.edit_callback(|_, _| ());
    let oninput = use_callback(draft.setter(), move |event: InputEvent, draft| {
        let text = event.target_unchecked_into::<HtmlInputElement>().value();
        draft.set(Some(text.clone()));
        if let Err(error) = room.amend(|list| list.title.set(text)) {
            room.report(error);
        }
    });
    let value = (*draft).clone().unwrap_or(title);
    let maxlength = MAX_NAME_CHARS.to_string();
    html! {
        <form onsubmit={|event: SubmitEvent| event.prevent_default()}>
            <label for="title">{ "Name of this list" }</label>
            <input id="title" {value} {maxlength} autocomplete="off" {onfocus} {oninput} {onblur} />
        </form>
    }
}

#[component]
fn LinkForm() -> Html {
    let is_wrong = use_state(|| false);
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
        <>
            <form onsubmit={enter}>
                <label for="link">{ "Link to a list" }</label>
                <input id="link" ref={field} autocomplete="off" inputmode="url" />
                <button>{ "Open" }</button>
            </form>
            if *is_wrong { <p role="alert">{ "This is not the whole link of a list." }</p> }
        </>
    }
}

pub(crate) fn open(key: RoomKey) {
    if let Some(window) = window() {
        _ = window.location().set_hash(&key.to_string());
    }
}

/// Deletes a list from this browser if the user confirms that, and opens another list.
async fn forget(key: RoomKey, kept: Kept) -> Result<(), Error> {
    let question = if kept == Kept::OnServer {
        "Remove this list from this device? It stays on the server, for those who have its link."
    } else {
        "This list is not fully saved on the server. Changes that nobody else has will be lost for \
        good. Remove it from this device anyway?"
    };
    if gloo::utils::window().confirm_with_message(question) == Ok(true) {
        forget_room(APPLICATION, key).await?;
        remember_name(key, "");
        let others = kept_rooms(APPLICATION).await?;
        open(others.first().copied().unwrap_or_else(RoomKey::strong));
    }
    Ok(())
}

/// The name of the open list. The browser remembers it, because a page can't read the other lists.
#[hook]
fn use_remembered_name() -> String {
    let key = use_room::<Shopping>().key();
    let name = use_selector(name_of);
    let origin = use_origin();
    let has_list = matches!(origin, Origin::Created | Origin::Found);
    use_effect_with((name.clone(), has_list), move |(name, has_list)| {
        if *has_list {
            remember_name(key, name);
        }
    });
    name
}

/// A list's title, or else its first items.
fn name_of(list: &Shopping) -> String {
    let title = list.title.get().trim();
    let name = if title.is_empty() {
        let first = list.items.iter().take(3).map(|(_, item)| item.text.get().as_str());
        Vec::from_iter(first).join(", ")
    } else {
        title.to_owned()
    };
    match name.char_indices().nth(MAX_NAME_CHARS) {
        Some((end, _)) => format!("{}…", &name[..end]),
        None => name,
    }
}

/// A failure needs no error: the list is then shown by its key, and `Room` reports a failing storage.
fn remember_name(key: RoomKey, name: &str) {
    let Some(storage) = storage() else { return };
    if name.is_empty() {
        _ = storage.remove_item(&storage_key(key));
    } else {
        _ = storage.set_item(&storage_key(key), name);
    }
}

fn recall_name(key: RoomKey) -> Option<String> {
    storage()?.get_item(&storage_key(key)).ok()?
}

fn storage() -> Option<Storage> {
    window()?.local_storage().ok()?
}

fn storage_key(key: RoomKey) -> String {
    format!("{APPLICATION}.name.{key}")
}
