//! A replica's own entries of a round, and the hash chains with which it proves them.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_proof::chain::Chain;
use seesaw_proof::key::{Secret, SignedBy, Statement};
use seesaw_protocol::id::Replica;

use crate::action::Direction;
use crate::commitment::{ChainKind, Commitment, Seal, SealHash};
use crate::delta::{Count, Delta, RoundDelta};
use crate::limits::PACE_MARGIN;
use crate::pace;
use crate::stage::RoundId;
use crate::state::GameState;

/// A replica's own entries of a round. They are kept outside the replicated state, so that a replica that starts over
/// never reports less than it has reported before.
///
/// Only the owner of the hash chains can raise the replica's counts. Each press discloses one chain element to
/// everybody else.
#[derive(Clone, Debug)]
pub struct Writer {
    round: RoundId,
    /// In the order of [`ChainKind::ALL`].
    chains: [Chain; 3],
    commitment: Commitment,
    /// The increments and the decrements.
    presses: [u32; 2],
    /// The increments and the decrements that are in the entries. The rest are hidden.
    revealed_presses: [u32; 2],
    progress: Progress,
}

/// Whether a count is final, and whether its seal is revealed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Progress {
    /// Presses count.
    Open,
    /// The count is final, and its seal is hidden.
    Closed,
    /// The entries have the final count and its seal.
    Sealed,
}

impl Writer {
    /// The entries of a replica that has not pressed a key yet, in a round of this length. The chains are derived from
    /// a secret that the replica never discloses. They have an element for each press that a person can make in that
    /// time, which costs 2,400 hashes for 15 seconds.
    #[must_use]
    pub fn new(round: RoundId, replica: Replica, secret: &Secret, length: Duration) -> Self {
        let max_presses = u32::try_from(pace::max_presses(length)).unwrap_or(u32::MAX);
        let chains =
            ChainKind::ALL.map(|kind| Chain::new(kind.id(round, replica), &secret.0, max_presses));
        let roots = chains.each_ref().map(Chain::root);
        let commitment = Commitment { replica, max_presses, roots, signed_by: None };
        Self {
            round,
            chains,
            commitment,
            presses: [0; 2],
            revealed_presses: [0; 2],
            progress: Progress::Open,
        }
    }

    /// The round.
    #[must_use]
    pub const fn round(&self) -> RoundId {
        self.round
    }

    /// The commitment to the chains.
    #[must_use]
    pub const fn commitment(&self) -> &Commitment {
        &self.commitment
    }

    /// The statement that the replica's player has to sign before others merge its counts. `None` once it
    /// is signed.
    #[must_use]
    pub fn unsigned(&self) -> Option<Statement> {
        self.commitment.signed_by.is_none().then(|| self.commitment.statement(self.round))
    }

    /// Attaches the player's signature of the [statement](Self::unsigned) to the commitment.
    pub const fn sign(&mut self, signed_by: SignedBy) {
        self.commitment.signed_by = Some(signed_by);
    }

    /// Whether a host would accept one more press of this player, who has `played` the round for so long.
    /// `page_age` is the time since the page was loaded.
    pub(crate) fn has_capacity_for(
        &self,
        direction: Direction,
        state: &GameState,
        played: Duration,
        page_age: Duration,
    ) -> bool {
        let me = self.commitment.replica;
        let (mut positive, mut negative) = self.presses();
        let page_presses = u64::from(positive + negative);

        // The limit applies to the player, so the presses of its other incarnations count too.
        for (replica, (other_positive, other_negative)) in state.counts(self.round) {
            if replica.player == me.player && replica != me {
                positive = positive.saturating_add(other_positive);
                negative = negative.saturating_add(other_negative);
            }
        }

        let raises_score = match direction {
            Direction::Right => positive < negative,
            Direction::Left => negative < positive,
        };
        // A press that does not raise the score must leave capacity for one that does. Otherwise, when a player
        // alternates keys faster than the limit, the same key could get every accepted press, and the score would
        // stall.
        let needed_capacity = if raises_score { 1 } else { 2 };

        let player_presses = u64::from(positive) + u64::from(negative);
        if player_presses + needed_capacity > pace::max_presses(played.saturating_sub(PACE_MARGIN))
        {
            return false;
        }
        // After a crash, the host may know presses of the player's earlier page that this state lacks. That page may
        // have pressed at the limit, burst included. So this page allows itself only the steady rate for the time since
        // it was loaded, plus the `PACE_MARGIN` that the earlier page left unused.
        page_presses + needed_capacity <= pace::steady_presses(page_age + PACE_MARGIN)
    }

    /// Counts one press, unless the count is final or has reached the most that a person can press.
    pub fn press(&mut self, direction: Direction) {
        if !self.is_closed() {
            self.press_hidden(direction);
            self.reveal();
        }
    }

    /// As [`press`](Self::press), but the entries lack the press until it is [revealed](Self::reveal).
    pub fn press_hidden(&mut self, direction: Direction) {
        let [mut positive, mut negative] = self.presses;
        match direction {
            Direction::Right => positive += 1,
            Direction::Left => negative += 1,
        }
        if !self.is_closed() && self.unused_presses(positive, negative).is_some() {
            self.presses = [positive, negative];
        }
    }

    /// Makes the count final. The entries lack the seal until it is [revealed](Self::reveal).
    pub fn close(&mut self) {
        if !self.is_closed() {
            self.progress = Progress::Closed;
        }
    }

    /// Whether the count is final.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.progress != Progress::Open
    }

    /// Puts all presses into the entries, and the seal if the count is final. Returns whether anything was hidden.
    pub fn reveal(&mut self) -> bool {
        let was_hidden = self.revealed_presses != self.presses || self.progress == Progress::Closed;
        self.revealed_presses = self.presses;
        if self.is_closed() {
            self.progress = Progress::Sealed;
        }
        was_hidden
    }

    /// The increments and the decrements, including the hidden ones.
    #[must_use]
    pub fn presses(&self) -> (u32, u32) {
        self.presses.into()
    }

    /// The hash of the count and its seal, once the count is final.
    #[must_use]
    pub fn seal_hash(&self) -> Option<SealHash> {
        let [positive, negative] = self.presses;
        let seal = self.seal(positive, negative)?;
        self.is_closed().then(|| SealHash::new(self.round, (positive, negative), seal))
    }

    /// Whether `state` already has this writer's commitment, its revealed count and, if revealed, its seal.
    #[must_use]
    pub fn is_known_to(&self, state: &GameState) -> bool {
        let replica = self.commitment.replica;
        state.commitments(self.round, replica).contains(&self.commitment)
            && <[u32; 2]>::from(state.count(self.round, replica)) == self.revealed_presses
            && (self.progress != Progress::Sealed || state.is_sealed(self.round, replica.player))
    }

    /// A delta with the commitment and everything that is revealed so far.
    #[must_use]
    pub fn entries(&self) -> Delta {
        let mut entries = RoundDelta::new(self.round);
        self.write(&mut entries);
        Delta { rounds: Vec::from([entries]), ..Delta::default() }
    }

    /// Appends what the other players may see to `entries`: the commitment, the count without the presses that are
    /// still hidden, and the seal once the count is sealed.
    pub(crate) fn write(&self, entries: &mut RoundDelta) {
        let [positive, negative] = self.revealed_presses;
        entries.commitments.push(self.commitment);
        if let Some(count) = self.count(positive, negative) {
            entries.counts.push(count);
        }
        if self.progress == Progress::Sealed
            && let Some(seal) = self.seal(positive, negative)
        {
            entries.seals.push(seal);
        }
    }

    /// The count of `positive` increments and `negative` decrements, with its proofs. `None` if that is more than a
    /// person can press.
    #[must_use]
    pub fn count(&self, positive: u32, negative: u32) -> Option<Count> {
        let is_within_limit = self.unused_presses(positive, negative).is_some();
        if !is_within_limit {
            return None;
        }
        let [increments, decrements, _] = &self.chains;
        let elements = [increments.proof(positive)?.element, decrements.proof(negative)?.element];
        Some(Count { replica: self.commitment.replica, positive, negative, elements })
    }

    /// The proof that the replica makes no further presses. `None` if the count is more than a person can press.
    #[must_use]
    pub fn seal(&self, positive: u32, negative: u32) -> Option<Seal> {
        let unused = self.unused_presses(positive, negative)?;
        let [_, _, seals] = &self.chains;
        let element = seals.proof(unused)?.element;
        Some(Seal { replica: self.commitment.replica, unused, element })
    }

    /// How many more presses the commitment allows after these. `None` if these already exceed it.
    fn unused_presses(&self, positive: u32, negative: u32) -> Option<u32> {
        self.commitment.max_presses.checked_sub(positive.checked_add(negative)?)
    }
}
