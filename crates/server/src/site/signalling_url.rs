//! The address of the signalling server that the page names in a `meta` element, and that the
//! operator may configure.

use std::str::FromStr;

use thiserror::Error;
use url::Url;

/// The characters that are allowed besides ASCII letters and digits. Other URL characters are either not needed here or
/// special in HTML.
const ALLOWED_PUNCTUATION: &str = "-._~:/[]%?=";

/// The schemes that an absolute address may have, each with the corresponding WebSocket scheme.
const SCHEMES: [(&str, &str); 4] =
    [("wss://", "wss"), ("https://", "wss"), ("ws://", "ws"), ("http://", "ws")];

/// The address of a `PeerServer`'s WebSocket with its key, such as
/// `wss://peers.example/game/peerjs?key=peerjs`. A relative address begins at the page's folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignallingUrl(String);

/// Why a string is not a [`SignallingUrl`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum SignallingUrlError {
    /// It has no query, so the key of the `PeerServer` is missing.
    #[error("it must end with the server's key, such as ?key=peerjs")]
    NoKey,
    /// It contains this character, which is neither an ASCII letter, a digit, nor one of
    /// `-._~:/[]%?=`.
    #[error("it must not contain {0:?}")]
    Character(char),
    /// It begins with a scheme that is not one of a WebSocket or of a web page.
    #[error("it must begin with wss://, https://, ws:// or http://, or be relative to the page")]
    Scheme,
}

impl FromStr for SignallingUrl {
    type Err = SignallingUrlError;

    fn from_str(text: &str) -> Result<Self, SignallingUrlError> {
        if let Some(character) = text.chars().find(|character| !is_allowed(*character)) {
            return Err(SignallingUrlError::Character(character));
        }
        if !text.contains("?key=") {
            return Err(SignallingUrlError::NoKey);
        }
        if text.contains(':') && origin(text).is_none() {
            return Err(SignallingUrlError::Scheme);
        }
        Ok(Self(text.to_owned()))
    }
}

impl SignallingUrl {
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }
}

/// The sources that a content security policy needs so that a page can reach the server at `address`: one for the
/// WebSocket, and one for kept rooms. `None` if the address is at the page's own origin, or invalid.
pub(crate) fn sources(address: &str) -> Option<String> {
    // An address that begins with `//` takes the page's scheme. `ws:` covers both cases, because a source without TLS
    // also allows the same host with TLS.
    let scheme = if address.trim().starts_with("//") { "ws:" } else { "" };
    let url = Url::parse(&format!("{scheme}{}", address.trim())).ok()?;
    let socket = origin(&url.origin().ascii_serialization())?;
    Some(format!("{socket} {}", socket.replacen("ws", "http", 1)))
}

/// The origin of a WebSocket at an absolute address.
fn origin(address: &str) -> Option<String> {
    let absolute =
        SCHEMES.iter().find_map(|&(prefix, scheme)| Some((scheme, address.strip_prefix(prefix)?)));
    let (scheme, rest) = absolute?;
    let host = rest.split(['/', '?']).next().filter(|host| !host.is_empty())?;
    host.chars().all(is_allowed).then(|| format!("{scheme}://{host}"))
}

fn is_allowed(character: char) -> bool {
    character.is_ascii_alphanumeric() || ALLOWED_PUNCTUATION.contains(character)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_absolute_address_has_an_origin() {
        for (text, expected) in [
            ("wss://peers.example/game/peerjs?key=x", Some("wss://peers.example")),
            ("https://peers.example:9000?key=x", Some("wss://peers.example:9000")),
            ("http://[::1]:9000/peerjs?key=peerjs", Some("ws://[::1]:9000")),
            ("../signalling/peerjs?key=peerjs", None),
        ] {
            assert_eq!(
                origin(text.parse::<SignallingUrl>().unwrap().as_str()).as_deref(),
                expected
            );
        }
        assert_eq!(origin("wss://a;\nb/?key=x"), None, "a page may name anything");
    }

    #[test]
    fn an_address_that_would_not_work_is_refused_with_the_reason() {
        for (text, error) in [
            ("", SignallingUrlError::NoKey),
            ("wss://peers.example/peerjs", SignallingUrlError::NoKey),
            ("ftp://peers.example?key=x", SignallingUrlError::Scheme),
            ("wss://?key=x", SignallingUrlError::Scheme),
            ("x\"><script>?key=x", SignallingUrlError::Character('"')),
        ] {
            assert_eq!(text.parse::<SignallingUrl>(), Err(error), "{text}");
        }
    }
}
