//! The one public error of kept rooms.

use std::error::Error;
use std::fmt::Display;

/// The store of kept rooms, or its backup, can't be used.
#[derive(Debug, thiserror::Error)]
#[error("{what}")]
pub struct RoomsError {
    what: String,
    /// Boxed, so that each store's error type stays private.
    source: Box<dyn Error + Send + Sync>,
}

impl RoomsError {
    pub(super) fn new(what: String, cause: impl Error + Send + Sync + 'static) -> Self {
        Self { what, source: Box::new(cause) }
    }

    pub(super) fn unreadable(
        backup: impl Display,
        cause: impl Error + Send + Sync + 'static,
    ) -> Self {
        Self::new(format!("the rooms of {backup} can't be read"), cause)
    }

    pub(super) fn unusable(store: impl Display, cause: impl Error + Send + Sync + 'static) -> Self {
        Self::new(format!("the store of rooms {store} can't be used"), cause)
    }
}
