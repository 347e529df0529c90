//! An old page moves values whose type has got more fields.

use std::mem;

use delta_crdt::{Counter, Error, List, Map, Register, Set, Shared};

use super::{NO_LIMIT, Page};

#[derive(Shared)]
struct Board<C> {
    open: List<C>,
    done: List<C>,
    named: Map<u8, C>,
    log: List<Register<String>>,
    archive: List<Archived<C>>,
    pinned: C,
}

#[derive(Shared)]
struct Archived<C> {
    card: C,
}

#[derive(Shared, Clone, Default)]
struct Old {
    title: Register<String>,
    tags: Set<u8>,
}

#[derive(Shared, Default)]
struct New {
    title: Register<String>,
    tags: Set<u16>,
    price: Register<u64>,
    likes: Counter,
    steps: List<Counter>,
}

/// A row and a key, which three new pages have filled at the same time.
fn old_page() -> Page<Board<Old>> {
    let mut first = Page::<Board<New>>::new(1);
    let id = first.edit(|board| board.open.push(New::default()));
    let mut old = first.fork(5);
    for writer in [2, 3, 9] {
        let fill = |card: &mut New| {
            card.tags.insert(1_000);
            card.price.set(writer);
            card.likes.add(1);
            card.steps.push(i64::try_from(writer).expect("it is small").into());
        };
        let mut new = first.fork::<Board<New>>(writer);
        new.edit(|board| {
            fill(&mut board.open[id]);
            fill(board.named.entry(0));
        });
        old.pull(&new);
    }
    old
}

fn outdated_page() -> Page<Board<Old>> {
    let mut old = old_page();
    old.document.mark_outdated();
    old
}

fn assert_cards_are_whole(old: &Page<Board<Old>>) {
    let new = old.fork::<Board<New>>(7);
    let Board { open, done, named, .. } = new.state();
    let cards = open.iter().chain(done).map(|(_, card)| card).chain(named.values());
    let shown = cards.map(|New { tags, price, likes, steps, .. }| {
        format!("{tags:?} {price:?} {likes:?} {:?}", Vec::from_iter(steps.iter().map(|it| it.1)))
    });
    assert_eq!(Vec::from_iter(shown), ["{1000} 9 3 [2, 3, 9]"; 2]);
}

fn take(list: &mut List<Old>) -> Old {
    let id = list.ids().next();
    id.and_then(|id| list.remove(id)).expect("there is a card")
}

#[test]
fn a_value_that_is_inserted_again_keeps_the_fields_that_its_page_does_not_know() {
    let moves: [fn(&mut Board<Old>); 7] = [
        |it| {
            let mut card = take(&mut it.open);
            card.title.set("tea".into());
            it.open.push(card);
        },
        |it| _ = it.done.push(Old { title: "tea".into(), ..take(&mut it.open) }),
        |it| it.open = it.open.iter().map(|(_, card)| card.clone()).collect(),
        |it| mem::swap(&mut it.open, &mut it.done),
        |it| *it.named.entry(1) = take(&mut it.open),
        |it| it.done.extend(it.named.remove(&0)),
        |it| it.named = it.named.values().map(|card| (1, card.clone())).collect(),
    ];

    for change in moves {
        for mut old in [old_page(), outdated_page()] {
            old.edit(change);
            assert_cards_are_whole(&old);
        }
    }
}

#[test]
fn an_edit_that_would_lose_unknown_fields_fails_only_on_an_outdated_page() {
    fn rebuilt(card: &Old) -> Old {
        Old { title: card.title.get().clone().into(), tags: Set::new() }
    }

    let edits: [fn(&mut Board<Old>); 9] = [
        |it| _ = it.done.push(rebuilt(&take(&mut it.open))),
        |it| it.open = it.open.iter().map(|(_, card)| rebuilt(card)).collect(),
        |it| it.named = Map::from_iter([(1, Old::default())]),
        |it| _ = it.archive.push(Archived { card: take(&mut it.open) }),
        |it| it.archive.extend(it.named.values().map(|card| Archived { card: card.clone() })),
        |it| it.pinned = it.named.entry(0).clone(),
        |it| *it.named.entry(0) = take(&mut it.open),
        |it| {
            for (_, card) in it.open.iter_mut() {
                mem::swap(card, it.named.entry(0));
            }
        },
        |it| {
            let one = take(&mut it.open);
            let other = it.named.remove(&0).unwrap_or_default();
            it.done.push(Old { title: one.title, tags: other.tags });
        },
    ];

    for (index, edit) in edits.into_iter().enumerate() {
        let mut old = outdated_page();
        assert_eq!(old.try_edit(NO_LIMIT, edit), Err(Error::Outdated), "{index}");
        old.edit(|board| board.log.push("The page goes on.".into()));
        assert_cards_are_whole(&old);
        old_page().edit(edit);
    }
}

#[test]
fn an_insertion_that_would_lose_unknown_fields_fails_only_on_an_outdated_page() {
    let mut new = Page::<Map<u8, New>>::new(1);
    new.edit(|it| it.entry(0).price.set(3));
    let [mut old, mut outdated] = [2, 3].map(|writer| new.fork::<Map<u8, Old>>(writer));
    outdated.document.mark_outdated();
    let insert = |it: &mut Map<u8, Old>| _ = it.insert(0, Old::default());

    assert_eq!(outdated.try_edit(NO_LIMIT, insert), Err(Error::Outdated));
    assert_eq!(old.try_edit(NO_LIMIT, insert), Ok(()));
}

#[test]
fn an_outdated_page_notices_unknown_fields_below_a_removed_row_and_in_an_old_clone() {
    let mut new = Page::<List<List<New>>>::new(1);
    let column = new.edit(|it| it.push(List::from_iter([New::default()])));
    let mut old = new.fork::<List<List<Old>>>(2);
    old.document.mark_outdated();

    for price in [1, 2] {
        let clone = old.state()[column].clone();
        new.edit(|it| {
            for (_, card) in it[column].iter_mut() {
                card.price.set(price);
            }
        });
        old.pull(&new);
        let replaced = old.try_edit(NO_LIMIT, |it| *it = List::from_iter([clone]));
        assert_eq!(replaced, Err(Error::Outdated));
    }

    old.edit(|it| it.remove(column).map(|cards| it.push(cards)));
}

#[test]
fn an_outdated_page_overwrites_and_removes_rows_and_rebuilds_those_that_it_knows_whole() {
    let mut old = outdated_page();
    old.edit(|board| *board.named.entry(0) = Old { title: "tea".into(), tags: Set::new() });
    assert_cards_are_whole(&old);

    old.edit(|board| board.done.push(Old::default()));
    old.edit(|board| board.archive.push(Archived { card: take(&mut board.done) }));
    old.edit(|board| {
        board.open.clear();
        board.named.clear();
    });
}

#[test]
fn unknown_fields_survive_a_cut_and_a_later_paste() {
    let mut old = old_page();
    for _ in 0..3 {
        let card = old.edit(|board| take(&mut board.open));
        old.edit(|board| board.open.push(card));
        assert_cards_are_whole(&old);
    }
}

#[test]
fn an_undo_brings_unknown_fields_back() {
    let mut old = old_page();
    old.edit(|board| {
        board.open.clear();
        board.named.clear();
    });

    assert!(old.undo());

    assert_cards_are_whole(&old);
}

#[test]
fn one_field_takes_nothing_along_into_a_row_of_another_type() {
    let mut old = old_page();
    let card = old.edit(|board| take(&mut board.open));
    old.edit(|board| board.log.push(card.title));
    assert!(old.delta.size() < 20, "{:?}", old.delta);
}
