//! The order of a list's rows: a fractional index whose digits are whole integers.
//!
//! A reader only compares the digits. A writer chooses them so that the rows which one author
//! inserts at one place, a *run*, stay together whatever others insert there at the same time:
//!
//! ```text
//! digits = slot tag index+ [NESTED digits]
//! ```
//!
//! The slot orders the runs, and the tag names the author. Only that author chooses indices below
//! the tag. Others take a new slot, so authors who append in turns need no further digit. If no
//! slot is free, they nest a run directly behind a row. Stored digits may have any other form.
//!
//! Because a digit has no small range, any number of insertions at one end, or on one side of a
//! row, needs no further digit. Only insertions that alternate sides in one gap add digits steadily.

use alloc::{sync::Arc, vec::Vec};

use super::{dots::Dot, varint};

/// The distance to the only neighbour. Four insertions fit between before another digit is needed.
const STEP: i64 = 16;

/// Follows the digits, so that a position sorts before its extensions.
const END: i64 = i64::MIN;

/// Begins a run inside another. An index gets so low only after 65,000 insertions before one row.
const NESTED: i64 = 1 - (1 << 20);

/// The number of tags: the greatest prime whose digits take three bytes. The runs of two authors
/// with the same tag can interleave.
const TAGS: u64 = 1_048_573;

/// How many numbers follow the digits: [`END`], and three for the row's id.
const SUFFIX: usize = 4;

/// The digits of a row's position, and then its id. With the id, no two rows have the same
/// position, and there is always room between two.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position(Arc<[i64]>);

impl Position {
    /// A position for the row `id` between two others, or at an end.
    pub(crate) fn between(low: Option<&Self>, high: Option<&Self>, id: Dot, author: u64) -> Self {
        #[expect(clippy::cast_possible_wrap, reason = "it is below `TAGS`")]
        let gap = Gap { low, high, id, tag: (author % TAGS) as i64 };
        gap.in_own_run().or_else(|| gap.in_new_run()).unwrap_or_else(|| gap.between_ids())
    }

    /// Any bytes are a position. Decoding stops where they are malformed.
    pub(crate) fn decode(mut bytes: &[u8], id: Dot) -> Self {
        let mut digits = Vec::with_capacity(bytes.len() + SUFFIX);
        while let Some(code) = varint::take(&mut bytes) {
            digits.push(varint::unzigzag(code.wrapping_sub(1)));
        }
        Self::new(digits, id)
    }

    /// Encodes the digits. The codes are shifted by one, so that [`END`] takes a single byte.
    pub(crate) fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for &digit in self.digits() {
            varint::put(&mut bytes, varint::zigzag(digit).wrapping_add(1));
        }
        bytes
    }

    #[expect(clippy::cast_sign_loss, clippy::cast_possible_truncation, reason = "each is a u32")]
    pub(crate) fn id(&self) -> Dot {
        let part = |from_end: usize| self.0[self.0.len() - from_end] as u32;
        Dot { writer: u64::from(part(3)) << 32 | u64::from(part(2)), number: part(1) }
    }

    fn digits(&self) -> &[i64] {
        &self.0[..self.0.len() - SUFFIX]
    }

    #[expect(clippy::cast_possible_wrap, reason = "each half has 32 bits")]
    fn new(mut digits: Vec<i64>, id: Dot) -> Self {
        let high = (id.writer >> 32) as i64;
        let low = (id.writer & 0xffff_ffff) as i64;
        digits.extend_from_slice(&[END, high, low, id.number.into()]);
        Self(digits.into())
    }
}

/// The place for a row, and the tag of its author.
struct Gap<'a> {
    low: Option<&'a Position>,
    high: Option<&'a Position>,
    id: Dot,
    tag: i64,
}

impl Gap<'_> {
    /// Continues the outermost run of the author that has a neighbour in it, and room.
    fn in_own_run(&self) -> Option<Position> {
        [self.low, self.high].into_iter().flatten().map(Position::digits).find_map(|digits| {
            slots(digits).find_map(|slot| {
                let run = digits.get(..slot + 2).filter(|run| run[slot + 1] == self.tag)?;
                let indices = digits_between(below(run, self.low), below(run, self.high));
                self.fit(run, &indices)
            })
        })
    }

    /// Takes the outermost slot that is free.
    fn in_new_run(&self) -> Option<Position> {
        let digits = self.low.map_or_else(Vec::new, |low| [low.digits(), &[NESTED]].concat());
        slots(&digits).find_map(|slot| {
            let outer = &digits[..slot];
            let [low, high] = [self.low, self.high].map(|it| below(outer, it).first().copied());
            self.fit(outer, &[digit_between(low.unwrap_or(END), high)?, self.tag, 0])
        })
    }

    /// Begins a run between any two positions, even if only their ids differ.
    fn between_ids(&self) -> Position {
        let [low, high] = [self.low, self.high].map(|it| it.map_or(&[][..], |it| &it.0));
        Position::new([&digits_between(low, high)[..], &[NESTED, 0, self.tag, 0]].concat(), self.id)
    }

    fn fit(&self, prefix: &[i64], rest: &[i64]) -> Option<Position> {
        let position = Position::new([prefix, rest].concat(), self.id);
        let is_above_low = self.low.is_none_or(|low| *low < position);
        (is_above_low && self.high.is_none_or(|high| position < *high)).then_some(position)
    }
}

/// Where the runs begin in these digits, the outermost first.
fn slots(digits: &[i64]) -> impl Iterator<Item = usize> {
    (0..=digits.len()).filter(|&at| at == 0 || digits[at - 1] == NESTED)
}

/// The digits between a prefix and the next nested run. A position without that prefix has none.
fn below<'a>(prefix: &[i64], position: Option<&'a Position>) -> &'a [i64] {
    let rest = position.and_then(|it| it.digits().strip_prefix(prefix)).unwrap_or_default();
    rest.split(|&digit| digit == NESTED).next().unwrap_or_default()
}

/// The fewest digits between two others. An empty bound is no bound.
fn digits_between(low: &[i64], high: &[i64]) -> Vec<i64> {
    let mut low = low.iter().copied();
    let mut high = high.iter().copied();
    let mut digits = Vec::new();
    let mut is_below_high = false;
    loop {
        let low = low.next().unwrap_or(END);
        // Once a digit is below that of the upper bound, the later digits have no upper bound.
        let high = if is_below_high { None } else { high.next() };
        if let Some(digit) = digit_between(low, high) {
            digits.push(digit);
            return digits;
        }
        is_below_high = high != Some(low);
        digits.push(low);
    }
}

/// A digit strictly between two others, if there is one.
fn digit_between(low: i64, high: Option<i64>) -> Option<i64> {
    let digit = match (low, high) {
        (END, None) => 0,
        (_, None) => low.saturating_add(STEP),
        (END, Some(high)) => high.saturating_sub(STEP),
        (_, Some(high)) => (low & high) + ((low ^ high) >> 1),
    };
    (low < digit).then_some(digit)
}

#[cfg(test)]
mod tests {
    use proptest::{collection::vec, prelude::*, sample::select};

    use super::*;

    proptest! {
        /// Other versions choose other digits, and may choose the same digits for two rows.
        #[test]
        fn there_is_room_between_any_two_positions(
            digits in vec(vec(select(&[END, END + 1, NESTED, -16, 0, 1, 2, i64::MAX]), 0..5), 2),
            is_tie in any::<bool>(),
        ) {
            let id = |number| Dot { writer: 1, number };
            let other = digits[usize::from(!is_tie)].clone();
            let mut pair = [Position::new(digits[0].clone(), id(1)), Position::new(other, id(2))];
            pair.sort();
            let [low, high] = pair.each_ref().map(Some);

            for (low, high) in [(None, low), (low, high), (high, None)] {
                let new = Position::decode(&Position::between(low, high, id(3), 1).encode(), id(3));

                assert!(low.is_none_or(|low| *low < new));
                assert!(high.is_none_or(|high| new < *high));
            }
        }
    }
}
