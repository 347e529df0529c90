//! How an application other than the game uses the peers' wire: the tag in its hello, and the frames with its data.

// A page sends its tag in the nonce of its `Hello`: the nonce ends in the tag, followed by the bytes `room`. To compute
// the tag, append the application's name to the text `seesaw:told.application`, and take the first four bytes of the
// SHA-256 hash.

use seesaw_proof::hash::{Purpose, hash, truncated};

use crate::limits::MESSAGE_BYTES;
use crate::peer::{Hello, Nonce};

/// The first byte of a message whose other bytes only the application understands. No
/// [`Message`](crate::peer::Message) and no [extension frame](crate::wire::EXTENSION) begins with it.
pub const DATA: u8 = 0x41;

/// The most bytes of an application in one message.
pub const DATA_BYTES: usize = MESSAGE_BYTES - 1;

/// The last bytes of a nonce that has an application's tag before them. A new field would make the hello unreadable to
/// the game's pages. The nonce of the game's oldest pages ends in these bytes by chance with a probability of 2⁻³².
const MARK: [u8; 4] = *b"room";

/// The application that a page runs. Pages of different applications refuse each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ApplicationId(Option<[u8; 4]>);

impl ApplicationId {
    /// The game Seesaw, whose hello has no tag.
    pub const SEESAW: Self = Self(None);

    /// The application with this name. The id keeps pages apart that meet by mistake; it is no secret.
    #[must_use]
    pub fn named(name: &str) -> Self {
        Self(Some(truncated(hash(Purpose::Transcript, &[b"application", name.as_bytes()]))))
    }

    /// The nonce for a hello of this application. At least the first eight of the `random` bytes are kept.
    #[must_use]
    pub fn nonce(self, mut random: [u8; 16]) -> Nonce {
        let Some(tag) = self.0 else { return Hello::latest_nonce(random) };
        random[8..12].copy_from_slice(&tag);
        random[12..].copy_from_slice(&MARK);
        Nonce::new(random)
    }
}

impl Hello {
    /// The application of the sender, as its nonce shows it. The handshake's proofs cover the nonce.
    #[must_use]
    pub fn application(&self) -> ApplicationId {
        ApplicationId(self.nonce.strip_suffix(&MARK).and_then(|rest| rest.last_chunk().copied()))
    }
}

/// The application's bytes in a message, or `None` if the message is of another kind or too long.
#[must_use]
pub const fn data(message: &[u8]) -> Option<&[u8]> {
    match message {
        [DATA, data @ ..] if data.len() <= DATA_BYTES => Some(data),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_tag_of_an_application_keeps_its_bytes() {
        let nonce = ApplicationId::named("counter").nonce([1; 16]);
        assert_eq!(nonce[..], *b"\x01\x01\x01\x01\x01\x01\x01\x01\x6a\xf5\xe5\xffroom");
    }

    #[test]
    fn data_begins_with_its_byte_and_fits_a_message() {
        assert_eq!(data(&[0x41, 7]), Some(&[7][..]));
        assert!(data(&[DATA; MESSAGE_BYTES]).is_some());
        for other in [&[][..], &[0x40, 7], &[DATA; MESSAGE_BYTES + 1]] {
            assert_eq!(data(other), None);
        }
    }
}
