//! Reads the stage in saved sessions of formats 14 and 15. Their rounds have the present encoding.

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::InviteCodes;
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;
use seesaw_room::Saved;
use serde::Deserialize;

use crate::admission::Admission;
use crate::delta::{Delta, RoundDelta};
use crate::session::rounds::Labels;
use crate::settings::{Fields, Settings};
use crate::stage::{RoundId, Stage, StageRecord};
use crate::team::Team;

/// The flags for [`Settings::party`] and [`Settings::graded`] in the number of rounds.
const PARTY: u8 = 0x80;
const GRADED: u8 = 0x40;

#[derive(Deserialize)]
struct StoredStage {
    round: RoundId,
    term: Term,
    step: u32,
    rounds_and_flags: u8,
    round_secs: u8,
    pause_secs: Option<u8>,
    has_teams: bool,
    twist: Option<u8>,
    door_closed: bool,
    invite_codes: InviteCodes,
    next_at: Option<RoomTime>,
    teams: Vec<(PlayerId, Team)>,
    wins: Vec<(PlayerId, u8)>,
    presses: u64,
    stage: Stage,
}

impl StoredStage {
    /// The record with which the match has the scores that it had when it was saved.
    fn upgrade(self, room: &RoomDelta, rounds: &[RoundDelta]) -> Option<StageRecord> {
        let fields = Fields {
            rounds: self.rounds_and_flags & !(PARTY | GRADED),
            round_secs: self.round_secs,
            pause_secs: self.pause_secs,
            teams: self.has_teams,
            twist: self.twist,
            party: self.rounds_and_flags & PARTY != 0,
            graded: self.rounds_and_flags & GRADED != 0,
        };
        let settings = Settings::try_from(fields).ok()?;
        let Self { round, term, step, door_closed, invite_codes, next_at, presses, .. } = self;
        let mut record = StageRecord {
            round,
            term,
            step,
            settings,
            admission: door_closed.then_some(Admission::Closed),
            invite_codes,
            next_at,
            teams: self.teams,
            idle: Vec::new(),
            excluded: Vec::new(),
            wins: self.wins,
            presses,
            stage: self.stage,
        };

        // In these formats no removed player counts, and a seal without presses makes a player a head of its team.
        if matches!(record.stage, Stage::Podium { .. }) {
            record.excluded = room.removals.iter().map(|removal| removal.player).collect();
        }
        for entries in rounds {
            for player in entries.seals.iter().map(|seal| seal.replica.player) {
                if !entries.counts.iter().any(|count| count.replica.player == player) {
                    record.mark_idle(player, entries.round.round_no);
                }
            }
        }
        Some(record)
    }
}

/// Converts a saved session of format 14 or 15 to the present format, and returns any other bytes as they are.
pub(in crate::session) fn upgrade(bytes: Vec<u8>) -> Vec<u8> {
    let upgraded = Saved::upgrade(&bytes, |room, stage: Option<StoredStage>, rounds: Vec<_>| {
        let stage = match stage {
            Some(stored) => Some(stored.upgrade(room, &rounds)?),
            None => None,
        };
        Some(super::encode(&Delta { stage, rounds, ..Delta::default() }, &Labels::default()))
    });
    upgraded.unwrap_or(bytes)
}

#[cfg(test)]
mod tests {
    use alloc::vec;

    use seesaw_proof::chain::Element;
    use seesaw_proof::key::{PublicKey, Signature, SignedBy};
    use seesaw_protocol::id::Replica;
    use seesaw_protocol::invitation::InviteCode;
    use seesaw_protocol::membership::Removal;

    use super::*;
    use crate::commitment::Seal;
    use crate::delta::Count;

    #[test]
    fn a_stored_podium_keeps_its_heads_and_does_not_score_the_removed() {
        let [ana, idle, removed] = [1, 2, 3].map(PlayerId::from_random);
        let replica = |player| Replica { player, incarnation: 0 };
        let round = RoundId { match_no: 1, round_no: 1 };
        let term = Term { number: 1, host: replica(ana) };
        let stored = StoredStage {
            round,
            term,
            step: 3,
            rounds_and_flags: 1,
            round_secs: 15,
            pause_secs: None,
            has_teams: true,
            twist: None,
            door_closed: false,
            invite_codes: InviteCodes::new(InviteCode::from_random(0)),
            next_at: None,
            teams: vec![(ana, Team::Left), (idle, Team::Left), (removed, Team::Right)],
            wins: Vec::new(),
            presses: 2,
            stage: Stage::Podium { last: 1 },
        };
        let signed_by =
            SignedBy { key: PublicKey::from([0; 32]), signature: Signature::from([0; 64]) };
        let removals = vec![Removal { player: removed, term, signed_by }];
        let element = Element::default();
        let seal = |player| Seal { replica: replica(player), unused: 1, element };
        let count =
            Count { replica: replica(ana), positive: 1, negative: 1, elements: [element; 2] };
        let entries = RoundDelta {
            counts: vec![count],
            seals: vec![seal(ana), seal(idle)],
            ..RoundDelta::new(round)
        };

        let record =
            stored.upgrade(&RoomDelta { removals, ..RoomDelta::default() }, &[entries]).unwrap();

        assert_eq!(record.excluded, [removed]);
        assert_eq!(record.idle_in(1).collect::<Vec<_>>(), [idle]);
    }
}
