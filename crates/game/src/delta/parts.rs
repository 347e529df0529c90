//! Cuts a delta into parts that fit a message each. Each part is a delta of its own; merging all
//! parts in their order has the same result as merging the whole.

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;

use super::{Delta, RoundDelta};
use crate::stage::{Stage, StageRecord};

impl Delta {
    /// The delta in parts of at most `entries` entries each, in the order in which they can be checked: the term and
    /// the stage, members, removals, profiles, and of each round its commitments, counts and seals.
    ///
    /// # Panics
    ///
    /// If `entries` is zero and the delta has an entry.
    #[must_use]
    pub fn into_parts(self, entries: usize) -> Vec<Self> {
        let size = self.room.player_entries()
            + self.stage.as_ref().map_or(0, players_in)
            + self.rounds.iter().map(entries_of).sum::<usize>();
        if size <= entries {
            return Vec::from([self]);
        }
        let mut parts = Vec::new();
        let Delta { mut room, stage, rounds } = self;
        let claim = RoomDelta { claim: room.claim.take(), ..RoomDelta::default() };
        let first = Delta { stage, ..claim.into() };
        if !first.is_empty() {
            parts.push(first);
        }
        if !room.is_empty() {
            parts.extend(room.into_parts(entries).into_iter().map(Delta::from));
        }
        let mut push = |round| parts.push(Delta { rounds: Vec::from([round]), ..Delta::default() });
        for RoundDelta { round, commitments, counts, seals } in rounds {
            let part = RoundDelta::new(round);
            for chunk in commitments.chunks(entries) {
                push(RoundDelta { commitments: chunk.to_vec(), ..part.clone() });
            }
            for chunk in counts.chunks(entries) {
                push(RoundDelta { counts: chunk.to_vec(), ..part.clone() });
            }
            for chunk in seals.chunks(entries) {
                push(RoundDelta { seals: chunk.to_vec(), ..part.clone() });
            }
        }
        parts
    }
}

/// The number of player entries in a stage. A player counts once for each list that names it.
fn players_in(record: &StageRecord) -> usize {
    let roster = match &record.stage {
        Stage::Round { roster, .. } => roster.len(),
        Stage::Lobby | Stage::Result | Stage::Podium { .. } => 0,
    };
    roster + record.teams.len() + record.idle.len() + record.excluded.len() + record.wins.len()
}

fn entries_of(round: &RoundDelta) -> usize {
    round.commitments.len() + round.counts.len() + round.seals.len()
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use seesaw_proof::chain::Element;
    use seesaw_proof::key::{PublicKey, Signature, SignedBy};
    use seesaw_protocol::id::{PlayerId, Replica};
    use seesaw_protocol::membership::{Member, Removal};
    use seesaw_protocol::name::Name;
    use seesaw_protocol::profile::{Profile, StampedProfile};
    use seesaw_protocol::term::Term;
    use seesaw_protocol::time::RoomTime;

    use crate::commitment::{Commitment, Seal};
    use crate::delta::Count;
    use crate::settings::Settings;
    use crate::stage::RoundId;
    use crate::team::Team;

    use super::*;

    fn player(bits: u64) -> PlayerId {
        PlayerId::from_random(bits)
    }

    /// Seven profiles, and seven entries of each kind in each of two rounds.
    fn whole() -> Delta {
        let replicas = || (0..7).map(|bits| Replica { player: player(bits), incarnation: 0 });
        let round = |round| RoundDelta {
            round: RoundId { match_no: 1, round_no: round },
            commitments: replicas()
                .map(|replica| Commitment {
                    replica,
                    max_presses: 0,
                    roots: Default::default(),
                    signed_by: None,
                })
                .collect(),
            counts: replicas()
                .map(|replica| Count {
                    replica,
                    positive: 1,
                    negative: 2,
                    elements: Default::default(),
                })
                .collect(),
            seals: replicas()
                .map(|replica| Seal { replica, unused: 1, element: Element::default() })
                .collect(),
        };
        let profile = Profile::new(Name::clean("Ana").expect("letters are a name"), 0.into());
        let profile = StampedProfile { stamp: 1, profile, signed_by: None };
        Delta {
            room: RoomDelta {
                members: vec![Member { player: player(1), seat: 0, request: None }],
                profiles: (0..7).map(|bits| (player(bits), profile.clone())).collect(),
                ..RoomDelta::default()
            },
            rounds: vec![round(1), round(2)],
            ..Delta::default()
        }
    }

    #[test]
    fn the_parts_make_the_whole_in_the_order_in_which_they_can_be_merged() {
        let mut joined = Delta::default();
        for part in whole().into_parts(3) {
            let entries = part.rounds.iter().map(entries_of).sum::<usize>();
            assert!(part.room.player_entries() + entries <= 3);
            joined.room.members.extend(part.room.members);
            joined.room.profiles.extend(part.room.profiles);
            for round in part.rounds {
                if joined.rounds.last().is_none_or(|last| last.round != round.round) {
                    joined.rounds.push(RoundDelta::new(round.round));
                }
                let last = joined.rounds.last_mut().expect("it has just been added");
                assert!(round.commitments.is_empty() || last.counts.is_empty());
                assert!(round.counts.is_empty() || last.seals.is_empty());
                last.commitments.extend(round.commitments);
                last.counts.extend(round.counts);
                last.seals.extend(round.seals);
            }
        }
        assert_eq!(joined, whole());
    }

    #[test]
    fn a_delta_that_fits_stays_whole() {
        assert_eq!(whole().into_parts(1 + 7 + 2 * 21), [whole()]);
        assert!(whole().into_parts(7 + 2 * 21).len() > 1);
    }

    #[test]
    fn the_players_of_a_stage_and_removals_count_as_entries() {
        let round = RoundId { match_no: 1, round_no: 1 };
        let term = Term { number: 1, host: Replica { player: player(0), incarnation: 0 } };
        let running =
            Stage::Round { starts_at: RoomTime::from_micros(0), roster: vec![player(0); 2] };
        let stage = Some(StageRecord {
            teams: vec![(player(0), Team::Left); 3],
            wins: vec![(player(0), 1); 4],
            ..StageRecord::new(round, term, 0, Settings::default(), running)
        });
        let signed_by =
            SignedBy { key: PublicKey::from([0; 32]), signature: Signature::from([0; 64]) };
        let removals = vec![Removal { player: player(1), term, signed_by }];
        let delta = Delta {
            room: RoomDelta { removals: removals.clone(), ..RoomDelta::default() },
            stage: stage.clone(),
            ..Delta::default()
        };
        assert_eq!(delta.clone().into_parts(10).len(), 1);
        let parts = [
            Delta { stage, ..Delta::default() },
            Delta::from(RoomDelta { removals, ..RoomDelta::default() }),
        ];
        assert_eq!(delta.into_parts(9), parts);
    }
}
