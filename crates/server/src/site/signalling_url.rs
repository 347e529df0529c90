//! The address of the signalling server that the page names in a `meta` element, and that the
//! operator may configure.

use std::str::FromStr;

use thiserror::Error;

/// The page's `meta` element up to its content. The page comes from our own build, so the element
/// has this form.
const META: &str = r#"<meta name="seesaw-signalling" content=""#;

/// The characters that are allowed besides ASCII letters and digits. Other characters of a URL have
/// no use here or a meaning in HTML.
const ALLOWED_PUNCTUATION: &str = "-._~:/[]%?=";

/// The schemes that an absolute address may have, each with the corresponding WebSocket scheme.
const SCHEMES: [(&str, &str); 4] =
    [("wss://", "wss"), ("https://", "wss"), ("ws://", "ws"), ("http://", "ws")];

/// The address of a `PeerServer`'s WebSocket with its key, such as
/// `wss://peers.example/game/peerjs?key=peerjs`. A relative address begins at the page's folder.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SignallingUrl(String);

/// Why a text is not a [`SignallingUrl`].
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
        let invalid =
            text.chars().find(|&c| !c.is_ascii_alphanumeric() && !ALLOWED_PUNCTUATION.contains(c));
        if let Some(character) = invalid {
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
    /// The page with this address in its `meta` element.
    pub(crate) fn in_page(&self, page: &str) -> String {
        match split(page) {
            Some((before, _, after)) => format!("{before}{}{after}", self.0),
            None => page.to_owned(),
        }
    }
}

/// Adds the `meta` element that forbids direct paths. `/ice` forbids them too, but a proxy may answer `/ice` itself.
pub(crate) fn with_relay_only(page: &str) -> String {
    page.replacen(META, &format!(r#"<meta name="seesaw-relay-only" content="" />{META}"#), 1)
}

/// The origin of the signalling server that a page names, as a source of a content security policy;
/// `None` if it is the page's own.
pub(crate) fn origin_in_page(page: &str) -> Option<String> {
    split(page).and_then(|(_, address, _)| origin(address))
}

/// The origin of a WebSocket at an absolute address.
fn origin(address: &str) -> Option<String> {
    let absolute =
        SCHEMES.iter().find_map(|&(prefix, scheme)| Some((scheme, address.strip_prefix(prefix)?)));
    let (scheme, rest) = absolute?;
    let host = rest.split(['/', '?']).next().filter(|host| !host.is_empty())?;
    Some(format!("{scheme}://{host}"))
}

/// Splits the page into the text before the `meta` element's address, the address, and the text after it.
fn split(page: &str) -> Option<(&str, &str, &str)> {
    let start = page.find(META)? + META.len();
    let (before, rest) = page.split_at(start);
    let end = rest.find('"')?;
    let (address, after) = rest.split_at(end);
    Some((before, address, after))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str = include_str!("../../../../index.html");

    #[test]
    fn the_built_page_names_the_server_beside_it() {
        assert_eq!(split(PAGE).map(|(_, address, _)| address), Some("peerjs?key=peerjs"));
        assert_eq!(origin_in_page(PAGE), None, "it is the page's own origin");
    }

    #[test]
    fn the_address_is_written_into_the_page_and_its_origin_read_from_there() {
        for (text, origin) in [
            ("wss://peers.example/game/peerjs?key=x", Some("wss://peers.example")),
            ("https://peers.example:9000?key=x", Some("wss://peers.example:9000")),
            ("http://[::1]:9000/peerjs?key=peerjs", Some("ws://[::1]:9000")),
            ("../signalling/peerjs?key=peerjs", None),
        ] {
            let page = text.parse::<SignallingUrl>().unwrap().in_page(PAGE);
            assert_eq!(split(&page).map(|(_, address, _)| address), Some(text));
            assert_eq!(origin_in_page(&page).as_deref(), origin);
            assert_eq!(page.len() + "peerjs?key=peerjs".len(), PAGE.len() + text.len());
        }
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
