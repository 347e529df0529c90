//! Numbers as the pages write them.

use super::{Words, fill_in};

/// A team's score per head is in millionths.
const WHOLE: u64 = 1_000_000;

/// A number of tenths, written as a decimal.
#[must_use]
pub(crate) fn decimal(words: &Words, tenths: u64) -> String {
    fill_in("{1}{0}{2}", &[words.decimal()], &[tenths / 10, tenths % 10])
}

/// A number with the word "points".
#[must_use]
pub(super) fn points(words: &Words, number: u64) -> String {
    fill_in(words.number_of_points()[usize::from(number != 1)], &[], &[number])
}

/// The scores per head of two teams, and their difference. They are whole numbers, unless that would hide who is ahead.
#[must_use]
pub(crate) fn team_numbers(words: &Words, per_head: [u64; 2]) -> [String; 3] {
    let rounded = |unit: u64| {
        let [one, other] = per_head.map(|score| (score + unit / 2) / unit);
        [one, other, one.abs_diff(other)]
    };
    match rounded(WHOLE) {
        [.., 0] if per_head[0] != per_head[1] => rounded(WHOLE / 10).map(|it| decimal(words, it)),
        whole => whole.map(|number| number.to_string()),
    }
}
