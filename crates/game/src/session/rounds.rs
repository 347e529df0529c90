//! The owner of the course of a match: this player's presses and seals, the votes and gestures of a pause, and the
//! stages that a host calls. It changes the replicated state only through its events.

mod calls;
mod corrections;
mod finality;
mod gaps;
mod gestures;
mod meeting;
mod pauses;
mod rhythm;
pub(super) mod scores;
mod sealing;
pub(super) mod stages;
#[cfg(test)]
mod tests;
mod writers;

use alloc::boxed::Box;
use core::time::Duration;

use proof::key::{SignedBy, Statement};
use protocol::gesture::Reaction;
use protocol::id::PlayerId;
use protocol::stage::{RoundId, StageRecord};
use protocol::time::{GameTime, Instant};

use super::replication::Replication;
use crate::action::Direction;
use crate::party::{self, Fouls, Lights};
use crate::state::{GameState, Span};
use crate::writer::Writer;
use crate::{limits, rules};
use finality::Finality;
use gestures::Gestures;
use meeting::Meeting;
use pauses::Votes;
use room::Clock;
use room::Command;
use room::Identity;
use room::Outbox;
use room::Role;
use room::{Membership, Presence};
use room::{Peers, Room, View};
use scores::Scores;
use sealing::Sealing;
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
    /// The context of a room and a replica, and the room's outbox.
    pub(super) fn of(room: &'a mut Room, replication: &'a Replication) -> (Self, &'a mut Outbox) {
        let is_waking = room.is_waking();
        let has_server = room.has_server();
        let (View { now, identity, role, clock, peers, membership }, out) = room.split();
        (
            Self {
                now,
                identity,
                role,
                is_waking,
                has_server,
                clock,
                peers,
                membership,
                replication,
            },
            out,
        )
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

    fn game_time(&self) -> GameTime {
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
    /// This player's presses of a round were as regular as a program's.
    Mechanical(RoundId),
    /// The set of ready players has changed.
    Voted,
    /// As `Voted`, in a game too large for a report after each vote. The report goes with the next checksum.
    VotedInCrowd,
    /// This host has [declared](Finality::declaration) the scores final.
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
    offered: Option<RoundId>,
}

impl Rounds {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            loaded_at: now,
            writers: Writers::default(),
            sealing: Sealing::default(),
            finality: Finality::default(),
            votes: Votes::new(now),
            gestures: Gestures::new(now),
            meeting: None,
            step: 0,
            offered: None,
        }
    }

    /// A key was pressed. It counts if the round ran at the time stamp of the key event, and the player is within the
    /// limit on the [pace](crate::pace).
    pub(super) fn press(
        &mut self,
        key: Direction,
        at: Instant,
        context: &Context,
    ) -> Option<Event> {
        let state = context.state();
        let me = context.me();
        let Some(record) = state.stage().filter(|record| !record.stage.is_pause()) else {
            self.warm_up(key, context);
            return None;
        };
        let span = context.replication.own_span()?;
        // A time stamp from the future is a fault of the shell, and gains nothing.
        let pressed_at = at.min(context.now);
        let at = context.clock.shared(pressed_at);
        let since_start = at.saturating_since(span.starts_at);
        let is_early = since_start < party::late_start(record.settings, span.round.round_no)
            && stages::leads_alone(record, &Scores::of(state), me);
        let counts = !state.is_sealed(span.round, me)
            && (span.starts_at..span.ends_at).contains(&at)
            && !is_early;
        if !counts {
            return None;
        }
        let OwnRound { writer, rhythm, fouls, .. } = self.writers.get_mut(span.round)?;
        let lights = Lights::of(context.identity.room, record.settings, span.round);
        if lights.is_some_and(|lights| !fouls.judge(lights, since_start)) {
            return None;
        }
        let direction = rules::direction(key, record.settings, since_start);
        rhythm.press(key, pressed_at);
        let page_age = pressed_at.saturating_since(self.loaded_at);
        if !writer.has_capacity_for(direction, state, since_start, page_age) {
            return None;
        }
        if at + limits::HIDDEN_FINISH < span.ends_at {
            writer.press(direction);
        } else {
            writer.press_hidden(direction);
        }
        Some(Event::Wrote(span.round))
    }

    /// The next event that is due. The session handles it and polls again until it gets `None`. That loop ends, because
    /// a newly called stage has its deadlines in the future.
    pub(super) fn poll(&mut self, context: &Context, out: &mut Outbox) -> Option<Event> {
        let span = context.state().round_span();
        let event = self.reveal(span.map(|span| span.round), context);
        let event = event.or_else(|| self.amend_rules(context));
        let event = event.or_else(|| self.finality.poll(context, out)).or_else(|| match span {
            Some(span) => self.poll_round(span, context, out),
            None => self.poll_pause(context, out),
        });
        self.offered.take_if(|_| event.is_none());
        event
    }

    /// Commits this replica to its count, seals it, and as the host calls the result, when it is time.
    fn poll_round(&mut self, span: Span, context: &Context, out: &mut Outbox) -> Option<Event> {
        if let Some(event) =
            self.amend_round(span, context).or_else(|| self.commit(span, context, out))
        {
            return Some(event);
        }
        let own = context.replication.own_span().unwrap_or(span);
        let times = [own.starts_at, own.ends_at, span.ends_at + limits::SEAL_GRACE];
        let times = times.into_iter().chain(self.next_party_change(own, context));
        times
            .map(|at| context.clock.local(at))
            .filter(|&at| at > context.now)
            .for_each(|at| out.wake_at(at));
        // A guest that has not read its host's clock yet may be ahead, and would end its count too early.
        let knows_time = context.role.host_link().is_none() || context.clock.samples() > 0;
        if !knows_time || context.game_time() < span.ends_at + limits::SEAL_GRACE {
            return None;
        }
        self.finality.record_roster(span.round, context.state().roster());
        self.poll_sealing(span, context, out).or_else(|| self.close_round(span, context, out))
    }

    /// Commits this replica to the hash chains with which it proves its count of a round.
    fn commit(&mut self, span: Span, context: &Context, out: &mut Outbox) -> Option<Event> {
        if !context.state().roster().contains(&context.me()) || self.offered == Some(span.round) {
            return None;
        }
        if self.writers.get(span.round).is_none() {
            let length = span.ends_at.saturating_since(span.starts_at);
            let make =
                || Writer::new(span.round, context.identity.me, &context.identity.secret, length);
            let statement = self.writers.insert_with(context.now, make)?.unsigned()?;
            out.command(Command::Sign { statement });
        }
        self.writer(span.round).filter(|writer| !writer.is_known_to(context.state()))?;
        Some(Event::Wrote(*self.offered.insert(span.round)))
    }

    /// When the Party rules next change whose presses count. The page shows that at once.
    fn next_party_change(&self, span: Span, context: &Context) -> Option<GameTime> {
        let settings = context.state().stage().map(|it| it.settings).filter(|it| it.party())?;
        let since_start = context.game_time().saturating_since(span.starts_at);
        let lights = Lights::of(context.identity.room, settings, span.round);
        let waits = [
            party::late_start(settings, span.round.round_no).checked_sub(since_start),
            lights.map(|lights| lights.at(since_start).left),
            lights.and(self.fouls(span.round)).and_then(|fouls| fouls.held_for(since_start)),
        ];
        Some(
            span.starts_at
                + since_start
                + waits.into_iter().flatten().filter(|it| !it.is_zero()).min()?,
        )
    }

    /// Extends the waits for the others' counts by a span in which this page was stalled.
    pub(super) fn extend_deadlines(&mut self, span: Duration, context: &Context) {
        self.sealing.extend_deadlines(span, context);
        self.finality.extend_deadlines(span);
    }

    /// Gives a signature to the commitment that waits for it.
    pub(super) fn sign(&mut self, statement: Statement, signed_by: SignedBy) -> Option<Event> {
        self.writers.sign(statement, signed_by).map(Event::Wrote)
    }

    /// Forgets this replica's own entries of rounds that have long been missing from the state.
    pub(super) fn expire(&mut self, context: &Context) {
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

    /// This player's presses on red, if it has played this round.
    pub(super) fn fouls(&self, round: RoundId) -> Option<&Fouls> {
        self.writers.get(round).map(|own| &own.fouls)
    }
}
