//! What an edit may do, and what happens when it fails.

use seesaw_room::shared::limits;
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;

#[derive(PartialEq, Properties)]
struct SenderProps {
    take: Callback<Callback<String>>,
}

#[component]
fn Sender(SenderProps { take }: &SenderProps) -> Html {
    take.emit(use_messages(|_, _: &String| ()));
    Html::default()
}

/// A new room, and the callback that sends its ephemeral messages.
async fn enter() -> (Mounted<Shopping>, Callback<String>) {
    let send = Rc::new(RefCell::new(None));
    let slot = Rc::clone(&send);
    let take = Callback::from(move |send| drop(slot.replace(Some(send))));
    let page = Mounted::new(|probe, on_error| {
        html! {
            <Room<Shopping, String> application="list" room_key={RoomKey::strong()} {on_error}>
                <Sender {take} />{ probe }
            </Room<Shopping, String>>
        }
    })
    .await;
    (page, send.take().unwrap())
}

#[wasm_bindgen_test]
async fn a_change_may_read_the_room_and_its_error_goes_to_the_provider() {
    set_address("#");
    let page = Mounted::notes().await;
    let room = page.room();
    let write = page.room().callback_with(move |_, me, length| {
        assert_eq!(room.me(), me);
        assert!(!room.now().is_zero());
        note(0, &"x".repeat(length))
    });
    [limits::STATE_BYTES, 2].into_iter().for_each(|length| write.emit(length));
    assert_eq!(page.texts(), ["xx"]);
    assert_eq!(page.errors(), [Error::StateTooLarge]);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn an_edit_may_read_the_room_rename_its_member_and_send_messages() {
    let (page, send) = enter().await;
    let room = page.room();
    room.set_name("Ana").unwrap();
    let edit = |list: &mut Shopping| {
        assert!(!room.now().is_zero());
        assert_ne!(room.key(), RoomKey::default());
        room.set_name("Bo").unwrap();
        send.emit("short".into());
        send.emit("x".repeat(limits::MESSAGE_BYTES));
        list.items.push(room.name_of(room.me().player).unwrap().to_string().into())
    };
    room.edit(edit).unwrap();
    until("the new name", || page.view(|it| it.members[0].name == "Bo")).await;
    assert_eq!(page.texts(), ["Ana"]);
    assert_eq!(page.errors(), [Error::MessageTooLarge]);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn an_edit_that_fails_changes_nothing_and_returns_its_own_error() {
    #[derive(Debug, PartialEq)]
    enum Refusal {
        Own,
        Room(Error),
    }
    impl From<Error> for Refusal {
        fn from(error: Error) -> Self {
            Self::Room(error)
        }
    }
    let (page, _) = enter().await;
    page.add("tea");
    let replace_all = |text: String, outcome| {
        page.room().try_edit(|list| {
            list.items.clear();
            list.items.push(text.into());
            outcome
        })
    };
    assert_eq!(replace_all("jam".into(), Err(Refusal::Own)), Err(Refusal::Own));
    let too_large = Err(Refusal::Room(Error::StateTooLarge));
    assert_eq!(replace_all("x".repeat(limits::STATE_BYTES), Ok(7)), too_large);
    assert_eq!(page.texts(), ["tea"]);
    assert_eq!(replace_all("jam".into(), Ok(7)), Ok(7));
    assert_eq!(page.texts(), ["jam"]);
    assert_eq!(page.errors(), []);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn an_edit_of_a_row_that_is_gone_fails_and_changes_nothing() {
    let (page, _) = enter().await;
    let room = page.room();
    let id = room.edit(|list| list.items.push("tea".to_owned().into())).unwrap();
    room.edit(|list| list.items.remove(id)).unwrap();
    let edit = move |list: &mut Shopping| {
        list.items.push("jam".to_owned().into());
        list.items[id].set("coffee".to_owned());
    };
    assert_eq!(room.edit(edit), Err(Error::Gone));
    room.edit_callback(move |list, ()| edit(list)).emit(());
    assert!(page.texts().is_empty());
    assert_eq!(page.errors(), [Error::Gone]);
    assert_eq!(room.0.state().items[id].get(), "");
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn an_amendment_joins_the_step_before_it() {
    let (page, _) = enter().await;
    let room = page.room();
    page.add("tea");
    let id = room.edit(|list| list.items.push("j".into())).unwrap();
    room.amend(|list| list.items[id].set("jam".into())).unwrap();

    assert_eq!(room.undo(), Ok(true));

    assert_eq!(page.texts(), ["tea"]);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn an_edit_without_undo_neither_splits_a_step_nor_goes_with_it() {
    let (page, _) = enter().await;
    let room = page.room();
    let id = room.edit(|list| list.items.push("j".into())).unwrap();
    room.edit_without_undo(|list| list.items.push("tea".into())).unwrap();
    room.amend(|list| list.items[id].set("jam".into())).unwrap();

    assert_eq!(room.undo(), Ok(true));

    assert_eq!(page.texts(), ["tea"]);
    assert!(!room.can_undo());
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_callback_reads_the_state_after_the_room_has_ended() {
    let (page, _) = enter().await;
    let room = page.room();
    page.add("tea");

    room.read(|_| room.leave());
    until("the end", || page.view(|it| matches!(it.connection, Connection::Ended(_)))).await;

    assert_eq!(room.edit(|list| list.items.clear()), Err(Error::Ended));
    assert_eq!(room.read(|list| list.items.len()), 1);
    assert_eq!(room.edit(|list| list.items.len()), Ok(1));
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn an_application_can_name_the_error_of_an_empty_name() {
    let (page, _) = enter().await;
    assert_eq!(page.room().set_name(" "), Err(crate::NameError::Empty));
    page.unmount().await;
}
