//! [`Changes`] names the entries of the replicated state that have changed. It holds their keys and not their values,
//! so an entry that changes ten times before it is sent is sent once, with its latest value.

use seesaw_protocol::id::{PlayerId, Replica};

use seesaw_room::Keys;

use crate::stage::RoundId;

/// The key of a commitment, a count or a seal.
pub(crate) type EntryKey = (RoundId, Replica);

/// The keys of entries that changed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Changes {
    /// Whether the host's term or the stage changed.
    pub stage: bool,
    /// Members that joined, were removed, or whose seat changed.
    pub members: Keys<PlayerId>,
    /// Players whose profile changed.
    pub profiles: Keys<PlayerId>,
    /// Replicas that made a commitment.
    pub commitments: Keys<EntryKey>,
    /// Counts that rose.
    pub counts: Keys<EntryKey>,
    /// Counts that became final.
    pub sealed: Keys<EntryKey>,
}

/// The outcome of merging a delta into the state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MergeOutcome {
    /// The keys of what the delta raised.
    pub changes: Changes,
    /// How many counts and seals were dropped because their proofs refute them. At most
    /// [`FALSE_PROOFS_CHECKED`](crate::limits::FALSE_PROOFS_CHECKED).
    pub refuted: usize,
}

impl Changes {
    /// Whether nothing changed.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.counts.is_empty() && !self.needs_control()
    }

    /// Whether anything changed that must be sent on the reliable control channel.
    #[must_use]
    pub fn needs_control(&self) -> bool {
        self.is_urgent() || !self.commitments.is_empty()
    }

    /// Whether anything changed that must be sent at once, without waiting for the link's send interval. That applies
    /// to everything but counts and commitments.
    #[must_use]
    pub fn is_urgent(&self) -> bool {
        self.stage
            || !self.members.is_empty()
            || !self.profiles.is_empty()
            || !self.sealed.is_empty()
    }

    /// Adds the keys of `other`.
    pub fn extend(&mut self, other: &Self) {
        self.stage |= other.stage;
        self.members.extend(&other.members);
        self.profiles.extend(&other.profiles);
        self.commitments.extend(&other.commitments);
        self.counts.extend(&other.counts);
        self.sealed.extend(&other.sealed);
    }

    /// Keeps only the entries that `player` writes. A guest sends only these to its host.
    #[must_use]
    pub fn of(self, player: PlayerId) -> Self {
        self.written_by(&|writer| writer == player)
    }

    /// Keeps only the entries of the players for whom `writes` returns true. The stage and the members are always
    /// dropped, because hosts write those.
    #[must_use]
    pub fn written_by(mut self, writes: &dyn Fn(PlayerId) -> bool) -> Self {
        self.profiles.retain(&mut |&player| writes(player));
        for entries in [&mut self.commitments, &mut self.counts, &mut self.sealed] {
            entries.retain(&mut |(_, replica)| writes(replica.player));
        }
        Self { stage: false, members: Keys::default(), ..self }
    }

    /// Clears all changes, but keeps the allocation of `counts`.
    pub(crate) fn cleared(mut self) -> Self {
        self.counts.drain();
        Self { counts: self.counts, ..Self::default() }
    }

    /// Removes and returns everything that must be sent on the control channel. Only counts remain.
    ///
    /// Some counts are returned too. A player's counts accompany that player's seal, so that no replica holds a seal
    /// without the final count. They also accompany the player's commitment, because a peer ignores counts whose
    /// commitment it lacks. If the stage changed, as for a result, all counts are returned.
    #[must_use]
    pub fn take_control(&mut self) -> Self {
        let counts = core::mem::take(&mut self.counts);
        let mut control = core::mem::take(self);
        for &(round, replica) in &counts {
            let has_same_round_and_player = |&(other_round, other): &EntryKey| {
                other_round == round && other.player == replica.player
            };
            let needs_control = control.stage
                || control.sealed.iter().chain(&control.commitments).any(has_same_round_and_player);
            if needs_control {
                control.counts.insert((round, replica));
            } else {
                self.counts.insert((round, replica));
            }
        }
        control
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A seal on the control channel can overtake a count on the live channel.
    #[test]
    fn a_seal_and_a_commitment_take_the_counts_of_their_player_and_round_along() {
        let key = |round, player| {
            let player = PlayerId::from_random(player);
            (RoundId { match_no: 1, round_no: round }, Replica { player, incarnation: 0 })
        };
        let keys = [key(1, 1), key(1, 2), key(1, 3), key(2, 1)];
        let mut changes = Changes { counts: Keys::from_iter(keys), ..Changes::default() };
        changes.sealed.insert(key(1, 1));
        changes.commitments.insert(key(1, 2));

        let control = changes.take_control();

        assert_eq!(control.counts, Keys::from_iter([key(1, 1), key(1, 2)]));
        assert_eq!(control.sealed.len(), 1);
        assert_eq!(control.commitments.len(), 1);
        let rest =
            Changes { counts: Keys::from_iter([key(1, 3), key(2, 1)]), ..Changes::default() };
        assert_eq!(changes, rest);
    }
}
