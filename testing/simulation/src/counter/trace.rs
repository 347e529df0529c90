//! The trace of a run: a hash, which is the same for every run of a seed, and on request a log.

use core::fmt::{Debug, Display};

use seesaw_protocol::time::Instant;

#[derive(Debug)]
pub(crate) struct Trace {
    hash: u64,
    lines: Option<Vec<String>>,
}

impl Trace {
    pub(crate) fn new(is_verbose: bool) -> Self {
        Self { hash: 0, lines: is_verbose.then(Vec::new) }
    }

    /// Adds a number to the hash.
    pub(crate) fn mix(&mut self, number: u64) {
        self.hash = (self.hash.rotate_left(5) ^ number).wrapping_mul(0x517c_c1b7_2722_0a95);
    }

    /// Adds a line to the log, if one is kept.
    pub(crate) fn note(&mut self, now: Instant, subject: impl Display, what: &impl Debug) {
        if let Some(lines) = &mut self.lines {
            lines.push(format!("{now} {subject} {what:?}"));
        }
    }

    pub(crate) const fn hash(&self) -> u64 {
        self.hash
    }

    pub(crate) fn into_lines(self) -> Vec<String> {
        self.lines.unwrap_or_default()
    }
}
