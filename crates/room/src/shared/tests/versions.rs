//! Which of two pages with different code is told to reload.

use alloc::string::ToString;

use delta_crdt::{List, Register};

use super::keeping::{HOUR_MS, MemoryStore, Tab, Words};
use super::*;
use crate::shared::limits::IDLE_INTERVAL;

#[derive(delta_crdt::Shared)]
struct Narrow {
    title: Register<String>,
}

#[derive(delta_crdt::Shared)]
struct Wide {
    words: Words,
    title: Register<String>,
}

#[test]
fn of_two_pages_with_different_types_the_one_that_was_loaded_first_is_told_to_reload() {
    // A field is added, or else it is removed.
    for (narrow_number, wide_number) in [(1, 2), (2, 1)] {
        let server = &mut MemoryStore::default();
        let mut narrow = Tab::<Narrow>::open(narrow_number, MemoryStore::default(), server);
        let mut wide = Tab::<Wide>::open(wide_number, MemoryStore::default(), server);
        // The earlier page has slept for an hour, in which its instants stood still.
        narrow.session.set_wall_clock(narrow.now, 2 * HOUR_MS);
        wide.session.set_wall_clock(wide.now, 2 * HOUR_MS);

        wide.edit(|state| _ = state.words.push("tea".into()));
        for title in ["a", "b", "c"] {
            wide.pass(IDLE_INTERVAL + SECOND, server);
            narrow.edit(|state| state.title.set(title.into()));
            narrow.pass(IDLE_INTERVAL + SECOND, server);
        }

        let told = |number| Vec::from_iter((number == 1).then_some(Error::Outdated));
        assert_eq!(narrow.errors(), told(narrow_number));
        assert_eq!(wide.errors(), told(wide_number));

        let mut reloaded = Tab::<Wide>::open(3, narrow.device, &mut MemoryStore::default());
        assert_eq!(reloaded.errors(), []);
        let state = reloaded.session.value();
        assert_eq!(state.title.get().as_str(), "c");
        assert_eq!(state.words.len(), 1);
    }
}

#[test]
fn the_page_with_the_lower_version_is_told_to_reload_whenever_it_was_loaded() {
    for (old_version, old_number, new_number) in [(0, 1, 2), (0, 2, 1), (1, 1, 2), (1, 2, 1)] {
        let server = &mut MemoryStore::default();
        let mut old = Tab::<Narrow>::open_version(old_version, old_number, server);
        let mut new = Tab::<Wide>::open_version(2, new_number, server);

        for title in ["a", "b"] {
            old.edit(|state| state.title.set(title.into()));
            new.edit(|state| _ = state.words.push(title.into()));
            old.pass(IDLE_INTERVAL + SECOND, server);
            new.pass(IDLE_INTERVAL + SECOND, server);
        }

        assert_eq!(old.errors(), [Error::Outdated]);
        assert_eq!(new.errors(), []);

        // The number counts even if the fields are the same, and a page that only reads leaves its number too.
        for (number, version, is_told) in [(3, 1, true), (4, 2, false), (5, 3, false), (6, 2, true)]
        {
            let mut tab = Tab::<Wide>::open_version(version, number, server);
            assert_eq!(tab.errors() == [Error::Outdated], is_told, "{number}");
        }
    }
}

#[test]
fn a_page_that_lacks_a_field_may_rebuild_its_row_only_if_that_page_is_the_newer_one() {
    for (version, expected) in [(1, Err(Error::Outdated)), (3, Ok(()))] {
        let server = &mut MemoryStore::default();
        let mut wide = Tab::<List<Wide>>::open_version(2, 1, server);
        let words = || Words::from_iter(["tea".into()]);
        wide.edit(|rows| _ = rows.push(Wide { words: words(), title: "a".into() }));
        wide.pass(SECOND, server);
        let mut narrow = Tab::<List<Narrow>>::open_version(version, 2, server);

        let rebuilt = narrow.session.edit(narrow.now, &mut |rows| {
            *rows = List::from_iter([Narrow { title: "a".into() }]);
            Ok(())
        });

        assert_eq!(rebuilt, expected);
    }
}

/// A tab without a version, which has stored a row with a field that [`Narrow`] lacks.
fn with_wide_row(number: u8, server: &mut MemoryStore) -> Tab<List<Wide>> {
    let mut wide = Tab::<List<Wide>>::open_version(0, number, server);
    let words = || Words::from_iter(["tea".into()]);
    wide.edit(|rows| _ = rows.push(Wide { words: words(), title: "a".into() }));
    wide.pass(SECOND, server);
    wide
}

fn rebuild(tab: &mut Tab<List<Narrow>>) -> Result<(), Error> {
    tab.session.edit(tab.now, &mut |rows| {
        *rows = List::from_iter([Narrow { title: "b".into() }]);
        Ok(())
    })
}

#[test]
fn yesterdays_code_without_a_version_drops_no_field_although_it_was_loaded_last() {
    let server = &mut MemoryStore::default();
    with_wide_row(1, server);

    // The second load finds the stamp of the first, with its own type.
    for number in [2, 3] {
        let mut cached = Tab::<List<Narrow>>::open_version(0, number, server);
        assert_eq!(rebuild(&mut cached), Err(Error::Unversioned));
        cached.pass(SECOND, server);
    }

    let today = Tab::<List<Wide>>::open_version(0, 4, server);
    assert_eq!(today.session.value().iter().map(|(_, row)| row.words.len()).sum::<usize>(), 1);
    assert!(Error::Unversioned.to_string().contains("`version`"));
    assert_eq!(rebuild(&mut Tab::open_version(1, 5, server)), Ok(()), "a version is the cure");
}

#[test]
fn a_page_without_a_version_that_was_loaded_first_is_still_asked_to_reload() {
    let server = &mut MemoryStore::default();
    let mut narrow = Tab::<List<Narrow>>::open_version(0, 1, server);
    narrow.session.set_wall_clock(narrow.now, 2 * HOUR_MS);
    with_wide_row(2, server);
    narrow.pass(IDLE_INTERVAL + SECOND, server);

    assert_eq!(rebuild(&mut narrow), Err(Error::Outdated));
}

#[test]
fn a_page_without_a_version_may_rebuild_the_rows_that_it_knows_whole() {
    let server = &mut MemoryStore::default();
    let mut narrow = Tab::<List<Narrow>>::open_version(0, 1, server);
    for _ in 0..2 {
        assert_eq!(rebuild(&mut narrow), Ok(()));
    }
    narrow.pass(SECOND, server);

    let mut wide = Tab::<List<Wide>>::open_version(0, 2, server);
    wide.edit(|rows| {
        *rows = List::from_iter([Wide { words: Words::default(), title: "c".into() }]);
    });

    assert_eq!(wide.errors(), []);
}
