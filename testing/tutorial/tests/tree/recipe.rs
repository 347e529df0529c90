use std::collections::BTreeMap;
use std::iter::successors;

use seesaw_yew::crdt::{List, Register, RowId, Shared};

#[derive(Shared)]
struct Line {
    text: Register<String>,
    parent: Register<Option<RowId>>,
}

/// The line under which a line is shown, or `None` for the top level.
fn shown_parent(lines: &List<Line>, id: RowId) -> Option<RowId> {
    let parent_of = |id: &RowId| lines[*id].parent.get().filter(|it| lines.get(*it).is_some());
    // A cycle is cut above its line with the smallest id, which is the same line on all pages.
    let ancestors = successors(parent_of(&id), parent_of).take(lines.len());
    let is_cut = ancestors.take_while(|it| *it >= id).any(|it| it == id);
    if is_cut { None } else { parent_of(&id) }
}

/// All lines from top to bottom, each with its depth.
fn outline(lines: &List<Line>) -> Vec<(RowId, usize)> {
    let mut children = BTreeMap::<_, Vec<_>>::new();
    for id in lines.ids() {
        children.entry(shown_parent(lines, id)).or_default().push(id);
    }
    let mut below = |parent| children.remove(&parent).unwrap_or_default().into_iter().rev();
    let mut waiting = Vec::from_iter(below(None).map(|id| (id, 0)));
    let mut shown = Vec::new();
    while let Some((id, depth)) = waiting.pop() {
        shown.push((id, depth));
        waiting.extend(below(Some(id)).map(|child| (child, depth + 1)));
    }
    shown
}
