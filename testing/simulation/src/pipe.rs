//! A reliable, ordered stream in one direction: a control channel over SCTP, or a TCP socket. A
//! message that cannot arrive waits, and none overtakes another.

use std::collections::VecDeque;

use crate::time::Moment;

/// The messages on their way. For each message that is sent, the sender plans an arrival. Each
/// arrival takes out the oldest message, so that the order of the messages is kept even when
/// arrivals change theirs.
#[derive(Debug)]
pub(crate) struct Pipe<T> {
    waiting: VecDeque<T>,
    last: Moment,
    missed: usize,
}

impl<T> Default for Pipe<T> {
    fn default() -> Self {
        Self { waiting: VecDeque::new(), last: Moment::default(), missed: 0 }
    }
}

impl<T> Pipe<T> {
    /// Takes a message that would arrive at `at` if none were before it. Returns the time for which
    /// the caller plans its arrival.
    pub(crate) fn send(&mut self, message: T, at: Moment) -> Moment {
        self.waiting.push_back(message);
        self.last = self.last.max(at);
        self.last
    }

    /// Sets the earliest time of an arrival.
    pub(crate) fn not_before(&mut self, at: Moment) {
        self.last = self.last.max(at);
    }

    /// When the last message arrives.
    pub(crate) const fn last(&self) -> Moment {
        self.last
    }

    /// Takes out the oldest message, on an arrival.
    pub(crate) fn arrive(&mut self) -> Option<T> {
        self.waiting.pop_front()
    }

    /// Counts an arrival that is to be repeated because the path is cut.
    pub(crate) fn miss(&mut self) {
        self.missed += 1;
    }

    /// How many arrivals the caller plans again, now that the path is healed.
    pub(crate) fn take_missed(&mut self) -> usize {
        core::mem::take(&mut self.missed)
    }

    /// Drops all messages.
    pub(crate) fn clear(&mut self) {
        self.waiting.clear();
        self.missed = 0;
    }

    /// How many messages are on their way.
    pub(crate) fn len(&self) -> usize {
        self.waiting.len()
    }
}

#[cfg(test)]
mod tests {
    use core::time::Duration;

    use super::*;

    #[test]
    fn a_fast_message_does_not_overtake_a_slow_one() {
        let mut pipe = Pipe::default();
        let early = Moment::default();
        let late = Moment::default() + Duration::from_secs(1);
        assert_eq!(pipe.send("slow", late), late);
        assert_eq!(pipe.send("fast", early), late);
        assert_eq!(pipe.arrive(), Some("slow"));
        assert_eq!(pipe.arrive(), Some("fast"));
        assert_eq!(pipe.arrive(), None);
    }

    #[test]
    fn missed_arrivals_are_planned_again_once() {
        let mut pipe = Pipe::default();
        pipe.send((), Moment::default());
        pipe.miss();
        assert_eq!(pipe.take_missed(), 1);
        assert_eq!(pipe.take_missed(), 0);
        assert_eq!(pipe.len(), 1);
    }
}
