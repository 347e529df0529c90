//! The counts of one round, and what proves them.
//!
//! A replica's counts and its seal are merged only if they follow from its commitment, so a replica
//! that relays them, or hosts, can't invent, raise or forge them.
//!
//! A replica can still contradict itself: it signs two commitments, or proves more presses than its seal allows. Either
//! is evident from the entries, which replicate as usual. Every replica then excludes that count.

use alloc::vec::Vec;

use delta_crdt::PnCounter;
use litemap::LiteMap;
use seesaw_proof::chain::{ChainId, Element, Proof};
use seesaw_protocol::id::{PlayerId, Replica};

use crate::commitment::{ChainKind, Commitment, Seal};
use crate::delta::{Count, RoundDelta};
use crate::limits::{self, INCARNATIONS};
use crate::stage::RoundId;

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
    /// The seal: how many of the presses that the commitment allows the replica has given up. 0 until it seals.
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

    /// The entry that proves the replica's present count, unless that is zero.
    fn count(&self, replica: Replica, (positive, negative): (u32, u32)) -> Option<Count> {
        let has_pressed = (positive, negative) != (0, 0);
        has_pressed.then_some(Count { replica, positive, negative, elements: self.elements })
    }

    /// The entry that proves the replica's seal, if it has one.
    fn seal(&self, replica: Replica) -> Option<Seal> {
        let Proof { count, element } = self.unused;
        self.is_sealed().then_some(Seal { replica, unused: count, element })
    }

    /// Whether hashing the element of `new` leads to `known`, the last verified proof of the chain, or else to the
    /// chain's root in the commitment.
    ///
    /// The first check is the cheap one. The second matters if a player has found a hash collision, and has shown
    /// different elements for one count to different pages. All pages must still accept the same later proofs.
    fn proves(&self, kind: ChainKind, chain: ChainId, known: Proof, new: Proof) -> bool {
        let root = Proof::of_zero(self.commitments[0].roots[kind as usize]);
        new.follows(chain, known) || new.follows(chain, root)
    }

    /// The most presses that the replica can have by its commitment and its seal.
    fn max_presses(&self) -> u64 {
        self.commitments[0].max_presses.saturating_sub(self.unused.count).into()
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

    /// The replicas that have made a commitment, in ascending order.
    pub(super) fn committed(&self) -> impl Iterator<Item = Replica> {
        self.proofs.keys().copied()
    }

    /// The replicas that have sealed their counts.
    pub(super) fn sealed(&self) -> impl Iterator<Item = Replica> {
        let sealed = self.proofs.iter().filter(|(_, proofs)| proofs.is_sealed());
        sealed.map(|(&replica, _)| replica)
    }

    /// How many of the presses that its commitment allows a replica has given up with its seal. 0 without a seal.
    pub(super) fn unused_presses(&self, replica: Replica) -> u32 {
        self.proofs.get(&replica).map_or(0, |proofs| proofs.unused.count)
    }

    /// The replicas that have contradicted themselves, in order.
    pub(super) fn contradicted(&self) -> impl Iterator<Item = Replica> {
        self.committed().filter(|&replica| self.is_contradicted(replica))
    }

    /// Whether a replica has signed two different commitments, or has proved more presses than its commitment and its
    /// seal allow.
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
        let Some(proofs) = self.proofs.get_mut(&replica) else {
            self.proofs.insert(replica, Proofs::new(Vec::from([new])));
            self.drop_excess(replica.player);
            let is_kept = self.proofs.contains_key(&replica);
            return if is_kept { Merged::Changed } else { Merged::Unchanged };
        };
        if proofs.commitments.contains(&new) {
            return Merged::Unchanged;
        }

        let mut commitments = proofs.commitments.clone();
        // A player merges its own commitment before it is signed, and the signed one replaces it.
        commitments.retain(|other| *other != Commitment { signed_by: None, ..new });
        commitments.insert(commitments.partition_point(|other| *other < new), new);
        if commitments.len() > 2 {
            // Keeping the least and the greatest gives the same pair in any order of arrival.
            commitments.remove(1);
        }
        if commitments == proofs.commitments {
            return Merged::Unchanged;
        }

        if commitments.len() > 1 {
            // Pages may have verified counts against either commitment. Erasing the count and the seal makes them agree
            // again.
            *proofs = Proofs::new(commitments);
            self.retain_counts(|counted| counted != replica);
        } else {
            proofs.commitments = commitments;
        }
        Merged::Changed
    }

    /// Raises a replica's count to `count`, if its proofs hold. The count is ignored unless the replica has exactly one
    /// commitment. The check costs one hash for each new press, and one for each press of the whole count if the proof
    /// is false.
    pub(super) fn raise(&mut self, count: &Count) -> Merged {
        let Count { replica, positive, negative, elements } = *count;
        let Some(proofs) = self.proofs.get_mut(&replica) else { return Merged::Unchanged };
        if proofs.has_two_commitments() {
            return Merged::Unchanged;
        }

        // Both sides are checked before either is stored, so a refuted count changes nothing.
        let (held_positive, held_negative) = self.counts.counts(&replica);
        let sides = [
            (ChainKind::Positive, held_positive, positive),
            (ChainKind::Negative, held_negative, negative),
        ];
        let mut raised_elements = proofs.elements;
        for (side, (kind, held_count, new_count)) in sides.into_iter().enumerate() {
            let known = Proof { count: held_count, element: proofs.elements[side] };
            let new = Proof { count: new_count, element: elements[side] };
            if new <= known {
                continue;
            }
            if !proofs.proves(kind, kind.id(self.id, replica), known, new) {
                return Merged::Refuted;
            }
            raised_elements[side] = new.element;
        }
        if raised_elements == proofs.elements {
            return Merged::Unchanged;
        }

        proofs.elements = raised_elements;
        self.counts.raise(replica, positive, negative);
        Merged::Changed
    }

    /// Merges a seal if its proof holds. A seal gives up the presses that the replica has not used, which makes its
    /// total final. It is ignored unless the replica has exactly one commitment.
    pub(super) fn seal(&mut self, seal: &Seal) -> Merged {
        let Some(proofs) = self.proofs.get_mut(&seal.replica) else { return Merged::Unchanged };
        if proofs.has_two_commitments() {
            return Merged::Unchanged;
        }

        let unused = Proof { count: seal.unused, element: seal.element };
        if unused <= proofs.unused {
            return Merged::Unchanged;
        }
        let chain = ChainKind::Seal.id(self.id, seal.replica);
        if !proofs.proves(ChainKind::Seal, chain, proofs.unused, unused) {
            return Merged::Refuted;
        }
        proofs.unused = unused;
        Merged::Changed
    }

    /// Enforces the size limits after a new commitment of `player`. Drops that player's highest incarnation if it has
    /// too many, or else the player with the highest id if there are too many players.
    ///
    /// Choosing by key, and not by time of arrival, makes all pages keep the same entries in any order of merging.
    fn drop_excess(&mut self, player: PlayerId) {
        let incarnations: Vec<Replica> =
            self.committed().filter(|replica| replica.player == player).collect();
        let mut players: Vec<PlayerId> = self.committed().map(|replica| replica.player).collect();
        // The replicas are sorted by player and then by incarnation, so both lists ascend and duplicates are adjacent.
        players.dedup();
        if let Some(&excess) = incarnations.get(INCARNATIONS) {
            self.retain(|replica| replica != excess);
        } else if let Some(&excess) = players.get(limits::MEMBERS) {
            self.retain(|replica| replica.player != excess);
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

    /// The commitments that this player has not signed yet.
    pub(super) fn unsigned(&self) -> impl Iterator<Item = Commitment> {
        let commitments = self.proofs.values().map(|proofs| proofs.commitments[0]);
        commitments.filter(|commitment| commitment.signed_by.is_none())
    }

    /// Adds the commitments that this player has not signed yet, with their counts and seals. No peer accepts them.
    pub(super) fn write_unsigned(&self, delta: &mut RoundDelta) {
        for commitment in self.unsigned() {
            let replica = commitment.replica;
            let Some(proofs) = self.proofs.get(&replica) else { continue };
            delta.commitments.push(commitment);
            delta.counts.extend(proofs.count(replica, self.count(replica)));
            delta.seals.extend(proofs.seal(replica));
        }
    }

    /// Adds the count of a replica, if it has one.
    pub(super) fn write_count(&self, replica: Replica, delta: &mut RoundDelta) {
        if let Some(count) = self.proved_count(replica) {
            delta.counts.push(count);
        }
    }

    /// The count of a replica with its proofs, if it has one.
    pub(super) fn proved_count(&self, replica: Replica) -> Option<Count> {
        self.signed_proofs(replica)?.count(replica, self.count(replica))
    }

    /// Adds the seal of a replica, if it has one.
    pub(super) fn write_seal(&self, replica: Replica, delta: &mut RoundDelta) {
        if let Some(seal) = self.proved_seal(replica) {
            delta.seals.push(seal);
        }
    }

    /// The seal of a replica, if it has one.
    pub(super) fn proved_seal(&self, replica: Replica) -> Option<Seal> {
        self.signed_proofs(replica)?.seal(replica)
    }

    /// The proofs of a replica, if its commitment is signed and so may be sent to peers.
    fn signed_proofs(&self, replica: Replica) -> Option<&Proofs> {
        self.proofs.get(&replica).filter(|proofs| proofs.commitments[0].signed_by.is_some())
    }
}
