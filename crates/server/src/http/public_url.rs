//! The public URL of the game, which the operator may configure. Link previews need it: they accept
//! only absolute URLs of pictures (<https://ogp.me>), and a server behind a proxy does not know its
//! own public origin.

use std::fmt::{self, Display, Formatter};
use std::str::FromStr;

use thiserror::Error;

use crate::http::origins::Origin;

/// The characters that are allowed besides ASCII letters and digits. Other URL characters are either not needed here or
/// special in HTML.
const ALLOWED_PUNCTUATION: &str = "-._~:/[]%";

/// The public URL of the folder that contains the page. Parsed from text such as
/// `https://seesaw.example/games`; a slash is appended if it has none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublicUrl(String);

/// Why a string is not a [`PublicUrl`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum PublicUrlError {
    /// It does not begin with `https://` or `http://` and a host.
    #[error("it must begin with https:// or http:// and a host")]
    NoOrigin,
    /// It contains this character, which is neither an ASCII letter, a digit, nor one of
    /// `-._~:/[]%`.
    #[error("it must not contain {0:?}")]
    Character(char),
}

impl FromStr for PublicUrl {
    type Err = PublicUrlError;

    fn from_str(text: &str) -> Result<Self, PublicUrlError> {
        let host = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
        if host.is_none_or(|host| host.is_empty() || host.starts_with('/')) {
            return Err(PublicUrlError::NoOrigin);
        }
        let invalid =
            text.chars().find(|&c| !c.is_ascii_alphanumeric() && !ALLOWED_PUNCTUATION.contains(c));
        match invalid {
            Some(character) => Err(PublicUrlError::Character(character)),
            None => Ok(Self(format!("{}/", text.trim_end_matches('/')))),
        }
    }
}

impl Display for PublicUrl {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl PublicUrl {
    /// The origin of the page, as browsers write it.
    pub(crate) fn origin(&self) -> Option<Origin> {
        self.split().0.to_ascii_lowercase().parse().ok()
    }

    /// Splits the URL into its origin and its path.
    pub(crate) fn split(&self) -> (&str, &str) {
        let path = self.0.match_indices('/').nth(2);
        self.0.split_at(path.expect("parsing has put a slash behind the host").0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_http_urls_without_special_characters_are_accepted() {
        for text in ["https://seesaw.example", "https://seesaw.example/"] {
            assert_eq!(text.parse(), Ok(PublicUrl("https://seesaw.example/".into())), "{text}");
        }
        assert!("http://[::1]:8080/games/see%20saw".parse::<PublicUrl>().is_ok());
        for text in ["", "seesaw.example", "ftp://seesaw.example", "https://", "https:///a"] {
            assert_eq!(text.parse::<PublicUrl>(), Err(PublicUrlError::NoOrigin), "{text}");
        }
        for (text, character) in [("http://a/?b", '?'), ("http://a\"><b", '"'), ("http://ä", 'ä')]
        {
            assert_eq!(text.parse::<PublicUrl>(), Err(PublicUrlError::Character(character)));
        }
    }
}
