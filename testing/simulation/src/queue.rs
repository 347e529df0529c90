//! The events to come, in order of their time. Events of the same time happen in the order in which
//! they were planned. The queue also keeps the present time: that of the last event taken out.

use core::cmp::Ordering;
use core::time::Duration;
use std::collections::BinaryHeap;

use crate::time::Moment;

/// A queue of planned events of type `E`.
#[derive(Debug)]
pub(crate) struct Queue<E> {
    heap: BinaryHeap<Entry<E>>,
    planned: u64,
    now: Moment,
}

#[derive(Debug)]
struct Entry<E> {
    at: Moment,
    number: u64,
    event: E,
}

impl<E> Default for Queue<E> {
    fn default() -> Self {
        Self { heap: BinaryHeap::new(), planned: 0, now: Moment::default() }
    }
}

impl<E> Queue<E> {
    pub(crate) const fn now(&self) -> Moment {
        self.now
    }

    /// Plans an event. One whose time has passed happens now.
    pub(crate) fn at(&mut self, at: Moment, event: E) {
        self.planned += 1;
        self.heap.push(Entry { at: at.max(self.now), number: self.planned, event });
    }

    /// Plans an event that happens after this span.
    pub(crate) fn after(&mut self, span: Duration, event: E) {
        self.at(self.now + span, event);
    }

    /// Takes out the next event and moves the present time to it.
    pub(crate) fn pop(&mut self) -> Option<E> {
        let entry = self.heap.pop()?;
        self.now = entry.at;
        Some(entry.event)
    }
}

/// The earliest entry is the greatest, because `BinaryHeap` is a max-heap.
impl<E> Ord for Entry<E> {
    fn cmp(&self, other: &Self) -> Ordering {
        (other.at, other.number).cmp(&(self.at, self.number))
    }
}

impl<E> PartialOrd for Entry<E> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<E> PartialEq for Entry<E> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl<E> Eq for Entry<E> {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_come_in_the_order_of_their_time_and_then_of_their_planning() {
        let mut queue = Queue::default();
        queue.after(Duration::from_secs(2), "third");
        queue.after(Duration::from_secs(1), "first");
        queue.after(Duration::from_secs(1), "second");
        assert_eq!(queue.pop(), Some("first"));
        assert_eq!(queue.now(), Moment::default() + Duration::from_secs(1));
        assert_eq!(queue.pop(), Some("second"));
        assert_eq!(queue.pop(), Some("third"));
        assert_eq!(queue.pop(), None);
    }

    #[test]
    fn an_event_in_the_past_happens_now() {
        let mut queue = Queue::default();
        queue.after(Duration::from_secs(1), 1);
        queue.pop();
        queue.at(Moment::default(), 2);
        let now = queue.now();
        assert_eq!(queue.pop(), Some(2));
        assert_eq!(queue.now(), now);
    }
}
