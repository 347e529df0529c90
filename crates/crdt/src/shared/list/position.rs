//! The order of a list's rows: a fractional index whose digits are whole integers.
//!
//! Because a digit has no small range, any number of insertions at one end, or on one side of a
//! row, needs no further digit. Only insertions that alternate sides in one gap add digits steadily.

use alloc::{sync::Arc, vec::Vec};

use crate::document::{dots::Dot, varint};

/// The distance to the only neighbour. Four insertions fit between before another digit is needed.
const STEP: i64 = 16;

/// Follows the digits, so that a position sorts before its extensions.
const END: i64 = i64::MIN;

/// How many numbers follow the digits: [`END`], and three for the row's id.
const SUFFIX: usize = 4;

/// The digits of a row's position, and then its id. With the id, no two rows have the same
/// position, and there is always room between two.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Position(Arc<[i64]>);

impl Position {
    /// A position for the row `id` between two others, or at an end.
    pub(super) fn between(low: Option<&Self>, high: Option<&Self>, id: Dot) -> Self {
        let mut low = low.map_or(&[][..], |low| &low.0).iter().copied();
        let mut high = high.map_or(&[][..], |high| &high.0).iter().copied();
        let mut digits = Vec::new();
        let mut is_below_high = false;
        loop {
            let (low, high) = (low.next(), high.next().filter(|_| !is_below_high));
            if let Some(digit) = digit_between(low.unwrap_or(END), high) {
                digits.push(digit);
                return Self::new(digits, id);
            }
            let digit = low.unwrap_or(END);
            is_below_high = high != Some(digit);
            digits.push(digit);
        }
    }

    /// Any bytes are a position. Decoding stops where they are malformed.
    pub(super) fn decode(mut bytes: &[u8], id: Dot) -> Self {
        let mut digits = Vec::with_capacity(SUFFIX + 2);
        while let Some(code) = varint::take(&mut bytes) {
            digits.push(varint::unzigzag(code.wrapping_sub(1)));
        }
        Self::new(digits, id)
    }

    /// Encodes the digits. The codes are shifted by one, so that [`END`] takes a single byte.
    pub(super) fn encode(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for &digit in &self.0[..self.0.len() - SUFFIX] {
            varint::put(&mut bytes, varint::zigzag(digit).wrapping_add(1));
        }
        bytes
    }

    #[expect(clippy::cast_sign_loss, clippy::cast_possible_truncation, reason = "each is a u32")]
    pub(super) fn id(&self) -> Dot {
        let part = |from_end: usize| self.0[self.0.len() - from_end] as u32;
        Dot { writer: u64::from(part(3)) << 32 | u64::from(part(2)), number: part(1) }
    }

    #[expect(clippy::cast_possible_wrap, reason = "each half has 32 bits")]
    fn new(mut digits: Vec<i64>, id: Dot) -> Self {
        let (high, low) = ((id.writer >> 32) as i64, (id.writer & 0xffff_ffff) as i64);
        digits.extend_from_slice(&[END, high, low, id.number.into()]);
        Self(digits.into())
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
