//! A counter's value as clients get it.

use std::fmt::Write as _;

use world_counter::{CounterName, Value};

/// The usual length of a value as JSON.
const JSON_BYTES: usize = 128;

/// The value of a counter as JSON. Counts are strings, since JavaScript's numbers are exact only up to 2⁵³.
pub(super) fn value_json(name: &CounterName, value: Value) -> String {
    let sum = value.difference();
    let Value { p, n } = value;
    let name = serde_json::to_string(name).expect("a text can be serialized");
    let mut json = String::with_capacity(JSON_BYTES);
    let _ = write!(json, r#"{{"name":{name},"value":"{sum}","p":"{p}","n":"{n}"}}"#);
    json
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_value_is_json_with_counts_as_strings() {
        let name = "world".parse().expect("a name");
        let json = value_json(&name, Value { p: 1, n: u64::MAX });
        let value: serde_json::Value = serde_json::from_str(&json).expect("it is JSON");
        assert_eq!(value["value"], "-18446744073709551614");
        assert_eq!((&value["p"], &value["n"]), (&json!("1"), &json!("18446744073709551615")));
    }
}
