//! The domain name under which players open the server.

use std::fmt::{self, Display, Formatter};
use std::net::IpAddr;
use std::str::FromStr;

use tokio_rustls::rustls::pki_types::DnsName;

use crate::http::base_path::BasePath;
use crate::http::public_url::PublicUrl;

/// The default port of `https`, which a URL may omit.
const HTTPS_PORT: u16 = 443;

/// A domain name in lower case, such as `games.example`. Parsing also accepts the form in a browser's address bar, such
/// as `https://Games.example/`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Domain(String);

/// Why a string is not a [`Domain`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum DomainError {
    /// It is an IP address.
    #[error("it must be a name; `--self-signed` makes a certificate for an address")]
    Address,
    /// It has a port or a path.
    #[error("it must be a name alone; `--port` and `--path` take the rest")]
    MoreThanName,
    /// It has letters beyond ASCII.
    #[error("an international name must be given in its form with `xn--`")]
    International,
    /// It is not a valid domain name.
    #[error("it must be one name, such as games.example")]
    Invalid,
}

impl FromStr for Domain {
    type Err = DomainError;

    fn from_str(text: &str) -> Result<Self, DomainError> {
        let text = text.trim().to_ascii_lowercase();
        let name = text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"));
        let name = name.unwrap_or(&text).trim_end_matches('/');
        let name = name.strip_suffix('.').unwrap_or(name);
        if name.trim_matches(['[', ']']).parse::<IpAddr>().is_ok() {
            Err(DomainError::Address)
        } else if name.contains([':', '/']) {
            Err(DomainError::MoreThanName)
        } else if !name.is_ascii() {
            Err(DomainError::International)
        } else if name.ends_with('.') || DnsName::try_from(name).is_err() {
            Err(DomainError::Invalid)
        } else {
            Ok(Self(name.to_owned()))
        }
    }
}

impl Display for Domain {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl Domain {
    /// The address of a server under this name.
    pub(crate) fn url(&self, port: u16, path: &BasePath) -> PublicUrl {
        let port = if port == HTTPS_PORT { String::new() } else { format!(":{port}") };
        let url = format!("https://{self}{port}{}", path.as_str());
        url.parse().expect("a name and a base path have only characters that a public URL may have")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_taken_as_people_write_it() {
        for text in ["games.example", "Games.Example.", "https://games.example/", " games.example"]
        {
            assert_eq!(text.parse(), Ok(Domain("games.example".into())), "{text}");
        }
    }

    #[test]
    fn what_is_no_name_is_refused_with_the_reason() {
        for (error, strings) in [
            (DomainError::Address, &["192.0.2.1", "[2001:db8::1]", "::1"][..]),
            (DomainError::MoreThanName, &["games.example:8443", "games.example/a", "../a"]),
            (DomainError::International, &["bücher.example"]),
            (DomainError::Invalid, &["", "..", "a..", "*.example", "a.example,b.example"]),
        ] {
            for text in strings {
                assert_eq!(text.parse::<Domain>(), Err(error), "{text}");
            }
        }
    }

    #[test]
    fn the_address_names_only_an_unusual_port() {
        let domain = Domain("a.example".into());
        let path = "/games".parse().expect("a path");
        assert_eq!(domain.url(443, &BasePath::default()).to_string(), "https://a.example/");
        assert_eq!(domain.url(8443, &path).to_string(), "https://a.example:8443/games/");
    }
}
