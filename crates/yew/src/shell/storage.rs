//! The browser's storage: `sessionStorage` for this tab, `localStorage` for this person. If storage is forbidden or
//! full, entries are kept in the page's memory instead. The page then goes on, and loses them only on a reload.

use core::cell::RefCell;

use wasm_bindgen::JsValue;
use web_sys::Storage;

/// One of the two storages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Memory {
    /// Until the tab is closed; a duplicate of the tab begins with a copy.
    Tab,
    /// Permanent, and shared by all tabs.
    Person,
}

/// An entry that is held in the page's memory.
struct FallbackEntry {
    memory: Memory,
    key: String,
    text: String,
}

impl FallbackEntry {
    fn is_at(&self, memory: Memory, key: &str) -> bool {
        self.memory == memory && self.key == key
    }
}

thread_local! {
    /// The entries that could not be written to the browser's storage: a few keys for each room.
    static FALLBACK: RefCell<Vec<FallbackEntry>> = const { RefCell::new(Vec::new()) };
}

impl Memory {
    /// The text under this key.
    #[must_use]
    pub fn load(self, key: &str) -> Option<String> {
        // If the last save has failed, the fallback has the current text, and the browser may still have an older one.
        let fallback = FALLBACK.with_borrow(|fallback| {
            let found = fallback.iter().find(|entry| entry.is_at(self, key));
            found.map(|entry| entry.text.clone())
        });
        fallback.or_else(|| self.storage().ok()?.get_item(key).ok()?)
    }

    /// Stores or replaces the text under this key. If the browser's storage is full or forbidden, the text is held in
    /// the page's memory instead.
    pub fn save(self, key: &str, text: &str) {
        _ = self.try_save(key, text);
    }

    /// As [`save`](Self::save), and returns the browser's exception if the text is only in the page's memory.
    fn try_save(self, key: &str, text: &str) -> Result<(), JsValue> {
        self.forget_fallback(key);
        let stored = self.storage().and_then(|storage| storage.set_item(key, text));
        if stored.is_err() {
            FALLBACK.with_borrow_mut(|fallback| {
                fallback.push(FallbackEntry { memory: self, key: key.into(), text: text.into() });
            });
        }
        stored
    }

    /// Removes the text under this key.
    pub fn forget(self, key: &str) {
        self.forget_fallback(key);
        if let Ok(storage) = self.storage() {
            // `remove_item` throws only where the key could not have been stored either.
            let _ = storage.remove_item(key);
        }
    }

    /// The bytes under this key.
    #[must_use]
    pub fn load_bytes(self, key: &str) -> Option<Vec<u8>> {
        self.load(key)?.chars().map(|c| u8::try_from(c).ok()).collect()
    }

    /// Stores bytes as a string with one character per byte. Browsers store such a string in one byte per character.
    pub fn save_bytes(self, key: &str, bytes: &[u8]) {
        _ = self.try_save_bytes(key, bytes);
    }

    /// As [`try_save`](Self::try_save), for bytes.
    pub(crate) fn try_save_bytes(self, key: &str, bytes: &[u8]) -> Result<(), JsValue> {
        let text: String = bytes.iter().copied().map(char::from).collect();
        self.try_save(key, &text)
    }

    /// The keys that begin with `prefix`.
    pub(crate) fn keys(self, prefix: &str) -> Vec<String> {
        let mut keys = Vec::new();
        let mut add = |key: String| {
            if key.starts_with(prefix) && !keys.contains(&key) {
                keys.push(key);
            }
        };
        if let Ok(storage) = self.storage() {
            for index in 0.. {
                let Ok(Some(key)) = storage.key(index) else { break };
                add(key);
            }
        }
        FALLBACK.with_borrow(|fallback| {
            for entry in fallback.iter().filter(|entry| entry.memory == self) {
                add(entry.key.clone());
            }
        });
        keys
    }

    fn forget_fallback(self, key: &str) {
        FALLBACK.with_borrow_mut(|fallback| {
            fallback.retain(|entry| !entry.is_at(self, key));
        });
    }

    /// The browser's storage. The error is an exception if it is forbidden, and `null` if it is missing.
    fn storage(self) -> Result<Storage, JsValue> {
        let window = crate::shell::web::window();
        let storage = match self {
            Self::Tab => window.session_storage(),
            Self::Person => window.local_storage(),
        };
        storage?.ok_or(JsValue::NULL)
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod tests;
