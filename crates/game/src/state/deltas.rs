//! Deltas and digests: the parts of the state that replicas send each other, and the comparison that finds
//! the parts in which two replicas differ.

use alloc::vec::Vec;
use core::hash::Hasher;

use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::peer::plain_bytes;

use super::GameState;
use super::round::Round;
use crate::changes::Changes;
use crate::commitment::Commitment;
use crate::delta::{Delta, Digest, RoundDelta, Section};
use crate::stage::RoundId;

impl GameState {
    /// A delta with the present values of these keys.
    #[must_use]
    pub fn delta(&self, changes: &Changes) -> Delta {
        let mut delta = Delta::default();
        if changes.stage {
            delta.room.claim = self.claim();
            delta.stage = self.stage().cloned();
        }
        self.room.write_players(&changes.members, &changes.profiles, &mut delta.room);
        for &(id, replica) in &changes.commitments {
            self.write_entry(id, &mut delta, |round, delta| round.write_commitment(replica, delta));
        }
        for &(id, replica) in &changes.counts {
            self.write_entry(id, &mut delta, |round, delta| round.write_count(replica, delta));
        }
        for &(id, replica) in &changes.sealed {
            self.write_entry(id, &mut delta, |round, delta| round.write_seal(replica, delta));
        }
        delta.drop_empty_rounds();
        delta
    }

    /// Writes an entry of a round into the part of a delta that belongs to the round.
    fn write_entry(&self, id: RoundId, delta: &mut Delta, write: impl Fn(&Round, &mut RoundDelta)) {
        if let Some(round) = self.rounds.get(&id) {
            write(round, round_delta(delta, id));
        }
    }

    /// Adds the counts that must arrive together with these changes, since their live messages may have been lost.
    /// These are the counts of players with a new commitment or seal and, with a round's result, the counts of players
    /// who have not sealed.
    pub(crate) fn add_accompanying_counts(&self, changes: &mut Changes) {
        let mut counts = Changes::default();
        for (round, replica) in changes.commitments.iter().chain(&changes.sealed) {
            counts.extend(&self.section(Section::Counts(*round)).of(replica.player));
        }

        if changes.stage
            && let Some(record) = self.stage()
            && record.stage.is_pause()
        {
            let is_unsealed = |player| !self.is_sealed(record.round, player);
            counts.extend(&self.section(Section::Counts(record.round)).written_by(&is_unsealed));
        }
        changes.extend(&counts);
    }

    /// The keys of a whole section.
    #[must_use]
    pub fn section(&self, section: Section) -> Changes {
        let mut changes = Changes::default();
        match section {
            Section::Stage => changes.stage = true,
            Section::Members => changes.members = self.room.member_keys(),
            Section::Profiles => changes.profiles = self.room.profile_keys(),
            Section::Commitments(id) => {
                if let Some(round) = self.rounds.get(&id) {
                    changes.commitments = round.committed().map(|replica| (id, replica)).collect();
                }
            }
            Section::Counts(id) => {
                if let Some(round) = self.rounds.get(&id) {
                    changes.counts = round.counts().map(|(replica, _)| (id, replica)).collect();
                    changes.sealed = round.sealed().map(|replica| (id, replica)).collect();
                }
            }
        }
        changes
    }

    /// The sections of the state.
    pub fn sections(&self) -> impl Iterator<Item = Section> {
        [Section::Stage, Section::Members, Section::Profiles].into_iter().chain(
            self.rounds().flat_map(|round| [Section::Commitments(round), Section::Counts(round)]),
        )
    }

    /// A delta with the whole state.
    #[must_use]
    pub fn whole(&self) -> Delta {
        let mut keys = Changes::default();
        for section in self.sections() {
            keys.extend(&self.section(section));
        }
        self.delta(&keys)
    }

    /// The [whole](Self::whole) state, and the entries that still wait for this player's signature.
    pub(crate) fn to_save(&self) -> Delta {
        let mut delta = self.whole();
        for id in self.rounds() {
            self.write_entry(id, &mut delta, Round::write_unsigned);
        }
        delta.drop_empty_rounds();
        delta
    }

    /// The commitments that wait for this player's signature, each with its round.
    pub(crate) fn unsigned_commitments(&self) -> impl Iterator<Item = (RoundId, Commitment)> {
        self.rounds.iter().flat_map(|(&id, round)| round.unsigned().map(move |it| (id, it)))
    }

    /// The delta that completes the commitment which waits for this signature, if one does.
    pub(crate) fn signed_commitment(
        &self,
        statement: Statement,
        signed_by: SignedBy,
    ) -> Option<Delta> {
        let (round, commitment) =
            self.unsigned_commitments().find(|(round, it)| it.statement(*round) == statement)?;
        let mut delta = Delta::default();
        let signed = Commitment { signed_by: Some(signed_by), ..commitment };
        round_delta(&mut delta, round).commitments.push(signed);
        Some(delta)
    }

    /// A hash of each section.
    #[must_use]
    pub fn digest(&self) -> Digest {
        self.digest_with(&[])
    }

    /// A hash of each section, reusing the hashes in `known`.
    #[must_use]
    pub fn digest_with(&self, known: &[(Section, u64)]) -> Digest {
        let hash = |section| {
            let known = known.iter().find(|(other, _)| *other == section);
            known.copied().unwrap_or_else(|| (section, self.hash(section)))
        };
        Digest { sections: self.sections().map(hash).collect() }
    }

    /// The sections that a replica with digest `theirs` holds, and in which it differs from this one. A
    /// section that only this replica holds is not among them, because there is nothing to ask for. `own`
    /// is this replica's digest, which the caller caches so that it is not computed each time.
    #[must_use]
    pub fn differing(&self, own: &Digest, theirs: &Digest) -> Vec<Section> {
        let own_hash = |section| match own.sections.iter().find(|(other, _)| *other == section) {
            Some(&(_, hash)) => hash,
            None => self.hash(section),
        };
        let differs = |&&(section, their_hash): &&(Section, u64)| {
            let is_of_earlier_match = match section {
                Section::Commitments(round) | Section::Counts(round) => {
                    self.is_of_earlier_match(round)
                }
                _ => false,
            };
            // A merge would drop the rounds of an earlier match, so they are not worth asking for.
            !is_of_earlier_match && own_hash(section) != their_hash
        };
        theirs.sections.iter().filter(differs).map(|&(section, _)| section).collect()
    }

    /// FNV-1a over the section's encoding. The hash need not be cryptographic: a player that forges a collision makes
    /// its state look up to date, and only misses changes itself.
    fn hash(&self, section: Section) -> u64 {
        let delta = self.delta(&self.section(section));
        let mut hasher = fnv::FnvHasher::default();
        hasher.write(&plain_bytes(&delta));
        hasher.finish()
    }
}

/// The part of a delta that belongs to a round; it is added if the delta has none.
fn round_delta(delta: &mut Delta, round: RoundId) -> &mut RoundDelta {
    let index = match delta.rounds.iter().position(|other| other.round == round) {
        Some(index) => index,
        None => {
            delta.rounds.push(RoundDelta::new(round));
            delta.rounds.len() - 1
        }
    };
    &mut delta.rounds[index]
}
