//! The pauses of a match: the lobby, the results and the podium. A pause ends when all players are
//! ready, at its deadline, or when the host goes on by hand. Anybody can hold it.
//!
//! The players' votes are not replicated. The host counts them, and reports with the presence who is
//! ready. The deadline is an instant of the game's clock in the stage's record, so that the next host
//! goes on with it.

use alloc::vec::Vec;
use core::time::Duration;

use protocol::id::PlayerId;
use protocol::peer::{Message, Vote};
use protocol::stage::{RoundId, Stage, StageRecord};
use protocol::time::Instant;

use super::links::Peer;
use super::{Session, stages};
use crate::input::LinkId;
use crate::limits;
use crate::token_bucket::TokenBucket;

/// The votes on the end of a pause.
#[derive(Clone, Debug)]
pub(super) struct Votes {
    /// The pause that they are about ([`StageRecord::pause_id`]).
    pause: Option<RoundId>,
    /// The players who are ready to go on.
    ready: Vec<PlayerId>,
    /// The last pause that somebody has held.
    held: Option<RoundId>,
    /// How many votes this player may still send.
    allowance: TokenBucket,
}

impl Votes {
    pub(super) const fn new(now: Instant) -> Self {
        let allowance = TokenBucket::new(limits::OWN_VOTES, now);
        Self { pause: None, ready: Vec::new(), held: None, allowance }
    }

    /// Whether a player is ready to end this pause.
    pub(super) fn is_ready(&self, pause: Option<RoundId>, player: PlayerId) -> bool {
        pause.is_some() && self.pause == pause && self.ready.contains(&player)
    }

    /// Takes over the host's report.
    pub(super) fn replace(&mut self, pause: Option<RoundId>, ready: Vec<PlayerId>) {
        (self.pause, self.ready) = (pause, ready);
    }

    /// Counts a vote. Returns whether it changes anything.
    fn count(&mut self, pause: RoundId, player: PlayerId, vote: Vote) -> bool {
        if self.pause != Some(pause) {
            self.replace(Some(pause), Vec::new());
        }
        let before = self.ready.len();
        match vote {
            Vote::Ready if self.ready.contains(&player) => {}
            Vote::Ready => self.ready.push(player),
            Vote::NotReady => self.ready.retain(|&other| other != player),
            Vote::Hold => self.ready.clear(),
        }
        self.ready.len() != before
    }
}

/// The next step of a pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    /// The pause ends.
    End,
    /// The pause ends after [`limits::HOST_PATIENCE`], because only the host is not ready. Or an earlier host
    /// set a deadline that is too far away, while this player could not read the game's clock yet.
    SetDeadline,
    /// The pause waits for the players again, because another one than the host is not ready any more.
    ClearDeadline,
    /// The deadline has passed while nobody was there to play with, or the host was lost. The players that are
    /// there now get some more time.
    Postpone,
}

impl Session {
    /// The player wants the pause to end, or to go on.
    pub(super) fn handle_vote(&mut self, now: Instant, vote: Vote) {
        let Some(pause) = self.state().stage().and_then(StageRecord::pause_id) else { return };
        if !self.votes.allowance.take(now, 1) {
            return;
        }
        if self.is_host() {
            self.count_vote(self.me.player, pause, vote);
        } else if let Some(host_link) = self.role.host_link() {
            self.outbox.send(host_link, Message::Vote { pause, vote });
        }
    }

    /// A guest votes.
    pub(super) fn receive_vote(&mut self, id: LinkId, pause: RoundId, vote: Vote) {
        if let Some(player) = self.links.peer(id).map(Peer::player) {
            self.count_vote(player, pause, vote);
        }
    }

    /// As the host: counts a vote of a connected player, or of this one.
    fn count_vote(&mut self, player: PlayerId, pause: RoundId, vote: Vote) {
        let Some(record) = self.state().stage().filter(|held| held.pause_id() == Some(pause))
        else {
            return;
        };
        let held = (vote == Vote::Hold && record.next_at.is_some())
            .then(|| StageRecord { next_at: None, ..record.clone() });
        self.call(held);
        if self.votes.count(pause, player, vote) {
            self.report_ready();
        }
    }

    /// Wakes the session at each second until the deadline, for the page, and as the host ends the pause
    /// or changes its deadline when it is time.
    pub(super) fn advance_pause(&mut self, now: Instant) {
        let Some(record) = self.replicated.state().stage() else { return };
        if is_timed(record) && record.next_at.is_none() {
            self.votes.held = record.pause_id();
        }
        let game = self.clock.game(now);
        if let Some(at) = record.next_at.filter(|&at| at > game) {
            let whole_secs = (at.as_micros() - game.as_micros() - 1) / 1_000_000;
            let next_second = self.clock.local(at - Duration::from_secs(whole_secs));
            self.wake.wake_at(next_second);
        }
        let may_call = self.may_call_by_itself(now);
        let Some(record) = self.replicated.state().stage().filter(|_| self.is_host()) else {
            return;
        };
        let next_at = match self.next_step(now, record) {
            // Another host may have gone on already.
            Some(Step::End | Step::Postpone) if !may_call => return,
            Some(Step::End) => {
                let next = stages::after_pause(self.state(), &self.presence, game);
                return self.call_in_time(now, next);
            }
            Some(Step::SetDeadline) => Some(game + limits::HOST_PATIENCE),
            Some(Step::ClearDeadline) => None,
            Some(Step::Postpone) => Some(game + limits::POSTPONED),
            None => return,
        };
        let record = StageRecord { next_at, ..record.clone() };
        self.call_in_time(now, Some(record));
    }

    /// Whether somebody holds the pause that there is now.
    pub(super) fn holds_pause(&self) -> bool {
        let pause = self.state().stage().and_then(StageRecord::pause_id);
        pause.is_some() && self.votes.held == pause
    }

    /// As the host: the step that is due.
    fn next_step(&self, now: Instant, record: &StageRecord) -> Option<Step> {
        let pause = record.pause_id();
        let players = stages::present_players(self.state(), &self.presence);
        let mut missing = players.clone();
        missing.retain(|&player| !self.votes.is_ready(pause, player));
        if missing.is_empty() && !players.is_empty() {
            return Some(Step::End);
        }
        let is_only_host_missing = players.len() > 1 && missing == [self.me.player];
        let keeps_deadline = is_timed(record) && !self.holds_pause();
        let game = self.clock.game(now);
        match record.next_at {
            None => is_only_host_missing.then_some(Step::SetDeadline),
            Some(at) if at > game + limits::DEADLINE_AHEAD => Some(Step::SetDeadline),
            Some(_) if !is_only_host_missing && !keeps_deadline => Some(Step::ClearDeadline),
            Some(at) if players.len() > 1 && at + limits::DEADLINE_MISSED_AFTER < game => {
                Some(Step::Postpone)
            }
            Some(at) => (at <= game).then_some(Step::End),
        }
    }
}

/// Whether a pause has a deadline from its beginning, until somebody holds it. Only the pause after a
/// round can have one.
fn is_timed(record: &StageRecord) -> bool {
    record.stage == Stage::Result && record.settings.pause().is_some()
}
