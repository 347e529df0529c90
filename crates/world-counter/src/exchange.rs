//! The messages with which a client hands a count over to a node exactly once, although the network may lose, repeat
//! and reorder them. [`HandoffCounter`] explains the algorithm. Each message holds only the part of that counter's
//! state that the receiver reads. The comment below, in the source, says how to write a client.

// A hand-off takes two requests. In the first, the client announces its count, and the node reserves a numbered *slot*
// for that count. In the second, the client sends a *token*, which is the count together with the node's id and the
// slot's number. The node adds the count and removes the slot, so a repeated token has no effect. Any request or answer
// may be lost, repeated or late.
//
// The client keeps the following state, and sends it as the body of each request. `client` is a random id, `amount` is
// the count that is not yet in a token, and `clock` is the number of tokens that the client has made.
//
//     { "client": "5f0c…32 hexadecimal digits", "clock": 0, "amount": { "p": "112", "n": "100" }, "tokens": [] }
//
// The node answers with its own id and the number that its next slot will have. `slot` is the slot that is reserved for
// this client, or `null` if there is none.
//
//     { "node": "91ab…", "next_slot": 18, "slot": { "clock": 0, "number": 17 } }
//
// After each answer, the client takes these steps in order:
//
// 1. **Drop a token that has been counted.** If the client holds a token for the node that answered, look at the
//    token's `slot.number`. The node has counted the token, and the client deletes it, in either of these cases:
//    - The answer has a slot, and the token's number is lower than that slot's `number`.
//    - The answer's `slot` is `null`, and the token's number is lower than `next_slot`.
// 2. **Make a token.** Do this only if the answer has a slot, the slot's `clock` equals the client's `clock`, and the
//    client holds fewer than eight tokens. Move the client's `amount` into a new token
//    `{ "node": …, "slot": …, "amount": … }`, and copy `node` and `slot` from the answer. Then add one to the client's
//    `clock`.
//
//    A count above the limit `HAND_OFF` must be handed over in parts. The limit applies both to a token's `amount` and
//    to the `amount` that a request announces.
// 3. **Send again** if an amount or a token is left. Send at once if step 1 or 2 changed the state, and otherwise after
//    a pause.
//
// Three rules keep the count right:
//
// - **Save the state before you send it.** A client that is restored from an older state may count twice.
// - **Let only one tab or process at a time change the state of a client id.** If a client can't be sure that its saved
//   state is the newest, the client must take a new id.
// - **Keep a token until its own node has confirmed it.** A token's own node is the one in its `node` field. If the
//   client sends the token to another node, that node forwards it, but the token can be lost on the way. After a month
//   the client may drop an unconfirmed token, since the token's node may be gone for good.

use delta_crdt::{HandoffClocks, HandoffCounter, HandoffParts, HandoffView};
use serde::{Deserialize, Serialize};

use crate::ids::{ClientId, Incarnation};
use crate::limits::HAND_OFF;
use crate::value::Value;

/// A node's or a client's end of hand-offs. Nodes have tier 0, clients tier 1.
pub type HandOffCounter = HandoffCounter<u128, (u64, u64)>;

/// A client's message. The client saves its state before it sends one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClientView {
    /// The client.
    pub client: ClientId,
    /// How many slots the client has answered.
    pub clock: u64,
    /// The amount that the client has counted and not moved into a token yet. If it is not zero,
    /// the node reserves a slot.
    pub amount: Value,
    /// The amounts in transit to any node. The receiving node forwards the tokens that are for other nodes.
    pub tokens: Vec<Token>,
}

/// An amount with which a client has answered the slot of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Token {
    /// The node that made the slot.
    pub node: Incarnation,
    /// The slot.
    pub slot: Slot,
    /// The amount.
    pub amount: Value,
}

/// A node's reservation for the count of one client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Slot {
    /// The client's clock when it requested the slot. The client answers only if its clock has not changed since.
    pub clock: u64,
    /// The number of the slot.
    pub number: u64,
}

/// A node's answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct NodeView {
    /// The node.
    pub node: Incarnation,
    /// The number of the node's next slot. The client drops its token for this node if the token's slot number is below
    /// `next_slot` and is not the number of `slot`, because the node has then counted the token.
    pub next_slot: u64,
    /// The slot that waits for an answer of this client, if there is one.
    pub slot: Option<Slot>,
}

impl ClientView {
    /// The message that a client in state `end` sends to any node.
    #[must_use]
    pub fn of(end: &HandOffCounter) -> Self {
        // A view for any node (tier 0) includes all tokens, so the id does not matter.
        let parts = HandoffParts::from(end.view(&0, 0));
        let token = |((_, node), (clocks, amount)): ((u128, u128), (HandoffClocks, _))| Token {
            node: Incarnation(node),
            slot: Slot { clock: clocks.source, number: clocks.destination },
            amount: Value::from(amount),
        };
        Self {
            client: ClientId(parts.id),
            clock: parts.source_clock,
            amount: parts.own.into(),
            tokens: parts.tokens.into_iter().map(token).collect(),
        }
    }

    /// An upper bound on the presses that this view adds, including tokens that are forwarded to other nodes. No node
    /// accepts a token with more than [`HAND_OFF`].
    #[must_use]
    pub fn presses(&self) -> u64 {
        let presses =
            |token: &Token| u64::try_from(token.amount.total()).unwrap_or(HAND_OFF).min(HAND_OFF);
        self.tokens.iter().map(presses).fold(0, u64::saturating_add)
    }

    /// Converts this message to the view that `node` merges into its hand-off state.
    pub(crate) fn for_node(&self, node: Incarnation) -> HandoffView<u128, (u64, u64)> {
        let tokens = self.tokens.iter().filter(|token| token.node == node);
        let token = |token: &Token| {
            let ends = (self.client.0, token.node.0);
            (ends, (token.slot.clocks(), token.amount.amount()))
        };
        HandoffView::from(HandoffParts {
            id: self.client.0,
            tier: 1,
            value: self.amount.amount(),
            own: self.amount.amount(),
            nodes: Vec::new(),
            source_clock: self.clock,
            destination_clock: 0,
            slots: Vec::new(),
            tokens: tokens.map(token).collect(),
        })
    }
}

impl NodeView {
    /// The answer that a node in state `end` sends to `client`.
    pub(crate) fn of(end: &HandOffCounter, client: ClientId) -> Self {
        let clocks = end.slot(&client.0);
        let slot = clocks.map(|clocks| Slot { clock: clocks.source, number: clocks.destination });
        Self { node: Incarnation(*end.id()), next_slot: end.next_slot(), slot }
    }

    /// Converts this answer to the view that `client` merges into its hand-off state.
    #[must_use]
    pub fn for_client(&self, client: ClientId) -> HandoffView<u128, (u64, u64)> {
        HandoffView::from(HandoffParts {
            id: self.node.0,
            tier: 0,
            value: (0, 0),
            own: (0, 0),
            nodes: Vec::new(),
            source_clock: 0,
            destination_clock: self.next_slot,
            slots: self.slot.map(|slot| (client.0, slot.clocks())).into_iter().collect(),
            tokens: Vec::new(),
        })
    }
}

impl Slot {
    const fn clocks(self) -> HandoffClocks {
        HandoffClocks { source: self.clock, destination: self.number }
    }
}
