//! The counts of one round, and what proves them.
//!
//! A replica's counts and its seal are merged only if they follow from its commitment, so a replica
//! that relays them, or hosts, can't invent, raise or forge them.
//!
//! A replica can still contradict itself: it signs two commitments, or proves more presses than its seal allows. Either
//! is evident from the entries, which replicate as usual. Every replica then excludes that count.

use alloc::vec::Vec;

use crdt::PnCounter;
use litemap::LiteMap;
use proof::chain::{ChainId, Element, Proof};
use protocol::commitment::{ChainKind, Commitment};
use protocol::delta::{Count, RoundDelta, Seal};
use protocol::id::{PlayerId, Replica};
use protocol::limits::INCARNATIONS;
use protocol::stage::RoundId;

use crate::limits;

/// The entries of one round.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Round {
    id: RoundId,
    counts: PnCounter<Replica, u32>,
    /// The proofs of each replica that has made its commitment.
    proofs: LiteMap<Replica, Proofs>,
}

/// A replica's commitment, and the elements of its chains that are known.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Proofs {
    /// The commitment. If the replica has signed several, the least and the greatest of them, in this order:
    /// two prove the contradiction.
    commitments: Vec<Commitment>,
    /// The elements that prove the present increments and decrements.
    elements: [Element; 2],
    /// The presses that the replica will not make.
    unused: Proof,
}

impl Proofs {
    /// The proofs of a replica without presses or a seal. `commitments` must not be empty.
    fn new(commitments: Vec<Commitment>) -> Self {
        let [positive, negative, seal] = commitments[0].roots;
        Self { commitments, elements: [positive, negative], unused: Proof::of_zero(seal) }
    }

    fn has_two_commitments(&self) -> bool {
        self.commitments.len() > 1
    }

    fn is_sealed(&self) -> bool {
        self.unused.count > 0
    }

    /// Whether `new` follows from `known`, or from the commitment. A chain's owner that finds a hash collision can show
    /// two elements for one count. A replica that knows one must still accept what follows from the other.
    fn proves(&self, kind: ChainKind, chain: ChainId, known: Proof, new: Proof) -> bool {
        let root = Proof::of_zero(self.commitments[0].roots[kind as usize]);
        new.follows(chain, known) || new.follows(chain, root)
    }

    /// The most presses that the replica can have by its commitment and its seal.
    fn max_presses(&self) -> u64 {
        self.commitments[0].most_presses.saturating_sub(self.unused.count).into()
    }
}

/// The outcome of merging an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Merged {
    /// The entry has changed the round.
    Changed,
    /// The entry is known, or the commitment that it needs is not.
    Unchanged,
    /// The entry does not follow from its replica's commitment.
    Refuted,
}

impl Round {
    pub(super) fn new(id: RoundId) -> Self {
        Self { id, counts: PnCounter::default(), proofs: LiteMap::new() }
    }

    /// The count of a replica, as (P, N).
    pub(super) fn count(&self, replica: Replica) -> (u32, u32) {
        self.counts.counts(&replica)
    }

    /// The counts, as (P, N), in the order of the replicas.
    pub(super) fn counts(&self) -> impl Iterator<Item = (Replica, (u32, u32))> {
        self.counts.iter().map(|(&replica, p, n)| (replica, (p, n)))
    }

    /// The replicas that have made a commitment.
    pub(super) fn committed(&self) -> impl Iterator<Item = Replica> {
        self.proofs.keys().copied()
    }

    /// The replicas that have sealed their counts.
    pub(super) fn sealed(&self) -> impl Iterator<Item = Replica> {
        let sealed = self.proofs.iter().filter(|(_, proofs)| proofs.is_sealed());
        sealed.map(|(&replica, _)| replica)
    }

    /// How many presses a replica has declared that it will not make.
    pub(super) fn unused(&self, replica: Replica) -> u32 {
        self.proofs.get(&replica).map_or(0, |proofs| proofs.unused.count)
    }

    /// The replicas that have contradicted themselves, in order.
    pub(super) fn contradicted(&self) -> impl Iterator<Item = Replica> {
        self.committed().filter(|&replica| self.is_contradicted(replica))
    }

    /// Whether a replica has contradicted itself.
    pub(super) fn is_contradicted(&self, replica: Replica) -> bool {
        let (positive, negative) = self.count(replica);
        let presses = u64::from(positive) + u64::from(negative);
        let contradicts =
            |proofs: &Proofs| proofs.has_two_commitments() || presses > proofs.max_presses();
        self.proofs.get(&replica).is_some_and(contradicts)
    }

    /// The commitments of a replica: one, unless it has contradicted itself.
    pub(super) fn commitments(&self, replica: Replica) -> &[Commitment] {
        self.proofs.get(&replica).map_or(&[], |proofs| &proofs.commitments)
    }
}

/// Merging.
impl Round {
    /// Merges a commitment. A second, different commitment of a replica is a contradiction, and erases its count.
    pub(super) fn commit(&mut self, commitment: &Commitment) -> Merged {
        let replica = commitment.replica;
        let new = *commitment;
        let Some(held) = self.proofs.get_mut(&replica) else {
            self.proofs.insert(replica, Proofs::new(Vec::from([new])));
            self.drop_excess(replica.player);
            let is_kept = self.proofs.contains_key(&replica);
            return if is_kept { Merged::Changed } else { Merged::Unchanged };
        };
        if held.commitments.contains(&new) {
            return Merged::Unchanged;
        }

        let mut commitments = held.commitments.clone();
        // A player merges its own commitment before it is signed, and the signed one replaces it.
        commitments.retain(|held| *held != Commitment { signed_by: None, ..new });
        commitments.insert(commitments.partition_point(|held| *held < new), new);
        if commitments.len() > 2 {
            // Keeping the least and the greatest gives the same pair in any order of arrival.
            commitments.remove(1);
        }
        if commitments == held.commitments {
            return Merged::Unchanged;
        }

        if commitments.len() > 1 {
            *held = Proofs::new(commitments);
            self.retain_counts(|counted| counted != replica);
        } else {
            held.commitments = commitments;
        }
        Merged::Changed
    }

    /// Raises a replica's count to this one, if it is proved. The check costs a hash for each press, and
    /// one for each press of the whole count if the proof is false.
    pub(super) fn raise(&mut self, count: &Count) -> Merged {
        let Count { replica, positive, negative, elements } = *count;
        let Some(held) = self.proofs.get_mut(&replica) else { return Merged::Unchanged };
        if held.has_two_commitments() {
            return Merged::Unchanged;
        }

        // Both sides are checked before either is stored, so a refuted count changes nothing.
        let (held_positive, held_negative) = self.counts.counts(&replica);
        let sides = [
            (ChainKind::Positive, held_positive, positive),
            (ChainKind::Negative, held_negative, negative),
        ];
        let mut raised = held.elements;
        for (side, (kind, held_count, new_count)) in sides.into_iter().enumerate() {
            let known = Proof { count: held_count, element: held.elements[side] };
            let new = Proof { count: new_count, element: elements[side] };
            if new <= known {
                continue;
            }
            if !held.proves(kind, kind.id(self.id, replica), known, new) {
                return Merged::Refuted;
            }
            raised[side] = new.element;
        }
        if raised == held.elements {
            return Merged::Unchanged;
        }

        held.elements = raised;
        self.counts.raise(replica, positive, negative);
        Merged::Changed
    }

    /// Merges a seal if its proof holds. A seal lowers the bound on the replica's total presses.
    pub(super) fn seal(&mut self, seal: &Seal) -> Merged {
        let Some(held) = self.proofs.get_mut(&seal.replica) else { return Merged::Unchanged };
        if held.has_two_commitments() {
            return Merged::Unchanged;
        }

        let unused = Proof { count: seal.unused, element: seal.element };
        if unused <= held.unused {
            return Merged::Unchanged;
        }
        let chain = ChainKind::Seal.id(self.id, seal.replica);
        if !held.proves(ChainKind::Seal, chain, held.unused, unused) {
            return Merged::Refuted;
        }
        held.unused = unused;
        Merged::Changed
    }

    /// Enforces the size limits after a new commitment of `player`. Drops that player's highest incarnation if it has
    /// too many, or else the player with the highest id if there are too many players.
    fn drop_excess(&mut self, player: PlayerId) {
        let incarnations: Vec<Replica> =
            self.committed().filter(|held| held.player == player).collect();
        let mut players: Vec<PlayerId> = self.committed().map(|held| held.player).collect();
        players.dedup();
        if let Some(&excess) = incarnations.get(INCARNATIONS) {
            self.retain(|held| held != excess);
        } else if let Some(&excess) = players.get(limits::MEMBERS) {
            self.retain(|held| held.player != excess);
        }
    }

    /// Drops the replicas for which the condition does not hold.
    fn retain(&mut self, is_kept: impl Fn(Replica) -> bool) {
        self.proofs.retain(|&replica, _| is_kept(replica));
        self.retain_counts(is_kept);
    }

    /// Drops the counts for which the condition does not hold. The counter can't remove entries, so this rebuilds it,
    /// which is rarely needed.
    fn retain_counts(&mut self, is_kept: impl Fn(Replica) -> bool) {
        let entries =
            self.counts.iter().map(|(&replica, positive, negative)| (replica, positive, negative));
        self.counts = entries.filter(|&(replica, ..)| is_kept(replica)).collect();
    }
}

/// Writing deltas. A commitment that this player has not signed yet is omitted, and so are its count and seal.
impl Round {
    /// Adds the commitment of a replica, or both of them.
    pub(super) fn write_commitment(&self, replica: Replica, delta: &mut RoundDelta) {
        let is_signed = |commitment: &Commitment| commitment.signed_by.is_some();
        delta.commitments.extend(self.commitments(replica).iter().copied().filter(is_signed));
    }

    /// Adds the count of a replica, if it has one.
    pub(super) fn write_count(&self, replica: Replica, delta: &mut RoundDelta) {
        if let Some(count) = self.proved_count(replica) {
            delta.counts.push(count);
        }
    }

    /// The count of a replica with its proofs, if it has one.
    pub(super) fn proved_count(&self, replica: Replica) -> Option<Count> {
        let (positive, negative) = self.counts.counts(&replica);
        let elements = self.published(replica)?.elements;
        let has_pressed = (positive, negative) != (0, 0);
        has_pressed.then_some(Count { replica, positive, negative, elements })
    }

    /// Adds the seal of a replica, if it has one.
    pub(super) fn write_seal(&self, replica: Replica, delta: &mut RoundDelta) {
        if let Some(seal) = self.proved_seal(replica) {
            delta.seals.push(seal);
        }
    }

    /// The seal of a replica, if it has one.
    pub(super) fn proved_seal(&self, replica: Replica) -> Option<Seal> {
        let sealed = self.published(replica).filter(|proofs| proofs.is_sealed())?;
        let Proof { count, element } = sealed.unused;
        Some(Seal { replica, unused: count, element })
    }

    /// The proofs of a replica, if its commitment is signed and so may be sent to peers.
    fn published(&self, replica: Replica) -> Option<&Proofs> {
        self.proofs.get(&replica).filter(|proofs| proofs.commitments[0].signed_by.is_some())
    }
}
