//! Reads the stage in saved sessions of formats 14 and 15. Their rounds have the present encoding.

use alloc::vec::Vec;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::invitation::InviteCodes;
use seesaw_protocol::peer::plain_bytes;
use seesaw_protocol::term::Term;
use seesaw_protocol::time::RoomTime;
use seesaw_room::Saved;
use serde::Deserialize;

use crate::admission::Admission;
use crate::delta::Delta;
use crate::settings::{Fields, Settings, Twist};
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
    twist: Option<Twist>,
    door_closed: bool,
    invite_codes: InviteCodes,
    next_at: Option<RoomTime>,
    teams: Vec<(PlayerId, Team)>,
    wins: Vec<(PlayerId, u8)>,
    presses: u64,
    stage: Stage,
}

impl StoredStage {
    fn upgrade(self) -> Option<StageRecord> {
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
        Some(StageRecord {
            round,
            term,
            step,
            settings,
            admission: door_closed.then_some(Admission::Closed),
            invite_codes,
            next_at,
            teams: self.teams,
            wins: self.wins,
            presses,
            stage: self.stage,
        })
    }
}

/// Converts a saved session of format 14 or 15 to the present format, and returns any other bytes as they are.
pub(in crate::session) fn upgrade(bytes: Vec<u8>) -> Vec<u8> {
    let upgraded = Saved::upgrade(&bytes, |stage: Option<StoredStage>, rounds| {
        let stage = match stage {
            Some(stored) => Some(stored.upgrade()?),
            None => None,
        };
        Some(plain_bytes(&Delta { stage, rounds, ..Delta::default() }))
    });
    upgraded.unwrap_or(bytes)
}
