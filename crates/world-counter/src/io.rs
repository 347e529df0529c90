//! The node's inputs and outputs: what a shell passes to
//! [`Node::handle_input`](crate::Node::handle_input) and takes from
//! [`Node::poll_output`](crate::Node::poll_output).

use crate::error::Refusal;
use crate::exchange::{ClientView, NodeView};
use crate::ids::{Incarnation, RequestId};
use crate::names::{CounterName, IdempotencyKey};
use crate::value::{Direction, Value};

/// Something that happened outside of the node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// A client counts.
    Add {
        /// The request, which is answered exactly once.
        request: RequestId,
        /// The counter.
        counter: CounterName,
        /// How much, at most [`Config::largest_amount`](crate::Config::largest_amount).
        amount: u64,
        /// Whether to increment or to decrement.
        direction: Direction,
        /// The idempotency key, if the client may retry. A retry has the same key.
        key: Option<IdempotencyKey>,
    },
    /// A client hands over what it has counted by itself.
    HandOff {
        /// The request, which is answered exactly once.
        request: RequestId,
        /// The counter.
        counter: CounterName,
        /// The client's message.
        view: ClientView,
    },
    /// A message from the bus. It may be an echo of one of this node's own messages.
    Message {
        /// Its bytes.
        bytes: Vec<u8>,
    },
    /// The bus is connected, or connected again, or has dropped messages that were not read fast enough.
    BusConnected,
    /// The commit is durable.
    Committed,
    /// The store has reported that the commit failed.
    CommitFailed,
    /// Continue under a new id that was never used before. This is the response to [`Output::StoreIsOld`].
    Renew {
        /// The new id: 128 random bits.
        incarnation: Incarnation,
    },
    /// Nothing happened, but [`Node::next_wake`](crate::Node::next_wake) is due.
    Tick,
}

/// An action that the shell must take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Output {
    /// Write these rows to the store atomically and durably, then report [`Input::Committed`] or
    /// [`Input::CommitFailed`]. The node begins no other commit until then.
    Commit {
        /// The keys with their new values; `None` deletes a row.
        writes: Vec<Row>,
    },
    /// Answer a request.
    Answer {
        /// The request.
        request: RequestId,
        /// The answer.
        result: Result<Answer, Refusal>,
    },
    /// Send this to all other nodes, if the bus is connected.
    Publish {
        /// The message.
        bytes: Vec<u8>,
    },
    /// Another node knows more of this node's own count than the node itself: the store is an old
    /// copy, or another node uses a copy. Requests are refused until [`Input::Renew`].
    StoreIsOld,
    /// Tell subscribers. This comes at most ten times a second for a counter.
    Changed {
        /// The counter.
        counter: CounterName,
        /// Its new value.
        value: Value,
    },
}

/// A key of the store, and its value; `None` stands for a row that is not there.
pub type Row = (Vec<u8>, Option<Vec<u8>>);

/// The answer to a request. Whatever it says is durable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// The amount is counted. This is the counter's value, including the amount.
    Counted(Value),
    /// The answer that the client needs for the next step of its hand-off.
    HandOff(NodeView),
}
