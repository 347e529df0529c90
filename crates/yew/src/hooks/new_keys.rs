//! The keys that this browser has made. The first tab that enters a room of such a key creates that room.
//!
//! A link to a new room may be opened in any tab, so all tabs share a list of marks in `localStorage`. A mark is a hash,
//! which does not lead into the room.

use core::cell::RefCell;

use proof::hash::{Purpose, hash, truncated};
use protocol::id::RoomId;

use crate::shell::storage::Memory;

const STORAGE_KEY: &str = "seesaw.new-keys";

/// The most marks in the list, of 13 bytes each. A component may make a key whenever it renders. The oldest marks go.
const MARKS: usize = 512;

thread_local! {
    /// The marks of this page, which stay however many follow.
    static OWN: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

pub(super) fn remember(key: &str) {
    add(mark(&["made", key]));
}

/// No tab creates a room of this key any more.
pub(super) fn forget(key: &str) {
    add(mark(&["used", key]));
}

/// Returns whether the caller creates this application's room. That is so at most once.
pub(super) fn claim(key: &str, application: &str) -> bool {
    let list = load();
    let has = |mark: &String| list.contains(mark) || OWN.with_borrow(|own| own.contains(mark));
    let entered = mark(&["used", key, application]);
    let is_first = has(&mark(&["made", key])) && !has(&mark(&["used", key])) && !has(&entered);
    if is_first {
        add(entered);
    }
    is_first
}

fn mark(words: &[&str]) -> String {
    let digest = hash(Purpose::Nonce, &[words.join(" ").as_bytes()]);
    RoomId::from_random(u64::from_be_bytes(truncated(digest))).to_string()
}

fn add(mark: String) {
    if has_storage() {
        let list = format!("{mark} {}", load());
        Memory::Person.save(STORAGE_KEY, list.get(..MARKS * (mark.len() + 1)).unwrap_or(&list));
    }
    OWN.with_borrow_mut(|own| own.push(mark));
}

fn load() -> String {
    has_storage().then(|| Memory::Person.load(STORAGE_KEY)).flatten().unwrap_or_default()
}

/// Native programs and workers can make keys too.
fn has_storage() -> bool {
    cfg!(target_arch = "wasm32") && web_sys::window().is_some()
}

/// From now on, this page knows only what another tab would.
#[cfg(test)]
#[cfg(target_arch = "wasm32")]
pub(super) fn become_another_tab() {
    OWN.take();
}
