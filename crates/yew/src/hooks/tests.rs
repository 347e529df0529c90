//! The hooks of one page. No server answers it, so it hosts only the rooms that it has created. To mount a provider
//! again stands for a reload.

mod edits;
mod first_content;
mod kept;
mod loading;
mod presence;
mod rendering;
mod rooms;
mod routers;
mod saves;
mod storage_failures;

use core::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use gloo::timers::future::TimeoutFuture;
use js_sys::Promise;
use seesaw_room::Connection;
use seesaw_room::crdt::{List, Max, Register, Shared};
use seesaw_room::shared::{Error, Kept, Origin, Shareable};
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::JsFuture;
use yew::AppHandle;
use yew::prelude::*;

use super::*;
use crate::shell::web;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

/// A plain lattice.
type Notes = BTreeMap<u8, Max<String>>;

fn note(key: u8, text: &str) -> Notes {
    [(key, Max::new(text.into()))].into()
}

/// A state that is edited in place.
#[derive(Shared)]
struct Shopping {
    items: List<Register<String>>,
}

/// What the hooks have returned to a component.
struct View<T> {
    room: RoomHandle<T>,
    members: Rc<[Member]>,
    connection: Connection,
    kept: Kept,
    origin: Origin,
    has_loaded: bool,
}

#[derive(Properties)]
struct ProbeProps<T: 'static> {
    show: Callback<View<T>>,
}

impl<T> PartialEq for ProbeProps<T> {
    fn eq(&self, other: &Self) -> bool {
        self.show == other.show
    }
}

#[component]
fn Probe<T: Shareable + 'static>(ProbeProps { show }: &ProbeProps<T>) -> Html {
    show.emit(View {
        room: use_room(),
        members: use_members(),
        connection: use_connection(),
        kept: use_kept(),
        origin: use_origin(),
        has_loaded: use_loaded(),
    });
    Html::default()
}

#[derive(PartialEq, Properties)]
struct AppProps {
    content: Html,
}

#[component]
fn App(AppProps { content }: &AppProps) -> Html {
    content.clone()
}

/// An application on the page, with a provider of the state `T`.
struct Mounted<T> {
    app: AppHandle<App>,
    root: web_sys::Element,
    view: Rc<RefCell<Option<View<T>>>>,
    errors: Rc<RefCell<Vec<Error>>>,
}

impl<T: Shareable + 'static> Mounted<T> {
    /// Mounts what `content` makes of a child for the provider and of its `on_error`, and waits for that child.
    async fn new(content: impl FnOnce(Html, Callback<Error>) -> Html) -> Self {
        let view = Rc::new(RefCell::new(None));
        let errors = Rc::new(RefCell::new(Vec::new()));
        let last = Rc::clone(&view);
        let all = Rc::clone(&errors);
        let show = Callback::from(move |view| drop(last.replace(Some(view))));
        let on_error = Callback::from(move |error| all.borrow_mut().push(error));
        let props = AppProps { content: content(html! { <Probe<T> {show} /> }, on_error) };
        let root = web::document().create_element("div").unwrap();
        web::document().body().unwrap().append_child(&root).unwrap();
        let app = yew::Renderer::<App>::with_root_and_props(root.clone(), props).render();
        until("the provider's children", || view.borrow().is_some()).await;
        Self { app, root, view, errors }
    }

    fn view<R>(&self, read: impl FnOnce(&View<T>) -> R) -> R {
        read(self.view.borrow().as_ref().unwrap())
    }

    fn room(&self) -> RoomHandle<T> {
        self.view(|it| it.room.clone())
    }

    /// The errors so far, without those of the missing server.
    fn errors(&self) -> Vec<Error> {
        let all = self.errors.borrow();
        all.iter().copied().filter(|it| !matches!(it, Error::NotKept(_))).collect()
    }

    async fn wait_for_error(&self, error: Error) {
        until(&error.to_string(), || self.errors().contains(&error)).await;
    }

    /// The text after the next frame.
    async fn text(&self) -> String {
        next_frame().await;
        self.root.text_content().unwrap()
    }

    async fn unmount(self) {
        self.app.destroy();
        yew::scheduler::flush().await;
        self.root.remove();
    }
}

impl Mounted<Notes> {
    /// The room of the page's address, which is not kept.
    async fn notes() -> Self {
        Self::new(|probe, on_error| {
            html! { <Room<Notes> application="notes" keep=false {on_error}>{ probe }</Room<Notes>> }
        })
        .await
    }

    fn write(&self, key: u8, text: &str) {
        self.room().change(|_, _| note(key, text)).unwrap();
    }

    fn texts(&self) -> Vec<String> {
        self.room().read(|notes| notes.values().map(|it| it.value().clone()).collect())
    }
}

impl Mounted<Shopping> {
    fn add(&self, text: &str) {
        self.room().edit(|list| list.items.push(text.to_owned().into())).unwrap();
    }

    fn texts(&self) -> Vec<String> {
        self.room().read(|list| list.items.iter().map(|(_, it)| it.get().clone()).collect())
    }
}

/// Waits until the components show all that has happened so far.
async fn next_frame() {
    // After a slow rendering, Yew yields to the browser before it runs the effects. An effect may change the room, and
    // the page must request its frame for that before this function does.
    yew::scheduler::flush().await;
    let frame = Promise::new(&mut |resolve, _| {
        web::window().request_animation_frame(&resolve).unwrap();
    });
    JsFuture::from(frame).await.unwrap();
    yew::scheduler::flush().await;
}

async fn until(what: &str, holds: impl Fn() -> bool) {
    for _ in 0..3_000 {
        if holds() {
            return;
        }
        TimeoutFuture::new(10).await;
    }
    panic!("waited half a minute for: {what}");
}

/// Changes the page's address, as before a load of the page.
fn set_address(address: &str) {
    let history = web::window().history().unwrap();
    history.replace_state_with_url(&JsValue::NULL, "", Some(address)).unwrap();
}
