//! What an import tells the owner about rows: why they are skipped, or what is notable about them.

use std::iter::from_fn;

use serde::Serialize;

use super::lines::{Group, LinesByText};

/// A sentence about a row, stored as a template and its subject. Every row may have a different subject, so the full
/// sentence is built only when the response is written.
pub(super) struct Reason {
    wording: Wording,
    subject: String,
}

/// The words around the subject of a [`Reason`].
#[derive(Clone, Copy)]
pub(super) enum Wording {
    /// The subject is the whole sentence.
    Plain,
    /// The subject is the line in which a table begins.
    OtherTable,
    /// The subject is a cell in the column of the names.
    NoName,
    /// The subject is a parameter of a page's address, or `#`.
    IgnoredPart,
    /// The subject lists columns.
    PassedOver,
}

impl Wording {
    pub(super) fn about(self, subject: impl Into<String>) -> Reason {
        Reason { wording: self, subject: subject.into() }
    }

    fn sentence(self, subject: &str) -> String {
        match self {
            Self::Plain => subject.to_owned(),
            Self::OtherTable => format!("another table, which begins in line {subject}"),
            Self::NoName => format!("`{subject}` is neither a page nor a counter"),
            Self::IgnoredPart => {
                let escaped: String = form_urlencoded::byte_serialize(subject.as_bytes()).collect();
                format!(
                    "`{subject}` in the address is ignored; `?keep={escaped}` keeps such pages apart"
                )
            }
            Self::PassedOver => format!(
                "the counts were not taken from {subject}; `?count_column=` chooses another column"
            ),
        }
    }
}

impl From<&str> for Reason {
    fn from(sentence: &str) -> Self {
        Wording::Plain.about(sentence)
    }
}

/// Reasons, each with the lines that it applies to.
#[derive(Default)]
pub(super) struct Remarks {
    /// Each string is one digit for the wording, followed by the subject.
    lines: LinesByText,
    /// The wording of each text, by its number.
    wordings: Vec<Wording>,
}

/// A reason and its lines, as the response lists them.
#[derive(Serialize)]
pub(super) struct Remark<'a> {
    pub(super) reason: String,
    pub(super) lines: Group<'a>,
}

impl Remarks {
    /// Adds a line. Lines must be added in ascending order.
    pub(super) fn add(&mut self, line: u32, Reason { wording, subject }: Reason) {
        if self.lines.add(&format!("{}{subject}", wording as u8), line) == self.wordings.len() {
            self.wordings.push(wording);
        }
    }

    /// Prepares [`Remarks::in_order`], after the last line was added.
    pub(super) fn finish(&mut self) {
        self.lines.sort_by_number();
    }

    /// The remarks, ordered by their lines and then by their reasons.
    pub(super) fn in_order(&self) -> impl Iterator<Item = Remark<'_>> {
        let remark = |lines| Remark { reason: self.sentence(lines), lines };
        // The groups are in the order of their first lines, so only those that begin in one line need sorting.
        let mut groups = self.lines.groups().peekable();
        let of_next_line = move || {
            let line = groups.peek()?.first_line();
            let tied = from_fn(|| groups.next_if(|group| group.first_line() == line));
            let mut tied: Vec<_> = tied.map(remark).collect();
            tied.sort_by(|a, b| a.lines.lines().cmp(b.lines.lines()).then(a.reason.cmp(&b.reason)));
            Some(tied)
        };
        from_fn(of_next_line).flatten()
    }

    fn sentence(&self, group: Group<'_>) -> String {
        self.wordings[group.number].sentence(&group.text[1..])
    }
}
