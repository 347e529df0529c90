//! The replicated state of a game. It is one CRDT (a join-semilattice) that is composed of smaller ones. The only way
//! to change it is to merge a delta, whether that comes from a peer, from a saved session or from this player's own
//! presses ([`Writer::entries`](crate::Writer::entries)).
//!
//! Counts and seals carry proofs, and a merge skips those whose proof is false. So nobody can write them for another
//! player. Before a merge, the [`guard`](crate::guard) checks what else a guest may write.
//!
//! Every collection has a size limit. When one is full, the order of the keys decides which entries are kept, and not
//! the order of arrival. So replicas that receive the same entries in different orders still hold the same state. The
//! guard drops the entries of players who are not members, so that they never displace those of members.

use alloc::vec::Vec;

use delta_crdt::Max;
use litemap::LiteMap;
use seesaw_protocol::id::{PlayerId, Replica};
use seesaw_protocol::membership::{Member, Removal};
use seesaw_protocol::profile::{Profile, StampedProfile};
use seesaw_protocol::term::{Claim, Term};
use seesaw_room::RoomState;

use crate::changes::{Changes, MergeOutcome};
use crate::commitment::{Commitment, SealHash};
use crate::delta::{Count, Delta, RoundDelta};
use crate::limits::{self, ROUNDS};
use crate::rules::Tally;
use crate::stage::{RoundId, Stage, StageRecord};
use round::{Merged, Round};

mod deltas;
mod round;
mod span;

pub(crate) use span::{Span, following_round};

/// The replicated state of a game.
///
/// ```
/// use core::time::Duration;
/// use game::{Direction, GameState, Writer};
/// use seesaw_proof::key::{Secret, Signature, SignedBy};
/// use seesaw_protocol::id::{PlayerId, Replica};
/// use game::stage::RoundId;
///
/// let round = RoundId { match_no: 1, round_no: 1 };
/// let me = Replica { player: PlayerId::from_random(1), incarnation: 0 };
/// let mut writer = Writer::new(round, me, &Secret([7; 32]), Duration::from_secs(15));
/// let mut here = GameState::default();
/// let mut there = GameState::default();
///
/// // Others accept a count only after its player has signed the commitment. A session asks its shell to sign.
/// let signature = Signature::from([0; 64]);
/// writer.sign(SignedBy { key: seesaw_proof::ideal::key(1), signature });
///
/// writer.press(Direction::Right);
/// let changes = here.merge(&writer.entries()).changes;
/// let delta = here.delta(&changes);
/// assert!(!there.merge(&delta).changes.is_empty());
/// assert!(there.merge(&delta).changes.is_empty(), "merging twice is merging once");
/// assert_eq!(here, there);
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GameState {
    /// Who hosts, who is a member, and how each member appears.
    room: RoomState,
    stage: Max<Option<StageRecord>>,
    rounds: LiteMap<RoundId, Round>,
}

impl Default for GameState {
    fn default() -> Self {
        Self { room: RoomState::default(), stage: Max::new(None), rounds: LiteMap::new() }
    }
}

/// Reading.
impl GameState {
    /// The part of the state that the room beneath the game knows.
    #[must_use]
    pub const fn room(&self) -> &RoomState {
        &self.room
    }

    /// The highest term that is known. Its holder is the host.
    #[must_use]
    pub fn host_term(&self) -> Option<Term> {
        self.room.host_term()
    }

    /// The highest term that is known, with its host's signature.
    #[must_use]
    pub fn claim(&self) -> Option<Claim> {
        self.room.claim()
    }

    /// The stage that the match is in.
    #[must_use]
    pub fn stage(&self) -> Option<&StageRecord> {
        self.stage.value().as_ref()
    }

    /// Whether the player has joined and was not removed.
    #[must_use]
    pub fn is_member(&self, player: PlayerId) -> bool {
        self.room.is_member(player)
    }

    /// Whether the host removed the player.
    #[must_use]
    pub fn is_removed(&self, player: PlayerId) -> bool {
        self.room.is_removed(player)
    }

    /// Whether the player counts in the scores of the match. A removed player does not, unless the match was over by
    /// then. A player whom only the stage names does count, because a stage can arrive before its members.
    #[must_use]
    pub fn is_scored(&self, player: PlayerId) -> bool {
        match self.stage() {
            Some(record) if matches!(record.stage, Stage::Podium { .. }) => {
                self.is_member(player) || !record.excluded.contains(&player)
            }
            _ => !self.is_removed(player),
        }
    }

    /// The known players who are [scored](Self::is_scored), in order of arrival.
    pub(crate) fn scored_players(&self) -> Vec<PlayerId> {
        let keys = self.room.member_keys();
        let scored = keys.iter().copied().filter(|&player| self.is_scored(player));
        let mut seats: Vec<_> =
            scored.filter_map(|player| Some((self.member(player)?.seat, player))).collect();
        seats.sort_unstable();
        seats.into_iter().map(|(_, player)| player).collect()
    }

    /// The players who were removed.
    pub(crate) fn removed_players(&self) -> Vec<PlayerId> {
        self.room.member_keys().iter().copied().filter(|&player| self.is_removed(player)).collect()
    }

    /// The entry of a player who has ever been a member.
    #[must_use]
    pub fn member(&self, player: PlayerId) -> Option<Member> {
        self.room.member(player)
    }

    /// The removal of a player. If partitioned hosts have each removed the player, the removal with the highest term.
    #[must_use]
    pub fn removal(&self, player: PlayerId) -> Option<&Removal> {
        self.room.removal(player)
    }

    /// The members, in order of arrival.
    #[must_use]
    pub fn members(&self) -> Vec<PlayerId> {
        self.room.members()
    }

    /// Whether the player has ever been a member, even if it was removed.
    #[must_use]
    pub fn remembers(&self, player: PlayerId) -> bool {
        self.room.remembers(player)
    }

    /// How many players have ever been members, including those who were removed.
    #[must_use]
    pub fn remembered(&self) -> usize {
        self.room.remembered()
    }

    /// The seat of the next player who joins. Players who share the highest possible seat are ordered by id.
    #[must_use]
    pub fn next_seat(&self) -> u32 {
        self.room.next_seat()
    }

    /// A player's profile.
    #[must_use]
    pub fn profile(&self, player: PlayerId) -> Option<&Profile> {
        self.room.profile(player)
    }

    /// A player's profile with its stamp and its signature.
    #[must_use]
    pub fn stamped_profile(&self, player: PlayerId) -> Option<StampedProfile> {
        self.room.stamped_profile(player)
    }

    /// The count of a replica in a round, as (P, N).
    #[must_use]
    pub fn count(&self, round: RoundId, replica: Replica) -> (u32, u32) {
        self.rounds.get(&round).map_or((0, 0), |round| round.count(replica))
    }

    /// The counts of a round, as (P, N), in the order of the replicas.
    pub fn counts(&self, round: RoundId) -> impl Iterator<Item = (Replica, (u32, u32))> {
        self.rounds.get(&round).into_iter().flat_map(Round::counts)
    }

    /// The count of a replica in a round with its proofs, if it has one that others can check.
    pub(crate) fn proved_count(&self, round: RoundId, replica: Replica) -> Option<Count> {
        self.rounds.get(&round)?.proved_count(replica)
    }

    /// The commitments of a replica in a round: one, unless it has contradicted itself.
    #[must_use]
    pub fn commitments(&self, round: RoundId, replica: Replica) -> &[Commitment] {
        self.rounds.get(&round).map_or(&[], |round| round.commitments(replica))
    }

    /// How many of the presses that its commitment allows a replica has given up with its seal. 0 without a seal.
    pub(crate) fn unused_presses(&self, round: RoundId, replica: Replica) -> u32 {
        self.rounds.get(&round).map_or(0, |round| round.unused_presses(replica))
    }

    /// The hash of a replica's count and its seal, if it has a seal.
    pub(crate) fn seal_hash(&self, round: RoundId, replica: Replica) -> Option<SealHash> {
        let seal = self.rounds.get(&round)?.proved_seal(replica)?;
        Some(SealHash::new(round, self.count(round, replica), seal))
    }

    /// Whether the player's count of a round is final.
    #[must_use]
    pub fn is_sealed(&self, round: RoundId, player: PlayerId) -> bool {
        self.sealed(round).any(|sealed| sealed == player)
    }

    /// The players whose count of a round is final, in order. A player that sealed it in several
    /// incarnations appears once for each of them.
    pub fn sealed(&self, round: RoundId) -> impl Iterator<Item = PlayerId> {
        let sealed = self.rounds.get(&round).into_iter().flat_map(Round::sealed);
        sealed.map(|replica| replica.player)
    }

    /// The replicas that have contradicted themselves in a round, in order. Their counts are excluded from the tallies.
    pub fn contradicted(&self, round: RoundId) -> impl Iterator<Item = Replica> {
        self.rounds.get(&round).into_iter().flat_map(Round::contradicted)
    }

    /// The tallies of a round, for every [scored](Self::is_scored) player that has a count in it.
    #[must_use]
    pub fn tallies(&self, round: RoundId) -> LiteMap<PlayerId, Tally> {
        let mut tallies = LiteMap::<PlayerId, Tally>::new();
        for (replica, (positive, negative)) in self.counts(round) {
            if self.is_counted(round, replica) {
                let tally = tallies.entry(replica.player).or_default();
                tally.positive += u64::from(positive);
                tally.negative += u64::from(negative);
            }
        }
        tallies
    }

    /// Whether the presses of a replica in a round count: its player is known and scored, and it has not contradicted
    /// itself.
    pub(crate) fn is_counted(&self, round: RoundId, replica: Replica) -> bool {
        let is_contradicted = self.rounds.get(&round).is_some_and(|it| it.is_contradicted(replica));
        self.remembers(replica.player) && self.is_scored(replica.player) && !is_contradicted
    }

    /// The rounds in which anybody has made a commitment, in order.
    pub fn rounds(&self) -> impl Iterator<Item = RoundId> {
        self.rounds.keys().copied()
    }
}

/// Deltas.
impl GameState {
    /// Merges a delta into the state.
    pub fn merge(&mut self, delta: &Delta) -> MergeOutcome {
        self.merge_with_changes(Changes::default(), delta)
    }

    /// Merges a delta into the state, and adds the keys of what it raises to `changes`.
    pub(crate) fn merge_with_changes(
        &mut self,
        mut changes: Changes,
        delta: &Delta,
    ) -> MergeOutcome {
        let room_changes = self.room.merge(&delta.room);
        // The host's claim has no key of its own, and is sent together with the stage.
        if room_changes.claim {
            changes.stage = true;
        }
        changes.members.extend(&room_changes.members);
        changes.profiles.extend(&room_changes.profiles);

        // The stage is merged before the rounds, because it decides which rounds are too old to keep.
        if self.stage.value() < &delta.stage {
            let has_risen = self.stage.raise(delta.stage.clone());
            if has_risen {
                changes.stage = true;
            }
            self.drop_earlier_matches();
        }

        let mut refuted = 0;
        for round in &delta.rounds {
            self.merge_round(round, &mut changes, &mut refuted);
        }
        MergeOutcome { changes, refuted }
    }

    /// Merges the entries of one round, and counts false proofs in `refuted`.
    ///
    /// The commitments come first, since counts and seals are checked against them. False proofs are the most expensive
    /// to check, so the rest is skipped after [`limits::FALSE_PROOFS_CHECKED`] of them.
    fn merge_round(&mut self, delta: &RoundDelta, changes: &mut Changes, refuted: &mut usize) {
        let id = delta.round;
        for commitment in &delta.commitments {
            let Some(round) = self.round_mut(id) else { return };
            let merged = round.commit(commitment);
            if merged == Merged::Changed {
                let replica = commitment.replica;
                changes.commitments.insert((id, replica));
                // This player's count is withheld from peers until its commitment is signed. If this is the signed
                // commitment, the presses made so far must be sent now.
                if round.count(replica) != (0, 0) {
                    changes.counts.insert((id, replica));
                }
            }
        }

        let Some(round) = self.rounds.get_mut(&id) else { return };
        for count in &delta.counts {
            if *refuted == limits::FALSE_PROOFS_CHECKED {
                return;
            }
            match round.raise(count) {
                Merged::Changed => changes.counts.insert((id, count.replica)),
                Merged::Refuted => *refuted += 1,
                Merged::Unchanged => {}
            }
        }

        for seal in &delta.seals {
            if *refuted == limits::FALSE_PROOFS_CHECKED {
                return;
            }
            match round.seal(seal) {
                Merged::Changed => changes.sealed.insert((id, seal.replica)),
                Merged::Refuted => *refuted += 1,
                Merged::Unchanged => {}
            }
        }
    }

    /// The entry of a round, which is added if missing. If the state is full, that evicts the oldest round.
    ///
    /// Returns `None` for an invalid round number, for a round of an earlier match, and for a round that is older than
    /// all rounds of a full state.
    fn round_mut(&mut self, id: RoundId) -> Option<&mut Round> {
        if !(1..=ROUNDS).contains(&id.round_no) || self.is_of_earlier_match(id) {
            return None;
        }
        if !self.rounds.contains_key(&id) && self.rounds.len() >= limits::ROUNDS_HELD {
            let (&oldest, _) = self.rounds.first()?;
            if id < oldest {
                return None;
            }
            self.rounds.remove(&oldest);
        }
        Some(self.rounds.entry(id).or_insert_with(|| Round::new(id)))
    }

    /// Whether the round belongs to an earlier match. Such rounds are dropped. The stage only ever
    /// moves to later matches, so every replica drops the same ones.
    fn is_of_earlier_match(&self, round: RoundId) -> bool {
        self.stage().is_some_and(|stage| round.match_no < stage.round.match_no)
    }

    /// Drops the rounds of earlier matches.
    fn drop_earlier_matches(&mut self) {
        if let Some(match_no) = self.stage().map(|stage| stage.round.match_no) {
            self.rounds.retain(|id, _| id.match_no >= match_no);
        }
    }
}
