//! Parses a request to count: an amount and an optional idempotency key. Any other parameter is refused rather than
//! silently ignored.

use std::fmt;

use axum::http::{HeaderMap, HeaderName, HeaderValue};
use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use world_counter::IdempotencyKey;

use super::limits::LARGEST_VALUE;
use super::problem::Problem;
use crate::system::text_file;

/// The header that carries the idempotency key, and its older name.
const KEY_HEADERS: [HeaderName; 2] =
    [HeaderName::from_static("idempotency-key"), HeaderName::from_static("x-idempotency-key")];

/// The change that a request asks for.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Change {
    /// 1 if the request names none.
    pub(super) amount: u64,
    pub(super) key: Option<IdempotencyKey>,
}

impl Change {
    /// The amount may be in the query, or in a form or JSON body. `Content-Type` is ignored, because `curl -d` and
    /// `fetch` label JSON with other media types.
    pub(crate) fn read(
        counter: &str,
        query: Option<&str>,
        headers: &HeaderMap,
        body: &[u8],
    ) -> Result<Self, Problem> {
        let mut amount = None;
        for_each_parameter(counter, query, body, |name, value| match name {
            "amount" => agree(&mut amount, parse_amount(value)?, "amount"),
            _ => Err(Problem::parameter(name, "`amount`")),
        })?;
        let mut key = None;
        for value in KEY_HEADERS.iter().flat_map(|name| headers.get_all(name)) {
            agree(&mut key, parse_key(value).ok_or(Problem::Key)?, "Idempotency-Key")?;
        }
        Ok(Self { amount: amount.unwrap_or(1), key })
    }
}

/// Reads the value that the owner sets: from the parameter `value` in the query or the body, or from the whole body.
pub(super) fn read_value(counter: &str, query: Option<&str>, body: &[u8]) -> Result<i64, Problem> {
    let parse = |text: &str| {
        let number = text.strip_suffix(".0").unwrap_or(text).parse().ok();
        number.filter(|it| (-LARGEST_VALUE..=LARGEST_VALUE).contains(it)).ok_or(Problem::Value)
    };
    let mut value = text_file::decode(body).and_then(|body| parse(body.trim()).ok());
    let body = if value.is_some() { &[] } else { body };
    let read = for_each_parameter(counter, query, body, |name, text| match name {
        "value" => agree(&mut value, parse(text)?, "value"),
        _ => Err(Problem::parameter(name, "`value`")),
    });
    match read {
        Ok(()) | Err(Problem::Body) if value.is_none() => Err(Problem::Value),
        read => read.and(value.ok_or(Problem::Value)),
    }
}

/// Calls `take` with the name and the value of each parameter in the query and the body. The parameter `name` is not
/// passed on, but checked: it must equal `counter`.
pub(super) fn for_each_parameter(
    counter: &str,
    query: Option<&str>,
    body: &[u8],
    mut take: impl FnMut(&str, &str) -> Result<(), Problem>,
) -> Result<(), Problem> {
    let mut take = |name: &str, value: &str| match name {
        "name" if value == counter => Ok(()),
        "name" => Err(Problem::WhichName),
        _ => take(name, value),
    };
    let body = text_file::decode(body).ok_or(Problem::Body)?;
    let (form, members) = match body.trim() {
        "null" => ("", Vec::new()),
        json if json.starts_with('{') => {
            ("", serde_json::from_str::<Members>(json).map_err(|_| Problem::Body)?.0)
        }
        form if form.is_empty() || (form.contains('=') && !form.contains('\n')) => {
            (form, Vec::new())
        }
        _ => return Err(Problem::Body),
    };
    for form in [query.unwrap_or_default(), form] {
        for (name, value) in form_urlencoded::parse(form.as_bytes()) {
            take(&name, &value)?;
        }
    }
    for (name, value) in members {
        take(&name, &value.as_str().map_or_else(|| value.to_string(), str::to_owned))?;
    }
    Ok(())
}

/// Stores `new` in `known`. A parameter may be repeated, but only with the same value.
pub(super) fn agree<T: PartialEq>(
    known: &mut Option<T>,
    new: T,
    name: &'static str,
) -> Result<(), Problem> {
    if known.as_ref().is_some_and(|known| *known != new) {
        return Err(Problem::Twice(name));
    }
    *known = Some(new);
    Ok(())
}

fn parse_amount(text: &str) -> Result<u64, Problem> {
    // Some languages write every JSON number with a decimal point.
    let text = text.strip_suffix(".0").unwrap_or(text);
    let digits = text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|amount| digits && *amount > 0).ok_or(Problem::Amount)
}

/// A key, bare or as a string of a structured field (RFC 9651 section 3.3.3).
fn parse_key(value: &HeaderValue) -> Option<IdempotencyKey> {
    let text = value.to_str().ok()?;
    let Some(quoted) = text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')) else {
        return text.parse().ok();
    };
    let mut key = String::new();
    let mut characters = quoted.chars();
    while let Some(character) = characters.next() {
        key.push(match character {
            '"' => return None,
            '\\' => characters.next().filter(|escaped| ['"', '\\'].contains(escaped))?,
            plain => plain,
        });
    }
    key.parse().ok()
}

/// The members of a JSON object, including duplicate names. A map would keep only the last duplicate.
struct Members(Vec<(String, Value)>);

impl<'de> Deserialize<'de> for Members {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(Self(Vec::new()))
    }
}

impl<'de> Visitor<'de> for Members {
    type Value = Self;

    fn expecting(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Self, A::Error> {
        while let Some(member) = map.next_entry()? {
            self.0.push(member);
        }
        Ok(self)
    }
}

/// For fuzzers: reads the change from the query, the headers and the body of a request in arbitrary bytes.
///
/// # Panics
///
/// If an amount of zero is accepted.
pub fn check_plain_request(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let (head, body) = text.split_once("\r\n\r\n").unwrap_or((&text, ""));
    let headers = head.lines().filter_map(|line| line.split_once(": "));
    let headers =
        headers.filter_map(|(name, it)| name.parse::<HeaderName>().ok().zip(it.parse().ok()));
    let change =
        Change::read("world", head.split([' ', '?']).nth(2), &headers.collect(), body.as_bytes());
    assert!(!change.is_ok_and(|change| change.amount == 0));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn amount(query: &str, body: &str) -> Result<u64, String> {
        let change = Change::read("world", Some(query), &HeaderMap::new(), body.as_bytes());
        change.map(|change| change.amount).map_err(|problem| problem.to_string())
    }

    #[test]
    fn an_amount_is_read_from_the_query_a_form_or_json() {
        for (query, body, expected) in [
            ("", "", 1),
            ("&", "{}", 1),
            ("", "null", 1),
            ("amount=007", "", 7),
            ("", "amount=3\r\n", 3),
            ("", r#"{"amount":3}"#, 3),
            ("", r#"{"amount":3.0}"#, 3),
            ("amount=3", "\u{feff} {\"amount\": \"3\"}\n", 3),
        ] {
            assert_eq!(amount(query, body), Ok(expected), "{query} {body}");
        }
    }

    #[test]
    fn what_would_be_ignored_is_refused_with_its_cause() {
        for value in ["", "0", "-1", "%2B1", "1.5", "1e3", "1,000", "18446744073709551616"] {
            assert!(amount(&format!("amount={value}"), "").is_err(), "{value}");
        }
        for (query, body, cause) in [
            ("by=3", "", "`by`"),
            ("Amount=3", "", "`Amount`"),
            ("", r#"{"value":3}"#, "`value`"),
            ("", r#"{"amount":null}"#, "whole number"),
            ("amount=2&amount=3", "", "twice"),
            ("amount=2", "amount=3", "twice"),
            ("", r#"{"amount":2,"amount":3}"#, "twice"),
            ("", "3", "the body"),
            ("", "{amount:3}", "the body"),
            ("", "--b\r\nContent-Disposition: form-data; name=amount\r\n\r\n3", "the body"),
        ] {
            assert!(
                amount(query, body).is_err_and(|error| error.contains(cause)),
                "{query} {body}"
            );
        }
    }

    #[test]
    fn a_key_is_the_same_with_and_without_quotes() {
        let key = |values: &[&str]| {
            let header = |value: &&str| (KEY_HEADERS[0].clone(), value.parse().expect("a value"));
            let change = Change::read("world", None, &values.iter().map(header).collect(), b"");
            change.ok().map(|change| change.key.expect("there is one").to_string())
        };
        let long = "a".repeat(64);
        assert_eq!(key(&["abc", r#""abc""#]).as_deref(), Some("abc"));
        assert_eq!(key(&[r#""a\"b\\""#]).as_deref(), Some(r#"a"b\"#));
        assert_eq!(key(&[&format!("\"{long}\"")]), Some(long));
        for values in [&["a", "b"][..], &[r#""""#], &[r#""a","b""#], &[""]] {
            assert_eq!(key(values), None, "{values:?}");
        }
    }
}
