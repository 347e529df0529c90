//! Which of two pages with different code is told to reload.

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
