//! The tutorial's recipe for a tree.

include!("tree/recipe.rs");

use seesaw_yew::crdt::{Error, document::Document};

type Page = Document<List<Line>>;

fn edit<R>(page: &mut Page, writer: u64, edit: impl FnOnce(&mut List<Line>) -> R) -> R {
    let edited = page.edit(writer, usize::MAX, |lines| Ok::<_, Error>(edit(lines)));
    edited.expect("there is no limit").0
}

fn merge(page: &mut Page, other: &Page) {
    page.merge(other.tree(), usize::MAX).expect("there is no limit");
}

/// Two pages with these lines at the top level.
fn pages<const N: usize>(texts: [&str; N]) -> ([Page; 2], [RowId; N]) {
    let [mut ana, mut ben] = [Page::default(), Page::default()];
    let line = |text: &str| Line { text: text.into(), parent: None.into() };
    let ids = edit(&mut ana, 1, |lines| texts.map(|text| lines.push(line(text))));
    merge(&mut ben, &ana);
    ([ana, ben], ids)
}

#[test]
fn the_tutorial_has_this_recipe() {
    assert!(include_str!("../../../docs/ROOMS.md").contains(include_str!("tree/recipe.rs")));
}

#[test]
fn two_lines_that_are_indented_under_each_other_stay_with_their_children() {
    let ([mut ana, mut ben], [intro, demo, slide]) = pages(["Intro", "Demo", "Slide"]);
    edit(&mut ana, 1, |lines| lines[slide].parent.set(Some(demo)));

    edit(&mut ana, 1, |lines| lines[demo].parent.set(Some(intro)));
    edit(&mut ben, 2, |lines| lines[intro].parent.set(Some(demo)));
    merge(&mut ana, &ben);
    merge(&mut ben, &ana);

    for page in [ana, ben] {
        assert_eq!(outline(page.state()), [(intro, 0), (demo, 1), (slide, 2)]);
    }
}

/// Each digit of `number`, in base 6, is the parent of a line: one of the four, a removed line, or none.
#[test]
fn every_line_shows_once_whatever_the_parents_are() {
    for number in 0..6_usize.pow(4) {
        let ([mut ana, mut ben], ids) = pages(["a", "b", "c", "d", "removed"]);
        edit(&mut ben, 2, |lines| lines.remove(ids[4]));
        edit(&mut ana, 1, |lines| {
            for (place, &id) in (0..4).zip(&ids) {
                lines[id].parent.set(ids.get(number / 6_usize.pow(place) % 6).copied());
            }
        });
        merge(&mut ana, &ben);
        merge(&mut ben, &ana);

        let shown = outline(ana.state());
        assert_eq!(shown, outline(ben.state()));
        let mut shown_ids = Vec::from_iter(shown.iter().map(|&(id, _)| id));
        shown_ids.sort_unstable();
        assert_eq!(shown_ids, ids[..4]);
        for (index, &(id, depth)) in shown.iter().enumerate().filter(|(_, (_, depth))| *depth > 0) {
            let above = shown[..index].iter().rfind(|(_, other)| *other < depth);
            assert_eq!(above.map(|&(parent, _)| parent), *ana.state()[id].parent.get());
        }
    }
}
