//! The room's key in the fragment of the page's address. A browser never sends the fragment to a server.
//!
//! The fragment is the key, or else a route of a hash router with the key as a parameter: `#/about?room=KEY`.

use core::cell::Cell;
use std::rc::Rc;

use gloo::timers::callback::{Interval, Timeout};
use wasm_bindgen::JsValue;

use super::key::{RoomKey, STRONG_PREFIX};
use crate::shell::web;

/// The parameter that holds the key in a route.
const PARAMETER: &str = "room=";

/// A word of at least this length is more likely a truncated key than a part of a route.
const MIN_DAMAGED_KEY_LEN: usize = 20;

/// How often the address is checked. A router changes it without an event.
const CHECK_INTERVAL_MS: u32 = 200;

/// The room that a page is to enter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Destination {
    pub(super) key: RoomKey,
    /// Whether the given key is invalid. The page then fails instead of creating a room, and `key` is a placeholder.
    pub(super) is_damaged: bool,
}

impl Destination {
    /// The room of `key`. The default key belongs to no room, and counts as damaged.
    pub(super) fn from_key(key: RoomKey) -> Self {
        if key == RoomKey::default() { Self::damaged() } else { Self { key, is_damaged: false } }
    }

    /// The destination for an invalid key. A session needs some key even to fail, so it gets a new one.
    fn damaged() -> Self {
        let placeholder = RoomKey::strong();
        // This browser has just generated the placeholder, and would therefore create a room for it.
        placeholder.forbid_creation();
        Self { key: placeholder, is_damaged: true }
    }

    /// Reads the destination from the page's address. Returns `None` if the address names no room.
    pub(super) fn from_address() -> Option<Self> {
        if let Some(url) =
            repair_escaped_fragment(&web::window().location().href().unwrap_or_default())
        {
            replace_url(&url);
        }

        let fragment = fragment();
        match find_key(&fragment) {
            Some(key) => Some(Self::from_key(key)),
            None if has_damaged_key(&fragment) => Some(Self::damaged()),
            None => None,
        }
    }

    /// Writes `key` into the page's address, and returns its room.
    pub(super) fn write_to_address(key: RoomKey) -> Self {
        write_key(key);
        Self::from_key(key)
    }

    /// Calls `switch_room` when the page's URL gets another key, until the result is dropped. If a router or a
    /// hyperlink to a heading removes the key from the URL, this puts the key back. A damaged link fails as it does
    /// in a new tab.
    pub(super) fn watch_address(self, switch_room: impl Fn(Self) + 'static) -> impl Sized {
        let check = Rc::new(move || match find_key(&fragment()) {
            Some(key) if key != self.key => switch_room(Self::from_key(key)),
            None if self.is_damaged => {}
            None if is_damaged_link(&fragment()) => switch_room(Self::damaged()),
            None => write_key(self.key),
            Some(_) => {}
        });
        let check = move || check();

        // After an event that may navigate, let the router render first. If the new route removes the room's provider,
        // the check is cancelled, and the key is not written into that route's URL.
        let timeout = Rc::new(Cell::new(None));
        let check_soon = {
            let check = check.clone();
            move || timeout.set(Some(Timeout::new(0, check.clone())))
        };
        (
            web::listen(["click", "submit", "popstate"], check_soon),
            web::listen(["hashchange"], check.clone()),
            Interval::new(CHECK_INTERVAL_MS, check),
        )
    }
}

fn fragment() -> String {
    web::window().location().hash().unwrap_or_default()
}

/// The first run of letters and digits. Apps that detect URLs in text often include trailing punctuation, or append
/// parameters, and neither is a part of the key.
fn first_word(text: &str) -> &str {
    let mut words = text.split(|letter: char| !letter.is_ascii_alphanumeric());
    words.find(|word| !word.is_empty()).unwrap_or_default()
}

/// The value of a route's [`PARAMETER`].
fn room_parameter(fragment: &str) -> Option<&str> {
    fragment.split(['?', '&']).skip(1).find_map(|pair| pair.strip_prefix(PARAMETER))
}

/// Finds a valid key at the start of the fragment, or else in its [`PARAMETER`].
fn find_key(fragment: &str) -> Option<RoomKey> {
    let key_in = |text| first_word(text).parse().ok();
    key_in(fragment).or_else(|| key_in(room_parameter(fragment)?))
}

/// Repairs a URL in which a messenger has percent-encoded the `#` before the key, once or twice. Returns `None` if
/// the URL needs no repair.
fn repair_escaped_fragment(url: &str) -> Option<String> {
    let (address, actual_fragment) = url.split_once('#').unwrap_or((url, ""));
    let (page, rest) = address.rsplit_once("%23").or_else(|| address.rsplit_once("%2523"))?;
    let mut fragment = format!("#{rest}");
    for (code, letter) in [("%25", "%"), ("%2F", "/"), ("%3F", "?"), ("%3D", "="), ("%26", "&")] {
        fragment = fragment.replace(code, letter).replace(&code.to_ascii_lowercase(), letter);
    }

    let word = first_word(room_parameter(&fragment).unwrap_or(&fragment));
    // Restore a damaged key too, so that the page fails instead of entering another room. Digits tell such a key
    // from a long hashtag.
    let is_like_key =
        word.len() >= MIN_DAMAGED_KEY_LEN && word.contains(|c: char| c.is_ascii_digit());
    let has_escaped_key = find_key(&fragment).is_some() || (is_like_key && page.ends_with('/'));
    // A key in the actual fragment takes precedence.
    if !has_escaped_key || find_key(actual_fragment).is_some() {
        return None;
    }
    Some(format!("{page}{fragment}"))
}

/// Whether a fragment without a valid key was meant to have one. That holds for every fragment except an empty one, and
/// a route such as `#/about` without a [`PARAMETER`].
fn has_damaged_key(fragment: &str) -> bool {
    let is_route = fragment.starts_with("#/") && first_word(fragment).len() < MIN_DAMAGED_KEY_LEN;
    !fragment.is_empty() && (!is_route || room_parameter(fragment).is_some())
}

/// Whether a fragment without a valid key is what remains of a link to a room, and not a hyperlink within the page.
fn is_damaged_link(fragment: &str) -> bool {
    let is_heading = web::document().get_element_by_id(fragment.trim_start_matches('#')).is_some();
    !is_heading && has_damaged_key(fragment) && resembles_key(fragment)
}

/// Whether the word in the place of the key is nearly as long as a key, or begins as a strong key does.
fn resembles_key(fragment: &str) -> bool {
    let word = first_word(room_parameter(fragment).unwrap_or(fragment));
    let has_digit = word.contains(|letter: char| letter.is_ascii_digit());
    let has_prefix = word.starts_with([STRONG_PREFIX, STRONG_PREFIX.to_ascii_uppercase()]);
    word.len() >= MIN_DAMAGED_KEY_LEN || (has_prefix && has_digit)
}

/// Adds `key` to a fragment. A route gets the key as a parameter, and any other fragment is replaced.
fn with_key(fragment: &str, key: RoomKey) -> String {
    if !fragment.starts_with("#/") || has_damaged_key(fragment) {
        return format!("#{key}");
    }
    let separator = if fragment.contains('?') { '&' } else { '?' };
    format!("{fragment}{separator}{PARAMETER}{key}")
}

fn write_key(key: RoomKey) {
    let location = web::window().location();
    let path = location.pathname().unwrap_or_default();
    let query = location.search().unwrap_or_default();
    // A bare fragment would be relative to the page's `base` element.
    let url = path + &query + &with_key(&fragment(), key);
    replace_url(&url);
}

/// Changes the page's address without navigating or adding an entry to the history.
fn replace_url(url: &str) {
    if let Ok(history) = web::window().history() {
        // Some browsers rate-limit this call. The room works even if the address is not updated.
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
        for key in RoomKey::of_each_form() {
            let text = key.to_string();
            let capitals = format!("#{}?a=b", text.to_uppercase());
            for fragment in [format!("#{text}"), format!("#/{text})."), capitals] {
                assert_eq!(find_key(&fragment), Some(key), "{fragment}");
            }
            let cut = [format!("#/{}", &text[1..]), format!("#/a?room={}", &text[1..])];
            for fragment in ["#top", &text[1..], &format!("#{text}0"), &cut[0], &cut[1]] {
                assert!(find_key(fragment).is_none(), "{fragment}");
                assert!(has_damaged_key(fragment), "{fragment}");
                assert_eq!(with_key(fragment, key), format!("#{key}"));
            }
        }
    }

    #[test]
    fn an_escaped_hash_is_repaired_only_before_a_key() {
        let key = "0123456789abc0defghjkmnpqr";
        for (escaped, repaired) in [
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
            assert_eq!(repair_escaped_fragment(&url(escaped)), repaired.map(url), "{escaped}");
        }
    }

    #[test]
    fn a_route_of_a_hash_router_gets_the_key_as_a_parameter() {
        let key = RoomKey::strong();
        for (route, start) in
            [("", "#"), ("#/", "#/?room="), ("#/poll/7?a=b", "#/poll/7?a=b&room=")]
        {
            assert!(find_key(route).is_none(), "{route}");
            assert!(!has_damaged_key(route), "{route}");
            assert_eq!(with_key(route, key), format!("{start}{key}"));
            assert_eq!(find_key(&with_key(route, key)), Some(key));
        }
    }
}
