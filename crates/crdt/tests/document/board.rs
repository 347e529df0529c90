//! A board of cards: the trap of a list for each column, and the recipe with one list.

use delta_crdt::{List, Register, RowId, Shared};

use super::{Page, concurrency::race};

#[test]
fn a_card_that_goes_to_another_list_can_double_or_return() {
    #[derive(Shared, Clone, Debug, PartialEq)]
    struct Columns {
        open: List<Register<String>>,
        done: List<Register<String>>,
    }

    let mut page = Page::<Columns>::new(1);
    let card = page.edit(|board| board.open.push("paint".into()));
    let finish = |board: &mut Columns| board.done.extend(board.open.remove(card));

    assert_eq!(race(&page, finish, finish).map(|it| it.done.len()), [2; 2]);
    assert_eq!(race(&page, finish, |it| it.open.remove(card)).map(|it| it.done.len()), [1; 2]);
}

#[derive(Shared)]
struct Card {
    title: Register<String>,
    column: Register<String>,
}

fn move_to_column(cards: &mut List<Card>, id: RowId, column: &str) {
    cards[id].column.set(column.into());
    cards.move_to(id, cards.len());
}

fn column<'a>(cards: &'a List<Card>, name: &str) -> Vec<&'a str> {
    let cards = cards.iter().filter(|(_, card)| card.column.get() == name);
    cards.map(|(_, card)| card.title.get().as_str()).collect()
}

#[test]
fn with_the_column_in_a_register_two_pages_move_edit_and_remove_cards_offline() {
    let mut ana = Page::<List<Card>>::new(1);
    let [paint, sweep, cook] = ["paint", "sweep", "cook"]
        .map(|it| ana.edit(|cards| cards.push(Card { title: it.into(), column: "open".into() })));
    let mut ben = ana.fork::<List<Card>>(2);

    for id in [paint, sweep, cook] {
        ana.edit(|cards| move_to_column(cards, id, "done"));
    }
    ben.edit(|cards| move_to_column(cards, paint, "doing"));
    ben.edit(|cards| cards[sweep].title.set("mop".into()));
    ben.edit(|cards| cards.remove(cook));

    ana.sync(&mut ben);
    for page in [ana, ben] {
        let columns = ["open", "doing", "done"].map(|name| column(page.state(), name));
        assert_eq!(columns, [vec![], vec!["paint"], vec!["mop"]]);
    }
}
