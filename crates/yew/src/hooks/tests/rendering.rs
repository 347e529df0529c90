//! When components render.

use core::cell::Cell;

use wasm_bindgen_test::wasm_bindgen_test;

use super::*;

#[derive(PartialEq, Properties)]
struct Props {
    renderings: Rc<Cell<usize>>,
}

#[component]
fn FirstNote(Props { renderings }: &Props) -> Html {
    renderings.set(renderings.get() + 1);
    let text = use_selector(|notes: &Notes| notes.get(&0).map(|it| it.value().clone()));
    html! { text.unwrap_or_default() }
}

#[component]
fn Names() -> Html {
    use_members().iter().map(|it| html! { format!(" {} {}", it.name, it.is_host) }).collect()
}

#[wasm_bindgen_test]
async fn a_component_renders_once_a_frame_and_only_if_its_value_has_changed() {
    set_address("#");
    let renderings = Rc::new(Cell::new(0));
    let page = Mounted::<Notes>::new(|probe, _| {
        html! {
            <Room<Notes> application="notes" member_name="Ana">
                { probe }<FirstNote renderings={Rc::clone(&renderings)} /><Names />
            </Room<Notes>>
        }
    })
    .await;
    assert_eq!(page.text().await, " Ana true");
    assert_eq!(renderings.get(), 1);
    for text in ["a", "b", "c"] {
        page.write(0, text);
        yew::scheduler::flush().await;
    }
    assert_eq!(page.text().await, "c Ana true");
    assert_eq!(renderings.get(), 2);
    page.write(1, "another note");
    page.room().set_name("Bo").unwrap();
    assert_eq!(page.text().await, "c Bo true");
    assert_eq!(renderings.get(), 2);
    page.unmount().await;
}

#[component]
fn CanUndo() -> Html {
    let room = use_room::<Shopping>();
    let can_undo = use_selector(move |_: &Shopping| room.can_undo());
    html! { can_undo.to_string() }
}

#[wasm_bindgen_test]
async fn a_restore_is_no_step_once_the_history_is_cleared_and_a_selector_sees_that() {
    let page = Mounted::<Shopping>::new(|probe, _| {
        html! { <Room<Shopping> application="list" room_key={RoomKey::strong()}>{ probe }<CanUndo /></Room<Shopping>> }
    })
    .await;
    let room = page.room();
    page.add("tea");
    let backup = room.backup();
    page.add("jam");
    room.restore(&backup).unwrap();
    assert_eq!(page.text().await, "true");

    room.clear_history();

    assert_eq!(page.text().await, "false");
    assert_eq!(room.undo(), Ok(false));
    assert_eq!(page.texts(), ["tea"]);
    page.unmount().await;
}

#[wasm_bindgen_test]
async fn a_status_that_the_provider_meets_between_two_frames_does_not_stay() {
    let key = RoomKey::strong();
    let mut child = Html::default();
    let room = |member_name: &'static str, child: &Html| {
        html! { <Room<Shopping> application="list" room_key={key} {member_name}>{ child.clone() }</Room<Shopping>> }
    };
    let mut page = Mounted::<Shopping>::new(|probe, _| {
        child = probe;
        room("Ana", &child)
    })
    .await;
    next_frame().await;
    page.room().set_name("Bo").unwrap();
    page.app.update(AppProps { content: room("any other property", &child) });
    yew::scheduler::flush().await;
    page.room().set_name("Ana").unwrap();
    next_frame().await;
    assert_eq!(page.view(|it| it.members[0].name.clone()), "Ana");
    page.unmount().await;
}
