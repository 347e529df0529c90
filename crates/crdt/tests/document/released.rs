//! Documents that releases have stored, with what they showed of them.

use delta_crdt::document::Tree;
use delta_crdt::{Counter, List, Map, Register, RowId, Set, Shared};
use serde::{Deserialize, Serialize};

use super::Page;
use super::plain_rust::Folder;

/// The tree of a [`Trip`] as JSON, its state as `Debug` prints it, and its export.
const TRIP: &str = include_str!("released/trip-0.1.14.txt");

/// One more edit by a writer of that trip, which adds to two of that writer's shares.
const TRIP_DELTA: &str = include_str!("released/trip-delta-0.1.14.txt");

/// Pairs of lines: the tree and the state after a random history of three writers, with undos.
const FOLDERS: &str = include_str!("released/folders-0.1.14.txt");

/// As [`TRIP`], in format 2, with an assignment, a move and restored rows.
const TRIP_2: &str = include_str!("released/trip-0.1.15.txt");

/// The bytes of that trip's backup as JSON.
const TRIP_2_BACKUP: &str = include_str!("released/trip-backup-0.1.15.txt");

/// One more edit by a writer of that trip, which continues two shares and replaces two values.
const TRIP_2_DELTA: &str = include_str!("released/trip-delta-0.1.15.txt");

/// Triples of lines: the tree, its backup and the state after a random history with restores.
const FOLDERS_2: &str = include_str!("released/folders-0.1.15.txt");

/// As [`FOLDERS_2`], with backups that name room 1. Each history begins with two concurrent restores.
const FOLDERS_WITH_IDS: &str = include_str!("released/folders-0.1.16.txt");

/// A counter in format 3. Each of 85 writers has added 1, and every tenth has then reset it.
const COUNTER_3: &str = include_str!("released/counter-0.1.16.txt");

/// The bytes of that counter's backup as JSON.
const COUNTER_3_BACKUP: &str = include_str!("released/counter-backup-0.1.16.txt");

/// As [`TRIP`], in format 3. Two writers have set the title at once. One has overwritten the first
/// person and undone that, while the other wrote "Alma". The second person was removed and restored.
const TRIP_3: &str = include_str!("released/trip-0.1.17.txt");

/// The bytes of that trip's backup as JSON. They name room 1.
const TRIP_3_BACKUP: &str = include_str!("released/trip-backup-0.1.17.txt");

/// As [`FOLDERS_WITH_IDS`], in format 3. The histories have edits without undo.
const FOLDERS_3: &str = include_str!("released/folders-0.1.17.txt");

/// A register with units and empty arrays.
const UNITS: &str = include_str!("released/units-0.1.15.txt");

#[derive(Shared, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Trip {
    title: Register<String>,
    visits: Counter,
    people: List<Register<String>>,
    expenses: List<Expense>,
    votes: Map<String, Counter>,
    stages: Set<Stage>,
}

#[derive(Shared, Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Expense {
    payer: Register<RowId>,
    cents: Register<i32>,
    stage: Register<Stage>,
    receipt: Register<Option<Option<(u8, f32)>>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
enum Stage {
    #[default]
    Open,
    Paid {
        day: u16,
    },
}

/// A page that has loaded a tree from JSON.
fn open<T: Shared>(json: &str, writer: u64) -> Page<T> {
    let tree: Tree = serde_json::from_str(json).expect("the tree is whole");
    let mut page = Page::new(writer);
    page.merge(&tree);
    page
}

fn bytes_of(json: &str) -> Vec<u8> {
    serde_json::from_str(json).expect("it is a list of bytes")
}

fn trip_lines() -> [&'static str; 3] {
    lines_of(TRIP)
}

fn lines_of(trip: &str) -> [&str; 3] {
    Vec::from_iter(trip.lines()).try_into().expect("the file has three lines")
}

#[test]
fn a_released_document_opens_with_its_values_and_row_ids() {
    for [tree, state, export] in [TRIP, TRIP_2, TRIP_3].map(lines_of) {
        let page = open::<Trip>(tree, 9);

        assert!(!page.document.has_unreadable());
        assert_eq!(format!("{:?}", page.state()), state);
        assert_eq!(serde_json::to_string(page.state()).unwrap(), export);
        assert_eq!(page.fork::<Trip>(10).state(), page.state(), "it survives today's encoding");
    }
}

#[test]
fn released_documents_with_random_histories_open_whole() {
    let lines = Vec::from_iter(FOLDERS.lines());
    assert_eq!(lines.len(), 24);

    for pair in lines.chunks(2) {
        let page = open::<Folder>(pair[0], 9);

        assert!(!page.document.has_unreadable());
        assert_eq!(format!("{:?}", page.state()), pair[1]);

        let mut elsewhere = Page::<Folder>::new(2);
        elsewhere.restore(&page.document.backup());
        assert_eq!(elsewhere.state(), page.state(), "a backup has the same");

        let [mut ana, mut ben] = [10, 11].map(|writer| page.fork::<Folder>(writer));
        for page in [&mut ana, &mut ben] {
            page.edit(|folder| *folder = Folder::default());
            page.undo();
        }
        ana.sync(&mut ben);
        assert_eq!(ana.state(), page.state(), "two undos restore the same");
    }
}

#[test]
fn a_released_export_is_imported_whole() {
    let [_, _, export] = trip_lines();
    let mut page = Page::<Trip>::new(1);

    page.edit(|trip| *trip = serde_json::from_str(export).unwrap());

    assert_eq!(serde_json::to_string(page.fork::<Trip>(2).state()).unwrap(), export);
}

#[test]
fn a_later_edit_of_a_released_replica_merges_with_edits_of_today() {
    let mut page = open::<Trip>(trip_lines()[0], 9);
    page.edit(|trip| {
        trip.visits = Counter::default();
        trip.votes.entry("tea".into()).add(100);
        trip.stages.insert(Stage::Paid { day: 1 });
    });

    page.merge(&serde_json::from_str(TRIP_DELTA).unwrap());

    let trip = page.state();
    assert_eq!(trip.visits.value(), 1);
    assert_eq!(trip.votes.get("tea"), Some(&116.into()));
    assert!(trip.stages.iter().eq(&[Stage::Paid { day: 1 }]));
    assert!(trip.people.iter().map(|(_, name)| name.get()).eq(["Cy", "Al", "Bob", "Di"]));
}

#[test]
fn a_key_of_today_equals_the_released_one() {
    let mut page = open::<Trip>(trip_lines()[0], 9);
    let mut other = Page::<Trip>::new(10);
    other.edit(|trip| trip.votes.entry("tea".into()).add(100));

    page.pull(&other);
    assert_eq!(Vec::from_iter(page.state().votes.values()), [&115.into()]);

    page.edit(|trip| trip.votes.remove("tea"));
    assert!(page.fork::<Trip>(11).state().votes.is_empty());
}

#[test]
fn released_backups_and_their_documents_open_whole() {
    let lines =
        Vec::from_iter([FOLDERS_2, FOLDERS_WITH_IDS, FOLDERS_3].into_iter().flat_map(str::lines));
    assert_eq!(lines.len(), 72);
    // One page restores them all in turn, although their documents have the same writer ids.
    let mut restorer = Page::<Folder>::in_room(3, 9);

    for triple in lines.chunks(3) {
        let page = open::<Folder>(triple[0], 9);
        restorer.restore(&bytes_of(triple[1]));

        assert!(!page.document.has_unreadable());
        assert_eq!(format!("{:?}", page.state()), triple[2]);
        assert_eq!(format!("{:?}", restorer.state()), triple[2]);
    }
}

#[test]
fn a_released_backup_brings_its_own_room_back_and_needs_less_space_in_another() {
    let mut saved_bytes = 0;
    for triple in Vec::from_iter(FOLDERS_WITH_IDS.lines()).chunks(3) {
        let stored = open::<Folder>(triple[0], 9);
        let [mut own, mut other] = [1, 2].map(|room| Page::<Folder>::in_room(room, 9));

        own.restore(&bytes_of(triple[1]));
        other.restore(&bytes_of(triple[1]));

        assert_eq!(own.tree(), stored.tree());
        assert_eq!(other.state(), stored.state());
        assert!(other.tree().node_bytes() <= stored.tree().node_bytes());
        saved_bytes += stored.tree().node_bytes() - other.tree().node_bytes();
    }
    assert!(saved_bytes > 0);
}

/// Release 0.1.16 reads both formats, so it reads these bytes.
#[test]
fn a_tree_of_format_2_is_written_as_format_3_with_the_same_other_bytes() {
    for json in FOLDERS_WITH_IDS.lines().step_by(3) {
        let written = bytes_of(&serde_json::to_string(open::<Folder>(json, 9).tree()).unwrap());
        let stored = bytes_of(json);

        assert_eq!([stored[0], written[0]], [2, 3]);
        assert_eq!(written[1..], stored[1..]);
    }
}

#[test]
fn a_released_backup_spares_the_later_work_of_its_room() {
    let [tree, state, _] = lines_of(TRIP_2);
    let mut laptop = open::<Trip>(tree, 9);
    laptop.merge(&serde_json::from_str(TRIP_2_DELTA).unwrap());
    let later = laptop.state().clone();
    let mut phone = Page::<Trip>::in_room(1, 10);

    phone.restore(&bytes_of(TRIP_2_BACKUP));
    assert_eq!(format!("{:?}", phone.state()), state);
    phone.sync(&mut laptop);

    assert_eq!(phone.state(), &later);
    assert_eq!(later.title.get(), "Bergen");
}

#[test]
fn the_additions_of_a_released_tab_count_on_top_of_an_assignment_of_today() {
    let mut page = open::<Trip>(lines_of(TRIP_2)[0], 9);
    page.edit(|trip| trip.visits = 100.into());

    page.merge(&serde_json::from_str(TRIP_2_DELTA).unwrap());

    assert_eq!(page.state().visits.value(), 101);
    assert_eq!(page.state().votes.get("tea"), Some(&15.into()));
}

#[test]
fn a_value_with_units_keeps_its_released_bytes() {
    let json = serde_json::json!({ "a": [[], 1, -2.5, "x", true] });
    let mut page = Page::<Register<_>>::new(1);

    page.edit(|it| it.set(((), Vec::<u8>::new(), Some(()), None::<u8>, json)));

    assert_eq!(page.tree(), &serde_json::from_str::<Tree>(UNITS).unwrap());
}

#[test]
fn a_counter_with_archives_opens_with_its_value() {
    assert!(COUNTER_3.starts_with("[3,"));

    let page = open::<Counter>(COUNTER_3, 99);

    assert!(!page.document.has_unreadable());
    assert_eq!(page.state().value(), 5);

    let mut elsewhere = Page::<Counter>::in_room(2, 99);
    elsewhere.restore(&bytes_of(COUNTER_3_BACKUP));
    assert_eq!(elsewhere.state().value(), 5);
}

#[test]
fn a_tree_of_format_3_is_written_with_its_released_bytes() {
    for json in FOLDERS_3.lines().step_by(3) {
        assert_eq!(serde_json::to_string(open::<Folder>(json, 9).tree()).unwrap(), json);
    }
}

#[test]
fn a_released_document_and_its_backup_show_the_conflict_that_they_have_stored() {
    let [tree, state, _] = lines_of(TRIP_3);
    let [mut own, mut other] = [1, 2].map(|room| Page::<Trip>::in_room(room, 9));
    own.restore(&bytes_of(TRIP_3_BACKUP));
    other.restore(&bytes_of(TRIP_3_BACKUP));

    for page in [open::<Trip>(tree, 9), own] {
        let trip = page.state();
        assert_eq!(format!("{trip:?}"), state);
        assert!(trip.title.conflicts().eq(["Oslo"]));
        assert!(trip.people.iter().all(|(_, name)| name.conflicts().count() == 0));
    }
    assert_eq!(format!("{:?}", other.state()), state);
    assert_eq!(other.state().title.conflicts().count(), 0);
}
