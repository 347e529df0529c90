//! The pauses of a match: the lobby, the results and the podium. A pause ends when all players are
//! ready, at its deadline, or when the host goes on by hand. Anybody can hold it. A host can
//! [require](Rounds::require_start) that every match begins by hand.
//!
//! The players' votes are not replicated. The host counts them, and reports with the presence who is
//! ready. The deadline is an instant of the game's clock in the stage's record, so that the next host
//! goes on with it.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::{Instant, RoomTime};

use super::calls::may_call_automatically;
use super::waits::Waits;
use super::{Context, Event, Rounds, stages};
use crate::message::{Message, Report, Vote};
use crate::stage::{RoundId, Stage, StageRecord};
use crate::state::GameState;
use crate::{limits, plausible};
use seesaw_room::LinkId;
use seesaw_room::Outbox;
use seesaw_room::Role;
use seesaw_room::TokenBucket;

/// The votes on the end of a pause.
#[derive(Clone, Debug)]
pub(super) struct Votes {
    /// The pause that they are about ([`StageRecord::pause_id`]).
    pause: Option<RoundId>,
    /// The players who are ready to go on.
    ready: Vec<PlayerId>,
    /// The last pause that a player has put on hold, so that it does not end automatically.
    pause_on_hold: Option<RoundId>,
    waits: Waits,
    /// The last pause that was reported to wait for a decision of its host, until that decision is made.
    pause_awaiting_host: Option<RoundId>,
    /// Whether a lobby or a podium that this player hosts ends only by hand.
    requires_start: bool,
    /// How many votes this player may still send.
    rate_limit: TokenBucket,
}

impl Votes {
    pub(super) fn new(now: Instant) -> Self {
        let rate_limit = TokenBucket::new(limits::OWN_VOTES, now);
        Self {
            pause: None,
            ready: Vec::new(),
            pause_on_hold: None,
            waits: Waits::default(),
            pause_awaiting_host: None,
            requires_start: false,
            rate_limit,
        }
    }

    /// Counts a vote, and returns whether the set of ready players has changed. The votes of any other pause are
    /// discarded first.
    fn count(&mut self, pause: RoundId, player: PlayerId, vote: Vote) -> bool {
        if self.pause != Some(pause) {
            self.pause = Some(pause);
            self.ready = Vec::new();
        }
        let ready_before = self.ready.len();
        match vote {
            Vote::Ready if self.ready.contains(&player) => {}
            Vote::Ready => self.ready.push(player),
            Vote::NotReady => self.ready.retain(|&other| other != player),
            Vote::Hold => self.ready.clear(),
        }
        self.ready.len() != ready_before
    }
}

/// The next step of a pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// The pause ends.
    End,
    /// The pause ends after [`limits::HOST_TIMEOUT`], because only the host is not ready. Or an earlier host
    /// set a deadline that is too far away, and this player had no trusted time to check it with.
    SetDeadline,
    /// The deadline is cleared, because a player other than the host is no longer ready, or because the pause ends
    /// only by hand.
    ClearDeadline,
    /// The deadline has passed while nobody was there to play with, or the host was lost. The players that are
    /// there now get some more time.
    Postpone,
    /// The deadline follows a [wait](super::waits).
    MoveDeadline { from: RoomTime, to: RoomTime },
}

impl Rounds {
    pub(crate) const fn set_newcomer_waits(&mut self, newcomer_waits: bool) {
        self.votes.waits.set_newcomer_waits(newcomer_waits);
    }

    pub(crate) const fn set_deciding(&mut self, is_deciding: bool) {
        self.votes.waits.set_deciding(is_deciding);
    }

    pub(crate) const fn require_start(&mut self) {
        self.votes.requires_start = true;
    }

    /// Casts this player's vote on the current pause. A host counts it, and a guest sends it to the host. A vote is
    /// dropped outside a pause, and above the rate limit.
    pub(super) fn vote(&mut self, vote: Vote, context: &Context, out: &mut Outbox) -> Vec<Event> {
        let Some(pause) = context.state().stage().and_then(StageRecord::pause_id) else {
            return Vec::new();
        };
        let is_within_limit = self.votes.rate_limit.take(context.now, 1);
        if !is_within_limit {
            return Vec::new();
        }
        match context.role {
            Role::Host => self.count_vote(context.me(), pause, vote, context),
            Role::Guest(link) => {
                Message::Vote { pause, vote }.send(link, out);
                Vec::new()
            }
            Role::Neither => Vec::new(),
        }
    }

    /// As the host: counts a vote of a guest or of this player, unless it is about another pause than the current one.
    /// A vote to hold the pause also removes its deadline. Returns the events that announce these changes.
    fn count_vote(
        &mut self,
        player: PlayerId,
        pause: RoundId,
        vote: Vote,
        context: &Context,
    ) -> Vec<Event> {
        let Some(record) = context.state().stage() else { return Vec::new() };
        if record.pause_id() != Some(pause) {
            return Vec::new();
        }

        let mut events = Vec::new();
        if vote == Vote::Hold && record.next_at.is_some() {
            let without_deadline = StageRecord { next_at: None, ..record.clone() };
            if let Some(call) = self.call(without_deadline, context) {
                events.push(call);
            }
        }

        let has_changed = self.votes.count(pause, player, vote);
        if has_changed {
            events.push(report_event(context));
        }
        events
    }

    /// As the host: counts the vote of the guest on a link.
    pub(crate) fn receive_vote(
        &mut self,
        link: LinkId,
        pause: RoundId,
        vote: Vote,
        context: &Context,
    ) -> Vec<Event> {
        let Some(guest) = context.peers.get(link) else { return Vec::new() };
        self.count_vote(guest.player(), pause, vote, context)
    }

    /// As a guest: replaces the list of ready players with that of the host's presence report.
    pub(crate) fn receive_votes(&mut self, report: &Report) {
        let votes = report.players.iter().zip(&report.ready);
        self.votes.pause = report.pause;
        self.votes.pause_awaiting_host = report.pause.filter(|_| report.awaits_host);
        self.votes.ready =
            votes.filter(|&(_, &is_ready)| is_ready).map(|(present, _)| present.player).collect();
    }

    /// Whether a player has voted to end the current pause.
    pub(crate) fn is_ready(&self, player: PlayerId, state: &GameState) -> bool {
        let pause = state.stage().and_then(StageRecord::pause_id);
        pause.is_some() && self.votes.pause == pause && self.votes.ready.contains(&player)
    }

    /// Whether the current pause waits for a decision of its host.
    pub(crate) fn awaits_host(&self, state: &GameState) -> bool {
        let pause = state.stage().and_then(StageRecord::pause_id);
        pause.is_some() && self.votes.pause_awaiting_host == pause
    }

    /// Whether somebody has asked that the current pause should not end by itself.
    pub(crate) fn is_pause_on_hold(&self, state: &GameState) -> bool {
        let pause = state.stage().and_then(StageRecord::pause_id);
        pause.is_some() && self.votes.pause_on_hold == pause
    }

    /// Wakes the session each second until the deadline, so that the page can count down. As the host, also ends the
    /// pause or changes its deadline when that is due.
    pub(super) fn poll_pause(&mut self, context: &Context, out: &mut Outbox) -> Option<Event> {
        let record = context.state().stage()?;
        let now = context.room_time();
        if begins_with_deadline(record) && record.next_at.is_none() {
            // This pause began with a deadline and has none now, so somebody has voted to hold it.
            self.votes.pause_on_hold = record.pause_id();
        }
        if let Some(deadline) = record.next_at.filter(|&deadline| deadline > now) {
            // Subtracting a microsecond keeps the wake in the future when exactly a whole number of seconds is left.
            let whole_secs = (deadline.as_micros() - now.as_micros() - 1) / 1_000_000;
            out.wake_at(context.clock.local(deadline - Duration::from_secs(whole_secs)));
        }

        if !context.role.is_host() {
            return None;
        }
        self.votes.waits.follow(record, now);
        if let Some(until) = self.votes.waits.newcomer_until(now) {
            out.wake_at(context.clock.local(until));
        }
        let awaits_host = self.votes.waits.awaits_host(now);
        if awaits_host != self.awaits_host(context.state()) {
            self.votes.pause_awaiting_host = record.pause_id().filter(|_| awaits_host);
            return Some(report_event(context));
        }

        let may_call = may_call_automatically(context, out);
        let next_at = match self.next_step(record, context)? {
            // This host may be cut off, or still waits for players to reconnect. Those players may have moved on to a
            // later stage under another host.
            Step::End | Step::Postpone if !may_call => return None,
            Step::End => {
                let next_stage = stages::after_pause(context.state(), context.presence(), now)?;
                return self.call(next_stage, context);
            }
            Step::SetDeadline => Some(now + limits::HOST_TIMEOUT),
            Step::ClearDeadline => None,
            Step::Postpone => Some(now + limits::POSTPONED),
            Step::MoveDeadline { from, to } => {
                self.votes.waits.record_move(from, to);
                Some(to)
            }
        };
        self.call(StageRecord { next_at, ..record.clone() }, context)
    }

    /// As the host: decides from the votes and the deadline what must happen to the pause now. `None` if nothing is
    /// due.
    fn next_step(&self, record: &StageRecord, context: &Context) -> Option<Step> {
        let is_before_match = matches!(record.stage, Stage::Lobby | Stage::Podium { .. });
        if self.votes.requires_start && is_before_match {
            // An earlier host may have set a deadline.
            return record.next_at.is_some().then_some(Step::ClearDeadline);
        }

        let now = context.room_time();
        if plausible::has_impossible_deadline(record, now) {
            // This comes before the votes, because a pause that they end may still have to wait for absent players.
            return Some(Step::SetDeadline);
        }

        let players = stages::present_players(context.state(), context.presence());
        let mut not_ready = players.clone();
        not_ready.retain(|&player| !self.is_ready(player, context.state()));
        let waits = &self.votes.waits;
        let all_are_ready = not_ready.is_empty() && !players.is_empty();
        if all_are_ready && waits.newcomer_until(now).is_none() && !waits.is_menu_open() {
            return Some(Step::End);
        }

        let has_opponents = stages::has_opponents(context.state(), context.presence(), record);
        // A pause has a deadline for one of two reasons: everybody but the host is ready, or the settings ask for one.
        // A host who only watches has no vote, but is not ready while its menu is open.
        let awaits_only_idle_host = (has_opponents && not_ready == [context.me()])
            || (all_are_ready && waits.is_menu_open());
        let settings_need_deadline =
            begins_with_deadline(record) && !self.is_pause_on_hold(context.state());
        match record.next_at {
            None => awaits_only_idle_host.then_some(Step::SetDeadline),
            Some(_) if !awaits_only_idle_host && !settings_need_deadline => {
                Some(Step::ClearDeadline)
            }
            Some(from) if let Some(to) = waits.better_deadline(from, now) => {
                Some(Step::MoveDeadline { from, to })
            }
            // The deadline passed a while ago, when there was no host or no opponent. The players who are here now get
            // time to prepare.
            Some(deadline) if has_opponents && deadline + limits::DEADLINE_MISSED_AFTER < now => {
                Some(Step::Postpone)
            }
            Some(deadline) => (deadline <= now).then_some(Step::End),
        }
    }
}

/// The event by which the guests get a new report of the pause.
fn report_event(context: &Context) -> Event {
    let must_batch_reports = context.presence().players().len() > limits::PROMPT_REPORTS;
    if must_batch_reports { Event::VotedInCrowd } else { Event::Voted }
}

/// Whether a pause has a deadline from its beginning, until somebody holds it. Only the pause after a
/// round can have one.
fn begins_with_deadline(record: &StageRecord) -> bool {
    record.stage == Stage::Result && record.settings.pause().is_some()
}
