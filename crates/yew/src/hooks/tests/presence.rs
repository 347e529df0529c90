//! The value that this page shows to the others.

use core::fmt::Debug;
use std::collections::BTreeSet;

use seesaw_room::shared::{EphemeralMessage, limits};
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

/// Sets `value` once, and shows all values of its type.
#[hook]
fn use_shown<P: EphemeralMessage + Debug + 'static>(value: P) -> String {
    let (values, set) = use_presence::<P>();
    use_effect_with((), move |()| set.emit(value));
    format!("{:?}", Vec::from_iter(values.iter().map(|(_, value)| value)))
}

async fn enter(children: Html) -> Mounted<Shopping> {
    Mounted::new(|probe, on_error| {
        html! {
            <Room<Shopping> application="list" room_key={RoomKey::strong()} {on_error}>
                { children }{ probe }
            </Room<Shopping>>
        }
    })
    .await
}

#[wasm_bindgen_test]
async fn two_components_with_two_types_each_have_their_own_value() {
    #[component]
    fn Pointer() -> Html {
        use_shown((3, 4)).into()
    }
    #[component]
    fn IsTyping() -> Html {
        use_shown(true).into()
    }

    let page = enter(html! { <><Pointer /><IsTyping /></> }).await;

    assert_eq!(page.text().await, "[(3, 4)][true]");
    assert_eq!(page.errors(), []);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn of_two_types_that_look_alike_the_first_works_and_the_second_gets_an_error() {
    #[component]
    fn Numbers() -> Html {
        let list = use_shown(vec![1_u8]);
        let set = use_shown(BTreeSet::from([2_u8]));
        html! { <>{ list }{ set }</> }
    }

    let page = enter(html! { <Numbers /> }).await;

    page.wait_for_error(Error::AmbiguousPresence).await;
    assert_eq!(page.text().await, "[[1]][]");
    page.unmount().await;
}
