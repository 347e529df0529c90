//! Counter names and idempotency keys. Both are short strings from outside, and are validated here.

use core::borrow::Borrow;
use core::fmt;
use core::str::FromStr;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use crate::error::{InvalidKey, InvalidName, InvalidPattern, InvalidText};
use crate::limits::{KEY_BYTES, NAME_BYTES, TEXT_BYTES, VERSION_BYTES};

macro_rules! short_text {
    ($(#[$docs:meta])* $name:ident, $error:ident, $is_valid:ident, $read:ident) => {
        $(#[$docs])*
        #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(Arc<str>);

        impl $name {
            /// The text.
            #[must_use]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl FromStr for $name {
            type Err = $error;

            fn from_str(text: &str) -> Result<Self, $error> {
                if $is_valid(text) { Ok(Self(text.into())) } else { Err($error) }
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl Borrow<str> for $name {
            fn borrow(&self) -> &str {
                &self.0
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(&self.0)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                Self::$read(&String::deserialize(deserializer)?).map_err(de::Error::custom)
            }
        }
    };
}

short_text! {
    /// The name of a counter. Parsing accepts a *plain* name: 1 to 64 ASCII letters, digits, `-`, `_` and
    /// `.`, of which the first is a letter or a digit. It needs no escaping in a URL.
    /// [`CounterName::from_text`] accepts free text too.
    CounterName, InvalidName, is_name, from_text
}

short_text! {
    /// A client sends this key with an increment so that it may repeat the request. It has 1 to 64
    /// visible ASCII characters, such as a UUID. Each counter has its own keys.
    IdempotencyKey, InvalidKey, is_key, from_str
}

short_text! {
    /// A pattern for counter names, in which each `*` matches zero or more characters.
    NamePattern, InvalidPattern, is_pattern, from_str
}

/// The two kinds of names. Nodes compare the counters of each kind in separate messages, because a node that knows only
/// plain names drops any message that contains a free-text name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    Plain,
    Text,
}

impl Kind {
    /// Both kinds, each at the index that `as usize` gives.
    pub(crate) const ALL: [Self; 2] = [Self::Plain, Self::Text];
}

impl CounterName {
    /// A name that may be free text, such as `page-/posts/茶の本`.
    ///
    /// # Errors
    /// The text is longer than [`TEXT_BYTES`], contains a control character, or begins with a space or with
    /// punctuation of ASCII.
    pub fn from_text(text: &str) -> Result<Self, InvalidText> {
        let is_valid = text.len() <= TEXT_BYTES
            && text.starts_with(|first: char| first.is_ascii_alphanumeric() || !first.is_ascii())
            && !text.contains(char::is_control);
        if is_valid { Ok(Self(text.into())) } else { Err(InvalidText) }
    }

    pub(crate) fn kind(&self) -> Kind {
        if is_name(&self.0) { Kind::Plain } else { Kind::Text }
    }
}

impl NamePattern {
    /// Whether `name` matches this pattern.
    #[must_use]
    pub fn matches(&self, name: &CounterName) -> bool {
        let mut parts = self.0.split('*');
        let first = parts.next().unwrap_or_default();
        let last = parts.next_back().unwrap_or_default();
        let middle = name.0.strip_prefix(first).and_then(|rest| rest.strip_suffix(last));
        let after = |rest: &str, part: &str| rest.find(part).map(|at| at + part.len());
        middle.is_some_and(|middle| {
            parts.try_fold(middle, |rest, it| rest.get(after(rest, it)?..)).is_some()
        })
    }

    /// Whether a name that starts with `prefix` can match this pattern.
    pub(crate) fn admits_prefix(&self, prefix: &str) -> bool {
        let first = self.0.split('*').next().unwrap_or_default();
        first.starts_with(prefix) || prefix.starts_with(first)
    }
}

/// The version of a node's program, as shown to operators. It is truncated to 32 bytes, and characters other than
/// visible ASCII are omitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(transparent)]
pub struct SoftwareVersion(Box<str>);

impl SoftwareVersion {
    /// A version with this text.
    #[must_use]
    pub fn new(text: &str) -> Self {
        let visible = text.chars().filter(char::is_ascii_graphic);
        Self(visible.take(VERSION_BYTES).collect())
    }

    /// The text, of at most 32 bytes.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl<'de> Deserialize<'de> for SoftwareVersion {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer).map(|text| Self::new(&text))
    }
}

fn is_name(text: &str) -> bool {
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    text.len() <= NAME_BYTES
        && text.bytes().next().is_some_and(|first| first.is_ascii_alphanumeric())
        && text.bytes().all(is_allowed)
}

fn is_pattern(text: &str) -> bool {
    text.contains('*') && is_name(&text.replace('*', "a"))
}

fn is_key(text: &str) -> bool {
    (1..=KEY_BYTES).contains(&text.len()) && text.bytes().all(|byte| byte.is_ascii_graphic())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_short_and_need_no_escaping() {
        for name in ["world", "a", "9.b-c_d", &"x".repeat(64)] {
            assert_eq!(name.parse::<CounterName>().unwrap().to_string(), name);
        }
        for name in ["", ".", "..", "-a", "a/b", "a b", "ä", "a\0", &"x".repeat(65)] {
            assert_eq!(name.parse::<CounterName>(), Err(InvalidName), "{name}");
        }
    }

    #[test]
    fn a_star_stands_for_any_characters() {
        for (pattern, name, is_match) in [
            ("page-*", "page-1", true),
            ("page-*", "page-", true),
            ("page-*", "Page-1", false),
            ("page-*", "a-page-1", false),
            ("*.likes", "a.b.likes", true),
            ("a*a", "a", false),
            ("a*b*c", "a.c.b.c", true),
            ("a*b*c", "a.c", false),
            ("*", "world", true),
        ] {
            let pattern: NamePattern = pattern.parse().unwrap();
            assert_eq!(pattern.matches(&name.parse().unwrap()), is_match, "{pattern} {name}");
        }
        for text in ["page", "-*", "page/*", "page-?"] {
            assert_eq!(text.parse::<NamePattern>(), Err(InvalidPattern), "{text}");
        }
    }

    #[test]
    fn keys_are_short_and_visible() {
        assert!("8e03978e-40d5-43e8-bc93-6894a57f9324".parse::<IdempotencyKey>().is_ok());
        for key in ["", "a b", "a\n", "ä", &"x".repeat(65)] {
            assert_eq!(key.parse::<IdempotencyKey>(), Err(InvalidKey), "{key}");
        }
    }

    #[test]
    fn a_version_is_cut() {
        assert_eq!(SoftwareVersion::new("0.1.0 ä\n(b)").as_str(), "0.1.0(b)");
        assert_eq!(SoftwareVersion::new(&"1".repeat(99)).as_str().len(), 32);
    }
}
