//! The room's key in the fragment of the page's address. A browser never sends the fragment to a server.
//!
//! The fragment is the key, or else a route of a hash router with the key as a parameter: `#/about?room=KEY`.

use core::cell::Cell;
use std::rc::Rc;

use gloo::timers::callback::{Interval, Timeout};
use wasm_bindgen::JsValue;

use super::key::RoomKey;
use crate::shell::web;

/// The parameter that holds the key in a route.
const PARAMETER: &str = "room=";

/// A route that begins with so long a word is more likely a key that was cut off.
const LONG_WORD: usize = 20;

/// How often the address is checked. A router changes it without an event.
const CHECK_MS: u32 = 200;

/// The room that a page is to enter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Destination {
    pub(super) key: RoomKey,
    /// Whether the address has a fragment that is no key. The page then fails, and makes no room of its own.
    pub(super) is_damaged: bool,
}

impl Destination {
    pub(super) fn of(key: RoomKey) -> Self {
        if key == RoomKey::default() {
            Self::damaged(RoomKey::random())
        } else {
            Self { key, is_damaged: false }
        }
    }

    fn damaged(stand_in: RoomKey) -> Self {
        stand_in.disown();
        Self { key: stand_in, is_damaged: true }
    }

    /// The room of the page's address, unless the address is bare. A `new` key stands in for a damaged one.
    pub(super) fn of_address(new: fn() -> RoomKey) -> Option<Self> {
        if let Some(url) = unescaped(&web::window().location().href().unwrap_or_default()) {
            replace(&url);
        }
        let fragment = fragment();
        parse(&fragment)
            .map(Self::of)
            .or_else(|| is_damaged(&fragment).then(|| Self::damaged(new())))
    }

    /// Writes a key into a bare address.
    pub(super) fn shown(key: RoomKey) -> Self {
        show(key);
        Self::of(key)
    }

    /// Calls `go` when the address gets another key, until the result is dropped. If a router or a link to a heading
    /// takes the key out of the address, this puts it back.
    pub(super) fn watch_address(self, go: impl Fn(Self) + 'static) -> impl Sized {
        let check = Rc::new(move || match parse(&fragment()) {
            Some(key) if key != self.key => go(Self::of(key)),
            None if !self.is_damaged => show(self.key),
            _ => {}
        });
        let check = move || check();
        // The router renders first, because its new route may have no place for this room.
        let timeout = Rc::new(Cell::new(None));
        let later = check.clone();
        let check_soon = move || timeout.set(Some(Timeout::new(0, later.clone())));
        (
            web::listen(["click", "submit", "popstate"], check_soon),
            web::listen(["hashchange"], check.clone()),
            Interval::new(CHECK_MS, check),
        )
    }
}

fn fragment() -> String {
    web::window().location().hash().unwrap_or_default()
}

/// Programs that detect links often include the punctuation after one, or append parameters.
fn first_word(text: &str) -> &str {
    let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    words.find(|word| !word.is_empty()).unwrap_or_default()
}

fn parameter(fragment: &str) -> Option<&str> {
    fragment.split(['?', '&']).skip(1).find_map(|it| it.strip_prefix(PARAMETER))
}

fn parse(fragment: &str) -> Option<RoomKey> {
    [Some(fragment), parameter(fragment)].into_iter().find_map(|it| first_word(it?).parse().ok())
}

/// The address as it was before a messenger escaped the `#` in front of its key, once or twice.
fn unescaped(url: &str) -> Option<String> {
    let (address, own) = url.split_once('#').unwrap_or((url, ""));
    let (page, rest) = address.rsplit_once("%23").or_else(|| address.rsplit_once("%2523"))?;
    let mut fragment = format!("#{rest}");
    for (code, letter) in [("%25", "%"), ("%2F", "/"), ("%3F", "?"), ("%3D", "="), ("%26", "&")] {
        fragment = fragment.replace(code, letter).replace(&code.to_ascii_lowercase(), letter);
    }
    let word = first_word(parameter(&fragment).unwrap_or(&fragment));
    // A key that is also damaged must not lead to another room either. Unlike a long tag, it has digits.
    let is_like_key = word.len() >= LONG_WORD && word.contains(|it: char| it.is_ascii_digit());
    let has_key = parse(&fragment).is_some() || is_like_key && page.ends_with('/');
    (has_key && parse(own).is_none()).then(|| format!("{page}{fragment}"))
}

/// Whether a fragment without a key was meant to have one.
fn is_damaged(fragment: &str) -> bool {
    let is_route = fragment.starts_with("#/") && first_word(fragment).len() < LONG_WORD;
    !fragment.is_empty() && (!is_route || parameter(fragment).is_some())
}

fn with_key(fragment: &str, key: RoomKey) -> String {
    if !fragment.starts_with("#/") || is_damaged(fragment) {
        return format!("#{key}");
    }
    format!("{fragment}{}{PARAMETER}{key}", if fragment.contains('?') { '&' } else { '?' })
}

fn show(key: RoomKey) {
    let location = web::window().location();
    let path = location.pathname();
    let query = location.search();
    // A bare fragment would be relative to the page's `base` element.
    let url = path.unwrap_or_default() + &query.unwrap_or_default() + &with_key(&fragment(), key);
    replace(&url);
}

fn replace(url: &str) {
    if let Ok(history) = web::window().history() {
        // Some browsers refuse hundreds of changes in a minute. The room works all the same.
        let _ = history.replace_state_with_url(
            &history.state().unwrap_or(JsValue::NULL),
            "",
            Some(url),
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_read_in_capitals_and_before_other_text() {
        for key in [RoomKey::strong(), RoomKey::random(), crate::new_invitation().into()] {
            let text = key.to_string();
            let capitals = format!("#{}?a=b", text.to_uppercase());
            for fragment in [format!("#{text}"), format!("#/{text})."), capitals] {
                assert_eq!(parse(&fragment), Some(key), "{fragment}");
            }
            let cut = [format!("#/{}", &text[1..]), format!("#/a?room={}", &text[1..])];
            for fragment in ["#top", &text[1..], &format!("#{text}0"), &cut[0], &cut[1]] {
                assert!(parse(fragment).is_none() && is_damaged(fragment), "{fragment}");
                assert_eq!(with_key(fragment, key), format!("#{key}"));
            }
        }
    }

    #[test]
    fn an_escaped_hash_is_mended_only_before_a_key() {
        let key = "0123456789abc0defghjkmnpqr";
        for (escaped, mended) in [
            ("/%23KEY", Some("/#KEY")),
            ("/%23KEY0", Some("/#KEY0")),
            ("/c%23/7?a=b%23KEY&from=chat", Some("/c%23/7?a=b#KEY&from=chat")),
            ("/%2523KEY", Some("/#KEY")),
            ("/%23/about?room=KEY#/", Some("/#/about?room=KEY")),
            ("/%23%2fabout%3Froom%3DKEY", Some("/#/about?room=KEY")),
            ("/?colour=%23ff0000", None),
            ("/tags/%23throwbackthursdaypictures", None),
            ("/?back=%23KEY#KEY", None),
        ] {
            let url = |path: &str| format!("https://example.org{}", path.replace("KEY", key));
            assert_eq!(unescaped(&url(escaped)), mended.map(url), "{escaped}");
        }
    }

    #[test]
    fn a_route_of_a_hash_router_gets_the_key_as_a_parameter() {
        let key = RoomKey::random();
        for (route, start) in
            [("", "#"), ("#/", "#/?room="), ("#/poll/7?a=b", "#/poll/7?a=b&room=")]
        {
            assert!(parse(route).is_none() && !is_damaged(route), "{route}");
            assert_eq!(with_key(route, key), format!("{start}{key}"));
            assert_eq!(parse(&with_key(route, key)), Some(key));
        }
    }
}
