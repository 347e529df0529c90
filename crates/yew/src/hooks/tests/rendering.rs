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
            <RoomProvider<Notes> application="notes" member_name="Ana">
                { probe }<FirstNote renderings={Rc::clone(&renderings)} /><Names />
            </RoomProvider<Notes>>
        }
    })
    .await;
    assert_eq!((page.text().await, renderings.get()), (" Ana true".into(), 1));
    for text in ["a", "b", "c"] {
        page.write(0, text);
        yew::scheduler::flush().await;
    }
    assert_eq!((page.text().await, renderings.get()), ("c Ana true".into(), 2));
    page.write(1, "another note");
    page.room().set_name("Bo").unwrap();
    assert_eq!((page.text().await, renderings.get()), ("c Bo true".into(), 2));
    page.unmount().await;
}
