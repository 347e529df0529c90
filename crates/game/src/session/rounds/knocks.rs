//! Keeps the next round from starting while the host is asked about a newcomer, who would otherwise miss it.

use seesaw_protocol::time::RoomTime;

use crate::limits;
use crate::stage::{RoundId, Stage, StageRecord};

/// The wait of a result for the host's answer, and then for the newcomer.
#[derive(Clone, Debug, Default)]
pub(super) struct KnockWait {
    newcomer_waits: bool,
    wait: Option<Wait>,
}

#[derive(Clone, Copy, Debug)]
struct Wait {
    /// The round whose result waits.
    round: RoundId,
    /// When the time for an answer is up.
    limit: RoomTime,
    /// When the last newcomer stopped waiting, if that was in time.
    answered_at: Option<RoomTime>,
}

impl KnockWait {
    pub(super) const fn set_newcomer_waits(&mut self, newcomer_waits: bool) {
        self.newcomer_waits = newcomer_waits;
    }

    /// As the host: begins, continues or ends the wait of the stage `record`.
    pub(super) fn follow(&mut self, record: &StageRecord, now: RoomTime) {
        let is_before_round =
            record.stage == Stage::Result && record.round.round_no < record.settings.rounds();
        self.wait = self.wait.filter(|wait| is_before_round && wait.round == record.round);

        match &mut self.wait {
            None if is_before_round && self.newcomer_waits => {
                let limit = now + limits::ANSWER_TIME;
                self.wait = Some(Wait { round: record.round, limit, answered_at: None });
            }
            Some(wait) if now < wait.limit && self.newcomer_waits => wait.answered_at = None,
            Some(wait) if now < wait.limit && wait.answered_at.is_none() => {
                wait.answered_at = Some(now);
            }
            _ => {}
        }
    }

    /// The earliest time at which the result may end by itself, if it waits at `now`.
    pub(super) fn until(&self, now: RoomTime) -> Option<RoomTime> {
        let wait = self.wait?;
        let until = wait.answered_at.map_or(wait.limit, |at| at + limits::ARRIVAL_TIME);
        (until > now).then_some(until)
    }

    /// The deadline that must replace `deadline`: a later one for the wait, or an earlier one after the answer.
    pub(super) fn better_deadline(&self, deadline: RoomTime, now: RoomTime) -> Option<RoomTime> {
        let until = self.until(now)?;
        let was_set_for_wait = self.wait.is_some_and(|wait| wait.limit == deadline);
        (deadline < until || (deadline > until && was_set_for_wait)).then_some(until)
    }
}
