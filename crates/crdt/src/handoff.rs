//! The handoff counter: clients that come and go hand their counts to nodes that stay.

mod parts;

pub use parts::{HandoffClocks, HandoffParts};

use crate::sorted_map::SortedMap;
use crate::{error::Error, monoid::Monoid};
use core::cmp::Ordering;

/// The most slots of a counter, unless [`HandoffCounter::with_limits`] says otherwise.
const SLOTS: usize = 1_024;

/// The most tokens of a counter, unless [`HandoffCounter::with_limits`] says otherwise.
const TOKENS: usize = 1_024;

/// A counter whose clients come and go (Almeida and Baquero, *Scalable Eventually Consistent
/// Counters over Unreliable Networks*, [arXiv 1307.3207](https://arxiv.org/abs/1307.3207)).
///
/// # What is a handoff counter?
///
/// A [`GCounter`](crate::GCounter) keeps an entry of every replica that ever counted. If each
/// browser that visits a page is a replica, the state grows for ever. A handoff counter has *tiers*.
/// The nodes of tier 0 stay, know each other's counts, and are few. A client, of tier 1 or higher,
/// counts by itself and hands its count over to a counter of a lower tier. Afterwards nobody
/// remembers the client, and its count is a part of the node's.
///
/// The network may lose, repeat, delay and reorder messages, and still each count is handed over
/// exactly once. Three messages do that:
///
/// 1. The client sends its state. The node sees that it has something to hand over, and reserves a
///    *slot* for it, marked with the clocks of both.
/// 2. The node sends its state with the slot. The client moves its count into a *token* with the
///    same clocks, and raises its clock, so that it answers no slot twice.
/// 3. The client sends its state with the token. The node adds the token's amount to its own count
///    and removes the slot in one step, so that a token that comes again finds no slot. Once the
///    client sees that the node has passed the token's clock without the slot, it drops the token.
///
/// ```
/// use delta_crdt::{Error, HandoffCounter};
///
/// let mut node = HandoffCounter::new("node", 0);
/// let mut page = HandoffCounter::new("page", 1);
/// page.add(&(5_u64, 2_u64))?; // five increments, two decrements
///
/// node.merge(&page.view(&"node", 0))?; // reserves a slot
/// page.merge(&node.view(&"page", 1))?; // answers it with a token
/// node.merge(&page.view(&"node", 0))?; // takes the amount of the token
/// node.merge(&page.view(&"node", 0))?; // the message is repeated
/// page.merge(&node.view(&"page", 1))?; // drops the token
///
/// assert_eq!(*node.value(), (5, 2));
/// assert!(!page.needs_handoff());
/// assert_eq!(node.slots().count(), 0, "no trace of the page");
/// assert_eq!(node.tokens().count(), 0, "no trace of the page");
/// # Ok::<(), Error>(())
/// ```
///
/// # What does it cost?
///
/// A hand-off takes a round trip and a half until the node has the count, and two until the client
/// knows. A node keeps an entry for each node, a slot for each client whose hand-off is under way,
/// and the tokens that it carries for other nodes. A client keeps its count, and a token for each
/// node that it has answered. A [`view`](Self::view) contains only what its receiver needs: that
/// for a client has the same size however many clients there are. A merge copies the entries of the
/// nodes, and searches slots and tokens.
///
/// # When is it wrong?
///
/// - **A client is restored from a state that it saved before its hand-off.** The amount is then
///   with the client and with the node, and is counted twice. So a client saves its state *before*
///   it sends a view of it, and a client that can't prove that its saved state is its last begins a
///   new id and counts from zero. The same holds for a node; its last increments are lost if it
///   answers before it saves. A node that was restored from an old state is discovered when it
///   meets another node that knows better: [`Error::Forgotten`].
/// - **Two writers use one id**, such as two tabs that restored the same state.
/// - **Clients of one tier merge with each other.** An old state of a client may contain an amount
///   that has been handed over since, so that the merge would report it twice. Such a merge is
///   refused: [`Error::SameTier`].
/// - **A slot is given up while its client answers it.** [`expire_slots`](Self::expire_slots) says
///   what is lost then.
/// - **A client never comes back.** What it has not handed over is not counted. Its slot stays until
///   it expires.
/// - **A node never comes back.** The amounts in tokens for it are not counted, and the tokens stay.
/// - **A view is forged.** A merge believes what a view says. The caller must know who sent it, and
///   what that sender may claim.
///
/// A [`value`](Self::value) of a node never exceeds what was added anywhere, and is never less than
/// what was added to this node itself and what clients know to have handed over to it. When every
/// counter has exchanged views with every other until nothing changes, the nodes have exactly the
/// sum.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(bound(deserialize = "I: serde::Deserialize<'de> + Ord, M: serde::Deserialize<'de>"))
)]
pub struct HandoffCounter<I, M> {
    id: I,
    tier: u32,
    /// The part of the total sum that this counter knows.
    value: M,
    /// The greatest value of a lower tier that was seen. Zero in tier 0.
    below: M,
    /// The amounts that were added here or handed over to here, less those that were handed on.
    own: M,
    /// The own amounts of the other nodes, if this is a node of tier 0.
    nodes: SortedMap<I, M>,
    /// How many tokens this counter has made: its clock as a source.
    source_clock: u64,
    /// How many slots this counter has made: its clock as a destination.
    destination_clock: u64,
    /// Reservations for counters of higher tiers, by their ids.
    slots: SortedMap<I, HandoffClocks>,
    /// Amounts on their way, by source and destination: this counter's own, and those that it
    /// carries for sources of higher tiers.
    tokens: SortedMap<(I, I), (HandoffClocks, M)>,
    limits: Limits,
}

/// The part of a handoff counter's state that it sends to another one.
///
/// It is a type of its own so that a counter can't be restored from a view by mistake.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(
        transparent,
        bound(deserialize = "I: serde::Deserialize<'de> + Ord, M: serde::Deserialize<'de>")
    )
)]
pub struct HandoffView<I, M>(HandoffCounter<I, M>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Limits {
    slots: usize,
    tokens: usize,
}

/// The sums that a merge will leave. All that can overflow is computed here, before anything
/// changes.
struct Sums<I, M> {
    own: M,
    nodes: SortedMap<I, M>,
    below: M,
    value: M,
}

impl<I: Ord + Clone, M: Monoid> HandoffCounter<I, M> {
    /// A counter at zero. Tier 0 is that of the nodes that stay.
    ///
    /// Nobody else may ever use `id`.
    #[must_use]
    pub fn new(id: I, tier: u32) -> Self {
        Self {
            id,
            tier,
            value: M::default(),
            below: M::default(),
            own: M::default(),
            nodes: SortedMap::new(),
            source_clock: 0,
            destination_clock: 0,
            slots: SortedMap::new(),
            tokens: SortedMap::new(),
            limits: Limits { slots: SLOTS, tokens: TOKENS },
        }
    }

    /// The same with space for `slots` slots and `tokens` tokens in place of 1,024 of each.
    ///
    /// A counter without space for a slot makes none, and the client must come again. A counter
    /// without space for a token answers no slot, and carries no token for others. Nothing is lost
    /// by either.
    #[must_use]
    pub fn with_limits(mut self, slots: usize, tokens: usize) -> Self {
        self.limits = Limits { slots, tokens };
        self
    }

    /// The id of this counter.
    #[must_use]
    pub fn id(&self) -> &I {
        &self.id
    }

    /// The tier of this counter.
    #[must_use]
    pub fn tier(&self) -> u32 {
        self.tier
    }

    /// The part of the total sum that this counter knows.
    #[must_use]
    pub fn value(&self) -> &M {
        &self.value
    }

    /// The amounts that were added to this counter or handed over to it, and not handed on.
    #[must_use]
    pub fn own(&self) -> &M {
        &self.own
    }

    /// The other nodes that a node of tier 0 has heard of, in order, each with its own amount.
    pub fn nodes(&self) -> impl ExactSizeIterator<Item = (&I, &M)> {
        self.nodes.iter().map(|(id, own)| (id, own))
    }

    /// The counters that have a slot here, in order, each with the number of its slot: a slot made
    /// later has a greater number.
    pub fn slots(&self) -> impl ExactSizeIterator<Item = (&I, u64)> {
        self.slots.iter().map(|(id, clocks)| (id, clocks.destination))
    }

    /// The slot that waits for the counter `source`, if there is one.
    #[must_use]
    pub fn slot(&self, source: &I) -> Option<HandoffClocks> {
        self.slots.get(source).copied()
    }

    /// The amounts on their way that this counter holds: from whom, to whom, and how much.
    pub fn tokens(&self) -> impl ExactSizeIterator<Item = (&I, &I, &M)> {
        self.tokens.iter().map(|((source, destination), (_, amount))| (source, destination, amount))
    }

    /// Whether this counter has something that it must hand over, its own or for others, before it
    /// may be forgotten. Of no interest in tier 0, where amounts stay.
    #[must_use]
    pub fn needs_handoff(&self) -> bool {
        self.own != M::default() || self.tokens.len() > 0
    }

    /// Adds `amount`.
    ///
    /// # Errors
    /// [`Error::Overflow`] if a sum would exceed the maximum of `M`. The counter is then unchanged.
    pub fn add(&mut self, amount: &M) -> Result<(), Error> {
        let own = add(&self.own, amount)?;
        self.value = add(&self.value, amount)?;
        self.own = own;
        Ok(())
    }

    /// The number of the next slot; see [`expire_slots`](Self::expire_slots).
    #[must_use]
    pub fn next_slot(&self) -> u64 {
        self.destination_clock
    }

    /// Removes the slots whose number is less than `before`, and returns how many they were.
    ///
    /// A slot stays if its client never comes back, or if a late message of the client made it. A
    /// caller with a clock remembers [`next_slot`](Self::next_slot) from time to time, and passes an
    /// old one here.
    ///
    /// **If the client has answered the slot already, and its token comes after this, the amount of
    /// the token is lost.** So a slot must stay for longer than a client takes to come back, and a
    /// client that comes later may find that its count is not in the sum. A count is never doubled
    /// by this.
    pub fn expire_slots(&mut self, before: u64) -> usize {
        self.slots.retain(|(_, clocks)| clocks.destination >= before)
    }

    /// The view to send to the counter `receiver` of the tier `tier`.
    ///
    /// Save the state before you send this; the type's documentation says why.
    #[must_use]
    pub fn view(&self, receiver: &I, tier: u32) -> HandoffView<I, M> {
        let is_below = self.tier > tier;
        let is_needed = |source: &I| match self.tier.cmp(&tier) {
            Ordering::Less => source == receiver,
            // The receiver may carry tokens for slots of this counter. It would drop them if the slots were
            // missing.
            Ordering::Equal | Ordering::Greater => true,
        };
        let slots = self.slots.iter().filter(|(source, _)| is_needed(source));
        let tokens = self.tokens.iter().filter(|(ends, _)| is_below || ends.1 == *receiver);
        let nodes = if self.tier == tier { self.nodes.clone() } else { SortedMap::new() };
        HandoffView(Self {
            nodes,
            slots: slots.cloned().collect(),
            tokens: tokens.cloned().collect(),
            ..self.scalars()
        })
    }

    /// Merges what another counter sent. Returns whether anything changed.
    ///
    /// Views may come late, repeatedly and in any order, or never.
    ///
    /// # Errors
    /// The counter is unchanged if the merge is refused:
    ///
    /// - [`Error::SameId`] if the view is that of a counter with the same id;
    /// - [`Error::SameTier`] if both are of one tier above 0;
    /// - [`Error::Forgotten`] if the view shows that this node has lost a part of its state;
    /// - [`Error::Overflow`] if a sum would exceed the maximum of `M`.
    pub fn merge(&mut self, view: &HandoffView<I, M>) -> Result<bool, Error> {
        let other = &view.0;
        self.check(other)?;
        let sums = self.sums_with(other)?;
        // The order is that of the paper. Not `||`, which would skip the later steps.
        let changed = self.fill_slots(other)
            | self.discard_slot(other)
            | self.create_slot(other)
            | self.take(sums)
            | self.discard_tokens(other)
            | self.create_token(other)
            | self.cache_tokens(other);
        Ok(changed)
    }

    fn check(&self, other: &Self) -> Result<(), Error> {
        if self.id == other.id {
            return Err(Error::SameId);
        }
        if self.tier == other.tier && self.tier > 0 {
            return Err(Error::SameTier);
        }
        let claimed = other.nodes.get(&self.id);
        if claimed.is_some_and(|claimed| self.own.join(claimed) != self.own) {
            return Err(Error::Forgotten);
        }
        Ok(())
    }

    /// Computes the sums that hold after the slots are filled and the nodes' amounts are merged.
    fn sums_with(&self, other: &Self) -> Result<Sums<I, M>, Error> {
        let filling = other.tokens.iter().filter(|(ends, token)| self.has_slot(ends, token));
        let own = filling
            .map(|(_, (_, amount))| amount)
            .try_fold(self.own.clone(), |own, amount| add(&own, amount))?;
        let mut nodes = self.nodes.clone();
        let mut below = self.below.clone();
        match self.tier.cmp(&other.tier) {
            Ordering::Less => {}
            Ordering::Equal => {
                let theirs = other.nodes().filter(|(id, _)| **id != self.id);
                for (id, amount) in theirs.chain([(&other.id, &other.own)]) {
                    let held =
                        nodes.get(id).map_or_else(|| amount.clone(), |held| held.join(amount));
                    nodes.insert(id.clone(), held);
                }
            }
            Ordering::Greater => below = below.join(&other.value),
        }
        let value = if self.tier == 0 {
            nodes.iter().try_fold(own.clone(), |sum, (_, amount)| add(&sum, amount))?
        } else {
            self.value.join(&add(&below, &own)?)
        };
        Ok(Sums { own, nodes, below, value })
    }

    /// Whether the token is for a slot of this counter.
    fn has_slot(&self, ends: &(I, I), token: &(HandoffClocks, M)) -> bool {
        ends.1 == self.id && self.slots.get(&ends.0) == Some(&token.0)
    }

    /// Removes the slots whose tokens have come. Their amounts are in the [`Sums`].
    fn fill_slots(&mut self, other: &Self) -> bool {
        let mut changed = false;
        for (ends, token) in other.tokens.iter() {
            if self.has_slot(ends, token) {
                self.slots.remove(&ends.0);
                changed = true;
            }
        }
        changed
    }

    /// Removes a slot that the other counter can't answer any more, since its clock has passed.
    fn discard_slot(&mut self, other: &Self) -> bool {
        let held = self.slots.get(&other.id);
        let is_past = held.is_some_and(|clocks| other.source_clock > clocks.source);
        if is_past {
            self.slots.remove(&other.id);
        }
        is_past
    }

    /// Reserves a slot for a counter of a higher tier that has something to hand over.
    fn create_slot(&mut self, other: &Self) -> bool {
        let is_wanted = self.tier < other.tier && other.own != M::default();
        let has_space = self.slots.len() < self.limits.slots;
        if !is_wanted || !has_space || self.slots.get(&other.id).is_some() {
            return false;
        }
        let Some(next) = self.destination_clock.checked_add(1) else { return false };
        let clocks =
            HandoffClocks { source: other.source_clock, destination: self.destination_clock };
        self.slots.insert(other.id.clone(), clocks);
        self.destination_clock = next;
        true
    }

    fn take(&mut self, sums: Sums<I, M>) -> bool {
        let Sums { own, nodes, below, value } = sums;
        let changed =
            self.own != own || self.nodes != nodes || self.below != below || self.value != value;
        self.own = own;
        self.nodes = nodes;
        self.below = below;
        self.value = value;
        changed
    }

    /// Drops the tokens for the other counter that it has taken, or whose slots it has given up.
    fn discard_tokens(&mut self, other: &Self) -> bool {
        let removed = self.tokens.retain(|((source, destination), (clocks, _))| {
            let reached =
                other.slots.get(source).map_or(other.destination_clock, |slot| slot.destination);
            *destination != other.id || reached <= clocks.destination
        });
        removed > 0
    }

    /// Answers the slot that the other counter has reserved: moves this counter's own amount into a token.
    fn create_token(&mut self, other: &Self) -> bool {
        let slot = other.slots.get(&self.id);
        let Some(clocks) = slot.filter(|clocks| clocks.source == self.source_clock) else {
            return false;
        };
        if self.tokens.len() >= self.limits.tokens {
            return false;
        }
        let Some(next) = self.source_clock.checked_add(1) else {
            return false;
        };
        let amount = core::mem::take(&mut self.own);
        self.tokens.insert((self.id.clone(), other.id.clone()), (*clocks, amount));
        self.source_clock = next;
        true
    }

    /// Keeps copies of the tokens that a counter of a higher tier has for others, to carry them.
    ///
    /// In the paper every tier does this. Here only nodes do: a counter of another tier refuses to
    /// meet counters of its own tier, so it might never be rid of a token for one of them.
    fn cache_tokens(&mut self, other: &Self) -> bool {
        if self.tier > 0 || other.tier == 0 {
            return false;
        }
        let mut changed = false;
        for (ends, token) in other.tokens.iter() {
            let is_for_others = ends.0 == other.id && ends.1 != self.id;
            let held = self.tokens.get(ends);
            let is_newer = held.is_none_or(|(clocks, _)| clocks.source < token.0.source);
            let has_space = held.is_some() || self.tokens.len() < self.limits.tokens;
            if is_for_others && is_newer && has_space {
                self.tokens.insert(ends.clone(), token.clone());
                changed = true;
            }
        }
        changed
    }

    /// A copy without nodes, slots and tokens.
    fn scalars(&self) -> Self {
        Self {
            value: self.value.clone(),
            below: self.below.clone(),
            own: self.own.clone(),
            source_clock: self.source_clock,
            destination_clock: self.destination_clock,
            ..Self::new(self.id.clone(), self.tier)
        }
    }
}

impl<I, M> HandoffView<I, M> {
    /// The id of the counter that made this view. The caller must check that it is the sender's.
    #[must_use]
    pub fn sender(&self) -> &I {
        &self.0.id
    }

    /// The tier of the counter that made this view. The caller must check that it is the sender's.
    #[must_use]
    pub fn tier(&self) -> u32 {
        self.0.tier
    }

    /// The amount that the sender has, and has not handed over yet.
    #[must_use]
    pub fn own(&self) -> &M {
        &self.0.own
    }

    /// The amounts on their way that the sender holds: from whom, to whom, and how much.
    pub fn tokens(&self) -> impl ExactSizeIterator<Item = (&I, &I, &M)>
    where
        I: Ord,
    {
        self.0
            .tokens
            .iter()
            .map(|((source, destination), (_, amount))| (source, destination, amount))
    }
}

fn add<M: Monoid>(sum: &M, amount: &M) -> Result<M, Error> {
    sum.checked_add(amount).ok_or(Error::Overflow)
}
