//! The hooks of one page. No server answers it, so it hosts a room of its own.

use core::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use js_sys::Promise;
use room::crdt::Max;
use room::shared::{Error, limits};
use wasm_bindgen_futures::JsFuture;
use wasm_bindgen_test::wasm_bindgen_test;
use yew::AppHandle;
use yew::prelude::*;

use super::*;
use crate::shell::web;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

type Notes = BTreeMap<u8, Max<String>>;

fn note(key: u8, text: &str) -> Notes {
    [(key, Max::new(text.into()))].into()
}

/// What the test sees of the components.
#[derive(Default)]
struct Seen {
    room: RefCell<Option<RoomHandle<Notes>>>,
    renderings: Cell<usize>,
    errors: RefCell<Vec<Error>>,
}

#[derive(Clone, Default, Properties)]
struct Props {
    seen: Rc<Seen>,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.seen, &other.seen)
    }
}

#[component]
fn FirstNote(Props { seen }: &Props) -> Html {
    seen.room.replace(Some(use_room::<Notes>()));
    seen.renderings.set(seen.renderings.get() + 1);
    let text = use_selector(|notes: &Notes| notes.get(&0).map(|it| it.value().clone()));
    html! { text.unwrap_or_default() }
}

#[component]
fn Names() -> Html {
    use_members().iter().map(|it| html! { format!(" {} {}", it.name, it.is_host) }).collect()
}

#[component]
fn App(Props { seen }: &Props) -> Html {
    let errors = Rc::clone(seen);
    let on_error = Callback::from(move |error| errors.errors.borrow_mut().push(error));
    html! {
        <RoomProvider<Notes> application="notes" member_name="Ana" {on_error}>
            <FirstNote seen={Rc::clone(seen)} /><Names />
        </RoomProvider<Notes>>
    }
}

struct Mounted {
    app: AppHandle<App>,
    root: web_sys::Element,
    seen: Rc<Seen>,
    room: RoomHandle<Notes>,
}

impl Mounted {
    /// Mounts the app in the room of the page's address.
    async fn again() -> Self {
        let (root, props) = (web::document().create_element("div").unwrap(), Props::default());
        let app = yew::Renderer::<App>::with_root_and_props(root.clone(), props.clone()).render();
        for _ in 0..6_000 {
            if let Some(room) = props.seen.room.take() {
                return Self { app, root, seen: props.seen, room };
            }
            TimeoutFuture::new(10).await;
        }
        panic!("the provider has not entered its room within a minute");
    }

    async fn in_new_room() -> Self {
        let history = web::window().history().unwrap();
        history.replace_state_with_url(&0.into(), "", Some("#")).unwrap();
        Self::again().await
    }

    /// The text after the next frame.
    async fn text(&self) -> String {
        let frame = Promise::new(&mut |resolve, _| {
            web::window().request_animation_frame(&resolve).unwrap();
        });
        JsFuture::from(frame).await.unwrap();
        yew::scheduler::flush().await;
        self.root.text_content().unwrap()
    }
}

#[wasm_bindgen_test]
async fn a_component_renders_once_a_frame_and_only_if_its_value_has_changed() {
    let page = Mounted::in_new_room().await;
    assert_eq!((page.text().await, page.seen.renderings.get()), (" Ana true".into(), 1));
    for text in ["a", "b", "c"] {
        page.room.change(|_, _| note(0, text)).unwrap();
        yew::scheduler::flush().await;
    }
    assert_eq!((page.text().await, page.seen.renderings.get()), ("c Ana true".into(), 2));
    page.room.change(|_, _| note(1, "another note")).unwrap();
    page.room.set_name("Bo").unwrap();
    assert_eq!((page.text().await, page.seen.renderings.get()), ("c Bo true".into(), 2));
    page.app.destroy();
}

#[wasm_bindgen_test]
async fn a_change_may_read_the_room_and_its_error_goes_to_the_provider() {
    let page = Mounted::in_new_room().await;
    let room = page.room.clone();
    let write = page.room.callback_with(move |_, me, length| {
        assert!(room.me() == me && !room.now().is_zero());
        note(0, &"x".repeat(length))
    });
    [limits::STATE_BYTES, 2].into_iter().for_each(|length| write.emit(length));
    assert_eq!(page.text().await, "xx Ana true");
    assert_eq!(*page.seen.errors.borrow(), [Error::StateTooLarge]);
    page.app.destroy();
}

#[wasm_bindgen_test]
async fn a_provider_that_returns_has_its_member_and_its_state_but_a_new_replica() {
    let page = Mounted::in_new_room().await;
    page.room.change(|_, _| note(0, "kept")).unwrap();
    page.room.set_name("Bo").unwrap();
    let before = page.room.me();
    page.app.destroy();
    yew::scheduler::flush().await;
    let page = Mounted::again().await;
    assert_eq!(page.text().await, "kept Bo true");
    assert_eq!(page.room.name_of(before.player).as_deref(), Some("Bo"));
    assert_eq!((page.room.me().player, page.room.me().incarnation), (before.player, 1));
    page.app.destroy();
}
