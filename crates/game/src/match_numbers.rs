//! Limits how fast match numbers may rise. They never fall, so a peer that could raise them at will could reach the
//! largest value, and then nobody could start a match any more.

use seesaw_protocol::time::Instant;
use seesaw_room::TokenBucket;

use crate::limits;

/// The rate limit on how far peers may raise the match number.
#[derive(Clone, Debug)]
pub(crate) struct MatchRateLimit(TokenBucket);

impl MatchRateLimit {
    pub(crate) const fn new(now: Instant) -> Self {
        Self(TokenBucket::new(limits::MATCHES, now))
    }

    /// Returns whether the match number may rise from `known_number` to `new_number`, and if so charges the rise to the
    /// rate limit. Without a known number there is no rise to measure, so a fixed bound applies.
    pub(crate) fn try_raise(
        &mut self,
        now: Instant,
        known_number: Option<u16>,
        new_number: u16,
    ) -> bool {
        match known_number {
            Some(known_number) => self.0.take(now, new_number.saturating_sub(known_number).into()),
            None => new_number <= limits::FIRST_MATCH,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_newcomer_believes_the_first_half_of_all_numbers() {
        let now = Instant::from_micros(0);
        let takes = |number| MatchRateLimit::new(now).try_raise(now, None, number);
        assert!(takes(limits::FIRST_MATCH));
        assert!(!takes(limits::FIRST_MATCH + 1));
    }
}
