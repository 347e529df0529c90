//! The one queue between the browser's callbacks and the session.

use std::collections::VecDeque;

use game::limits::INPUT_QUEUE;
use game::{Input, LinkId};
use protocol::peer::Channel;
use transport::Incoming;

/// Inputs in the order in which they happened, with at most [`INPUT_QUEUE`] messages of other
/// players.
#[derive(Debug, Default)]
pub(crate) struct InputQueue(VecDeque<Incoming>);

impl InputQueue {
    /// Adds an input. A full queue drops live messages, which anti-entropy repairs, and frames, which the transport
    /// repairs. It also drops control messages, but then returns the link, which the caller must close. All other
    /// inputs are always added, because this page causes them, at most a few per link.
    #[must_use]
    pub(crate) fn push(&mut self, input: impl Into<Incoming>) -> Option<LinkId> {
        let full = self.0.len() >= INPUT_QUEUE;
        match input.into() {
            Incoming::Frame { .. }
            | Incoming::Input(Input::Received { channel: Channel::Live, .. })
                if full =>
            {
                None
            }
            Incoming::Input(Input::Received { link, .. }) if full => Some(link),
            input => {
                self.0.push_back(input);
                None
            }
        }
    }

    /// The oldest input.
    pub(crate) fn pop(&mut self) -> Option<Incoming> {
        self.0.pop_front()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn received(channel: Channel) -> Input {
        Input::Received { link: LinkId(9), channel, bytes: Vec::new() }
    }

    #[test]
    fn inputs_keep_their_order() {
        let mut queue = InputQueue::default();
        for input in [Input::Resumed, Input::Tick] {
            assert_eq!(queue.push(input), None);
        }
        assert_eq!(queue.pop(), Some(Input::Resumed.into()));
        assert_eq!(queue.pop(), Some(Input::Tick.into()));
        assert_eq!(queue.pop(), None);
    }

    #[test]
    fn a_full_queue_drops_live_messages_and_ends_links_but_never_loses_a_tick() {
        let mut queue = InputQueue::default();
        for _ in 0..INPUT_QUEUE {
            assert_eq!(queue.push(received(Channel::Control)), None);
        }
        assert_eq!(queue.push(received(Channel::Live)), None);
        assert_eq!(queue.push(received(Channel::Control)), Some(LinkId(9)));
        assert_eq!(queue.push(Input::Tick), None);
        let held: Vec<Incoming> = core::iter::from_fn(|| queue.pop()).collect();
        assert_eq!(held.len(), INPUT_QUEUE + 1);
        assert_eq!(held.last(), Some(&Input::Tick.into()));
    }
}
