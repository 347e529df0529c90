//! An old page moves values whose type has got more fields.

use std::mem;

use delta_crdt::{Counter, List, Map, Register, Set, Shared};

use super::Page;

#[derive(Shared)]
struct Board<C> {
    open: List<C>,
    done: List<C>,
    named: Map<u8, C>,
    log: List<Register<String>>,
}

#[derive(Shared, Clone)]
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
        new.edit(|board| (fill(&mut board.open[id]), fill(board.named.entry(0))));
        old.pull(&new);
    }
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
        let mut old = old_page();
        old.edit(change);
        assert_cards_are_whole(&old);
    }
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
    old.edit(|board| (board.open.clear(), board.named.clear()));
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
