//! The keys that this browser has made. The first tab that enters a room of such a key creates that room.
//!
//! A link to a new room may be opened in any tab, so all tabs share a list of marks in `localStorage`. A mark is a hash,
//! which does not reveal the key.

use core::cell::RefCell;

use seesaw_proof::hash::{Purpose, hash, truncated};
use seesaw_protocol::id::RoomId;

use crate::shell::storage::Memory;

const STORAGE_KEY: &str = "seesaw.new-keys";

/// The maximum number of marks in the list, of 13 bytes each. A component may generate a key whenever it renders, so
/// the oldest marks are dropped.
const MAX_MARKS: usize = 512;

thread_local! {
    /// The marks that this page has added. Unlike those in the shared list, they are never dropped.
    static PAGE_MARKS: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Records that this browser has generated `key`.
pub(super) fn mark_as_generated(key: &str) {
    add(mark(&["made", key]));
}

/// Prevents all tabs from creating a room with `key` from now on.
pub(super) fn forbid_creation(key: &str) {
    add(mark(&["used", key]));
}

/// Returns whether this page may create the application's room, and if so, records that the room is created. This
/// returns `true` at most once, and only if this browser has generated the key and [`forbid_creation`] was not called.
pub(super) fn claim_creation(key: &str, application: &str) -> bool {
    let list = load();
    let has =
        |mark: &String| list.contains(mark) || PAGE_MARKS.with_borrow(|own| own.contains(mark));
    let created_mark = mark(&["used", key, application]);
    let may_create =
        has(&mark(&["made", key])) && !has(&mark(&["used", key])) && !has(&created_mark);
    if may_create {
        add(created_mark);
    }
    may_create
}

/// Hashes a fact about a key into a short string, so that the stored list does not reveal the key. `RoomId` serves only
/// to format the hash.
fn mark(words: &[&str]) -> String {
    let digest = hash(Purpose::Nonce, &[words.join(" ").as_bytes()]);
    RoomId::from_random(u64::from_be_bytes(truncated(digest))).to_string()
}

/// Adds a mark to the front of the shared list, and to this page's own marks.
fn add(mark: String) {
    if has_storage() {
        let list = format!("{mark} {}", load());
        let max_len = MAX_MARKS * (mark.len() + 1);
        Memory::Person.save(STORAGE_KEY, list.get(..max_len).unwrap_or(&list));
    }
    PAGE_MARKS.with_borrow_mut(|own| own.push(mark));
}

/// The shared list: marks separated by spaces, the newest first.
fn load() -> String {
    if !has_storage() {
        return String::new();
    }
    Memory::Person.load(STORAGE_KEY).unwrap_or_default()
}

/// Whether `localStorage` exists. Native programs and workers lack it, but can generate keys too.
fn has_storage() -> bool {
    cfg!(target_arch = "wasm32") && web_sys::window().is_some()
}

/// From now on, this page knows only what another tab would.
#[cfg(test)]
#[cfg(target_arch = "wasm32")]
pub(super) fn become_another_tab() {
    PAGE_MARKS.take();
}
