//! Which room a provider enters, and how it has come there.

use seesaw_room::Ending;
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;

async fn enter(application: &'static str, room_key: Option<RoomKey>) -> Mounted<Shopping> {
    Mounted::new(|probe, on_error| {
        html! { <Room<Shopping> {application} {room_key} {on_error}>{ probe }</Room<Shopping>> }
    })
    .await
}

/// Whether the page is the host of a new room, without having looked for another host.
fn has_created<T: Shareable + 'static>(page: &Mounted<T>) -> bool {
    page.view(|it| it.origin == Origin::Created && it.members[0].is_host)
}

#[wasm_bindgen_test]
async fn a_new_key_as_a_property_makes_its_room_at_once_and_leaves_the_address_alone() {
    set_address("#top");
    let key = RoomKey::strong();
    let page = enter("list", Some(key)).await;
    assert!(has_created(&page));
    assert_eq!(page.room().key(), key);
    assert_eq!(web::window().location().hash().unwrap(), "#top");
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn one_address_leads_to_two_rooms_of_two_applications() {
    set_address("#");
    let list = enter("list", None).await;
    let chat = enter("chat", None).await;
    assert!(has_created(&list));
    assert!(has_created(&chat));
    assert_eq!(list.room().key(), chat.room().key());
    list.add("tea");
    chat.add("hello");
    list.unmount().await;
    chat.unmount().await;
    for (application, text) in [("chat", "hello"), ("list", "tea")] {
        let page = enter(application, None).await;
        assert_eq!(page.texts(), [text]);
        page.unmount().await;
    }
}

#[wasm_bindgen_test]
async fn only_the_first_load_of_the_creator_may_add_the_first_content() {
    set_address("#");
    for origin in [Origin::Created, Origin::Found] {
        let page = enter("list", None).await;
        assert_eq!(page.view(|it| it.origin), origin);
        page.unmount().await;
    }
    let page = enter("list", Some("0123456789abc0defghjkmnpqr".parse().unwrap())).await;
    assert!(page.view(|it| it.origin == Origin::Searching && !it.members[0].is_host));
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_damaged_address_leads_to_no_room_until_it_is_repaired() {
    let key = RoomKey::strong();
    set_address(&format!("#{}", &key.to_string()[1..]));
    let page = enter("list", None).await;
    let ended = Connection::Ended(Ending::Uninvited);
    assert_eq!(page.view(|it| it.connection), ended);
    assert_eq!(page.view(|it| it.origin), Origin::Missing);
    web::window().location().set_hash(&key.to_string()).unwrap();
    until("the room of the repaired address", || page.room().key() == key).await;
    page.add("tea");
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_link_with_any_form_of_key_opens_its_room_again() {
    for key in RoomKey::of_each_form() {
        set_address(&format!("#{key}"));
        let page = enter("forms", None).await;
        page.add("tea");
        page.unmount().await;

        let page = enter("forms", None).await;

        assert_eq!(page.room().key(), key);
        assert_eq!(page.texts(), ["tea"]);
        page.unmount().await;
    }
}

#[wasm_bindgen_test]
async fn a_cut_link_fails_in_a_tab_with_a_room_too() {
    set_address("#");
    let page = enter("list", None).await;
    let key = page.room().key();
    let location = web::window().location();
    let has_failed = || page.view(|it| it.connection == Connection::Ended(Ending::Uninvited));

    for cut in ["#u3me8hd09c7bckb7fb89qp53n0v", "#u3me8h", "#/about?room=u3me8hd09c"] {
        location.set_hash(cut).unwrap();
        until("the failure", has_failed).await;
        assert_eq!(location.hash().unwrap(), cut);

        location.set_hash(&key.to_string()).unwrap();
        until("the first room", || page.room().key() == key).await;
    }
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_hyperlink_within_the_page_stays_in_the_room() {
    set_address("#");
    let page = enter("list", None).await;
    let room = page.room();
    let location = web::window().location();
    page.root.set_id("unit3");

    for fragment in ["#top", "#usage", "#unit3", "#a-heading-that-is-not-rendered-yet", "#/users/7"]
    {
        location.set_hash(fragment).unwrap();
        until("the key", || location.hash().unwrap().contains(&room.key().to_string())).await;
        assert!(page.room() == room, "{fragment}");
    }
    page.unmount().await;
}
