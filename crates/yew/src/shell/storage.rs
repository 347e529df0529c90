//! The browser's storage: `sessionStorage` for this tab, `localStorage` for this person. If storage is forbidden or
//! full, entries are kept in the page's memory instead. The page then goes on, and loses them only on a reload.

use core::cell::RefCell;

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
struct Entry {
    memory: Memory,
    key: String,
    text: String,
}

impl Entry {
    fn is_at(&self, memory: Memory, key: &str) -> bool {
        self.memory == memory && self.key == key
    }
}

thread_local! {
    /// The entries that the browser refused: a few keys for each room.
    static REFUSED: RefCell<Vec<Entry>> = const { RefCell::new(Vec::new()) };
}

impl Memory {
    /// The text under this key.
    #[must_use]
    pub fn load(self, key: &str) -> Option<String> {
        // A refused entry is newer than what the browser still has under its key.
        let refused = REFUSED.with_borrow(|refused| {
            let found = refused.iter().find(|entry| entry.is_at(self, key));
            found.map(|entry| entry.text.clone())
        });
        refused.or_else(|| self.storage()?.get_item(key).ok()?)
    }

    /// Stores a text under this key, in place of the one before.
    pub fn save(self, key: &str, text: &str) {
        self.forget_refused(key);
        let is_stored = self.storage().is_some_and(|storage| storage.set_item(key, text).is_ok());
        if !is_stored {
            REFUSED.with_borrow_mut(|refused| {
                refused.push(Entry { memory: self, key: key.into(), text: text.into() });
            });
        }
    }

    /// Removes the text under this key.
    pub fn forget(self, key: &str) {
        self.forget_refused(key);
        if let Some(storage) = self.storage() {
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
        let text: String = bytes.iter().copied().map(char::from).collect();
        self.save(key, &text);
    }

    /// The keys that begin with `prefix`.
    pub(crate) fn keys(self, prefix: &str) -> Vec<String> {
        let mut keys = Vec::new();
        let mut add = |key: String| {
            if key.starts_with(prefix) && !keys.contains(&key) {
                keys.push(key);
            }
        };
        if let Some(storage) = self.storage() {
            for index in 0.. {
                let Ok(Some(key)) = storage.key(index) else { break };
                add(key);
            }
        }
        REFUSED.with_borrow(|refused| {
            for entry in refused.iter().filter(|entry| entry.memory == self) {
                add(entry.key.clone());
            }
        });
        keys
    }

    /// Whether the text under this key is only in the page's memory.
    #[cfg(feature = "hooks")]
    pub(crate) fn has_refused(self, key: &str) -> bool {
        REFUSED.with_borrow(|refused| refused.iter().any(|entry| entry.is_at(self, key)))
    }

    fn forget_refused(self, key: &str) {
        REFUSED.with_borrow_mut(|refused| {
            refused.retain(|entry| !entry.is_at(self, key));
        });
    }

    /// The browser's storage, or `None` if it is missing or forbidden.
    fn storage(self) -> Option<Storage> {
        let window = crate::shell::web::window();
        let storage = match self {
            Self::Tab => window.session_storage(),
            Self::Person => window.local_storage(),
        };
        storage.ok().flatten()
    }
}
