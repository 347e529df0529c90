//! Compares a session before and after one input: a press counts exactly if the rules accept it,
//! and no count is closed before its end.

use core::time::Duration;

use game::result::MatchResult;
use game::stage::{RoundId, Stage, StageRecord};
use game::twist::{self, Rule};
use game::{Action, Direction, GameEvent, Session, Writer};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::{Instant, RoomTime};
use seesaw_room::Input;
use seesaw_room::engine::Transfer;

use super::TwistedPresses;
use crate::counts::counts_of;
use crate::ids::TabId;
use crate::violation::Violation;

/// The facts about a session that matter before it handles an input.
#[derive(Debug)]
pub(crate) struct BeforeInput {
    /// The current round and its end, unless the session's own count is closed or the input could
    /// move the end.
    open: Option<(RoundId, RoomTime)>,
    press: Option<Press>,
}

/// How a press must count, and the count before it.
#[derive(Debug)]
struct Press {
    /// The round in which the press must count, and as which key, or `None` if it must not count.
    due: Option<(RoundId, Direction)>,
    /// All presses of this session that counted before.
    total: u32,
}

impl BeforeInput {
    /// Looks at a session whose player is going to act at the local time `now`.
    pub(crate) fn of_action(
        session: &Session,
        action: &Action,
        loaded_at: Instant,
        now: Instant,
        twisted: &mut TwistedPresses,
    ) -> Self {
        let press = match *action {
            Action::Press { direction, at } => {
                let due = due(session, direction, at.min(now), loaded_at, twisted);
                Some(Press { due, total: total(session) })
            }
            _ => None,
        };
        Self { open: open_round(session), press }
    }

    /// Looks at a session that is going to get something from its transport.
    pub(crate) fn of_transfer(session: &Session, transfer: &Transfer<GameEvent>) -> Self {
        let is_message =
            matches!(transfer, Transfer::Input(Input::Received { .. } | Input::Verified { .. }));
        Self { open: if is_message { None } else { open_round(session) }, press: None }
    }

    /// The round in which the input, which is a press, must count, and as which key.
    pub(crate) fn due(&self) -> Option<(RoundId, Direction)> {
        self.press.as_ref()?.due
    }

    /// Compares the session in `tab` after the input with the session before.
    pub(crate) fn compare(
        &self,
        session: &Session,
        tab: TabId,
        now: Instant,
    ) -> Result<(), Violation> {
        if let Some(press) = &self.press {
            // If the next match begins with this input, the counts of the last one are dropped. The check of
            // each step finds counts that fall otherwise.
            let counted = total(session).saturating_sub(press.total);
            let due = u32::from(press.due.is_some());
            if counted != due {
                return Err(Violation::Misjudged { tab, counted, due });
            }
        }
        if let Some((round, ends_at)) = self.open
            && is_closed(session, round)
            && session.room_time(now) < ends_at
        {
            return Err(Violation::SealedEarly { tab, round });
        }
        Ok(())
    }
}

/// The round and the direction in which a press at the local time `at` must count, or `None` if it must not count.
///
/// This applies the rules again, independently of the session: the time lies within the round, the player is in the
/// roster, the player's count is not closed, no late start holds the player back, and the round's twist allows the press.
fn due(
    session: &Session,
    key: Direction,
    at: Instant,
    loaded_at: Instant,
    twisted: &mut TwistedPresses,
) -> Option<(RoundId, Direction)> {
    let me = session.replica().player;
    let state = session.state();
    let record = state.stage()?;
    let Stage::Round { starts_at, roster } = &record.stage else { return None };
    let room_time = session.room_time(at);
    let length = record.settings.round_length();

    // A page that has met a partitioned group may have committed to the round under another stage. So once the page
    // has a writer, the session's times apply.
    let has_committed = session.writer(record.round).is_some();
    let times = match session.playing_time() {
        Some(times) if has_committed => times,
        _ if roster.contains(&me) => *starts_at..*starts_at + length,
        _ => return None,
    };
    let is_open = !state.is_sealed(record.round, me) && !is_closed(session, record.round);
    if !is_open || !times.contains(&room_time) {
        return None;
    }

    let since_start = room_time.saturating_since(times.start);
    if since_start < late_start(record, session.rule()) && must_wait(session, record, roster) {
        return None;
    }
    if let Some(rule) = session.rule() {
        let press = twist::Press { direction: key, since_start, at };
        let is_allowed = twisted.judge((record.round, session.replica()), rule, length, press);
        if !is_allowed {
            return None;
        }
    }

    let page_age = at.saturating_since(loaded_at);
    if is_too_fast(session, record.round, key, since_start, page_age) {
        return None;
    }

    let has_ended = session.next_wake().is_none();
    if has_ended {
        return None;
    }
    Some((record.round, key))
}

/// The length of a round's late start. In the second half of a Party match it is a fifth of the round, and at most three
/// seconds, or two between teams. The arrow halves it.
fn late_start(record: &StageRecord, rule: Option<Rule>) -> Duration {
    let settings = record.settings;
    if !settings.party() || 2 * record.round.round_no <= settings.rounds() {
        return Duration::ZERO;
    }
    let longest = Duration::from_secs(if settings.teams() { 2 } else { 3 });
    let delay = longest.min(settings.round_length() / 5);
    if matches!(rule, Some(Rule::Arrow(_))) { delay / 2 } else { delay }
}

/// Whether the session's player has the highest total score among the players of the round, and has it alone. Between
/// teams, whether the player's team leads.
fn must_wait(session: &Session, record: &StageRecord, roster: &[PlayerId]) -> bool {
    let me = session.replica().player;
    let state = session.state();
    let result = MatchResult::of(state);
    if record.settings.teams() {
        let [left, right] = result.per_head();
        return left != right && result.winners.contains(&me);
    }

    let total_score = |player| -> u64 {
        let rounds = result.rounds.iter().filter_map(|round| round.player(player));
        rounds.map(|it| it.tally.balanced()).sum()
    };
    let players = roster.iter().copied().chain(state.sealed(record.round));
    let best_of_others = players.filter(|&it| it != me).map(total_score).max();
    total_score(me) > best_of_others.unwrap_or(0)
}

/// Whether a press is above the limit: one press for each 20 ms, and 25 more. That holds for the player since the start
/// of the round, where the first 50 presses always count, and for the page since it was loaded. The last press within
/// the limit must raise the score.
fn is_too_fast(
    session: &Session,
    round: RoundId,
    key: Direction,
    since_start: Duration,
    page_age: Duration,
) -> bool {
    let me = session.replica();
    let own = session.writer(round).map_or((0, 0), Writer::presses);
    let earlier =
        session.state().counts(round).filter(|(it, _)| it.player == me.player && *it != me);
    let (right, left) = earlier.fold(own, |sum, (_, count)| (sum.0 + count.0, sum.1 + count.1));
    let limit = |time: Duration| time.as_millis() / 20 + 25;
    let of_player = limit(since_start).max(50).saturating_sub((right + left).into());
    let of_page = limit(page_age).saturating_sub((own.0 + own.1).into());
    match (of_player.min(of_page), key) {
        (0, _) => true,
        (1, Direction::Right) => right >= left,
        (1, Direction::Left) => left >= right,
        _ => false,
    }
}

/// All presses that counted in this session, including those that it hides.
fn total(session: &Session) -> u32 {
    let running = session.state().stage().and_then(|record| session.writer(record.round));
    let hidden = running.map_or(0, |writer| {
        let all = writer.presses();
        let shown = session.state().count(writer.round(), session.replica());
        (all.0 + all.1).saturating_sub(shown.0 + shown.1)
    });
    let counts = counts_of(session, session.replica());
    counts.map(|(_, (positive, negative))| positive + negative).sum::<u32>() + hidden
}

/// The current round and its end, unless the session's own count of it is closed.
fn open_round(session: &Session) -> Option<(RoundId, RoomTime)> {
    let record = session.state().stage()?;
    let Stage::Round { starts_at, .. } = record.stage else { return None };
    if is_closed(session, record.round) {
        return None;
    }
    Some((record.round, starts_at + record.settings.round_length()))
}

/// Whether the session has made its count of a round final. It may still hide the seal.
fn is_closed(session: &Session, round: RoundId) -> bool {
    session.writer(round).is_some_and(Writer::is_closed)
}
