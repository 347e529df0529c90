//! What the browser remembers about a kept room besides its state: its key, and who this person is in it.

use seesaw_protocol::name::Name;
use serde::{Deserialize, Serialize};

/// The first byte of a record. The fields follow in postcard's format.
const FORMAT: u8 = 1;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::hooks) struct Record {
    pub(super) application: String,
    /// The room's key as text.
    pub(super) key: String,
    /// When a page last entered the room, in milliseconds since 1970.
    pub(super) opened_ms: u64,
    pub(in crate::hooks) is_creator: bool,
    pub(in crate::hooks) name: Name,
    pub(in crate::hooks) incarnation: u16,
    /// The secret that proves to the signalling server that the member's address is still this browser's.
    pub(in crate::hooks) token: String,
    /// The member's private key. Whoever could read it here could read the room's key too.
    pub(in crate::hooks) private_key: [u8; 32],
}

impl Record {
    pub(super) fn encode(&self) -> Vec<u8> {
        seesaw_protocol::peer::plain_bytes(&(FORMAT, self))
    }

    pub(super) fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes(bytes.strip_prefix(&[FORMAT])?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What a page of version 0.1.5 stores.
    const RELEASED: &[u8] = include_bytes!("released/record-0.1.5.bin");

    #[test]
    fn a_released_record_opens_with_all_its_values() {
        let record = Record {
            application: "list".into(),
            key: "0123456789abc0defghjkmnpqr".into(),
            opened_ms: 1_800_000_000_000,
            is_creator: true,
            name: Name::clean("Zoë").unwrap(),
            incarnation: 300,
            token: "token".into(),
            private_key: core::array::from_fn(|index| u8::try_from(index).unwrap()),
        };
        assert_eq!(record.encode(), RELEASED);
        assert_eq!(Record::decode(RELEASED), Some(record));
    }

    #[test]
    fn a_record_that_is_cut_off_or_of_another_format_is_refused() {
        assert!((0..RELEASED.len()).all(|length| Record::decode(&RELEASED[..length]).is_none()));
        assert_eq!(Record::decode(&[&[FORMAT + 1], &RELEASED[1..]].concat()), None);
    }
}
