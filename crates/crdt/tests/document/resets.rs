//! State that a document must reset, so that one edit does not affect later edits.

use std::mem;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use delta_crdt::document::Tree;
use delta_crdt::{Error, List, Map, Register, RowId, Set, Shared};
use serde::{Deserialize, Serialize};

use super::{NO_LIMIT, Page, Shopping, bytes, item, shopping, texts};

#[test]
fn an_edit_after_a_sort_does_not_undo_a_concurrent_move_of_its_row() {
    let (start, [_, a, _]) = shopping(["c", "a", "b"]);
    // The writer ids decide between two concurrent moves, so both orders are tried.
    for (anas_writer, bens_writer) in [(8, 9), (9, 8)] {
        let mut ana = start.fork::<Shopping>(anas_writer);
        ana.edit(|list| list.items.sort_by_key(|item| item.text.get().clone()));
        let mut ben = ana.fork::<Shopping>(bens_writer);

        ana.edit(|list| list.items[a].text.set("A".into()));
        ben.edit(|list| list.items.move_to(a, 2));
        ana.sync(&mut ben);

        assert_eq!(texts(ana.state()), ["b", "c", "A"]);
    }
}

#[test]
fn a_removed_row_does_not_show_what_a_failed_edit_wrote_to_it() {
    let (mut page, [tea]) = shopping(["tea"]);
    page.edit(|list| list.items.remove(tea));

    let result = page.try_edit(NO_LIMIT, |list| list.items[tea].text.set("mate".into()));

    assert_eq!(result, Err(Error::Gone));
    assert_eq!(page.state().items[tea].text.get(), "");
}

#[test]
fn a_write_to_one_missing_row_does_not_show_in_another() {
    let (mut page, [tea, jam]) = shopping(["tea", "jam"]);
    page.edit(|list| list.items.clear());

    let result = page.try_edit(NO_LIMIT, |list| {
        list.items[tea].text.set("mate".into());
        let other = &mut list.items[jam];
        assert_eq!(other.text.get(), "");
    });

    assert_eq!(result, Err(Error::Gone));
}

#[test]
fn a_write_to_a_missing_row_between_cut_and_paste_fails_the_paste() {
    let (mut page, _) = shopping(["tea"]);
    let mut cut = page.edit(|list| mem::take(&mut list.items));

    // The edit that cut the list has ended, so it can no longer report this mistake.
    cut[RowId::default()].text.set("mate".into());

    assert_eq!(page.try_edit(NO_LIMIT, |list| list.items = cut), Err(Error::Gone));
}

#[test]
fn a_missing_row_of_an_exhausted_writer_does_not_fail_the_next_writer() {
    // The encoding of a tree that has seen every number of writer 1.
    let encoded: &[u8] = &[1, 1, 1, 0xf8, 0xff, 0xff, 0xff, 0x3f];
    let exhausted: Tree = postcard::from_bytes(&bytes(&encoded)).unwrap();
    let mut page = Page::<Shopping>::new(1);
    page.merge(&exhausted);
    let result = page.try_edit(NO_LIMIT, |list| list.items[RowId::default()].is_done.set(true));
    assert_eq!(result, Err(Error::Gone));

    page.writer = 2;
    page.edit(|list| list.items.push(item("tea")));

    assert_eq!(texts(page.state()), ["tea"]);
}

#[test]
fn a_cleared_history_has_nothing_to_undo_or_redo() {
    let (mut page, _) = shopping(["tea"]);
    page.edit(|list| list.items.push(item("jam")));
    assert!(page.undo());

    page.document.clear_history();

    assert!(!page.redo());
    assert!(!page.undo());
    assert_eq!(texts(page.state()), ["tea"]);
}

#[test]
fn cut_and_paste_on_an_old_page_does_not_restore_an_unknown_field_that_was_cleared() {
    #[derive(Shared)]
    struct Old {
        title: Register<String>,
    }
    #[derive(Shared, Default)]
    struct New {
        title: Register<String>,
        tags: Set<u8>,
    }

    let mut new = Page::<List<New>>::new(1);
    let id = new.edit(|list| list.push(New { title: "tea".into(), ..New::default() }));
    new.edit(|list| list[id].tags.insert(7));
    let mut old = new.fork::<List<Old>>(2);
    new.edit(|list| list[id].tags.clear());
    old.pull(&new);

    let cut = old.edit(|list| list.remove(id)).unwrap();
    let pasted = old.edit(|list| list.push(cut));
    new.pull(&old);

    assert!(new.state().get(pasted).unwrap().tags.is_empty());
}

#[test]
fn an_edit_of_one_key_does_not_decode_the_whole_map_again() {
    static DECODED: AtomicUsize = AtomicUsize::new(0);

    #[derive(Default, Serialize, Deserialize)]
    #[serde(from = "u8")]
    struct Counted(u8);

    impl From<u8> for Counted {
        fn from(value: u8) -> Self {
            DECODED.fetch_add(1, Relaxed);
            Self(value)
        }
    }

    let decoded_in_map_of = |keys: u8| {
        let mut page = Page::<Map<u8, Register<Counted>>>::new(1);
        for key in 0..keys {
            page.edit(|map| map.entry(key).set(Counted(1)));
        }
        DECODED.store(0, Relaxed);
        page.edit(|map| map.entry(0).set(Counted(2)));
        DECODED.load(Relaxed)
    };

    assert_eq!(decoded_in_map_of(50), decoded_in_map_of(1));
}
