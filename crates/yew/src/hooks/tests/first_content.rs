//! A new room gets its first content exactly once.

use seesaw_room::Ending;
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;

async fn enter(key: RoomKey, keep: bool) -> Mounted<Shopping> {
    let first_content = FirstContent::new(|list: &mut Shopping| list.items.push("tea".into()));
    Mounted::new(|probe, on_error| {
        html! {
            <Room<Shopping> application="first" room_key={key} {keep} {first_content} {on_error}>
                { probe }
            </Room<Shopping>>
        }
    })
    .await
}

#[wasm_bindgen_test]
async fn the_first_content_neither_doubles_nor_returns_and_is_no_step_of_undo() {
    for keep in [false, true] {
        let key = RoomKey::strong();
        let page = enter(key, keep).await;
        assert_eq!(page.room().undo(), Ok(false));
        assert_eq!(page.texts(), ["tea"]);
        page.unmount().await;
        let page = enter(key, keep).await;
        assert_eq!(page.texts(), ["tea"]);
        page.room().edit(|list| list.items.clear()).unwrap();
        page.unmount().await;
        let page = enter(key, keep).await;
        assert!(page.texts().is_empty());
        assert_eq!(page.errors(), []);
        page.unmount().await;
    }
}

#[wasm_bindgen_test]
async fn a_link_to_a_new_room_creates_it_in_the_first_tab_that_opens_the_link() {
    for keep in [false, true] {
        let key = RoomKey::strong();
        new_keys::become_another_tab();
        let first = enter(key, keep).await;
        assert_eq!(first.view(|it| it.origin), Origin::Created);
        assert_eq!(first.texts(), ["tea"]);
        new_keys::become_another_tab();
        let second = enter(key, keep).await;
        assert_ne!(second.view(|it| it.origin), Origin::Created);
        assert_ne!(second.room().me().player, first.room().me().player);
        assert_eq!(second.room().person(), first.room().person());
        assert!(second.room().name_of(second.room().person()).is_some());
        first.unmount().await;
        second.unmount().await;
    }
}

#[wasm_bindgen_test]
async fn a_friends_key_and_the_key_of_no_room_get_no_first_content() {
    for (key, has_ended) in [("0".repeat(26).parse().unwrap(), false), (RoomKey::default(), true)] {
        let page = enter(key, true).await;
        assert!(page.texts().is_empty());
        assert_eq!(
            page.view(|it| it.connection == Connection::Ended(Ending::Uninvited)),
            has_ended
        );
        page.unmount().await;
    }
}
