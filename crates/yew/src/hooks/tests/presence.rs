//! The value that this page shows to the others.

use seesaw_room::shared::limits;
use wasm_bindgen_test::wasm_bindgen_test;

use super::*;

#[derive(PartialEq, Properties)]
struct TypingProps {
    take: Callback<Callback<String>>,
}

#[component]
fn Typing(TypingProps { take }: &TypingProps) -> Html {
    let (drafts, set) = use_presence::<String>();
    take.emit(set);
    html! { for (member, draft) in drafts { { format!("{} types {draft}", member.name) } } }
}

#[wasm_bindgen_test]
async fn a_component_shows_the_latest_value_and_a_refused_one_changes_nothing() {
    let set = Rc::new(RefCell::new(Callback::noop()));
    let slot = Rc::clone(&set);
    let take = Callback::from(move |set| drop(slot.replace(set)));
    let page = Mounted::<Shopping>::new(|probe, on_error| {
        html! {
            <Room<Shopping> application="list" room_key={RoomKey::strong()} member_name="Ana" {on_error}>
                <Typing {take} />{ probe }
            </Room<Shopping>>
        }
    })
    .await;
    assert_eq!(page.text().await, "");
    let set = set.borrow().clone();

    for draft in ["te".into(), "tea".into(), "x".repeat(limits::MESSAGE_BYTES)] {
        set.emit(draft);
    }

    assert_eq!(page.text().await, "Ana types tea");
    assert_eq!(page.errors(), [Error::MessageTooLarge]);
    page.unmount().await;
}
