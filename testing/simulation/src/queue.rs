//! The events to come, in order of their time. Events of the same time happen in the order in which
//! they were planned. The queue also keeps the present time: that of the last event taken out.

use core::cmp::Ordering;
use core::ops::Add;
use core::time::Duration;
use std::collections::BinaryHeap;

use crate::time::Moment;

/// A queue of planned events of type `E`, at times of type `T`.
#[derive(Debug)]
pub(crate) struct Queue<E, T = Moment> {
    heap: BinaryHeap<Entry<E, T>>,
    planned: u64,
    now: T,
}

#[derive(Debug)]
struct Entry<E, T> {
    at: T,
    number: u64,
    event: E,
}

impl<E> Default for Queue<E> {
    fn default() -> Self {
        Self::starting_at(Moment::default())
    }
}

impl<E, T: Copy + Ord + Add<Duration, Output = T>> Queue<E, T> {
    pub(crate) fn starting_at(now: T) -> Self {
        Self { heap: BinaryHeap::new(), planned: 0, now }
    }

    pub(crate) const fn now(&self) -> T {
        self.now
    }

    /// Plans an event. One whose time has passed happens now.
    pub(crate) fn at(&mut self, at: T, event: E) {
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
impl<E, T: Ord> Ord for Entry<E, T> {
    fn cmp(&self, other: &Self) -> Ordering {
        (&other.at, other.number).cmp(&(&self.at, self.number))
    }
}

impl<E, T: Ord> PartialOrd for Entry<E, T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<E, T: Ord> PartialEq for Entry<E, T> {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other) == Ordering::Equal
    }
}

impl<E, T: Ord> Eq for Entry<E, T> {}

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
