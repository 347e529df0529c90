//! Tracks the age of items that have ascending sequence numbers, without a time stamp for each item.

use core::time::Duration;
use std::collections::VecDeque;

use seesaw_protocol::time::Instant;

/// Records the next sequence number at intervals, instead of a time stamp for each item.
///
/// After a restart, restored items start again at age zero, so they are kept longer, never shorter. No time is stored,
/// and a clock that is wrong or was changed does no harm.
#[derive(Debug)]
pub(crate) struct Ages {
    /// The minimum time between two marks. An item may be kept this much longer than its maximum age.
    interval: Duration,
    /// Each mark is a time and the next free sequence number at that time. Both ascend.
    marks: VecDeque<(Instant, u64)>,
}

impl Ages {
    /// `next` is the sequence number of the next item.
    pub(crate) fn new(interval: Duration, now: Instant, next: u64) -> Self {
        Self { interval, marks: VecDeque::from([(now, next)]) }
    }

    /// Adds a mark if one is due. Call it periodically, with the sequence number of the next item.
    pub(crate) fn note(&mut self, now: Instant, next: u64) {
        let last = self.marks.back();
        let is_due = last.is_none_or(|(at, known)| *at + self.interval <= now && *known < next);
        if is_due {
            self.marks.push_back((now, next));
        }
    }

    /// Returns a sequence number below which all items are at least `age` old.
    pub(crate) fn reached(&self, now: Instant, age: Duration) -> u64 {
        let old = self.marks.partition_point(|(at, _)| *at + age <= now);
        old.checked_sub(1).and_then(|last| self.marks.get(last)).map_or(0, |(_, next)| *next)
    }

    /// Drops the marks that are needed only for ages above `age`.
    pub(crate) fn forget(&mut self, now: Instant, age: Duration) {
        while self.marks.get(1).is_some_and(|(at, _)| *at + age <= now) {
            self.marks.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_thing_reaches_its_age_within_an_interval() {
        let at = |seconds: u64| Instant::from_micros(seconds * 1_000_000);
        let interval = Duration::from_secs(10);
        let age = Duration::from_secs(60);
        let mut ages = Ages::new(interval, at(0), 5);
        for second in 0..100 {
            ages.note(at(second), 5 + second);
        }
        assert_eq!(ages.reached(at(59), age), 0);
        assert_eq!(ages.reached(at(60), age), 5, "what was restored");
        assert_eq!(ages.reached(at(69), age), 5);
        assert_eq!(ages.reached(at(70), age), 15, "the things of the first ten seconds");
        ages.forget(at(100), age);
        assert_eq!(ages.reached(at(100), age), 45);
        assert_eq!(ages.marks.len(), 6);
    }
}
