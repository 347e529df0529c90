//! Who may show the game in a frame: the sources of the directive `frame-ancestors`
//! ([CSP level 3](https://www.w3.org/TR/CSP3/#directive-frame-ancestors)).

use std::fmt;
use std::str::FromStr;

use url::Host;

const NOBODY: &str = "'none'";

/// Pages that may embed the game: `https://blog.example`, `https://*.example.org`, `http://localhost:*`, `self`, `*`
/// for all, or `none`. A host without a scheme takes the game's scheme.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FrameAncestor(String);

/// The error of parsing a [`FrameAncestor`]. The error messages are for the operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum FrameAncestorError {
    /// It has more than an origin.
    #[error("browsers allow whole sites only: leave out the path, the query and the login")]
    MoreThanOrigin,
    /// Its host is an address of IPv6.
    #[error("browsers accept no IPv6 address here: use a name")]
    Ipv6,
    /// The port is neither `*` nor a valid port number.
    #[error("the port is neither `*` nor a number up to 65535")]
    Port,
    /// The text is neither a site nor a keyword.
    #[error(
        "expected a site such as https://blog.example or https://*.example.org, or one of self, none and *"
    )]
    Unknown,
}

impl FrameAncestor {
    /// Whether this is `none`.
    pub(crate) fn is_nobody(&self) -> bool {
        self.0 == NOBODY
    }
}

impl fmt::Display for FrameAncestor {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl FromStr for FrameAncestor {
    type Err = FrameAncestorError;

    /// Normalizes equivalent spellings: letter case, quotes, a trailing slash, and a host in Unicode or in Punycode.
    fn from_str(text: &str) -> Result<Self, FrameAncestorError> {
        let text = text.trim_matches(['\'', '"']).to_lowercase();
        Ok(Self(match text.as_str() {
            "none" => NOBODY.to_owned(),
            "self" => "'self'".to_owned(),
            "*" | "http:" | "https:" => text,
            _ => match text.split_once("://") {
                Some((scheme, rest)) if is_scheme(scheme) => format!("{scheme}://{}", site(rest)?),
                // A word without a dot or colon is more likely a mistaken keyword than a host.
                None if text.contains(['.', ':']) || text == "localhost" => site(&text)?,
                _ => return Err(FrameAncestorError::Unknown),
            },
        }))
    }
}

/// The value of the directive.
pub(crate) fn sources(ancestors: &[FrameAncestor]) -> String {
    let sources: Vec<_> = ancestors.iter().map(|ancestor| ancestor.0.as_str()).collect();
    if sources.is_empty() { NOBODY.to_owned() } else { sources.join(" ") }
}

fn is_scheme(text: &str) -> bool {
    text.starts_with(|first: char| first.is_ascii_alphabetic()) && is_plain(text)
}

fn is_plain(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-.".contains(&byte))
}

/// Normalizes a host and its optional port to the form that a policy uses.
fn site(text: &str) -> Result<String, FrameAncestorError> {
    let text = text.strip_suffix('/').unwrap_or(text);
    if text.contains(['/', '?', '#', '@']) {
        return Err(FrameAncestorError::MoreThanOrigin);
    }
    if text.starts_with('[') {
        return Err(FrameAncestorError::Ipv6);
    }
    let (name, port) = match text.split_once(':') {
        None => (text, String::new()),
        Some((name, "*")) => (name, ":*".to_owned()),
        Some((name, port)) => {
            (name, format!(":{}", port.parse::<u16>().map_err(|_| FrameAncestorError::Port)?))
        }
    };
    let (any, name) = name.strip_prefix("*.").map_or(("", name), |rest| ("*.", rest));
    match Host::parse(name) {
        Ok(Host::Domain(name)) if (any, name.as_str()) == ("", "*") => Ok(format!("*{port}")),
        Ok(Host::Domain(name)) if is_plain(&name) && !name.split('.').any(str::is_empty) => {
            Ok(format!("{any}{name}{port}"))
        }
        // The parser would read `8080` and `127.1` as addresses.
        Ok(Host::Ipv4(address)) if any.is_empty() && address.to_string() == name => {
            Ok(format!("{name}{port}"))
        }
        _ => Err(FrameAncestorError::Unknown),
    }
}

#[cfg(test)]
mod tests {
    use super::FrameAncestorError::{Ipv6, MoreThanOrigin, Port, Unknown};
    use super::*;

    #[test]
    fn a_source_is_kept_as_a_policy_has_it() {
        for (text, source) in [
            ("HTTPS://Blog.example/", "https://blog.example"),
            ("\"https://*.bücher.example:8443\"", "https://*.xn--bcher-kva.example:8443"),
            ("http://127.0.0.1:*", "http://127.0.0.1:*"),
            ("localhost:3000", "localhost:3000"),
            ("*.example.org", "*.example.org"),
            ("capacitor://localhost", "capacitor://localhost"),
            ("https://*", "https://*"),
            ("https:", "https:"),
            ("Self", "'self'"),
            ("'none'", "'none'"),
            ("*", "*"),
        ] {
            assert_eq!(text.parse(), Ok(FrameAncestor(source.to_owned())), "{text}");
        }
    }

    #[test]
    fn what_a_browser_would_read_otherwise_is_refused_with_its_cause() {
        for (text, cause) in [
            ("https://a.example/blog", MoreThanOrigin),
            ("https://user@a.example", MoreThanOrigin),
            ("http://[::1]:80", Ipv6),
            ("https://a.example:99999", Port),
            ("https://a.example;script-src", Unknown),
            ("https://a.example\nb.example", Unknown),
            ("a;b://a.example", Unknown),
            ("https://a.*.example", Unknown),
            ("https://*a.example", Unknown),
            (".example.org", Unknown),
            ("https://", Unknown),
            ("127.1", Unknown),
            ("true", Unknown),
            ("SAMEORIGIN", Unknown),
            ("", Unknown),
        ] {
            assert_eq!(text.parse::<FrameAncestor>(), Err(cause), "{text}");
        }
    }
}
