//! Who may change which counter. Anybody may add one to a public tally, and change other counters by any
//! amount. Only the owner, who has the secret, may do more.

use std::fmt;
use std::str::FromStr;

use axum::http::{HeaderMap, header};
use sha2::{Digest, Sha256};
use world_counter::{CounterName, NamePattern, Value};

use super::problem::Problem;
use crate::system::unexpanded;

/// The minimum length of the secret. An address can try a thousand guesses a second, so a single word is too weak.
const SECRET_CHARACTERS: usize = 16;

/// The public tallies and the owner's secret; by default there are neither.
#[derive(Clone, Debug, Default)]
pub struct CounterAccess {
    pub(crate) tallies: Vec<Names>,
    pub(crate) secret: Option<Secret>,
    /// Whether anybody may list all counters. The name of a counter made on demand can be the path of a private page.
    pub(crate) is_list_public: bool,
}

impl CounterAccess {
    pub(crate) fn is_tally(&self, name: &CounterName) -> bool {
        self.tallies.iter().any(|names| names.contains(name))
    }

    /// Refuses a request that does not have the secret.
    pub(super) fn check_owner(&self, headers: &HeaderMap) -> Result<(), Problem> {
        let secret = self.secret.as_ref().ok_or(Problem::NoOwner)?;
        match bearer(headers) {
            Some(given) if Secret::of(given) == *secret => Ok(()),
            _ => Err(Problem::NotOwner),
        }
    }

    /// Whether a request may list all counters. Fails for a wrong secret, whose sender would take a partial list for
    /// the whole one.
    pub(super) fn may_list_all(&self, headers: &HeaderMap) -> Result<bool, Problem> {
        if self.is_list_public || self.check_owner(headers).is_ok() {
            return Ok(true);
        }
        if bearer(headers).is_some() { Err(Problem::PrivateList) } else { Ok(false) }
    }

    /// Refuses anything but adding one to a public tally, unless the request has the owner's secret.
    pub(super) fn check_amounts(
        &self,
        name: &CounterName,
        amounts: impl IntoIterator<Item = Value>,
        headers: &HeaderMap,
    ) -> Result<(), Problem> {
        let is_one_up = amounts.into_iter().all(|amount| amount.is_within(Value { p: 1, n: 0 }));
        if is_one_up || !self.is_tally(name) {
            return Ok(());
        }
        self.check_owner(headers).map_err(|_| Problem::Tally)
    }
}

/// The secret that a request offers. A proxy's login, such as `Basic`, is none.
fn bearer(headers: &HeaderMap) -> Option<&str> {
    let value = headers.get(header::AUTHORIZATION)?.to_str().ok()?;
    // An empty secret, as from a missing file, leaves only the scheme.
    let (scheme, given) = value.split_once(' ').unwrap_or((value, ""));
    scheme.eq_ignore_ascii_case("bearer").then_some(given)
}

/// A name or a pattern in an option.
#[derive(Clone, Debug)]
pub(crate) enum Names {
    One(CounterName),
    Like(NamePattern),
}

impl Names {
    pub(crate) fn contains(&self, name: &CounterName) -> bool {
        match self {
            Self::One(one) => one == name,
            Self::Like(pattern) => pattern.matches(name),
        }
    }
}

impl FromStr for Names {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.contains('*') {
            text.parse().map(Self::Like).map_err(|error| error.to_string())
        } else {
            text.parse().map(Self::One).map_err(|error| error.to_string())
        }
    }
}

/// The hash of the owner's secret. Hashes are compared instead of secrets, so that timing reveals nothing.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Secret([u8; 32]);

impl Secret {
    fn of(text: &str) -> Self {
        Self(Sha256::digest(text.trim()).into())
    }
}

impl FromStr for Secret {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let text = text.trim();
        unexpanded::check(text).map_err(|error| error.to_string())?;
        if text.len() < SECRET_CHARACTERS || !text.bytes().all(|byte| matches!(byte, b' '..=b'~')) {
            return Err(format!(
                "the secret is not one line of at least {SECRET_CHARACTERS} ASCII characters; \
                 `openssl rand -hex 16` makes one"
            ));
        }
        Ok(Self::of(text))
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("Secret")
    }
}
