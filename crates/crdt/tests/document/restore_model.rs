//! Random histories in which pages that have seen little or nothing restore backups.

use proptest::prelude::{any, proptest};

use super::plain_rust::{Folder, content, meddle};
use super::{Dice, Page, winners};

const ROOM: u8 = 1;

/// A page with this id takes the room's backups for those of another document, and copies them.
const OTHER_ROOM: u8 = 2;

/// What three pages have done to one document.
struct Past {
    /// A page that has all of it.
    all: Page<Folder>,
    /// A page for each moment, with what one of the three had then.
    moments: Vec<Page<Folder>>,
}

impl Past {
    fn new(room: u8, dice: &mut Dice) -> Self {
        let mut pages =
            [1, 2, 3].map(|it| Page::<Folder>::in_room(room, u64::from(10 * room + it)));
        let mut spare = Folder::default();
        let mut moments = vec![pages[0].clone()];
        for _ in 0..40 {
            let other = pages[dice.below(3)].clone();
            let page = &mut pages[dice.below(3)];
            match dice.below(16) {
                0 | 1 => _ = page.undo(),
                2 => _ = page.redo(),
                3..7 => _ = page.pull(&other),
                7 => page.restore(&moments[dice.below(moments.len())].document.backup()),
                _ => page.edit(|folder| {
                    for _ in 0..=dice.below(8) {
                        meddle(folder, &mut spare, dice);
                    }
                }),
            }
            moments.push(page.clone());
        }
        let mut all = Page::in_room(room, 99);
        for page in &pages {
            all.pull(page);
        }
        Self { all, moments }
    }

    fn moment(&self, dice: &mut Dice) -> &Page<Folder> {
        &self.moments[dice.below(self.moments.len())]
    }
}

/// A new page of a room that has seen what these pages have.
fn page_with(room: u8, seen: &[&Page<Folder>]) -> Page<Folder> {
    let mut page = Page::in_room(room, 77);
    for other in seen {
        page.pull(other);
    }
    page
}

/// On its own page and on a page that gets the deltas, a restore shows the backup, and its undo
/// shows what was there before.
fn restore_and_undo(mut dice: Dice) {
    let past = Past::new(ROOM, &mut dice);
    let foreign = Past::new(OTHER_ROOM, &mut dice);
    for _ in 0..12 {
        let seen = past.moment(&mut dice);
        let (source, mut page, before) = match dice.below(3) {
            0 => (foreign.moment(&mut dice), page_with(ROOM, &[seen]), seen.clone()),
            1 => (past.moment(&mut dice), page_with(OTHER_ROOM, &[seen]), seen.clone()),
            _ => {
                let source = past.moment(&mut dice);
                (source, page_with(ROOM, &[seen]), page_with(ROOM, &[seen, source]))
            }
        };
        let mut watcher = page.fork::<Folder>(78);

        page.restore(&source.document.backup());
        watcher.merge(&page.delta);
        assert_eq!(winners(page.state()), winners(source.state()));
        assert_eq!(watcher.tree(), page.tree());

        assert!(page.undo());
        assert_eq!(content(page.state()), content(before.state()));
        assert_eq!(winners(page.state()), winners(before.state()));
        if page.redo() {
            assert_eq!(winners(page.state()), winners(source.state()));
        }
    }
}

/// A page that has seen no more than a backup of its room has nothing to take back.
fn restore_without_news(mut dice: Dice) {
    let past = Past::new(ROOM, &mut dice);
    for source in &past.moments {
        let mut page = page_with(ROOM, &[]);
        if dice.below(2) == 0 {
            page.pull(source);
        }

        page.restore(&source.document.backup());
        if dice.below(2) == 0 {
            page.undo();
        }
        page.pull(&past.all);

        assert_eq!(page.tree(), past.all.tree());
    }
}

/// A page that has seen nothing copies a backup. Its undo leaves all as it was, before or after the
/// page has received the room.
fn copy_and_undo(mut dice: Dice) {
    let past = Past::new(ROOM, &mut dice);
    for source in &past.moments {
        let mut page = page_with(OTHER_ROOM, &[]);

        page.restore(&source.document.backup());
        if dice.below(2) == 0 {
            page.pull(&past.all);
        }
        page.undo();
        page.pull(&past.all);

        assert_eq!(page.state(), past.all.state());
    }
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn a_restore_shows_its_backup_and_its_undo_shows_the_state_before(seed in any::<u64>()) {
        restore_and_undo(Dice(seed));
    }

    #[test]
    fn a_restore_removes_nothing_that_its_page_has_not_seen(seed in any::<u64>()) {
        restore_without_news(Dice(seed));
    }

    #[test]
    fn the_undo_of_a_restore_removes_nothing_that_came_from_elsewhere(seed in any::<u64>()) {
        copy_and_undo(Dice(seed));
    }
}

/// The restore adds a second instance of a key, and a child to the first.
#[test]
fn the_redo_of_a_restore_brings_back_what_it_had_added_to_a_key_that_stayed() {
    restore_and_undo(Dice(16_030_207_873_643_416_628));
}
