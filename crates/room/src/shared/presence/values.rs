//! The presence values of one member, one for each type. They travel together, as bytes that a host need not read.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::iter;

use serde::{Deserialize, Serialize};

use super::key::PresenceKey;
use crate::shared::error::Error;
use crate::shared::{EphemeralMessage, frame, limits};

/// Encoded values, each after the key of its type and its length.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EncodedPresence(pub(super) Arc<[u8]>);

#[derive(Serialize, Deserialize)]
struct Entry<'a> {
    key: PresenceKey,
    #[serde(with = "serde_bytes")]
    value: &'a [u8],
}

impl EncodedPresence {
    /// Encodes one value.
    ///
    /// # Errors
    ///
    /// The value is too large or can't be encoded.
    pub fn new<P: EphemeralMessage>(value: &P) -> Result<Self, Error> {
        let entry = Entry { key: PresenceKey::of::<P>(), value: &frame::encode_message(value)? };
        Ok(Self(frame::encode(&entry).into()))
    }

    /// The value of the type `P`, if there is one.
    #[must_use]
    pub fn decode<P: EphemeralMessage>(&self) -> Option<P> {
        let key = PresenceKey::of::<P>();
        let entry = self.entries().find(|entry| entry.key == key)?;
        frame::decode(entry.value).ok()
    }

    /// These values, and the `earlier` values of other types. Fails if they are too large together.
    pub(super) fn added_to(&self, earlier: &Self) -> Result<Self, Error> {
        let is_replaced = |old: &Entry<'_>| self.entries().any(|new| new.key == old.key);
        let mut entries = Vec::from_iter(earlier.entries().filter(|old| !is_replaced(old)));
        entries.extend(self.entries());
        // In a fixed order, a value that is set again changes no byte, and so is not sent again.
        entries.sort_by_key(|entry| entry.key);

        let bytes = Vec::from_iter(entries.iter().flat_map(frame::encode));
        if bytes.len() > limits::PRESENCE_BYTES {
            return Err(Error::MessageTooLarge);
        }
        Ok(Self(bytes.into()))
    }

    /// The entries before the first that is malformed.
    fn entries(&self) -> impl Iterator<Item = Entry<'_>> {
        let mut rest = &self.0[..];
        iter::from_fn(move || {
            let (entry, after) = postcard::take_from_bytes(rest).ok()?;
            rest = after;
            Some(entry)
        })
    }
}
