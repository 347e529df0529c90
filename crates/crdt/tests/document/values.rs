//! The plain values in registers and keys, and what happens when their types change.

use std::collections::BTreeMap;
use std::fmt::Debug;

use delta_crdt::{Error, Map, Register, Set};
use proptest::prelude::{any, proptest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{Dice, NO_LIMIT, Page};

trait Value: Default + Debug + PartialEq + Serialize + DeserializeOwned {}

impl<T: Default + Debug + PartialEq + Serialize + DeserializeOwned> Value for T {}

/// What a page with the type `New` reads after another page has stored `value`.
fn read_as<New: Value + Clone>(value: impl Value) -> Option<New> {
    let mut old = Page::<Register<_>>::new(1);
    old.edit(|register| register.set(value));
    let new = old.fork::<Register<New>>(2);
    new.state().is_readable().then(|| new.state().get().clone())
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum TwoStages {
    #[default]
    Open,
    Done,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum ThreeStages {
    #[default]
    Open,
    Doing,
    Done,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Task {
    text: String,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct DatedTask {
    #[serde(default)]
    day: u8,
    text: String,
}

#[test]
fn an_enum_can_get_a_variant_in_the_middle() {
    assert_eq!(read_as(TwoStages::Done), Some(ThreeStages::Done));
    assert_eq!(read_as::<TwoStages>(ThreeStages::Doing), None);

    let mut old = Page::<Set<TwoStages>>::new(1);
    old.edit(|set| set.insert(TwoStages::Done));
    assert!(old.fork::<Set<ThreeStages>>(2).state().iter().eq(&[ThreeStages::Done]));
}

#[test]
fn a_number_is_the_same_in_another_type_or_is_unreadable() {
    assert_eq!(read_as(5_u32), Some(5_i32));
    assert_eq!(read_as(200_u64), Some(200_u8));
    assert_eq!(read_as(-5_i8), Some(-5_i128));
    assert_eq!(read_as(5_u32), Some(Some(5_u32)));
    assert_eq!(read_as(u128::MAX), Some(u128::MAX));
    assert_eq!(read_as(i128::MIN), Some(i128::MIN));

    assert_eq!(read_as::<u32>(-5_i32), None);
    assert_eq!(read_as::<u8>(300_u32), None);
    assert_eq!(read_as::<i8>(200_u8), None);
    assert_eq!(read_as::<f32>(5_u32), None);
    assert_eq!(read_as::<bool>(1_u8), None);
}

#[test]
fn a_struct_can_get_a_field_with_a_default() {
    let task = Task { text: "tea".into() };
    assert_eq!(read_as(task), Some(DatedTask { day: 0, text: "tea".into() }));
}

#[test]
fn an_outdated_page_does_not_drop_a_field_of_a_value() {
    let mut new = Page::<Register<DatedTask>>::new(1);
    new.edit(|it| it.set(DatedTask { day: 3, text: "tea".into() }));
    let mut old = new.fork::<Register<Task>>(2);
    old.document.mark_outdated();
    let rename = |it: &mut Register<Task>| it.set(Task { text: it.get().text.clone() + "!" });

    assert_eq!(old.try_edit(NO_LIMIT, rename), Err(Error::Outdated));

    old.edit(|it| it.overwrite(Task::default()));
    old.edit(rename);
    assert_eq!(old.state().get().text, "!");
}

#[test]
fn a_page_with_guards_replaces_a_value_that_lacks_only_its_new_field() {
    let mut old = Page::<Register<Vec<Task>>>::new(1);
    old.edit(|it| it.set(vec![Task { text: "tea".into() }]));
    let mut new = old.fork::<Register<Vec<DatedTask>>>(2);
    new.document.mark_outdated();
    let dated = vec![DatedTask { day: 3, text: "tea".into() }];

    new.edit(|it| it.set(dated.clone()));

    assert_eq!(new.state().get(), &dated);
    let mut old = new.fork::<Register<Vec<Task>>>(3);
    old.document.mark_outdated();
    assert_eq!(old.try_edit(NO_LIMIT, |it| it.set(Vec::new())), Err(Error::Outdated));
}

#[test]
fn an_outdated_page_does_not_drop_a_field_of_a_value_by_inserting_its_key() {
    let mut new = Page::<Map<u8, Register<DatedTask>>>::new(1);
    new.edit(|map| map.insert(0, DatedTask { day: 3, text: "tea".into() }.into()));
    let mut old = new.fork::<Map<u8, Register<Task>>>(2);
    old.document.mark_outdated();
    let insert = |key| move |map: &mut Map<_, _>| _ = map.insert(key, Task::default().into());

    assert_eq!(old.try_edit(NO_LIMIT, insert(0)), Err(Error::Outdated));

    old.edit(insert(1));
    old.edit(insert(1));
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Flat<T> {
    #[serde(flatten)]
    task: Task,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    tags: Vec<Untagged>,
    rest: T,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Untagged {
    Number(u8),
    Text(String),
}

#[test]
fn the_attributes_of_serde_work() {
    for tags in [vec![], vec![Untagged::Number(1), Untagged::Text("a".into())]] {
        let value = Flat { task: Task { text: "tea".into() }, tags, rest: ('é', ()) };
        assert_eq!(read_as(value.clone()), Some(value));
    }
}

#[test]
fn a_value_that_would_come_back_changed_is_refused() {
    fn store(value: impl Value) -> Result<(), Error> {
        Page::<Register<_>>::new(1).try_edit(NO_LIMIT, |register| register.set(value))
    }

    assert_eq!(store(Some(Some(1))), Ok(()));
    assert_eq!(store(Some(None::<u8>)), Err(Error::Encoding));
    assert_eq!(store(BTreeMap::from([(1, vec![Some(None::<u8>)])])), Err(Error::Encoding));
    assert_eq!(store(Flat { rest: Some(None::<u8>), ..Flat::default() }), Err(Error::Encoding));

    let mut page = Page::<Set<Option<Option<u8>>>>::new(1);
    assert_eq!(page.try_edit(NO_LIMIT, |set| set.insert(Some(None))), Err(Error::Encoding));
    assert!(page.state().is_empty());
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(untagged)]
enum Answer {
    #[default]
    Skipped,
    Choices(Vec<u8>),
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Marker;

#[test]
fn an_untagged_unit_variant_is_stored_also_beside_other_units() {
    let answers = vec![Answer::Skipped, Answer::Choices(vec![]), Answer::Choices(vec![0x80])];
    let value = ((), answers.clone(), Marker, [0_u8; 0], json!(null), (), u128::MAX);
    assert_eq!(read_as(value.clone()), Some(value));

    let mut page = Page::<Set<Answer>>::new(1);
    page.edit(|set| *set = answers.iter().cloned().collect());
    assert!(page.fork::<Set<Answer>>(2).state().iter().eq(&answers));
}

#[test]
fn an_outdated_page_can_replace_a_value_with_a_null() {
    let mut page = Page::<Register<serde_json::Value>>::new(1);
    page.document.mark_outdated();

    page.edit(|it| it.set(json!({ "due": null })));
    page.edit(|it| it.set(json!({ "due": 3 })));

    assert_eq!(*page.state().get(), json!({ "due": 3 }));
}

/// Some of the numbers and texts contain the byte of an empty array.
fn random_json(dice: &mut Dice, depth: usize) -> serde_json::Value {
    match dice.below(if depth == 0 { 5 } else { 9 }) {
        0 | 1 => json!(null),
        2 => json!(0x80_u64 << (8 * dice.below(8))),
        3 => json!("\u{80}".repeat(dice.below(200))),
        4 => [json!(-0.0), json!(-129), json!(true)][dice.below(3)].clone(),
        5 | 6 => (0..dice.below(4)).map(|_| random_json(dice, depth - 1)).collect(),
        _ => {
            (0..dice.below(4)).map(|key| (key.to_string(), random_json(dice, depth - 1))).collect()
        }
    }
}

proptest! {
    #[test]
    fn any_json_value_is_stored(seed in any::<u64>()) {
        let value = random_json(&mut Dice(seed), 4);
        assert_eq!(read_as(value.clone()), Some(value));
    }
}
