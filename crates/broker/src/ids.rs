//! How the broker identifies its clients: [`SocketId`], [`PeerId`], the [`Source`] that a client
//! connects from, and the [`Token`] that proves that two sockets belong to the same client.

use core::borrow::Borrow;
use core::fmt;
use core::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::limits;

/// The number of an accepted socket. The shell assigns it and never uses a number twice. It is
/// therefore also a generation: an input from an old socket is never taken for one from the socket
/// that replaced it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SocketId(pub u64);

impl fmt::Display for SocketId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "#{}", self.0)
    }
}

/// A client's address for the purpose of limits: an IPv4 address, or the first 64 bits of an IPv6 address, because a
/// subscriber usually has a whole /64 network.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Source(u128);

impl From<IpAddr> for Source {
    fn from(address: IpAddr) -> Self {
        // A dual-stack socket reports IPv4 addresses as IPv6 addresses.
        match address.to_canonical() {
            IpAddr::V4(address) => Self(address.to_ipv6_mapped().to_bits()),
            IpAddr::V6(address) => Self(address.to_bits() & !u128::from(u64::MAX)),
        }
    }
}

/// The address, or the network with its length.
impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match IpAddr::V6(Ipv6Addr::from_bits(self.0)).to_canonical() {
            IpAddr::V4(address) => write!(f, "{address}"),
            IpAddr::V6(network) => write!(f, "{network}/64"),
        }
    }
}

/// The id under which other clients address a client: 1 to [`limits::PEER_ID_BYTES`] characters of
/// printable ASCII, so that it is safe wherever it is shown. Cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PeerId(Arc<str>);

impl PeerId {
    /// `None` if `text` is empty, longer than [`limits::PEER_ID_BYTES`], or holds other characters.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        let fits = (1..=limits::PEER_ID_BYTES).contains(&text.len());
        let is_printable = text.bytes().all(|byte| matches!(byte, b' '..=b'~'));
        (fits && is_printable).then(|| Self(text.into()))
    }

    /// The id as text.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

/// Allows a map with `PeerId` keys to be searched with a text that may not be a valid id.
impl Borrow<str> for PeerId {
    fn borrow(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for PeerId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The secret that a client chooses when it registers its id and presents again to resume. Its
/// `Debug` output hides the text, so that it never appears in a log.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Token(Box<str>);

impl Token {
    /// `None` if `text` is empty or longer than [`limits::TOKEN_BYTES`].
    pub(crate) fn new(text: &str) -> Option<Self> {
        let fits = (1..=limits::TOKEN_BYTES).contains(&text.len());
        fits.then(|| Self(text.into()))
    }
}

impl fmt::Debug for Token {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Token(…)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_or_overlong_ids_and_tokens_are_rejected() {
        let longest = "x".repeat(limits::PEER_ID_BYTES);
        assert_eq!(PeerId::new(&longest).map(|id| id.to_string()), Some(longest.clone()));
        assert_eq!(PeerId::new(&format!("{longest}x")), None);
        for text in ["", "a\nb", "\u{7f}", "ä", "\u{1b}[2J"] {
            assert_eq!(PeerId::new(text), None, "{text:?}");
        }
        assert_eq!(Token::new(&"x".repeat(limits::TOKEN_BYTES + 1)), None);
        assert_eq!(Token::new(""), None);
    }

    #[test]
    fn a_source_is_an_ipv4_address_or_an_ipv6_network() {
        let source = |text: &str| Source::from(text.parse::<IpAddr>().expect("an address"));
        assert_eq!(source("192.0.2.1"), source("::ffff:192.0.2.1"));
        assert_ne!(source("192.0.2.1"), source("192.0.2.2"));
        assert_eq!(source("2001:db8::1"), source("2001:db8::ffff:0:0:2"));
        assert_ne!(source("2001:db8::1"), source("2001:db8:0:1::1"));
        assert_eq!(source("192.0.2.1").to_string(), "192.0.2.1");
        assert_eq!(source("2001:db8::1").to_string(), "2001:db8::/64");
    }

    #[test]
    fn debug_output_hides_the_token() {
        let token = Token::new("hunter2").expect("seven bytes are a token");
        assert!(!format!("{token:?}").contains("hunter2"));
    }
}
