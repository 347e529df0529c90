//! What a tab keeps over a reload, in a room that is not kept.

use seesaw_room::crdt::Counter;
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;
use crate::PlayerId;
use crate::hooks::saves::{load_people, save_people};
use crate::shell::keys::KeyPair;

async fn with_a_note() -> Mounted<Notes> {
    set_address("#");
    let page = Mounted::notes().await;
    page.write(0, "kept");
    page
}

async fn reload(page: Mounted<Notes>) -> Mounted<Notes> {
    page.unmount().await;
    Mounted::notes().await
}

#[wasm_bindgen_test]
async fn a_provider_that_returns_has_its_member_and_its_state_but_a_new_replica() {
    let page = with_a_note().await;
    page.room().set_name("Bo").unwrap();
    let before = page.room().me();
    let page = reload(page).await;
    assert_eq!(page.texts(), ["kept"]);
    assert!(page.view(|it| it.members[0].name == "Bo" && it.members[0].is_host));
    assert_eq!(page.room().name_of(before.player).as_deref(), Some("Bo"));
    assert_eq!(page.room().me().player, before.player);
    assert_eq!(page.room().me().incarnation, 1);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_handle_that_outlives_its_provider_is_refused_and_saves_nothing() {
    let page = with_a_note().await;
    let old = page.room();
    let page = reload(page).await;
    page.write(1, "later");
    page.room().set_name("Bo").unwrap();
    page.unmount().await;
    assert_eq!(old.change(|_, _| note(2, "too late")), Err(Error::Ended));
    old.set_name("Nobody").unwrap();
    old.leave();
    drop(old);
    let page = Mounted::notes().await;
    assert_eq!(page.texts(), ["kept", "later"]);
    assert_eq!(page.view(|it| it.members[0].name.clone()), "Bo");
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_changed_type_is_reported_and_a_rollback_finds_the_old_state() {
    async fn deploy<T: Shareable + 'static>() -> Mounted<T> {
        let page = Mounted::new(|probe, on_error| {
            html! { <Room<T> application="notes" keep=false {on_error}>{ probe }</Room<T>> }
        })
        .await;
        page.wait_for_error(Error::Unreadable).await;
        page
    }
    with_a_note().await.unmount().await;
    let page = deploy::<BTreeMap<u8, Notes>>().await;
    page.room().change(|_, _| BTreeMap::from([(0, note(0, "new"))])).unwrap();
    page.unmount().await;
    let page = deploy::<Counter>().await;
    page.room().edit(|counter| counter.add(3)).unwrap();
    page.unmount().await;

    let page = deploy::<Notes>().await;
    assert_eq!(page.texts(), ["kept"]);
    page.unmount().await;
    let page = deploy::<Counter>().await;
    assert_eq!(page.room().0.state().value(), 3);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_state_whose_key_pair_is_lost_is_merged_under_a_new_key() {
    let page = with_a_note().await;
    let before = page.room().me().player;
    page.unmount().await;
    // The script holds the pair that it has opened last.
    KeyPair::open("another").await.unwrap();
    idb::Factory::new().unwrap().delete("seesaw").unwrap().await.unwrap();
    let page = Mounted::notes().await;
    assert_ne!(page.room().me().player, before);
    page.write(1, "new");
    let page = reload(page).await;
    assert_eq!(page.texts(), ["kept", "new"]);
    assert_eq!(page.errors(), []);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_full_session_storage_is_reported_once_and_the_room_goes_on() {
    let page = with_a_note().await;
    let storage = web::window().session_storage().unwrap().unwrap();
    let fillers =
        Vec::from_iter((8..24).rev().map(|power| (format!("filler {power}"), 1 << power)));
    for (key, length) in &fillers {
        // The pieces that fit leave less space than the smallest one takes.
        let _ = storage.set_item(key, &"x".repeat(*length));
    }
    let long = "x".repeat(10_000);
    page.write(1, &long);
    page.wait_for_error(Error::Storage).await;
    page.write(2, "more");
    fillers.iter().for_each(|(key, _)| storage.remove_item(key).unwrap());
    assert_eq!(page.errors(), [Error::Storage]);
    let page = reload(page).await;
    assert_eq!(page.texts(), ["kept", &long, "more"]);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_newcomer_keeps_its_changes_while_the_server_is_down() {
    set_address("#0123456789abcdefghjkmnpq");
    let page = Mounted::notes().await;
    page.write(0, "early");
    let page = reload(page).await;
    page.write(1, "later");
    assert_eq!(page.texts(), ["early", "later"]);
    assert!(page.view(|it| !matches!(it.connection, Connection::Ended(_))));
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn the_person_of_a_member_who_has_left_is_known_after_a_reload() {
    let page = with_a_note().await;
    let room = page.room().key().storage_id("notes");
    let me = (page.room().me().player, page.room().person());
    let departed = (PlayerId::from_random(1), PlayerId::from_random(2));
    page.unmount().await;
    save_people(room, &[departed]);

    let page = Mounted::notes().await;
    page.room().set_name("Bo").unwrap();
    next_frame().await;

    assert_eq!(load_people(room), [departed, me]);
    page.unmount().await;
}
