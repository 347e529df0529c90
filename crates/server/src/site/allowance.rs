//! What the operator allows pages beyond the strict default: other origins, and devices such as the camera.

use std::str::FromStr;

use crate::http::headers::PERMISSIONS;
use crate::site::frame_ancestor::{FrameAncestor, FrameAncestorError};

/// The kinds of use, each with its directive in a content security policy. A directive's name is accepted too.
const KINDS: [(&str, &str); 9] = [
    ("image", "img-src"),
    ("font", "font-src"),
    ("media", "media-src"),
    ("style", "style-src"),
    ("connect", "connect-src"),
    ("frame", "frame-src"),
    ("form", "form-action"),
    ("script", "script-src"),
    ("worker", "worker-src"),
];

/// The directives that let code run in the page. An origin is added to them only if the operator names them explicitly.
const CODE: [&str; 2] = ["script-src", "worker-src"];

/// The keywords that are accepted only together with a kind of use, as in `script=unsafe-eval`.
const KEYWORDS: [&str; 2] = ["unsafe-inline", "unsafe-eval"];

/// The bare schemes that are accepted as sources, besides `http:` and `https:`.
const SCHEMES: [&str; 4] = ["data:", "blob:", "ws:", "wss:"];

/// Something that pages may use: an origin for all but scripts (`https://cdn.example`), an origin for one kind of use
/// (`script=https://cdn.example`), or a device (`camera`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PageAllowance(Allowed);

#[derive(Clone, Debug, PartialEq, Eq)]
enum Allowed {
    /// A source for one directive, or for all but those of [`CODE`].
    Source(Option<&'static str>, String),
    /// A feature of the permissions policy.
    Device(&'static str),
}

/// The error of parsing a [`PageAllowance`]. The error messages are for the operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum PageAllowanceError {
    /// The word before `=` is unknown.
    #[error("before `=` must be one of {}", KINDS.map(|(kind, _)| kind).join(", "))]
    Kind,
    /// The origin is malformed.
    #[error(transparent)]
    Origin(FrameAncestorError),
    /// The text is neither an origin nor a device.
    #[error(
        "expected an origin such as https://cdn.example or script=https://cdn.example, or one of {}",
        devices().collect::<Vec<_>>().join(", ")
    )]
    Unknown,
}

impl FromStr for PageAllowance {
    type Err = PageAllowanceError;

    fn from_str(text: &str) -> Result<Self, PageAllowanceError> {
        let text = text.trim_matches(['\'', '"']).to_lowercase();
        if let Some(device) = devices().find(|device| *device == text) {
            return Ok(Self(Allowed::Device(device)));
        }
        let (directive, source) = match text.split_once('=') {
            Some((kind, source)) if !kind.contains('/') => (Some(directive(kind)?), source),
            _ => (None, text.as_str()),
        };
        let source = source.trim_matches(['\'', '"']);
        let source = match source.parse::<FrameAncestor>() {
            _ if SCHEMES.contains(&source) => source.to_owned(),
            _ if directive.is_some() && KEYWORDS.contains(&source) => format!("'{source}'"),
            Ok(origin) if !origin.is_nobody() => origin.to_string(),
            Ok(_) | Err(FrameAncestorError::Unknown) => return Err(PageAllowanceError::Unknown),
            Err(cause) => return Err(PageAllowanceError::Origin(cause)),
        };
        Ok(Self(Allowed::Source(directive, source)))
    }
}

/// The sources that the allowances add to a directive.
pub(crate) fn sources(allowances: &[PageAllowance], directive: &str) -> Vec<String> {
    let mut sources = Vec::new();
    for allowance in allowances {
        let PageAllowance(Allowed::Source(only, source)) = allowance else { continue };
        if only.map_or(!CODE.contains(&directive), |only| only == directive) {
            sources.push(source.clone());
            // Also allow WebSockets to the same host, which browsers match by the schemes `ws` and `wss`.
            if directive == "connect-src"
                && let Some((scheme @ ("http" | "https"), rest)) = source.split_once(':')
            {
                sources.push(format!("{}:{rest}", scheme.replace("http", "ws")));
            }
        }
    }
    sources
}

/// The `Permissions-Policy` of pages. A page may pass an allowed device on to the frames that it may show.
pub(crate) fn permissions(allowances: &[PageAllowance]) -> String {
    let frames = sources(allowances, "frame-src");
    let users = if frames.iter().any(|source| source == "*") {
        "*".to_owned()
    } else {
        let origins = frames.iter().filter(|source| !source.starts_with('\''));
        format!("(self{})", origins.map(|origin| format!(" \"{origin}\"")).collect::<String>())
    };
    let entry = |device| {
        let is_allowed = allowances.contains(&PageAllowance(Allowed::Device(device)));
        format!("{device}={}", if is_allowed { &users } else { "()" })
    };
    devices().map(entry).collect::<Vec<_>>().join(", ")
}

/// The features that are off by default.
fn devices() -> impl Iterator<Item = &'static str> {
    PERMISSIONS.split(", ").map(|entry| entry.trim_end_matches("=()"))
}

fn directive(word: &str) -> Result<&'static str, PageAllowanceError> {
    let word = word.strip_suffix("-src").or_else(|| word.strip_suffix('s')).unwrap_or(word);
    let is_named =
        |(kind, name): &(&str, &str)| [*kind, name.trim_end_matches("-src")].contains(&word);
    KINDS.into_iter().find(is_named).map(|(_, name)| name).ok_or(PageAllowanceError::Kind)
}

#[cfg(test)]
mod tests {
    use super::PageAllowanceError::{Kind, Origin, Unknown};
    use super::*;

    #[test]
    fn equal_spellings_mean_the_same() {
        for (text, usual) in [
            ("IMG-SRC=HTTPS://Cdn.example/", "image=https://cdn.example"),
            ("img=data:", "images=data:"),
            ("form-action='self'", "form=self"),
            ("script-src='unsafe-inline'", "script=unsafe-inline"),
            ("Camera", "camera"),
        ] {
            assert_eq!(text.parse(), Ok(usual.parse::<PageAllowance>().unwrap()), "{text}");
        }
    }

    #[test]
    fn a_mistake_is_refused_with_its_cause() {
        for (text, cause) in [
            ("picture=https://a.example", Kind),
            ("https://a.example/css?family=Inter", Origin(FrameAncestorError::MoreThanOrigin)),
            ("https://a.example;script-src", Unknown),
            ("unsafe-inline", Unknown),
            ("webcam", Unknown),
            ("none", Unknown),
            ("image=", Unknown),
        ] {
            assert_eq!(text.parse::<PageAllowance>(), Err(cause), "{text}");
        }
    }

    #[test]
    fn without_allowances_the_permissions_are_those_of_every_response() {
        assert_eq!(permissions(&[]), PERMISSIONS);
    }
}
