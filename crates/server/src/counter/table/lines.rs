//! Groups the line numbers of a file by a text, such as a counter's name. A file can have millions of lines that each
//! have another text, so neither a line nor a text gets an allocation of its own.

use serde::{Serialize, Serializer};
use string_interner::{DefaultStringInterner, DefaultSymbol, Symbol};

/// Lines, each under a text. The texts are numbered from 0, in the order in which they first came.
#[derive(Default)]
pub(super) struct LinesByText {
    texts: DefaultStringInterner,
    lines: Vec<(DefaultSymbol, u32)>,
}

/// One text with all its lines. It is serialized as the list of the lines.
#[derive(Clone, Copy)]
pub(super) struct Group<'a> {
    pub(super) number: usize,
    pub(super) text: &'a str,
    lines: &'a [(DefaultSymbol, u32)],
}

impl LinesByText {
    /// Adds a line, and returns the number of its text.
    pub(super) fn add(&mut self, text: &str, line: u32) -> usize {
        let symbol = self.texts.get_or_intern(text);
        self.lines.push((symbol, line));
        symbol.to_usize()
    }

    pub(super) fn number_of(&self, text: &str) -> Option<usize> {
        self.texts.get(text).map(Symbol::to_usize)
    }

    /// Searches all lines, so it is meant for an error message.
    pub(super) fn first_line_of(&self, number: usize) -> u32 {
        let found = self.lines.iter().find(|(symbol, _)| symbol.to_usize() == number);
        found.expect("each text came with a line").1
    }

    pub(super) fn sort_by_number(&mut self) {
        self.lines.sort_unstable();
    }

    pub(super) fn sort_by_text(&mut self) {
        self.lines.sort_unstable_by_key(|(symbol, line)| (self.texts.resolve(*symbol), *line));
    }

    /// The groups. The lines must have been sorted.
    pub(super) fn groups(&self) -> impl Iterator<Item = Group<'_>> {
        self.lines.chunk_by(|one, next| one.0 == next.0).map(|lines| {
            let symbol = lines[0].0;
            let text = self.texts.resolve(symbol).expect("this interner made the symbol");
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
