//! The id by which a hello names its application.

use seesaw_proof::hash::{Purpose, hash, truncated};
use serde::{Deserialize, Serialize};

/// The application that a page runs. Pages of different applications refuse each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ApplicationId([u8; 4]);

impl ApplicationId {
    /// The application with this name. The id keeps pages apart that meet by mistake; it is no secret.
    #[must_use]
    pub fn named(name: &str) -> Self {
        Self(truncated(hash(Purpose::Transcript, &[b"application", name.as_bytes()])))
    }
}
