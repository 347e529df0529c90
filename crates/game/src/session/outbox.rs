//! The outputs of the session, in order: commands that the shell must carry out, and events that it
//! may show.

use alloc::collections::VecDeque;
use alloc::vec::Vec;

use protocol::delta::Delta;
use protocol::peer::{self, Bytes, Channel, Message};

use crate::chunks::chunks;
use crate::input::LinkId;
use crate::limits;
use crate::output::{Command, Event, Output};

/// The outputs that wait for [`Session::poll_output`](super::Session::poll_output).
#[derive(Clone, Debug)]
pub(super) struct Outbox {
    outputs: VecDeque<Output>,
    /// How many of the outputs are events.
    events: usize,
    /// The last message that was encoded, whose memory the next one takes.
    encoded: Vec<u8>,
}

impl Outbox {
    pub(super) const fn new() -> Self {
        Self { outputs: VecDeque::new(), events: 0, encoded: Vec::new() }
    }

    pub(super) fn poll(&mut self) -> Option<Output> {
        let output = self.outputs.pop_front();
        if matches!(output, Some(Output::Event(_))) {
            self.events -= 1;
        }
        output
    }

    pub(super) fn command(&mut self, command: Command) {
        self.outputs.push_back(Output::Command(command));
    }

    pub(super) fn commands(&mut self, commands: Vec<Command>) {
        self.outputs.extend(commands.into_iter().map(Output::Command));
    }

    /// Reports an event, unless [`limits::EVENTS`] of them wait already.
    pub(super) fn event(&mut self, event: Event) {
        if self.events < limits::EVENTS {
            self.events += 1;
            self.outputs.push_back(Output::Event(event));
        }
    }

    /// Sends a message to a peer.
    pub(super) fn send(&mut self, link: LinkId, channel: Channel, message: &Message) {
        if let Some(bytes) = self.encode(message) {
            self.command(Command::Send { link, channel, bytes });
        }
    }

    /// Encodes a message. Deltas and pushes are cut to size, and every other message is small. Should a bound
    /// be wrong after all, the message is lost, and anti-entropy repairs what is missing.
    pub(super) fn encode(&mut self, message: &Message) -> Option<Bytes> {
        let fits = peer::encode_into(message, &mut self.encoded).is_ok();
        debug_assert!(fits, "a message of our own is over the bound");
        fits.then(|| Bytes::from_slice(&self.encoded))
    }

    /// Sends a delta on the control channel, in as many messages as it needs.
    pub(super) fn send_delta(&mut self, link: LinkId, delta: Delta) {
        if !delta.is_empty() {
            for part in chunks(delta, limits::ENTRIES_PER_MESSAGE) {
                self.send(link, Channel::Control, &Message::Delta(part));
            }
        }
    }
}
