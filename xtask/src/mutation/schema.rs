//! Writes all mutants of a file into one text, each behind a switch, so that they are compiled once (R. Untch,
//! A. J. Offutt and M. J. Harrold, *Mutation analysis using mutant schemata*, 1993).

use std::{cmp::Reverse, ops::Range};

use super::operators::{Change, Mutant};

/// A source file with switches.
pub(super) struct Schema {
    pub(super) text: String,
    /// Where in the text each mutant is, by its number. A range includes the original expression.
    places: Vec<(usize, Range<usize>)>,
}

/// Text that is inserted into the source.
struct Insertion {
    /// The position in the source, and the order among the insertions there.
    order: (usize, Edge),
    mutant: usize,
    text: String,
}

/// Orders the insertions at one position: first ends, innermost first, and last starts, outermost first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Edge {
    End { start: Reverse<usize>, mutant: Reverse<usize> },
    Whole,
    Start { end: Reverse<usize>, mutant: usize },
}

impl Schema {
    /// Adds the numbered `mutants` to `source`. `switch` is the path of the function that tells whether a
    /// mutant is switched on.
    pub(super) fn new(source: &str, mutants: &[(usize, &Mutant)], switch: &str) -> Self {
        let mut insertions = Vec::new();
        for &(mutant, Mutant { change, .. }) in mutants {
            let is_on = format!("{switch}({mutant})");
            let mut insert = |at, edge, text| {
                insertions.push(Insertion { order: (at, edge), mutant, text });
            };
            match change {
                Change::Return(at, value) => {
                    insert(*at, Edge::Whole, format!(" if {is_on} {{ return {value}; }}"));
                }
                Change::SkipArm(at) => insert(*at, Edge::Whole, format!(" if !{is_on}")),
                Change::Replace(range, text) => {
                    let start = Edge::Start { end: Reverse(range.end), mutant };
                    insert(range.start, start, format!("(if {is_on} {{ {text} }} else {{ "));
                    let end = Edge::End { start: Reverse(range.start), mutant: Reverse(mutant) };
                    insert(range.end, end, " })".to_owned());
                }
            }
        }
        insertions.sort_by_key(|insertion| insertion.order);
        let mut schema = Self { text: String::new(), places: Vec::new() };
        let mut copied = 0;
        for insertion in &insertions {
            schema.text += &source[copied..insertion.order.0];
            copied = insertion.order.0;
            schema.append(insertion);
        }
        schema.text += &source[copied..];
        schema
    }

    fn append(&mut self, insertion: &Insertion) {
        let start = self.text.len();
        self.text += &insertion.text;
        match self.places.iter_mut().find(|(mutant, _)| *mutant == insertion.mutant) {
            Some((_, place)) => place.end = self.text.len(),
            None => self.places.push((insertion.mutant, start..self.text.len())),
        }
    }

    /// The innermost mutant that encloses this range of the text.
    pub(super) fn mutant_at(&self, range: &Range<usize>) -> Option<usize> {
        let encloses = |place: &Range<usize>| place.start <= range.start && range.end <= place.end;
        let enclosing = self.places.iter().filter(|(_, place)| encloses(place));
        enclosing.min_by_key(|(_, place)| place.len()).map(|&(mutant, _)| mutant)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mutation::operators;

    fn schema(source: &str) -> Schema {
        let found = operators::find(source).unwrap();
        Schema::new(source, &found.mutants.iter().enumerate().collect::<Vec<_>>(), "is")
    }

    #[test]
    fn a_switch_has_the_changed_source_in_one_branch_and_the_inner_switches_in_the_other() {
        let expected = "fn f() { if is(0) { return (); } (if is(1) { (!a) || (!b) } else { \
            (if is(2) { a } else { !a }) && (if is(3) { b } else { !b }) }); }";
        assert_eq!(schema("fn f() { !a && !b; }").text, expected);
    }

    #[test]
    fn a_place_in_the_text_belongs_to_the_innermost_mutant() {
        let schema = schema("fn f() { !a && !b; }");
        let at = |part: &str| {
            let start = schema.text.find(part).unwrap();
            schema.mutant_at(&(start..start + part.len()))
        };
        assert_eq!(["fn", "return", "||", "{ b }"].map(at), [None, Some(0), Some(1), Some(3)]);
    }
}
