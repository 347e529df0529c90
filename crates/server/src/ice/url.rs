//! The URLs of STUN servers (RFC 7064) and of TURN servers (RFC 7065).
//!
//! They are checked here because a browser refuses a whole configuration for one malformed URL.

use std::fmt;
use std::net::Ipv6Addr;
use std::str::FromStr;

use thiserror::Error;

/// The URL of a STUN server, such as `stun:stun.example:3478`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StunUrl(String);

/// The URL of a TURN server, such as `turns:turn.example:5349?transport=tcp`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TurnUrl(String);

/// Why a string is not the URL of an ICE server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[non_exhaustive]
pub enum IceUrlError {
    /// The scheme does not match this kind of server.
    #[error("it must begin with {0}: or {0}s:")]
    Scheme(&'static str),
    /// The host is missing, or not a name or an address.
    #[error("it must name a host after the scheme, without //")]
    Host,
    /// The port is not a number from 1 to 65535.
    #[error("the port must be a number from 1 to 65535")]
    Port,
    /// A TURN URL has a query other than `transport=udp` or `transport=tcp`, or a STUN URL has any query.
    #[error("only a TURN server has a query, ?transport=udp or ?transport=tcp")]
    Query,
}

impl FromStr for StunUrl {
    type Err = IceUrlError;

    fn from_str(text: &str) -> Result<Self, IceUrlError> {
        let address = after_scheme(text, "stun")?;
        if address.contains('?') {
            return Err(IceUrlError::Query);
        }
        check_address(address)?;
        Ok(Self(text.to_owned()))
    }
}

impl FromStr for TurnUrl {
    type Err = IceUrlError;

    fn from_str(text: &str) -> Result<Self, IceUrlError> {
        let rest = after_scheme(text, "turn")?;
        let (address, query) = rest.split_once('?').map_or((rest, None), |(a, q)| (a, Some(q)));
        check_address(address)?;
        match query {
            None | Some("transport=udp" | "transport=tcp") => Ok(Self(text.to_owned())),
            Some(_) => Err(IceUrlError::Query),
        }
    }
}

impl fmt::Display for StunUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl fmt::Display for TurnUrl {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

/// Strips `scheme:` or its TLS variant, such as `turns:`, from the start of `text`.
fn after_scheme<'a>(text: &'a str, scheme: &'static str) -> Result<&'a str, IceUrlError> {
    let rest = text.strip_prefix(scheme).ok_or(IceUrlError::Scheme(scheme))?;
    rest.strip_prefix('s').unwrap_or(rest).strip_prefix(':').ok_or(IceUrlError::Scheme(scheme))
}

/// Checks a host with an optional port.
fn check_address(address: &str) -> Result<(), IceUrlError> {
    let (host, port) = match address.strip_prefix('[').and_then(|rest| rest.split_once(']')) {
        Some((ip, after)) => {
            ip.parse::<Ipv6Addr>().map_err(|_| IceUrlError::Host)?;
            (ip, after)
        }
        None => address.split_at(address.find(':').unwrap_or(address.len())),
    };
    let is_host_character = |c: char| c.is_ascii_alphanumeric() || "-.:".contains(c);
    if host.is_empty() || !host.chars().all(is_host_character) {
        return Err(IceUrlError::Host);
    }
    match port.strip_prefix(':').map(str::parse::<u16>) {
        Some(Ok(1..)) => Ok(()),
        None if port.is_empty() => Ok(()),
        _ => Err(IceUrlError::Port),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn urls_of_both_kinds_are_accepted() {
        for text in ["stun:a.example", "stuns:a.example:5349", "stun:192.0.2.1", "stun:[::1]:3478"]
        {
            assert_eq!(text.parse::<StunUrl>().map(|url| url.to_string()), Ok(text.into()));
        }
        for text in ["turn:a.example:443?transport=tcp", "turns:a.example?transport=udp"] {
            assert_eq!(text.parse::<TurnUrl>().map(|url| url.to_string()), Ok(text.into()));
        }
    }

    #[test]
    fn a_url_that_a_browser_would_refuse_is_refused_with_the_reason() {
        let cases = [
            ("turn:a.example", IceUrlError::Scheme("stun")),
            ("stunx:a.example", IceUrlError::Scheme("stun")),
            ("stun://a.example", IceUrlError::Host),
            ("stun:", IceUrlError::Host),
            ("stun:[x]", IceUrlError::Host),
            ("stun:a b", IceUrlError::Host),
            ("stun:a.example:0", IceUrlError::Port),
            ("stun:a.example:x", IceUrlError::Port),
            ("stun:[::1]x", IceUrlError::Port),
            ("stun:a.example?transport=udp", IceUrlError::Query),
        ];
        for (text, error) in cases {
            assert_eq!(text.parse::<StunUrl>(), Err(error), "{text}");
        }
        let query = "turn:a.example?transport=sctp".parse::<TurnUrl>();
        assert_eq!(query, Err(IceUrlError::Query));
        assert_eq!("stun:a.example".parse::<TurnUrl>(), Err(IceUrlError::Scheme("turn")));
    }
}
