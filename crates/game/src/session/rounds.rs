//! The owner of the course of a match: this player's presses and seals, the votes and gestures of a pause, and the
//! stages that a host calls. It changes the replicated state only through its events.

mod calls;
mod finality;
mod gestures;
mod lobby_teams;
mod log;
mod meeting;
mod pauses;
mod rhythm;
mod sealing;
pub(super) mod stages;
#[cfg(test)]
mod tests;
mod waits;
mod writers;

use alloc::boxed::Box;
use core::time::Duration;

use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::{Instant, RoomTime};

use super::replication::Replication;
use crate::action::Direction;
use crate::gesture::Reaction;
use crate::limits;
use crate::party;
use crate::stage::{RoundId, StageRecord};
use crate::state::{GameState, Span};
use crate::twist::{Press, Referee, Rule};
use crate::writer::Writer;
use finality::Finality;
pub(super) use finality::Labels;
use gestures::Gestures;
use log::MatchLog;
use meeting::Meeting;
use pauses::Votes;
use sealing::Sealing;
use seesaw_room::Clock;
use seesaw_room::Command;
use seesaw_room::Identity;
use seesaw_room::Outbox;
use seesaw_room::Role;
use seesaw_room::{Membership, Presence};
use seesaw_room::{Peers, Room, View};
use writers::{OwnRound, Writers};

/// What the rounds read of the rest of the session.
pub(super) struct Context<'a> {
    pub(super) now: Instant,
    pub(super) identity: &'a Identity,
    pub(super) role: Role,
    /// Whether the page woke up just now.
    pub(super) is_waking: bool,
    /// Whether the signalling server is reached.
    pub(super) has_server: bool,
    pub(super) clock: &'a Clock,
    pub(super) peers: &'a Peers,
    pub(super) membership: &'a Membership,
    pub(super) replication: &'a Replication,
}

impl<'a> Context<'a> {
    /// Borrows the context from `room` and `replication`, and returns it together with the room's outbox.
    pub(super) fn of(room: &'a mut Room, replication: &'a Replication) -> (Self, &'a mut Outbox) {
        let is_waking = room.is_waking();
        let has_server = room.has_server();
        let (View { now, identity, role, clock, peers, membership }, out) = room.split();
        let context = Self {
            now,
            identity,
            role,
            is_waking,
            has_server,
            clock,
            peers,
            membership,
            replication,
        };
        (context, out)
    }

    fn state(&self) -> &GameState {
        self.replication.state()
    }

    const fn me(&self) -> PlayerId {
        self.identity.me.player
    }

    const fn presence(&self) -> &Presence {
        self.membership.presence()
    }

    fn room_time(&self) -> RoomTime {
        self.clock.shared(self.now)
    }
}

/// What the rest of the session must do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Event {
    /// Merge this stage, which this host calls.
    Call(Box<StageRecord>),
    /// Merge this replica's [own entries](Rounds::writer) of a round.
    Wrote(RoundId),
    /// As `Wrote`, including the hidden presses. Also resend the counts, since a live message may have been lost.
    Revealed(RoundId),
    /// This player's presses of a round were as regular as an auto-clicker's.
    AutoClickerSuspected(RoundId),
    /// The set of ready players has changed.
    Voted,
    /// As `Voted`, in a game too large for a report after each vote. The report goes with the next checksum.
    VotedInCrowd,
    /// This host has given a new [verdict](Finality::verdict).
    Declared,
    /// A player has shown a reaction.
    Reacted(PlayerId, Reaction),
}

/// This player's part in the rounds and pauses.
#[derive(Clone, Debug)]
pub(super) struct Rounds {
    /// When the page was loaded.
    loaded_at: Instant,
    writers: Writers,
    sealing: Sealing,
    finality: Finality,
    votes: Votes,
    gestures: Gestures,
    /// As the host: its last meeting with a partitioned group.
    meeting: Option<Meeting>,
    /// How many stages this player has called since it became the host.
    step: u32,
    /// The round whose entries were offered for merging since [`poll`](Self::poll) last returned `None`. A full state
    /// refuses them, so they are offered only once.
    offered_round: Option<RoundId>,
    pub(super) log: MatchLog,
}

impl Rounds {
    /// Rounds that begin with the saved `labels` of their results.
    pub(super) fn new(now: Instant, labels: Labels) -> Self {
        Self {
            loaded_at: now,
            writers: Writers::default(),
            sealing: Sealing::default(),
            finality: Finality::new(labels),
            votes: Votes::new(now),
            gestures: Gestures::new(now),
            meeting: None,
            step: 0,
            offered_round: None,
            log: MatchLog::new(),
        }
    }

    /// Handles a key press with the time stamp `at`, and returns [`Event::Wrote`] if it counts.
    ///
    /// A press counts if the round was running at `at`, no late start holds the player back, the round's
    /// [twist](crate::twist) allows it, and the player is within the limit on the [pace](crate::pace). In the lobby a
    /// press is only a warm-up.
    pub(super) fn press(
        &mut self,
        direction: Direction,
        at: Instant,
        context: &Context,
    ) -> Option<Event> {
        let state = context.state();
        let me = context.me();
        let Some(record) = state.stage().filter(|record| !record.stage.is_pause()) else {
            self.warm_up(direction, context);
            return None;
        };
        // A player who only watches this round has no span.
        let span = context.replication.own_span()?;

        // A time stamp from the future can only be a bug in the shell, so it is clamped to the present.
        let pressed_at = at.min(context.now);
        let room_time = context.clock.shared(pressed_at);
        let since_start = room_time.saturating_since(span.starts_at);
        let rule = Rule::of(context.identity.room, record.settings, span.round);
        let late_start = party::late_start(record.settings, span.round.round_no, rule);
        let earlier_rounds = context.replication.scores_for_late_start();
        let awaits_late_start = since_start < late_start
            && earlier_rounds.starts_late(me, stages::running_players(state));
        let is_in_time = (span.starts_at..span.ends_at).contains(&room_time);
        if state.is_sealed(span.round, me) || !is_in_time || awaits_late_start {
            return None;
        }

        let OwnRound { writer, rhythm, referee, .. } = self.writers.get_mut(span.round)?;
        if let Some(rule) = rule {
            let is_allowed = referee.judge(rule, Press { direction, since_start, at: pressed_at });
            if !is_allowed {
                return None;
            }
        }

        rhythm.press(direction, pressed_at);
        let page_age = pressed_at.saturating_since(self.loaded_at);
        if !writer.has_capacity_for(direction, state, since_start, page_age) {
            return None;
        }

        // The last presses stay hidden until the reveal, so that nobody can see a final score and then beat it.
        if room_time + limits::HIDDEN_FINISH < span.ends_at {
            writer.press(direction);
        } else {
            writer.press_hidden(direction);
        }
        Some(Event::Wrote(span.round))
    }

    /// The next event that is due. The session handles it and polls again until it gets `None`. That loop ends, because
    /// a newly called stage has its deadlines in the future.
    pub(super) fn poll(&mut self, context: &Context, out: &mut Outbox) -> Option<Event> {
        let event = self.next_event(context, out);
        if event.is_none() {
            self.offered_round = None;
        }
        event
    }

    /// Runs the steps of [`poll`](Self::poll) in order, and stops at the first one that has an event.
    fn next_event(&mut self, context: &Context, out: &mut Outbox) -> Option<Event> {
        let span = context.state().round_span();
        // Presses stay hidden only while their round is the running one.
        if let Some(event) = self.reveal(span.map(|span| span.round), context) {
            return Some(event);
        }
        if let Some(event) = self.finality.poll(context, out, &mut self.log) {
            return Some(event);
        }
        match span {
            Some(span) => self.poll_round(span, context, out),
            None => self.record_teams(context, out).or_else(|| self.poll_pause(context, out)),
        }
    }

    /// Takes the next step of the running round that is due. In order: a host amends the round, such as to admit late
    /// players; this replica commits to its hash chains; it seals its count after the end; a host calls the result.
    fn poll_round(&mut self, span: Span, context: &Context, out: &mut Outbox) -> Option<Event> {
        if let Some(event) = self.amend_round(span, context) {
            return Some(event);
        }
        if let Some(event) = self.poll_commitment(span, context, out) {
            return Some(event);
        }

        // Wake whenever the page must show something else, and when the count must be closed.
        // This player's times differ from the stage's only if partitioned groups began the round at different times.
        let own_span = context.replication.own_span().unwrap_or(span);
        let closes_at = span.ends_at + limits::SEAL_GRACE;
        let rule_change = self.next_rule_change(own_span, context);
        for room_time in
            [own_span.starts_at, own_span.ends_at, closes_at].into_iter().chain(rule_change)
        {
            let at = context.clock.local(room_time);
            if at > context.now {
                out.wake_at(at);
            }
        }

        // Until a guest has sampled its host's clock, its game time may be ahead. Closing the count by that time could
        // cut the player's round short.
        let knows_time = context.role.host_link().is_none() || context.clock.samples() > 0;
        if !knows_time || context.room_time() < closes_at {
            return None;
        }

        self.finality.record_roster(span.round, context.state().roster());
        if let Some(event) = self.poll_sealing(span, context, out) {
            return Some(event);
        }
        self.call_result_if_due(span, context, out)
    }

    /// Commits this replica to the hash chains with which it proves its count of a round.
    ///
    /// The first call creates the round's writer, and asks the shell to sign its commitment. Returns [`Event::Wrote`]
    /// if the state lacks any of the writer's entries.
    fn poll_commitment(
        &mut self,
        span: Span,
        context: &Context,
        out: &mut Outbox,
    ) -> Option<Event> {
        if !context.state().roster().contains(&context.me()) {
            return None;
        }
        if self.offered_round == Some(span.round) {
            // The entries were already returned for merging in this polling loop. A state at its size limit drops them,
            // and returning them again would keep the loop from ending.
            return None;
        }

        if self.writers.get(span.round).is_none() {
            let length = span.ends_at.saturating_since(span.starts_at);
            let new_writer =
                || Writer::new(span.round, context.identity.me, &context.identity.secret, length);
            // A page that has no space for another writer has no count in this round.
            let writer = self.writers.insert_with(context.now, new_writer)?;
            let statement = writer.unsigned()?;
            out.command(Command::Sign { statement });
        }

        let writer = self.writer(span.round)?;
        if writer.is_known_to(context.state()) {
            // The state already has this replica's entries, so there is nothing to merge.
            return None;
        }
        self.offered_round = Some(span.round);
        Some(Event::Wrote(span.round))
    }

    /// The next time at which a late start ends, the twist's signal changes or this player's wait ends. The
    /// session wakes then, so that the page shows the change at once. `None` if no such change is left.
    fn next_rule_change(&self, span: Span, context: &Context) -> Option<RoomTime> {
        let settings = context.state().stage()?.settings;
        let since_start = context.room_time().saturating_since(span.starts_at);
        let rule = Rule::of(context.identity.room, settings, span.round);
        let late_start_left =
            party::late_start(settings, span.round.round_no, rule).checked_sub(since_start);
        let signal_left = rule.map(|rule| rule.next_change(since_start));
        let wait_left = self.referee(span.round).and_then(|referee| referee.held_for(since_start));

        let waits = [late_start_left, signal_left, wait_left].into_iter().flatten();
        let shortest_wait = waits.filter(|wait| !wait.is_zero()).min()?;
        Some(span.starts_at + since_start + shortest_wait)
    }

    /// Extends the waits for the other players' counts by the time for which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, stalled_for: Duration, context: &Context) {
        self.sealing.extend_deadlines(stalled_for, context);
        self.finality.extend_deadlines(stalled_for);
    }

    /// Attaches a signature to the commitment that waits for it. The returned event merges the signed commitment.
    pub(super) fn attach_signature(
        &mut self,
        statement: Statement,
        signed_by: SignedBy,
    ) -> Option<Event> {
        self.writers.sign(statement, signed_by).map(Event::Wrote)
    }

    /// Forgets this replica's own entries of rounds that have long been missing from the state.
    pub(super) fn expire_writers(&mut self, context: &Context) {
        self.writers.expire(context.now, context.state(), context.identity.me);
    }

    pub(super) const fn finality(&self) -> &Finality {
        &self.finality
    }

    pub(super) const fn finality_mut(&mut self) -> &mut Finality {
        &mut self.finality
    }

    /// This replica's own entries of a round.
    pub(super) fn writer(&self, round: RoundId) -> Option<&Writer> {
        self.writers.get(round).map(|own| &own.writer)
    }

    /// What the twist has made of this player's presses, if the player has played this round.
    pub(super) fn referee(&self, round: RoundId) -> Option<&Referee> {
        self.writers.get(round).map(|own| &own.referee)
    }
}
