//! The node's side of the hand-offs of one counter: the counts that clients have handed over, and the slots that are
//! reserved for hand-offs in progress.

use core::convert::Infallible;
use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::ages::Ages;
use crate::error::Refusal;
use crate::exchange::{ClientView, HandOffCounter, NodeView};
use crate::hands::Hands;
use crate::ids::Incarnation;
use crate::limits::{MIN_AGE, SLOT_AGE, SLOTS, TOKENS};
use crate::staged::Staged;
use crate::value::Value;

#[derive(Debug)]
pub(crate) struct HandOffs {
    end: Staged<HandOffCounter>,
    ages: Ages,
}

/// The initial hand-off state of a node.
pub(crate) fn new_end(node: Incarnation) -> HandOffCounter {
    // A node stores no tokens for other nodes. It forwards them at once, and the client keeps them until they have
    // arrived.
    HandOffCounter::new(node.0, 0).with_limits(SLOTS, 0)
}

impl HandOffs {
    pub(crate) fn new(now: Instant, end: HandOffCounter) -> Self {
        let ages = Ages::new(MIN_AGE, now, end.next_slot());
        Self { end: Staged::new(end), ages }
    }

    /// The total handed over to this node, including amounts that are not durable yet.
    pub(crate) fn amount(&self) -> Value {
        (*self.end.working().own()).into()
    }

    /// The durable part of `amount`.
    pub(crate) fn committed_amount(&self) -> Value {
        (*self.end.committed().own()).into()
    }

    /// How many clients have a slot.
    pub(crate) fn slots(&self) -> usize {
        self.end.working().slots().len()
    }

    /// Takes the next step of a client's hand-off. The answer must not be sent until the new state is committed.
    /// `direct` is the amount that this node has counted without hand-offs.
    ///
    /// # Errors
    /// The hand-off is refused, and nothing has changed.
    pub(crate) fn exchange(
        &mut self,
        now: Instant,
        view: &ClientView,
        direct: Value,
        hands: &mut Hands,
    ) -> Result<NodeView, Refusal> {
        if view.tokens.len() > TOKENS {
            return Err(Refusal::TooManyTokens { max: TOKENS });
        }
        // Check the pending amount too: the client would move it into a token, which would be refused for ever.
        hands.judge(now, view.client, view.amount)?;
        let brought = self.brought_by(view);
        let busy_until = hands.judge(now, view.client, brought)?;
        let sum = self.amount().checked_add(brought).and_then(|sum| sum.checked_add(direct));
        sum.ok_or(Refusal::Overflow)?;
        let has_slot = NodeView::of(self.end.working(), view.client).slot.is_some();
        if view.amount != Value::default() && !has_slot {
            self.make_space(now);
        }
        self.merge(view)?;
        if brought != Value::default() {
            hands.occupy(view.client, busy_until);
        }
        Ok(NodeView::of(self.end.working(), view.client))
    }

    /// The amount of the client's token for this node. It is zero unless the token matches the client's open slot.
    fn brought_by(&self, view: &ClientView) -> Value {
        let end = self.end.working();
        let slot = NodeView::of(end, view.client).slot;
        // If the view has two tokens for one node, use the later token, as the merge does.
        let token = view.tokens.iter().rfind(|token| token.node.0 == *end.id());
        let token = token.filter(|token| Some(token.slot) == slot);
        token.map_or_else(Value::default, |token| token.amount)
    }

    fn merge(&mut self, view: &ClientView) -> Result<(), Refusal> {
        let theirs = view.for_node(Incarnation(*self.end.working().id()));
        let merged = self.end.change(|end| end.merge(&theirs));
        merged.map_err(|error| match error {
            delta_crdt::Error::SameId => Refusal::InvalidClient,
            _ => Refusal::Overflow,
        })
    }

    /// If all slots are taken, expires those that have reached `MIN_AGE`.
    fn make_space(&mut self, now: Instant) {
        self.ages.note(now, self.end.working().next_slot());
        if self.slots() >= SLOTS {
            self.expire_before(self.ages.reached(now, MIN_AGE));
        }
    }

    /// Gives up the slots that have reached `age`.
    pub(crate) fn expire(&mut self, now: Instant, age: Duration) {
        self.ages.note(now, self.end.working().next_slot());
        self.expire_before(self.ages.reached(now, age));
        self.ages.forget(now, SLOT_AGE);
    }

    fn expire_before(&mut self, number: u64) {
        let Ok(()) = self.end.change(|end| Ok::<_, Infallible>(end.expire_slots(number) > 0));
    }

    /// Replaces the hand-off state with `end`.
    pub(crate) fn renew(&mut self, now: Instant, end: HandOffCounter) {
        self.ages = Ages::new(MIN_AGE, now, end.next_slot());
        self.end.renew(end);
    }

    /// Begins a commit. Returns the hand-off state if it must be written.
    pub(crate) fn stage(&mut self) -> Option<&HandOffCounter> {
        self.end.stage()
    }

    pub(crate) const fn is_changed(&self) -> bool {
        self.end.is_changed()
    }

    /// The commit is durable.
    pub(crate) fn commit(&mut self) {
        self.end.commit();
    }

    /// The commit failed.
    pub(crate) fn roll_back(&mut self) {
        self.end.roll_back();
    }
}
