//! The values of a register that have lost to concurrent writes.

use delta_crdt::{Map, Register, RowId};

use super::{Page, Shopping, shopping};

/// The text of a row, and then its conflicts.
fn all_texts(page: &Page<Shopping>, id: RowId) -> Vec<&str> {
    let text = &page.state().items[id].text;
    [text.get()].into_iter().chain(text.conflicts()).map(String::as_str).collect()
}

fn write(page: &mut Page<Shopping>, id: RowId, text: &str) {
    page.edit(|list| list.items[id].text.set(text.into()));
}

/// Ana and Ben, who have each added words to one row, and have then heard of each other.
fn conflict() -> ([Page<Shopping>; 2], RowId) {
    let (mut ana, [id]) = shopping(["tea"]);
    let mut ben = ana.fork(2);
    write(&mut ana, id, "green tea");
    write(&mut ben, id, "tea bags");
    ana.sync(&mut ben);
    ([ana, ben], id)
}

#[test]
fn words_that_two_people_add_to_one_line_both_stay() {
    let (pages, id) = conflict();

    for page in &pages {
        assert_eq!(all_texts(page, id), ["tea bags", "green tea"]);
    }
}

#[test]
fn any_write_ends_a_conflict_and_its_undo_brings_it_back() {
    for text in ["tea bags", "green tea", "green tea bags"] {
        let ([mut ana, mut ben], id) = conflict();

        write(&mut ana, id, text);
        ben.merge(&ana.delta);
        assert_eq!(all_texts(&ben, id), [text]);

        ana.undo();
        ben.merge(&ana.delta);
        assert_eq!(all_texts(&ben, id), ["tea bags", "green tea"]);
    }
}

#[test]
fn a_conflict_outlasts_other_edits_a_failed_write_and_an_undone_removal() {
    let ([mut ana, _], id) = conflict();

    ana.edit(|list| list.items[id].is_done.set(true));
    ana.try_edit(0, |list| list.items[id].text.set("long".repeat(99))).unwrap_err();
    ana.edit(|list| list.items.remove(id));
    ana.undo();

    assert_eq!(all_texts(&ana, id), ["tea bags", "green tea"]);
}

#[test]
fn a_write_that_was_taken_back_leaves_no_conflict() {
    let ([mut ana, _], id) = conflict();

    ana.undo();

    assert_eq!(all_texts(&ana, id), ["tea bags"]);
}

#[test]
fn a_clone_differs_when_a_conflict_comes_or_goes_although_the_value_stays() {
    let (mut ana, [id]) = shopping(["tea"]);
    let mut ben = ana.fork::<Shopping>(2);
    write(&mut ana, id, "green tea");
    write(&mut ben, id, "tea bags");
    let before = ben.state().clone();

    ben.pull(&ana);
    assert_ne!(ben.state(), &before);

    write(&mut ben, id, "tea bags");
    assert_eq!(ben.state(), &before);
}

#[test]
fn equal_values_are_no_conflict_even_if_their_bytes_differ() {
    let mut pages = [1, 2, 3, 4].map(Page::<Register<(u8, f64)>>::new);
    for (page, value) in pages.iter_mut().zip([(30, 0.0), (30, -0.0), (40, 0.0), (40, -0.0)]) {
        page.edit(|it| it.set(value));
    }
    let mut reader = Page::<Register<(u8, f64)>>::new(9);

    for page in &pages {
        reader.pull(page);
    }

    assert_eq!(reader.state().get().0, 40);
    assert!(reader.state().conflicts().eq([&(30, 0.0)]));
}

#[test]
fn a_restore_copies_only_the_winner_however_often_it_is_made() {
    let ([ana, _], id) = conflict();
    let mut elsewhere = Page::<Shopping>::new(9);

    for _ in 0..2 {
        elsewhere.restore(&ana.document.backup());
        assert_eq!(all_texts(&elsewhere, id), ["tea bags"]);
    }
}

#[test]
fn a_key_that_two_pages_have_inserted_shows_both_values_and_no_value_that_was_taken_back() {
    let [mut ana, mut ben] = [1, 2].map(Page::<Map<u8, Register<u8>>>::new);
    let values = |page: &Page<Map<u8, Register<u8>>>| {
        let register = page.state().get(&0).unwrap();
        Vec::from_iter([register.get()].into_iter().chain(register.conflicts()).copied())
    };
    ana.edit(|map| map.entry(0).set(1));
    ben.edit(|map| map.entry(0).set(2));
    ana.sync(&mut ben);
    assert_eq!(values(&ana), [2, 1]);

    ana.edit(|map| map.entry(0).set(3));
    ana.undo();
    ben.edit(|map| map.entry(0).set(4));
    ana.sync(&mut ben);

    assert_eq!(values(&ana), [4]);
}
