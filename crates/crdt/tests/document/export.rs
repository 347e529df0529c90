//! A state leaves as plain values, and an edit imports them.

use delta_crdt::{Counter, List, Map, Register, Set, Shared};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{Page, sent};

#[derive(Shared, Default, Serialize, Deserialize)]
#[serde(default)]
struct Poll {
    title: Register<Option<String>>,
    visits: Counter,
    options: List<Set<u8>>,
    by_name: Map<String, Map<u8, Counter>>,
    by_seat: Map<(u8, u8), Register<bool>>,
}

#[test]
fn a_state_is_ordinary_json_which_replaces_another_state() {
    let poll = |number: u8| {
        json!({
            "title": number.to_string(),
            "visits": number,
            "options": [[1, number], []],
            "by_name": { number.to_string(): { "7": -1 }, "none": {} },
            "by_seat": [[[1, number], true]],
        })
    };
    let mut page = Page::<Poll>::new(1);

    for number in [2, 3, 3] {
        page.edit(|state| *state = serde_json::from_str(&poll(number).to_string()).unwrap());
        page = page.fork(page.writer + 1);

        assert_eq!(json!(page.state()), poll(number));
        assert_eq!(json!(sent(page.state())), poll(number), "a binary format works too");
    }
}

#[test]
fn fields_that_an_export_lacks_are_imported_empty() {
    let mut page = Page::<List<Poll>>::new(1);
    page.edit(|polls| *polls = serde_json::from_str(r#"[{ "visits": 3 }]"#).unwrap());
    let poll = json!({ "title": null, "visits": 3, "options": [], "by_name": {}, "by_seat": {} });
    assert_eq!(json!(page.state()), json!([poll]));
}
