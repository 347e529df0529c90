//! The statistics of measurements.

/// The least value that `percent` % of the values do not exceed (the nearest rank), or `None` without values.
pub fn percentile(values: impl IntoIterator<Item = f64>, percent: usize) -> Option<f64> {
    let mut sorted = Vec::from_iter(values);
    sorted.sort_by(f64::total_cmp);
    sorted.get((sorted.len() * percent).div_ceil(100).saturating_sub(1)).copied()
}

/// The [`percentile`] of times, in milliseconds.
pub fn percentile_ms(times: &[std::time::Duration], percent: usize) -> Option<f64> {
    percentile(times.iter().map(|time| time.as_secs_f64() * 1e3), percent)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_percentile_is_the_nearest_rank() {
        let at = |percent| percentile((1..=200).rev().map(f64::from), percent);
        assert_eq!([0, 50, 99, 100].map(at), [1.0, 100.0, 198.0, 200.0].map(Some));
        assert_eq!(percentile([], 50), None);
    }
}
