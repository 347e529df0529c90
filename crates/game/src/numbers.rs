//! Limits how fast term numbers and match numbers may rise. These numbers never fall. A peer that could raise them at
//! will could reach the largest value, and then nobody could host or start a match any more.

use protocol::time::Instant;

use crate::limits;
use crate::token_bucket::TokenBucket;

/// How far the numbers may still rise because of what others say.
#[derive(Clone, Debug)]
pub(crate) struct Numbers {
    terms: TokenBucket,
    matches: TokenBucket,
    /// The last accepted term number. It is the baseline while the state has no term because this player has started
    /// over. Otherwise a host could cut this player off from the others for good.
    last_term: Option<u32>,
}

impl Numbers {
    pub(crate) const fn new(now: Instant) -> Self {
        Self {
            terms: TokenBucket::new(limits::TERMS, now),
            matches: TokenBucket::new(limits::MATCHES, now),
            last_term: None,
        }
    }

    /// Whether the term `number` is within reach of the highest `known` term number. A player that knows no term
    /// accepts any number that leaves enough room above it.
    pub(crate) fn is_term_possible(&self, now: Instant, known: Option<u32>, number: u32) -> bool {
        match known.or(self.last_term) {
            Some(known) => self.terms.holds(now, number.saturating_sub(known)),
            None => number <= limits::FIRST_TERM,
        }
    }

    /// Accepts a term number and charges its rise to the allowance. Returns `false` if the rise is too large.
    pub(crate) fn take_term(&mut self, now: Instant, known: Option<u32>, number: u32) -> bool {
        let is_possible = match known.or(self.last_term) {
            Some(known) => self.terms.take(now, number.saturating_sub(known)),
            None => number <= limits::FIRST_TERM,
        };
        if is_possible {
            self.last_term = Some(number);
        }
        is_possible
    }

    /// Accepts a match number and charges its rise to the allowance. Returns `false` if the rise is too large.
    pub(crate) fn take_match(&mut self, now: Instant, known: Option<u16>, number: u16) -> bool {
        match known {
            Some(known) => self.matches.take(now, number.saturating_sub(known).into()),
            None => number <= limits::FIRST_MATCH,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_newcomer_believes_the_first_half_of_all_numbers() {
        let now = Instant::from_micros(0);
        let takes_term = |number| Numbers::new(now).take_term(now, None, number);
        assert!(takes_term(limits::FIRST_TERM) && !takes_term(limits::FIRST_TERM + 1));
        let takes_match = |number| Numbers::new(now).take_match(now, None, number);
        assert!(takes_match(limits::FIRST_MATCH) && !takes_match(limits::FIRST_MATCH + 1));
    }

    #[test]
    fn a_player_that_has_started_over_knows_the_term_that_it_knew() {
        let now = Instant::from_micros(0);
        let mut numbers = Numbers::new(now);
        assert!(numbers.take_term(now, None, 7));
        assert!(!numbers.is_term_possible(now, None, limits::FIRST_TERM));
        assert!(!numbers.take_term(now, None, limits::FIRST_TERM));
        assert!(numbers.take_term(now, None, 1), "its host's");
    }

    #[test]
    fn the_first_term_must_leave_enough_numbers_after_it() {
        let now = Instant::from_micros(0);
        let is_possible = |number| Numbers::new(now).is_term_possible(now, None, number);
        assert!(is_possible(limits::FIRST_TERM) && !is_possible(limits::FIRST_TERM + 1));
    }
}
