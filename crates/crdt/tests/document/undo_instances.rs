//! Undo where concurrent undos have left several instances of a key, and some of them are hidden.

use delta_crdt::{Map, Register, Set, Shared};
use proptest::prelude::{any, proptest};

use super::{Dice, Page, winners};

/// All maps use the key 0, so that concurrent edits always meet.
#[derive(Shared, Clone, Debug, Default, PartialEq)]
struct Nest {
    name: Register<usize>,
    tags: Set<usize>,
    inner: Map<u8, Nest>,
}

impl Nest {
    fn at(&mut self, depth: usize) -> &mut Self {
        (0..depth).fold(self, |nest, _| nest.inner.entry(0))
    }
}

fn remove_and_undo(page: &mut Page<Nest>, depth: usize) {
    page.edit(|nest| nest.at(depth).inner.remove(&0));
    if !page.delta.is_empty() {
        page.undo();
    }
}

#[test]
fn the_undo_of_a_removal_keeps_hidden_what_was_hidden_below_the_removed_key() {
    let [mut ana, mut ben, mut cat] = [1, 2, 3].map(Page::<Nest>::new);
    ana.edit(|nest| nest.at(2).tags.insert(1));
    ben.pull(&ana);
    remove_and_undo(&mut ana, 0);
    remove_and_undo(&mut ben, 0);
    cat.pull(&ben);
    remove_and_undo(&mut ben, 1);
    ben.edit(|nest| nest.at(2).tags.insert(2));
    cat.edit(|nest| nest.at(1).inner.insert(0, Nest::default()));
    ana.pull(&ben);
    ana.pull(&cat);
    let tags = |page: &Page<Nest>| Vec::from_iter(page.state().clone().at(2).tags.iter().copied());
    assert_eq!(tags(&ana), [1], "Cat has replaced the instance with Ben's tag");

    remove_and_undo(&mut ana, 0);

    assert_eq!(tags(&ana), [1]);
}

fn change(nest: &mut Nest, dice: &mut Dice) {
    let fresh = dice.below(1_000);
    let nest = nest.at(dice.below(3));
    match dice.below(5) {
        0 => _ = nest.inner.remove(&0),
        1 => _ = nest.inner.insert(0, Nest::default()),
        2 => nest.name.set(fresh),
        3 => nest.tags.clear(),
        _ => _ = nest.tags.insert(fresh),
    }
}

/// The merged work of pages that have each begun with the state of an earlier one.
fn crowded(dice: &mut Dice) -> Page<Nest> {
    let mut first = Page::<Nest>::new(1);
    first.edit(|nest| nest.at(2).tags.insert(1));
    let mut pages = vec![first];
    for writer in 2..10 {
        let mut page = pages[dice.below(pages.len())].fork::<Nest>(writer);
        for _ in 0..=dice.below(2) {
            match dice.below(6) {
                0 => _ = page.pull(&pages[dice.below(pages.len())]),
                1 => _ = page.edit(|nest| nest.at(dice.below(2)).inner.insert(0, Nest::default())),
                2 => page.edit(|nest| change(nest, dice)),
                _ => remove_and_undo(&mut page, dice.below(2)),
            }
        }
        page.edit(|nest| nest.at(2).tags.insert(dice.below(1_000)));
        pages.push(page);
    }

    let mut merged = Page::<Nest>::new(10);
    for page in &pages {
        merged.pull(page);
    }
    merged
}

fn undo_and_redo_a_group(mut dice: Dice) {
    let crowded = crowded(&mut dice);
    for _ in 0..10 {
        let mut page = crowded.clone();
        page.edit(|nest| nest.name.set(1_000));
        for _ in 0..=dice.below(4) {
            page.amend(|nest| change(nest, &mut dice));
        }
        let edited = page.state().clone();

        for _ in 0..2 {
            assert!(page.undo());
            assert_eq!(winners(page.state()), winners(crowded.state()));
            assert!(page.redo());
            assert_eq!(winners(page.state()), winners(&edited));
        }
    }
}

/// An undo writes into every instance of a parent, which must not multiply them.
fn remove_and_undo_again_and_again(mut dice: Dice) {
    let mut page = crowded(&mut dice);
    let depth = dice.below(3);
    let mut sizes = Vec::new();
    for _ in 0..6 {
        remove_and_undo(&mut page, depth);
        sizes.push(page.tree().size());
    }
    assert!(sizes[5] <= sizes[1], "{sizes:?}");
}

proptest! {
    #[test]
    fn undo_and_redo_give_the_states_before_and_after_a_group(seed in any::<u64>()) {
        undo_and_redo_a_group(Dice(seed));
    }

    #[test]
    fn repeated_undos_take_no_more_space(seed in any::<u64>()) {
        remove_and_undo_again_and_again(Dice(seed));
    }
}

/// The group removes a key from the shown instance of its parent, and a hidden instance keeps it.
#[test]
fn a_redo_leaves_alone_an_instance_that_its_edit_had_left_alone() {
    undo_and_redo_a_group(Dice(7_934));
}

#[test]
fn a_hidden_parent_gains_no_copy_with_each_undo() {
    remove_and_undo_again_and_again(Dice(355));
}
