//! A provider with the routers of `yew-router`.

#![expect(clippy::disallowed_types, reason = "the derive of `Routable` uses a hash map")]

use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use yew_router::prelude::*;

use super::*;

#[derive(Clone, Debug, PartialEq, Routable)]
enum Route {
    #[not_found]
    #[at("/")]
    Home,
    #[at("/poll/:id")]
    Poll { id: u8 },
}

/// Puts a component around some content.
type Wrap = fn(Html) -> Html;

const PROVIDER: Wrap =
    |content| html! { <Room<Notes> application="notes">{ content }</Room<Notes>> };

/// A first visitor clicks a link, reloads, and goes back. Returns the address after the link, with `KEY` for the key.
async fn click_and_reload(outer: Wrap, inner: Wrap) -> String {
    let load = || {
        Mounted::<Notes>::new(move |probe, _| {
            let link = html! { <Link<Route> to={Route::Poll { id: 7 }} /> };
            let render = |route: Route| html! { format!("{route:?}") };
            outer(inner(html! { <>{ probe }{ link }<Switch<Route> {render} /></> }))
        })
    };
    let location = web::window().location();
    let address = || location.pathname().unwrap() + &location.hash().unwrap();
    let page = load().await;
    let key = page.room().key();
    let has_key = || address().contains(&key.to_string());
    until("the key in the first address", has_key).await;
    assert_eq!(page.text().await, "Home");
    assert_eq!(page.view(|it| it.origin), Origin::Created);
    page.write(0, "kept");
    page.root
        .query_selector("a")
        .unwrap()
        .unwrap()
        .unchecked_into::<web_sys::HtmlElement>()
        .click();
    until("the key after the link", has_key).await;
    let linked = address().replace(&key.to_string(), "KEY");
    page.unmount().await;

    let page = load().await;
    assert_eq!(page.text().await, "Poll { id: 7 }");
    assert_eq!(page.room().key(), key);
    assert_eq!(page.texts(), ["kept"]);
    web::window().history().unwrap().back().unwrap();
    until("the first route", || page.root.text_content().unwrap() == "Home" && has_key()).await;
    assert_eq!(page.room().key(), key);
    page.unmount().await;
    linked
}

#[wasm_bindgen_test]
async fn a_reload_after_a_link_of_a_browser_router_enters_the_same_room() {
    let router: Wrap = |content| html! { <BrowserRouter>{ content }</BrowserRouter> };
    for (outer, inner) in [(PROVIDER, router), (router, PROVIDER)] {
        set_address("/");
        assert_eq!(click_and_reload(outer, inner).await, "/poll/7#KEY");
    }
}

#[wasm_bindgen_test]
async fn a_reload_after_a_link_of_a_hash_router_enters_the_same_room() {
    let router: Wrap = |content| html! { <HashRouter>{ content }</HashRouter> };
    // Only the first such router of a page replaces a fragment that is no route, here the provider's key.
    set_address("/");
    for (outer, inner) in [(PROVIDER, router), (router, PROVIDER)] {
        assert_eq!(click_and_reload(outer, inner).await, "/#/poll/7?room=KEY");
        set_address("/#/");
    }
}
