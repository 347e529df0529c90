//! Numbers as the pages write them.

use core::time::Duration;

use super::{Words, fill_in};

/// A team's score per head is in millionths.
const WHOLE: u64 = 1_000_000;

/// A number of tenths, written as a decimal.
#[must_use]
pub(crate) fn decimal(words: &Words, tenths: u64) -> String {
    fill_in("{1}{0}{2}", &[words.decimal()], &[tenths / 10, tenths % 10])
}

/// A time in seconds, with its tenths if it has any.
#[must_use]
pub(super) fn seconds(words: &Words, time: Duration) -> String {
    match time.subsec_millis() / 100 {
        0 => time.as_secs().to_string(),
        tenths => decimal(words, time.as_secs() * 10 + u64::from(tenths)),
    }
}

/// The presses of both sides, each after its arrow.
#[must_use]
pub(crate) fn counts(sides: [u64; 2]) -> String {
    fill_in("←\u{202f}{0} →\u{202f}{1}", &[], &sides)
}

/// A number with the word "points".
#[must_use]
pub(super) fn points(words: &Words, number: u64) -> String {
    let template = if number == 1 { words.points_singular() } else { words.points_plural() };
    fill_in(template, &[], &[number])
}

/// The number of players that a list leaves out.
#[must_use]
pub(crate) fn more_players(words: &Words, number: u64) -> String {
    let template = if number == 1 { words.one_more_player() } else { words.more_players() };
    fill_in(template, &[], &[number])
}

/// The scores per head of two teams, and their difference. They are rounded to hundredths, so that halves, quarters and
/// fifths add up from round to round. They have more decimals only if that would hide who is ahead.
#[must_use]
pub(crate) fn team_numbers(words: &Words, per_head: [u64; 2]) -> [String; 3] {
    let rounded = |unit: u64| per_head.map(|score| score.saturating_add(unit / 2) / unit * unit);
    let mut finer = [WHOLE / 100, WHOLE / 1_000, WHOLE / 10_000].map(rounded).into_iter();
    let tells_lead = |&[one, other]: &[u64; 2]| (one == other) == (per_head[0] == per_head[1]);
    let [one, other] = finer.find(tells_lead).unwrap_or(per_head);
    [one, other, one.abs_diff(other)].map(|millionths| {
        let whole = millionths / WHOLE;
        let fraction = (WHOLE + millionths % WHOLE).to_string();
        match fraction[1..].trim_end_matches('0') {
            "" => whole.to_string(),
            decimals => fill_in("{2}{0}{1}", &[words.decimal(), decimals], &[whole]),
        }
    })
}

/// Whether a score per head has more decimals than [`team_numbers`] usually shows.
pub(super) const fn is_rounded(per_head: u64) -> bool {
    !per_head.is_multiple_of(WHOLE / 100)
}

/// A number, or a dash if there is none.
#[must_use]
pub(crate) fn or_dash(number: Option<u32>) -> String {
    number.map_or_else(|| "–".into(), |number| number.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::language::tests::words_of;

    #[test]
    fn german_has_a_form_for_one_more_player() {
        assert_eq!(more_players(words_of("de"), 8), "8 weitere");
        assert_eq!(more_players(words_of("de"), 1), "1 weitere Person");
    }

    #[test]
    fn the_numbers_of_teams_add_up_and_show_who_is_ahead() {
        for (per_head, expected) in [
            ([9_000_000, 4_500_000], ["9", "4.5", "4.5"]),
            ([4_500_000, 0], ["4.5", "0", "4.5"]),
            ([9_000_000, 9_000_000], ["9", "9", "0"]),
            ([4_250_000, 10_050_000], ["4.25", "10.05", "5.8"]),
            ([4_333_333, 4_666_666], ["4.33", "4.67", "0.34"]),
            ([71_428, 66_666], ["0.071", "0.067", "0.004"]),
        ] {
            assert_eq!(team_numbers(&Words::english(), per_head), expected);
        }
    }
}
