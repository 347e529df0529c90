//! Groups the line numbers of a file by a string, such as a counter's name. A file can have millions of lines with
//! distinct strings, so the strings are interned and all line numbers share one vector.

use serde::{Serialize, Serializer};
use string_interner::{DefaultStringInterner, DefaultSymbol, Symbol};

/// Line numbers, each filed under a string. The strings are numbered from 0, in order of first appearance.
#[derive(Default)]
pub(super) struct LinesByText {
    strings: DefaultStringInterner,
    lines: Vec<(DefaultSymbol, u32)>,
}

/// One string with all its line numbers. It is serialized as the list of those numbers.
#[derive(Clone, Copy)]
pub(super) struct Group<'a> {
    pub(super) number: usize,
    pub(super) text: &'a str,
    lines: &'a [(DefaultSymbol, u32)],
}

impl LinesByText {
    /// Adds a line, and returns the number of its text.
    pub(super) fn add(&mut self, text: &str, line: u32) -> usize {
        let symbol = self.strings.get_or_intern(text);
        self.lines.push((symbol, line));
        symbol.to_usize()
    }

    pub(super) fn number_of(&self, text: &str) -> Option<usize> {
        self.strings.get(text).map(Symbol::to_usize)
    }

    /// The first line of the string with this number. This is a linear search, meant only for error messages.
    pub(super) fn first_line_of(&self, number: usize) -> u32 {
        let found = self.lines.iter().find(|(symbol, _)| symbol.to_usize() == number);
        found.expect("each text came with a line").1
    }

    pub(super) fn sort_by_number(&mut self) {
        self.lines.sort_unstable();
    }

    pub(super) fn sort_by_text(&mut self) {
        self.lines.sort_unstable_by_key(|(symbol, line)| (self.strings.resolve(*symbol), *line));
    }

    /// The groups. The lines must have been sorted.
    pub(super) fn groups(&self) -> impl Iterator<Item = Group<'_>> {
        self.lines.chunk_by(|one, next| one.0 == next.0).map(|lines| {
            let symbol = lines[0].0;
            let text = self.strings.resolve(symbol).expect("this interner made the symbol");
            Group { number: symbol.to_usize(), text, lines }
        })
    }
}

impl Group<'_> {
    pub(super) fn lines(&self) -> impl ExactSizeIterator<Item = u32> {
        self.lines.iter().map(|(_, line)| *line)
    }

    pub(super) fn first_line(&self) -> u32 {
        self.lines[0].1
    }
}

impl Serialize for Group<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.lines())
    }
}
