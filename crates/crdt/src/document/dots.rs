//! Dots, which name the writes, and sets of dots that are kept as ranges.

use alloc::vec::Vec;

use super::chunks::{Chunks, Cursor};

/// Releases up to 0.1.14 let all writers use the lower numbers of writer 0.
const FIRST_NUMBER_OF_WRITER_0: u32 = 1 << 31;

/// The name of a write. Each writer numbers its writes from 1, and stays below `u32::MAX`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
// Every node has three dots, so their padding would be a quarter of its size.
#[repr(C, packed(4))]
pub(crate) struct Dot {
    pub(crate) writer: u64,
    pub(crate) number: u32,
}

impl Dot {
    /// The parent of the nodes at the top. It is never seen, and so never removed.
    pub(crate) const ROOT: Self = Self { writer: 0, number: 0 };

    /// Follows the dot of every write.
    pub(crate) const END: Self = Self { writer: u64::MAX, number: u32::MAX };

    /// `self < other`, which a build for size would compute through three calls.
    #[inline(always)]
    pub(crate) fn is_before(self, other: Self) -> bool {
        self.writer < other.writer || (self.writer == other.writer && self.number < other.number)
    }

    pub(crate) fn digest(self) -> u64 {
        mix(mix(0, self.writer), self.number.into())
    }
}

/// Adds a value to a hash, with the finaliser of SplitMix64. Stored labels depend on this function.
pub(crate) const fn mix(hash: u64, value: u64) -> u64 {
    let mut bits = (hash.rotate_left(32) ^ value).wrapping_add(0x9e37_79b9_7f4a_7c15);
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}

/// The dots of one writer with the numbers `start..end`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Span {
    pub(crate) writer: u64,
    pub(crate) start: u32,
    pub(crate) end: u32,
}

impl Span {
    pub(crate) fn of(dot: Dot) -> Self {
        Self { writer: dot.writer, start: dot.number, end: dot.number + 1 }
    }

    pub(crate) fn first(self) -> Dot {
        Dot { writer: self.writer, number: self.start }
    }

    pub(crate) fn contains(self, dot: Dot) -> bool {
        self.writer == dot.writer && self.start <= dot.number && dot.number < self.end
    }
}

/// A set of dots. Its spans are sorted, are not empty, and do not touch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Dots {
    spans: Chunks<Span>,
    count: u64,
}

impl Dots {
    /// The number of dots.
    pub(crate) fn count(&self) -> u64 {
        self.count
    }

    pub(crate) fn span_count(&self) -> usize {
        self.spans.len()
    }

    /// The spans that contain `dot` or follow it.
    pub(crate) fn spans_from(&self, dot: Dot) -> impl Iterator<Item = Span> {
        self.spans.tail(self.seek(dot)).copied()
    }

    pub(crate) fn spans(&self) -> impl Iterator<Item = Span> {
        self.spans_from(Dot::ROOT)
    }

    pub(crate) fn span_of(&self, dot: Dot) -> Option<Span> {
        self.spans.get(self.seek(dot)).copied().filter(|span| span.contains(dot))
    }

    pub(crate) fn contains(&self, dot: Dot) -> bool {
        self.span_of(dot).is_some()
    }

    /// The number after the writer's greatest one.
    pub(crate) fn next_number(&self, writer: u64) -> u32 {
        let last = self.spans.before(self.seek(Dot { writer, number: u32::MAX }));
        let next = last.filter(|span| span.writer == writer).map_or(1, |span| span.end);
        if writer == 0 { next.max(FIRST_NUMBER_OF_WRITER_0) } else { next }
    }

    /// The dots of `self` that `other` lacks.
    pub(crate) fn without(&self, other: &Self) -> Vec<Span> {
        let mut rest = Vec::new();
        for mut span in self.spans() {
            for known in other.spans_from(span.first()) {
                if known.writer != span.writer || known.start >= span.end {
                    break;
                }
                if span.start < known.start {
                    rest.push(Span { end: known.start, ..span });
                }
                span.start = known.end;
            }
            if span.start < span.end {
                rest.push(span);
            }
        }
        rest
    }

    pub(crate) fn insert(&mut self, mut span: Span) {
        while span.start < span.end {
            let at = self.seek(Dot { writer: span.writer, number: span.start - 1 });
            match self.spans.get(at) {
                Some(next) if next.writer == span.writer && next.start <= span.end => {
                    span.start = span.start.min(next.start);
                    span.end = span.end.max(next.end);
                    self.take(at);
                }
                _ => {
                    self.count += u64::from(span.end - span.start);
                    self.spans.insert(at, span);
                    return;
                }
            }
        }
    }

    /// Removes a span of which the set has every dot.
    pub(crate) fn remove(&mut self, span: Span) {
        let around = self.take(self.seek(span.first()));
        self.insert(Span { end: span.start, ..around });
        self.insert(Span { start: span.end, ..around });
    }

    /// Removes the lowest span of a set that is not empty.
    pub(crate) fn remove_first_span(&mut self) {
        self.take(self.spans.nth(0));
    }

    fn take(&mut self, at: Cursor) -> Span {
        let span = self.spans.remove(at);
        self.count -= u64::from(span.end - span.start);
        span
    }

    fn seek(&self, dot: Dot) -> Cursor {
        self.spans.seek(&|span| Dot { writer: span.writer, number: span.end - 1 }.is_before(dot))
    }
}
