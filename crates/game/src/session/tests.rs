//! Tests of single rules of the session, with the [tools of the room](seesaw_room::testing). One real session talks
//! with peers that the test plays, so each rule is seen by itself. Among real sessions, as in `sessions` and the
//! simulation, another rule often makes up for a broken one.

mod away;
mod brought_counts;
mod hosts;
mod join_code;
mod lobby;
mod meetings;
mod next_result;
mod next_round;
mod owners;
mod party;
mod pauses;
mod results;
mod rounds;
mod saved;
mod script;
mod stall;
mod state;
mod synchronisation;
mod teams;
mod twists;

use seesaw_proof::key::Secret;
use seesaw_protocol::id::Replica;
pub(super) use seesaw_room::testing::{
    MICRO, SECOND, address, claim, config, hello, player, profile, replica, sign, stamped, term,
};

use crate::delta::Delta;
use crate::settings::Settings;
use crate::stage::{RoundId, Stage, StageRecord};
use crate::{Direction, Writer};
pub(super) use owners::Owners;
use script::{Play, Script};

pub(super) const ROUND: RoundId = RoundId { match_no: 1, round_no: 1 };
const NEXT_ROUND: RoundId = RoundId { round_no: 2, ..ROUND };
const NEXT_MATCH: RoundId = RoundId { match_no: 2, ..ROUND };

/// A stage that the first host has called.
pub(super) fn record(round_no: u8, stage: Stage) -> StageRecord {
    StageRecord::new(RoundId { round_no, ..ROUND }, term(1, 0), 1, Settings::default(), stage)
}

pub(super) fn calling(record: StageRecord) -> Delta {
    Delta { stage: Some(record), ..Delta::default() }
}

/// A delta in which a player changes its name.
pub(super) fn renaming(index: u64) -> Delta {
    seesaw_room::testing::renaming(index).into()
}

/// A delta in which the first host removes a player.
pub(super) fn removal(index: u64) -> Delta {
    seesaw_room::testing::removal(index).into()
}

/// The signed chains of a replica in the first round. Another secret gives another commitment.
pub(super) fn writer(replica: Replica, secret: u8) -> Writer {
    writer_in(ROUND, replica, secret)
}

/// The entries of a player who has pressed so often in a round.
fn presses(round: RoundId, index: u64, times: u32) -> Delta {
    let mut writer = writer_in(round, replica(index), 1);
    for _ in 0..times {
        writer.press(Direction::Left);
    }
    writer.entries()
}

fn writer_in(round: RoundId, replica: Replica, secret: u8) -> Writer {
    let mut writer = Writer::new(round, replica, &Secret([secret; 32]), SECOND);
    writer.sign(sign(replica.player, writer.commitment().statement(round)));
    writer
}
