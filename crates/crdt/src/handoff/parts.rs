//! A view in parts, for programs whose clients are written in another language or whose wire has a
//! format of its own.

use super::{HandoffCounter, HandoffView, Limits, SLOTS, TOKENS};
use crate::monoid::Monoid;
use alloc::vec::Vec;

/// The pair of clocks that ties a slot and a token together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HandoffClocks {
    /// How many tokens the source had made when it asked.
    pub source: u64,
    /// The number of the slot: how many the destination had made before.
    pub destination: u64,
}

/// All of a [`HandoffView`] that its receiver reads.
///
/// ```
/// use delta_crdt::{HandoffCounter, HandoffParts, HandoffView};
///
/// let mut client = HandoffCounter::new("client", 1);
/// client.add(&5_u64)?;
/// let parts = HandoffParts::from(client.view(&"node", 0));
/// assert_eq!(parts.id, "client");
/// assert_eq!(parts.own, 5);
/// assert_eq!(parts.source_clock, 0);
///
/// let mut node = HandoffCounter::new("node", 0);
/// node.merge(&HandoffView::from(parts))?;
/// assert_eq!(node.slot(&"client").map(|slot| slot.source), Some(0));
/// # Ok::<(), delta_crdt::Error>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct HandoffParts<I, M> {
    /// The sender's id.
    pub id: I,
    /// The sender's tier.
    pub tier: u32,
    /// The part of the total sum that the sender knows. A receiver of a higher tier reads it.
    pub value: M,
    /// The amount that the sender has not handed over yet.
    pub own: M,
    /// The own amounts of other nodes. Only nodes tell each other.
    pub nodes: Vec<(I, M)>,
    /// How many tokens the sender has made.
    pub source_clock: u64,
    /// How many slots the sender has made.
    pub destination_clock: u64,
    /// The sender's slots, by the counters that they are for.
    pub slots: Vec<(I, HandoffClocks)>,
    /// The amounts on their way, by source and destination.
    pub tokens: Vec<((I, I), (HandoffClocks, M))>,
}

impl<I: Ord, M> From<HandoffView<I, M>> for HandoffParts<I, M> {
    fn from(HandoffView(state): HandoffView<I, M>) -> Self {
        Self {
            id: state.id,
            tier: state.tier,
            value: state.value,
            own: state.own,
            nodes: state.nodes.into_entries(),
            source_clock: state.source_clock,
            destination_clock: state.destination_clock,
            slots: state.slots.into_entries(),
            tokens: state.tokens.into_entries(),
        }
    }
}

/// The entries may be in any order. Of two with the same key, the later one holds.
impl<I: Ord, M: Monoid> From<HandoffParts<I, M>> for HandoffView<I, M> {
    fn from(parts: HandoffParts<I, M>) -> Self {
        Self(HandoffCounter {
            id: parts.id,
            tier: parts.tier,
            value: parts.value,
            below: M::default(),
            own: parts.own,
            nodes: parts.nodes.into_iter().collect(),
            source_clock: parts.source_clock,
            destination_clock: parts.destination_clock,
            slots: parts.slots.into_iter().collect(),
            tokens: parts.tokens.into_iter().collect(),
            limits: Limits { slots: SLOTS, tokens: TOKENS },
        })
    }
}
