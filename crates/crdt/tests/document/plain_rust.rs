//! Whatever ordinary Rust does to the state in an edit is what all replicas show afterwards.

use std::mem;

use delta_crdt::{Counter, Error, List, Map, Register, Set, Shared};
use proptest::prelude::{any, proptest};

use super::{Dice, NO_LIMIT, Page};

#[derive(Shared, Clone, Debug, Default, PartialEq)]
pub(super) struct Folder {
    pub(super) name: Register<usize>,
    pub(super) count: Counter,
    tags: Set<usize>,
    pub(super) list: List<Folder>,
    pub(super) map: Map<usize, Folder>,
}

/// The content without the ids of the rows.
pub(super) fn content(Folder { name, count, tags, list, map }: &Folder) -> String {
    let list: Vec<_> = list.iter().map(|(_, row)| content(row)).collect();
    let map: Vec<_> = map.iter().map(|(key, value)| format!("{key}: {}", content(value))).collect();
    format!("({name:?} {count:?} {tags:?} [{}] [{}])", list.join(" "), map.join(" "))
}

/// Does something to a folder or one below it. `spare` outlives the edit, and goes between pages.
pub(super) fn meddle(folder: &mut Folder, spare: &mut Folder, dice: &mut Dice) {
    let id = dice.row(&folder.list);
    let key = dice.below(3);
    match dice.below(36) {
        0 => folder.name.set(key),
        1 => folder.count.add(1),
        2 => _ = folder.tags.insert(key),
        3 => _ = folder.tags.remove(&key),
        4..7 => _ = folder.list.insert(key, Folder::default()),
        7 => _ = folder.list.move_to(id, key),
        8 => _ = folder.list.push(mem::take(spare)),
        9 => *spare = folder.list.remove(id).unwrap_or_default(),
        10 => *spare = folder.map.insert(key, mem::take(spare)).unwrap_or_default(),
        11 => *spare = folder.map.remove(&key).unwrap_or_default(),
        12 => mem::swap(folder, spare),
        13 => mem::swap(&mut folder.list, &mut spare.list),
        14 => mem::swap(&mut folder.map, &mut spare.map),
        15 => mem::swap(&mut folder.tags, &mut spare.tags),
        16 => {
            folder.name = spare.name.clone();
            folder.count = spare.count.clone();
        }
        17 => *spare = folder.clone(),
        18 => *folder = spare.clone(),
        19 if key == 0 => folder.list.clear(),
        19 => folder.map.retain(|other, _| *other != key),
        20..23 => meddle(spare, &mut Folder::default(), dice),
        23..27 => meddle(folder.map.entry(key), spare, dice),
        27 => folder.list.sort_by_key(|it| *it.name.get() ^ key),
        28 => _ = folder.list.swap(id, dice.row(&folder.list)),
        _ => {
            if let Some(row) = folder.list.get_mut(id) {
                meddle(row, spare, dice);
            }
        }
    }
}

fn edit(page: &mut Page<Folder>, spare: &mut Folder, dice: &mut Dice) {
    let mut before = page.clone();
    let mut wanted = String::new();
    let limit = if dice.below(8) == 0 { page.tree().size() } else { NO_LIMIT };

    let result = page.document.edit(page.writer, limit, |folder| {
        for _ in 0..=dice.below(8) {
            meddle(folder, spare, dice);
        }
        wanted = content(folder);
        if dice.below(8) == 0 { Err(Error::Gone) } else { Ok(()) }
    });

    if let Ok(((), delta)) = result {
        assert_eq!(content(page.state()), wanted);
        before.merge(&delta);
    }
    assert_eq!(page.state(), before.state());
    assert_eq!(page.tree(), before.tree());
}

fn run(mut dice: Dice) {
    // The third page is another document, whose ids are those of the first page.
    let mut pages = [1, 2, 1].map(Page::<Folder>::new);
    let mut spare = Folder::default();

    for _ in 0..40 {
        let page = &mut pages[dice.below(3)];
        edit(page, &mut spare, &mut dice);
        assert_eq!(page.state(), page.fork::<Folder>(0).state());
        if dice.below(5) == 0 {
            let [ana, ben, _] = &mut pages;
            ana.sync(ben);
            assert_eq!(ana.state(), ben.state());
        }
    }
}

proptest! {
    #![proptest_config(super::long_cases())]

    #[test]
    fn assignments_swaps_and_clones_are_never_ignored(seed in any::<u64>()) {
        run(Dice(seed));
    }
}
