//! The one queue between the browser's callbacks and the session.

use std::collections::VecDeque;

use seesaw_protocol::peer::Channel;
use seesaw_room::Input;
pub use seesaw_room::engine::Queued;
use seesaw_room::limits::INPUT_QUEUE;
use seesaw_room::transport::Incoming;

/// Inputs in the order in which they happened, with at most [`INPUT_QUEUE`] messages of other players.
#[derive(Debug)]
pub struct InputQueue<A>(VecDeque<Queued<A>>);

impl<A> Default for InputQueue<A> {
    fn default() -> Self {
        Self(VecDeque::new())
    }
}

impl<A> InputQueue<A> {
    /// Adds an input. If the queue is full, a message from a peer is dropped. All other inputs are always added,
    /// because this page causes them, at most a few for each link.
    pub fn push(&mut self, input: Queued<A>) {
        let is_full = self.0.len() >= INPUT_QUEUE;
        let input = match input {
            // The transport repairs lost frames, and live messages may be lost anyway.
            Queued::Incoming(
                Incoming::Frame { .. }
                | Incoming::Input(Input::Received { channel: Channel::Live, .. }),
            ) if is_full => return,
            // A control message must not be lost silently, so its link goes down instead.
            Queued::Incoming(Incoming::Input(Input::Received { link, .. })) if is_full => {
                Input::LinkDown { link }.into()
            }
            input => input,
        };
        self.0.push_back(input);
    }

    /// Removes and returns the oldest input.
    pub fn pop(&mut self) -> Option<Queued<A>> {
        self.0.pop_front()
    }
}

#[cfg(test)]
mod tests {
    use seesaw_room::LinkId;

    use super::*;

    fn received(channel: Channel) -> Queued<()> {
        Input::Received { link: LinkId(9), channel, bytes: Vec::new() }.into()
    }

    #[test]
    fn inputs_keep_their_order() {
        let mut queue = InputQueue::default();
        queue.push(Input::Resumed.into());
        queue.push(Queued::Action(7));
        assert_eq!(queue.pop(), Some(Input::Resumed.into()));
        assert_eq!(queue.pop(), Some(Queued::Action(7)));
        assert_eq!(queue.pop(), None);
    }

    #[test]
    fn a_full_queue_drops_live_messages_and_ends_links_but_never_loses_a_tick() {
        let mut queue = InputQueue::default();
        for _ in 0..INPUT_QUEUE {
            queue.push(received(Channel::Control));
        }
        queue.push(received(Channel::Live));
        queue.push(received(Channel::Control));
        queue.push(Input::Tick.into());
        let held: Vec<_> = core::iter::from_fn(|| queue.pop()).collect();
        assert_eq!(held[INPUT_QUEUE - 1], received(Channel::Control));
        assert_eq!(
            held[INPUT_QUEUE..],
            [Input::LinkDown { link: LinkId(9) }, Input::Tick].map(Queued::from)
        );
    }
}
