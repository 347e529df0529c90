//! The page's address: reads it, changes it, and makes the links to games.

use core::cell::Cell;

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use seesaw_protocol::invitation::Invitation;
pub(crate) use seesaw_yew::shell::web::wants_relay;
use wasm_bindgen::JsValue;

use crate::browser::{self, back};
use crate::view_model::{self, Pasted, Route};

/// The state of a history entry at which a practice has begun. The next page takes its place.
const PLAYED: &str = "played";

/// The route of the page's current address.
#[must_use]
pub(crate) fn route() -> Route {
    // Reading one's own address fails only for a page of another origin.
    Route::from_fragment(&browser::window().location().hash().unwrap_or_default())
}

/// The invitation to a game in the page's address, if there is one.
#[must_use]
pub(crate) fn invitation() -> Option<Invitation> {
    match route() {
        Route::Game(invitation) | Route::Display(invitation) => Some(invitation),
        _ => None,
    }
}

/// The number of bots in a practice, by the page's address.
#[must_use]
pub(crate) fn bots() -> u8 {
    view_model::bots(&browser::window().location().search().unwrap_or_default())
}

/// The shareable link to a game, at `origin` or else at the page's own origin. The query is omitted, because sites
/// that link to a game append tracking parameters.
#[must_use]
pub(crate) fn link_to(invitation: Invitation, origin: Option<&str>) -> String {
    link(origin, &fragment(invitation))
}

/// The link to the landing page, at `origin` if one is given.
#[must_use]
pub(crate) fn link_to_landing(origin: Option<&str>) -> String {
    link(origin, "")
}

/// The link to a challenge with this packed ghost, at `origin` if one is given.
#[must_use]
pub(crate) fn link_to_challenge(ghost: &str, origin: Option<&str>) -> String {
    link(origin, &view_model::challenge_fragment(ghost))
}

fn link(origin: Option<&str>, fragment: &str) -> String {
    let location = browser::window().location();
    let origin = origin.map_or_else(|| location.origin().unwrap_or_default(), Into::into);
    format!("{origin}{}{fragment}", location.pathname().unwrap_or_default())
}

/// Adds the parameter `relay` to `query` if `is_wanted` is set or the page's address has it anywhere. Every navigation
/// must keep that parameter, or other players would see this player's IP address.
fn keeping_relay(query: &str, is_wanted: bool) -> String {
    if view_model::has_relay_parameter(query) || !(is_wanted || wants_relay()) {
        query.to_owned()
    } else if query.is_empty() {
        "?relay".to_owned()
    } else {
        format!("{query}&relay")
    }
}

/// Changes the page's address to that of a route, and adds an entry to the history unless the present one is
/// of no use to go back to.
pub(crate) fn go(route: &Route) {
    push(route, false);
}

fn push(route: &Route, wants_relay: bool) {
    let location = browser::window().location();
    let query = keeping_relay(&location.search().unwrap_or_default(), wants_relay);
    let page = location.pathname().unwrap_or_default() + &query;
    if let Ok(history) = browser::window().history() {
        // Some browsers refuse hundreds of changes in a minute. Then the page stays where it is.
        let url = page + &route.to_fragment();
        let _ = if is_played() || back::is_on_guard() {
            // The landing page inherits the mark, so that many practices take one entry.
            let state = (is_played() && *route == Route::Landing).then_some(PLAYED);
            history.replace_state_with_url(&state.into(), "", Some(&url))
        } else {
            history.push_state_with_url(&JsValue::NULL, "", Some(&url))
        };
    }
}

/// Call this on arrival at an address. A practice begins at once, so if Back or Forward has led to one, this goes on to
/// the landing page.
pub(crate) fn skip_played_practice() {
    if !matches!(route(), Route::Practice) {
        return;
    }
    let Ok(history) = browser::window().history() else { return };
    if is_played() {
        go(&Route::Landing);
    } else {
        let _ = history.replace_state(&PLAYED.into(), "");
    }
}

fn is_played() -> bool {
    browser::window().history().and_then(|it| it.state()).is_ok_and(|state| state == PLAYED)
}

/// Whether this page was loaded by a reload.
pub(crate) fn is_reloaded() -> bool {
    let loads = browser::window().performance().map(|it| it.get_entries_by_type("navigation"));
    loads.is_some_and(|loads| browser::property(&loads.get(0), "type") == "reload")
}

/// Navigates to a pasted link. Returns `true` if the link stays on this page, and `false` if it leads to another site.
pub(crate) fn follow(pasted: &Pasted) -> bool {
    let here = link_to_landing(None);
    let is_here =
        |site: &String| site.trim_end_matches('/').eq_ignore_ascii_case(here.trim_end_matches('/'));
    let Some(site) = pasted.site.as_ref().filter(|site| !is_here(site)) else {
        push(&pasted.route, pasted.wants_relay);
        return true;
    };
    let query = keeping_relay("", pasted.wants_relay);
    let fragment = pasted.route.to_fragment();
    // `assign` throws for an invalid address, and then the page stays where it is.
    let _ = browser::window().location().assign(&format!("{site}{query}{fragment}"));
    false
}

/// Repairs a link whose `#` a messenger has percent-encoded, by moving the route from the query back to the fragment.
pub(crate) fn repair() {
    let window = browser::window();
    let encoded = Route::in_query(&window.location().search().unwrap_or_default());
    if let Some(encoded) = encoded
        && matches!(route(), Route::Landing)
        && let Ok(history) = window.history()
    {
        let address = link(None, &(keeping_relay("", false) + &encoded.to_fragment()));
        let _ = history.replace_state_with_url(&JsValue::NULL, "", Some(&address));
    }
}

/// Whether the page's address asks for a display.
#[must_use]
pub(crate) fn is_display() -> bool {
    matches!(route(), Route::Display(_) | Route::Code { is_display: true, .. })
}

/// Replaces the page's address with another link to the same game, or to its display. A query after the link is kept.
pub(crate) fn replace(invitation: Invitation, is_display: bool) {
    let mut address = fragment(invitation);
    if is_display {
        address = view_model::display_link(&address);
    }
    let before = browser::window().location().hash().unwrap_or_default();
    if let Some((_, query)) = before.split_once('?') {
        address = address + "?" + query;
    }
    if let Ok(history) = browser::window().history() {
        // The state may mark this entry as the guard against Back.
        let state = history.state().unwrap_or(JsValue::NULL);
        // The browser may refuse, as in `go`. A stale address does no harm.
        let _ = history.replace_state_with_url(&state, "", Some(&address));
    }
}

fn fragment(invitation: Invitation) -> String {
    format!("#{invitation}")
}

/// Loads the page again.
pub(crate) fn reload() {
    // It fails only for a page of another origin.
    let _ = browser::window().location().reload();
}

/// Loads the page again if the server answers. Otherwise the browser would show an error in place of the page,
/// and nobody would be there to try again.
pub(crate) fn reload_if_server_responds() {
    browser::spawn(async {
        if browser::fetch("", "text").await.is_ok() {
            reload();
        }
    });
}

/// Calls `on_change` whenever the person changes the address, until the listeners are dropped.
pub(crate) fn listen(on_change: impl Fn() + Clone + 'static) -> [EventListener; 2] {
    // Most browsers fire both events when the person types another fragment. The back button fires `hashchange` only if
    // the fragments differ.
    let window = browser::window();
    let on_fragment = on_change.clone();
    let fragment = EventListener::new(&window, "hashchange", move |_| on_fragment());

    // The guard against Back listens after this listener, and may correct the address.
    let pending = Cell::new(None);
    let entry = EventListener::new(&window, "popstate", move |_| {
        pending.set(Some(Timeout::new(0, on_change.clone())));
    });
    [fragment, entry]
}
