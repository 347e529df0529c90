//! Keeps a result from ending by itself while its host decides something. A newcomer who knocks would otherwise miss the
//! next round, and the podium would make the win of a player final whom the host is about to remove. Both waits are
//! bounded.

use seesaw_protocol::time::RoomTime;

use crate::limits;
use crate::stage::{RoundId, Stage, StageRecord};

/// The waits of the result that this player hosts.
#[derive(Clone, Debug, Default)]
pub(super) struct Waits {
    newcomer_waits: bool,
    is_deciding: bool,
    result: Option<ResultWaits>,
}

#[derive(Clone, Copy, Debug)]
struct ResultWaits {
    round: RoundId,
    knock: Option<KnockWait>,
    menu: Menu,
    /// The deadline that the result would have without any wait, and the one to which it was moved.
    moved: Option<(RoomTime, RoomTime)>,
}

/// The wait for the host's answer, and then for the newcomer.
#[derive(Clone, Copy, Debug)]
struct KnockWait {
    /// When the time for an answer is up.
    limit: RoomTime,
    /// When the last newcomer stopped waiting, if that was in time.
    answered_at: Option<RoomTime>,
}

/// What the host has done with the menu and the questions during this result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Menu {
    Unused,
    Open,
    ClosedAt(RoomTime),
}

impl Waits {
    pub(super) const fn set_newcomer_waits(&mut self, newcomer_waits: bool) {
        self.newcomer_waits = newcomer_waits;
    }

    pub(super) const fn set_deciding(&mut self, is_deciding: bool) {
        self.is_deciding = is_deciding;
    }

    /// As the host: begins, continues or ends the waits of the stage `record`.
    pub(super) fn follow(&mut self, record: &StageRecord, now: RoomTime) {
        if record.stage != Stage::Result {
            self.result = None;
            return;
        }
        let fresh =
            ResultWaits { round: record.round, knock: None, menu: Menu::Unused, moved: None };
        let mut result = self.result.filter(|result| result.round == record.round).unwrap_or(fresh);

        // After the last round, a newcomer has nothing to miss.
        let is_before_round = record.round.round_no < record.settings.rounds();
        match &mut result.knock {
            None if is_before_round && self.newcomer_waits => {
                result.knock =
                    Some(KnockWait { limit: now + limits::ANSWER_TIME, answered_at: None });
            }
            Some(wait) if now < wait.limit && self.newcomer_waits => wait.answered_at = None,
            Some(wait) if now < wait.limit && wait.answered_at.is_none() => {
                wait.answered_at = Some(now);
            }
            _ => {}
        }

        if self.is_deciding {
            result.menu = Menu::Open;
        } else if result.menu == Menu::Open {
            result.menu = Menu::ClosedAt(now);
        }
        self.result = Some(result);
    }

    /// Whether the host has the menu or a question open on a result.
    pub(super) fn is_menu_open(&self) -> bool {
        self.result.is_some_and(|result| result.menu == Menu::Open)
    }

    /// Whether the result waits for a decision that the host has not made yet.
    pub(super) fn awaits_host(&self, now: RoomTime) -> bool {
        self.is_menu_open() || (self.newcomer_waits && self.newcomer_until(now).is_some())
    }

    /// The earliest time at which the result may end by itself, if it waits for a newcomer at `now`.
    pub(super) fn newcomer_until(&self, now: RoomTime) -> Option<RoomTime> {
        self.result?.knock.map(KnockWait::until).filter(|&until| until > now)
    }

    /// The deadline that must replace `deadline`: a later one for a wait, or an earlier one after the decision.
    pub(super) fn better_deadline(&self, deadline: RoomTime, now: RoomTime) -> Option<RoomTime> {
        let result = self.result?;
        let usual = result.usual_deadline(deadline);
        let limit = usual + limits::DECISION_TIME;
        let for_menu = match result.menu {
            // A long pause is extended only near its end, because guests refuse a deadline that is too far ahead.
            Menu::Open if usual <= now + limits::DECISION_TIME => limit,
            Menu::ClosedAt(at) => limit.min(at + limits::AFTER_DECISION),
            Menu::Open | Menu::Unused => usual,
        };
        let for_newcomer = result.knock.map_or(usual, KnockWait::until);
        let better = usual.max(for_menu).max(for_newcomer);
        (better != deadline).then_some(better)
    }

    /// Records that the [`better_deadline`](Self::better_deadline) `to` replaces the deadline `from`.
    pub(super) fn record_move(&mut self, from: RoomTime, to: RoomTime) {
        if let Some(result) = &mut self.result {
            result.moved = Some((result.usual_deadline(from), to));
        }
    }
}

impl ResultWaits {
    /// What the present `deadline` would be without any wait.
    fn usual_deadline(&self, deadline: RoomTime) -> RoomTime {
        match self.moved {
            Some((usual, moved)) if moved == deadline => usual,
            _ => deadline,
        }
    }
}

impl KnockWait {
    fn until(self) -> RoomTime {
        self.answered_at.map_or(self.limit, |at| at + limits::ARRIVAL_TIME)
    }
}
