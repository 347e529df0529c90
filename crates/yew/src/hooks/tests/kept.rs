//! Rooms that the browser keeps.

use idb::{Factory, TransactionMode};
use js_sys::Uint8Array;
use seesaw_room::Ending;
use seesaw_room::crdt::Counter;
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;

async fn enter<T: Shareable + 'static>(application: &'static str, key: RoomKey) -> Mounted<T> {
    Mounted::new(|probe, on_error| {
        html! { <Room<T> {application} room_key={key} {on_error}>{ probe }</Room<T>> }
    })
    .await
}

/// Closes the tab, whose own storage is lost with it.
async fn close<T: Shareable + 'static>(page: Mounted<T>) {
    page.unmount().await;
    web::window().session_storage().unwrap().unwrap().clear().unwrap();
}

async fn with_tea(application: &'static str, key: RoomKey) -> Mounted<Shopping> {
    let page = enter(application, key).await;
    page.add("tea");
    next_frame().await;
    until("the device's confirmation", || page.view(|it| it.kept == Kept::OnDevice)).await;
    page
}

#[wasm_bindgen_test]
async fn the_next_visit_has_the_same_member_and_name_and_even_the_last_edit() {
    let key = RoomKey::strong();
    let page = with_tea("list", key).await;
    let member = page.room().me().player;
    page.room().set_name("Bo").unwrap();
    page.add("jam");
    page.add("milk");
    close(page).await;
    let page = enter::<Shopping>("list", key).await;
    assert_eq!(page.texts(), ["tea", "jam", "milk"]);
    assert_eq!(page.view(|it| it.members[0].id), member);
    assert_eq!(page.view(|it| it.members[0].name.clone()), "Bo");
    assert_eq!(page.view(|it| it.origin), Origin::Found);
    assert_eq!(page.errors(), []);
    close(page).await;
}

#[wasm_bindgen_test]
async fn a_second_tab_has_the_same_name_and_sees_each_edit() {
    let key = RoomKey::strong();
    let first = with_tea("list", key).await;
    first.room().set_name("Bo").unwrap();
    let second = enter::<Shopping>("list", key).await;
    assert_ne!(first.room().me(), second.room().me());
    assert_eq!([first.room().person(), second.room().person()], [first.room().me().player; 2]);
    assert_eq!(second.view(|it| it.members[0].name.clone()), "Bo");
    first.add("jam");
    second.add("milk");
    until("equal lists", || first.texts().len() == 3 && first.texts() == second.texts()).await;
    close(first).await;
    close(second).await;
}

#[wasm_bindgen_test]
async fn a_handle_that_outlives_a_kept_room_saves_nothing() {
    let key = RoomKey::strong();
    let page = with_tea("list", key).await;
    let old = page.room();
    close(page).await;
    assert_eq!(old.edit(|list| list.items.clear()), Err(Error::Ended));
    let page = enter::<Shopping>("list", key).await;
    assert_eq!(page.texts(), ["tea"]);
    close(page).await;
}

#[wasm_bindgen_test]
async fn the_rooms_of_an_application_are_listed_until_they_are_forgotten() {
    let [first, second, other] = [(); 3].map(|()| RoomKey::strong());
    for (application, key) in [("listed", first), ("listed", second), ("other", other)] {
        close(with_tea(application, key).await).await;
    }
    assert_eq!(kept_rooms("listed").await, Ok(vec![second, first]));
    close(enter::<Shopping>("listed", first).await).await;
    assert_eq!(kept_rooms("listed").await, Ok(vec![first, second]));
    forget_room("listed", first).await.unwrap();
    forget_room("listed", other).await.unwrap();
    assert_eq!(kept_rooms("listed").await, Ok(vec![second]));
    assert_eq!(kept_rooms("other").await, Ok(vec![other]));

    // The others still have the room, so its first content must not be added again.
    let page = enter::<Shopping>("listed", first).await;
    assert!(page.texts().is_empty());
    assert_eq!(page.view(|it| it.origin), Origin::Searching);
    close(page).await;
}

#[wasm_bindgen_test]
async fn a_room_that_is_forgotten_during_a_write_ends_and_does_not_come_back() {
    let key = RoomKey::strong();
    let page = enter::<Shopping>("forgotten", key).await;
    page.add("tea");
    forget_room("forgotten", key).await.unwrap();
    let left = Connection::Ended(Ending::Left);
    until("the end of the page", || page.view(|it| it.connection == left)).await;
    page.unmount().await;
    assert_eq!(kept_rooms("forgotten").await, Ok(vec![]));
    let page = enter::<Shopping>("forgotten", key).await;
    assert!(page.texts().is_empty());
    assert_eq!(page.errors(), []);
    close(page).await;
}

#[wasm_bindgen_test]
async fn a_new_field_opens_a_kept_room_and_a_changed_value_is_left_for_a_rollback() {
    #[derive(Shared)]
    struct Wider {
        likes: Counter,
        items: List<Register<String>>,
    }
    #[derive(Shared)]
    struct Changed {
        items: List<Register<(String, String)>>,
    }
    let key = RoomKey::strong();
    close(with_tea("list", key).await).await;
    let page = enter::<Wider>("list", key).await;
    assert_eq!(page.room().edit(|list| (list.likes.add(1), list.items.len()).1), Ok(1));
    close(page).await;
    let page = enter::<Changed>("list", key).await;
    page.wait_for_error(Error::Unreadable).await;
    close(page).await;
    let page = enter::<Shopping>("list", key).await;
    assert_eq!(page.texts(), ["tea"]);
    close(page).await;
}

#[wasm_bindgen_test]
async fn a_record_that_cannot_be_read_is_reported_and_left_as_it_is() {
    let key = RoomKey::strong();
    close(with_tea("list", key).await).await;
    let database = Factory::new().unwrap().open("seesaw rooms", None).unwrap().await.unwrap();
    let rooms = || {
        let transaction = database.transaction(&["rooms"], TransactionMode::ReadWrite).unwrap();
        transaction.object_store("rooms").unwrap()
    };
    let id = JsValue::from(key.storage_id("list").to_string());
    rooms().put(&Uint8Array::from(&[99][..]), Some(&id)).unwrap().await.unwrap();
    let page = enter::<Shopping>("list", key).await;
    page.wait_for_error(Error::Storage).await;
    assert_eq!(page.texts(), ["tea"]);
    close(page).await;
    let stored = rooms().get(id).unwrap().await.unwrap().unwrap();
    assert_eq!(Uint8Array::new(&stored).to_vec(), [99]);
    forget_room("list", key).await.unwrap();
    database.close();
}

#[wasm_bindgen_test]
async fn an_undo_and_a_redo_are_stored_but_their_steps_are_not() {
    let key = RoomKey::strong();
    let page = with_tea("list", key).await;
    let room = page.room();
    room.edit(|list| list.items.clear()).unwrap();
    assert_eq!(room.undo(), Ok(true));
    assert_eq!(room.undo(), Ok(true));
    assert_eq!(room.undo(), Ok(false));
    assert!(!room.can_undo());
    assert!(room.can_redo());
    assert_eq!(room.redo(), Ok(true));
    close(page).await;
    assert_eq!(room.undo(), Err(Error::Ended));
    let page = enter::<Shopping>("list", key).await;
    assert_eq!(page.texts(), ["tea"]);
    assert!(!page.room().can_undo());
    close(page).await;
}

#[wasm_bindgen_test]
async fn a_bare_address_reopens_the_last_room_on_request_and_otherwise_makes_a_strong_key() {
    let mut keys = Vec::new();
    for reopen in [true, true, false, true] {
        set_address("#");
        let page = Mounted::<Shopping>::new(|probe, on_error| {
            html! { <Room<Shopping> application="bare" {reopen} {on_error}>{ probe }</Room<Shopping>> }
        })
        .await;
        keys.push(page.room().key().to_string());
        assert_eq!(web::window().location().hash().unwrap(), format!("#{}", page.room().key()));
        close(page).await;
    }
    assert_eq!(keys[0], keys[1]);
    assert_eq!(keys[2], keys[3]);
    assert_ne!(keys[0], keys[2]);
    assert!(keys.iter().all(|key| key.len() == 28), "{keys:?}");
}
