//! Reads a count as people and spreadsheets write it.

use world_counter::Correction;

use crate::counter::limits::LARGEST_VALUE;

/// The characters that group the digits of a number.
const GROUPING: [char; 8] = [',', '.', ' ', '\u{a0}', '\u{202f}', '\u{2009}', '\'', '’'];

/// Parses a whole number or `retire`. A `.` or `,` is read as a thousands separator where possible, and otherwise as a
/// decimal point.
pub(super) fn correction(cell: &str) -> Option<Correction> {
    if cell.eq_ignore_ascii_case("retire") {
        return Some(Correction::Retire);
    }
    let (sign, cell) = cell.strip_prefix(['-', '−']).map_or((1, cell), |rest| (-1, rest));
    let number = match scientific(cell) {
        Some((digits, zeros @ 0..)) => digits.checked_mul(power(zeros)?),
        Some((digits, zeros)) => power(zeros).filter(|it| digits % it == 0).map(|it| digits / it),
        None => grouped(cell).or_else(|| grouped(without_decimals(cell)?)),
    };
    let number = i64::try_from(number?).ok().filter(|number| *number <= LARGEST_VALUE)?;
    Some(Correction::Set(sign * number))
}

pub(super) fn is_count(cell: &str) -> bool {
    correction(cell).is_some()
}

/// Whether the cell omits the last digits of its number, as `1.2E+06` does.
pub(super) fn may_be_rounded(cell: &str) -> bool {
    scientific(cell.trim_start_matches(['-', '−'])).is_some_and(|(_, zeros)| zeros > 0)
}

/// The digits of a number with an exponent, and the power of ten that they are multiplied by.
fn scientific(cell: &str) -> Option<(u128, i32)> {
    let (digits, exponent) = cell.split_once(['e', 'E'])?;
    let (whole, decimals) = digits.split_once(['.', ',']).unwrap_or((digits, ""));
    let zeros = exponent.parse::<i32>().ok()?.checked_sub(decimals.len().try_into().ok()?)?;
    Some(([whole, decimals].concat().parse().ok()?, zeros))
}

fn power(zeros: i32) -> Option<u128> {
    10_u128.checked_pow(zeros.unsigned_abs())
}

/// The part before the decimals, if they are all zero.
fn without_decimals(cell: &str) -> Option<&str> {
    cell.strip_suffix('0')?.trim_end_matches('0').strip_suffix(['.', ','])
}

/// Parses a whole number whose digits may be grouped, as in `1,234,567`.
fn grouped(whole: &str) -> Option<u128> {
    let separator = whole.chars().find(|it| GROUPING.contains(it)).unwrap_or(',');
    let groups: Vec<_> = whole.split(separator).collect();
    let is_grouped = match groups[..] {
        // India groups all but the last three digits in twos.
        [first, ref middle @ .., last] => {
            (1..=3).contains(&first.len())
                && !first.starts_with('0')
                && middle.iter().all(|group| (2..=3).contains(&group.len()))
                && last.len() == 3
        }
        _ => true,
    };
    if !is_grouped {
        return None;
    }
    groups.concat().parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whole_number_is_read_in_any_spelling_and_no_other() {
        for cell in [
            "1200",
            "1.200",
            "1,200.00",
            "1200.0000",
            "1.200E+03",
            "1,2e3",
            "1.200000000000000000e+03",
        ] {
            assert_eq!(correction(cell), Some(Correction::Set(1_200)), "{cell}");
            assert_eq!(may_be_rounded(cell), cell == "1,2e3");
        }
        for cell in [
            "",
            "1.5",
            "0.123",
            "1,234.567",
            "12x",
            "--1",
            "1.25E+01",
            "1e15",
            "1e99",
            "1000000000000000",
        ] {
            assert_eq!(correction(cell), None, "{cell}");
        }
    }
}
