//! Limits how fast term numbers may rise. They never fall, so a peer that could raise them at will could reach the
//! largest value, and then nobody could host any more.

use seesaw_protocol::term::Term;
use seesaw_protocol::time::Instant;

use crate::conditions::Conditions;
use crate::limits::{self, Rate};
use crate::token_bucket::TokenBucket;

/// How fast the term number may rise in the room of an application.
pub(crate) const fn rate(conditions: &Conditions) -> Rate {
    if conditions.newcomer_may_host { limits::LASTING_TERMS } else { limits::TERMS }
}

/// The rate limit on the rise of the term number.
#[derive(Clone, Debug)]
pub(crate) struct Terms {
    rise_limit: TokenBucket,
    /// The last accepted term number, which is the baseline after the application has discarded its state. Without it,
    /// a dishonest host could then give this player a term so high that no other player would accept it.
    last_accepted: Option<u32>,
}

impl Terms {
    pub(crate) const fn new(rate: Rate, now: Instant) -> Self {
        Self { rise_limit: TokenBucket::new(rate, now), last_accepted: None }
    }

    /// Whether the term `number` is within reach of the highest `known` term. A player that knows no term accepts any
    /// number that leaves enough numbers above it.
    pub(crate) fn is_possible(&self, now: Instant, known: Option<Term>, number: u32) -> bool {
        match self.baseline(known) {
            Some(known) => self.rise_limit.holds(now, number.saturating_sub(known)),
            None => number <= limits::FIRST_TERM,
        }
    }

    /// Accepts a term number and charges its rise to the rate limit. Returns `false` if the rise is too large.
    pub(crate) fn try_accept(&mut self, now: Instant, known: Option<Term>, number: u32) -> bool {
        let is_possible = match self.baseline(known) {
            Some(known) => self.rise_limit.take(now, number.saturating_sub(known)),
            None => number <= limits::FIRST_TERM,
        };
        if is_possible {
            self.last_accepted = Some(number);
        }
        is_possible
    }

    /// The term number from which a rise is measured.
    fn baseline(&self, known: Option<Term>) -> Option<u32> {
        known.map(|term| term.number).or(self.last_accepted)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Instant = Instant::from_micros(0);

    #[test]
    fn a_newcomer_believes_the_first_half_of_all_numbers() {
        for (number, is_believed) in [(limits::FIRST_TERM, true), (limits::FIRST_TERM + 1, false)] {
            assert_eq!(Terms::new(limits::TERMS, NOW).is_possible(NOW, None, number), is_believed);
            assert_eq!(Terms::new(limits::TERMS, NOW).try_accept(NOW, None, number), is_believed);
        }
    }

    #[test]
    fn a_player_that_has_discarded_its_state_knows_the_term_that_it_knew() {
        let mut terms = Terms::new(limits::TERMS, NOW);
        assert!(terms.try_accept(NOW, None, 7));
        assert!(!terms.is_possible(NOW, None, limits::FIRST_TERM));
        assert!(!terms.try_accept(NOW, None, limits::FIRST_TERM));
        assert!(terms.try_accept(NOW, None, 1), "its host's");
    }
}
