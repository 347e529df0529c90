//! Why the browser's storage has failed. `Error::Storage` has no room for the cause, so it goes to the log.

use core::fmt;

use js_sys::Reflect;
use wasm_bindgen::JsValue;

/// Its `Display` completes the sentence "the room is not saved: …".
#[derive(Clone, PartialEq)]
pub(super) enum Failure {
    /// The browser's own error.
    Browser(String),
    Missing,
    Timeout,
    Closed,
    Unreadable,
}

impl Failure {
    /// Takes only the name of an exception. A message of `sessionStorage` quotes the key, and so the room's id.
    pub(super) fn named_after(exception: &JsValue) -> Self {
        let name = Reflect::get(exception, &"name".into()).ok().and_then(|name| name.as_string());
        name.map_or(Self::Missing, Self::Browser)
    }

    /// Whether the browser has refused, so that it will probably refuse the next request too.
    pub(super) const fn is_lasting(&self) -> bool {
        !matches!(self, Self::Timeout | Self::Closed)
    }
}

impl From<idb::Error> for Failure {
    fn from(error: idb::Error) -> Self {
        match error {
            idb::Error::IndexedDbNotFound(exception) => Self::named_after(&exception),
            error => Self::Browser(error.to_string()),
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the browser's storage ")?;
        match self {
            Self::Browser(error) if error.contains("QuotaExceededError") => {
                write!(f, "is full ({error})")
            }
            Self::Browser(error) if error.contains("SecurityError") => {
                write!(f, "is forbidden ({error})")
            }
            Self::Browser(error) => write!(f, "has failed ({error})"),
            Self::Missing => f.write_str("is switched off"),
            Self::Timeout => f.write_str("does not respond; another tab may be blocking it"),
            Self::Closed => f.write_str("was closed during a request"),
            Self::Unreadable => f.write_str("holds data that this page can't read"),
        }
    }
}
