//! The game's part of a session. It routes what the player does, and what the owners return.

mod away;
mod lobby;
mod removal;

use alloc::collections::VecDeque;

use litemap::LiteMap;
use seesaw_proof::key::{SignedBy, Statement};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Task;
use seesaw_room::{Command, Ending, LinkId, Outbox, Output, Room};

use super::attendance::Attendance;
use super::rate_limits::RateLimits;
use super::replication::Replication;
use super::rounds::{self, Labels, Rounds};
use crate::action::{Action, Control};
use crate::delta::Delta;
use crate::event::GameEvent;
use crate::limits;
use crate::message::{Entries, Message};
use crate::profile::GameProfile;
use crate::stage::RoundId;

/// The owners of the game.
#[derive(Clone, Debug)]
pub(crate) struct Game {
    pub(super) replication: Replication,
    pub(super) rounds: Rounds,
    pub(super) attendance: Attendance,
    pub(super) rate_limits: RateLimits,
    /// The entries of each link's last delta, while the room verifies their signatures.
    pub(super) unverified: LiteMap<LinkId, Entries>,
    /// The join code that this player holds as the host, or that its host has last reported.
    pub(super) join_code: Option<JoinCode>,
    has_chosen_to_leave: bool,
    /// The player whose removal still waits for its signature, and after which the invitation is to be replaced.
    replaces_invitation_after: Option<PlayerId>,
    /// The tasks to hand out before the room's outbox: the game's own events, and the room's outputs that preceded
    /// them.
    tasks: VecDeque<Task<GameEvent>>,
}

impl Game {
    /// A game that begins with a saved state.
    pub(super) fn new(me: PlayerId, saved: Option<(Delta, Labels)>, now: Instant) -> Self {
        let (state, labels) = saved.unzip();
        Self {
            replication: Replication::new(me, state.as_ref(), now),
            rounds: Rounds::new(now, labels.unwrap_or_default()),
            attendance: Attendance::default(),
            rate_limits: RateLimits::default(),
            unverified: LiteMap::new(),
            join_code: None,
            has_chosen_to_leave: false,
            replaces_invitation_after: None,
            tasks: VecDeque::new(),
        }
    }

    pub(super) fn act(&mut self, room: &mut Room, action: Action) {
        match action {
            Action::Press { direction, at } => {
                self.run_rounds(room, |rounds, context, _| rounds.press(direction, at, context));
            }
            Action::Control(control) => self.handle_control(room, control),
            Action::NewcomerWaits(waits) => self.rounds.set_newcomer_waits(waits),
            Action::Deciding(is_deciding) => self.rounds.set_deciding(is_deciding),
            Action::HoldsCode(code) => self.hold_code(room, code),
        }
    }

    /// As the host: tells the guests about a new join code.
    fn hold_code(&mut self, room: &mut Room, code: JoinCode) {
        if room.role().is_host() && self.join_code != Some(code) {
            self.join_code = Some(code);
            // A report names players, whose profiles must arrive first.
            let (view, out) = room.split();
            self.replication.flush_all_control(&view, out);
            room.send_presence_to_all(self);
        }
    }

    /// The next command or event for the shell. The queued tasks come first, because they are older than the room's.
    #[inline]
    pub(super) fn poll_task(&mut self, room: &mut Room) -> Option<Task<GameEvent>> {
        if self.tasks.is_empty() { poll_room(room) } else { self.tasks.pop_front() }
    }

    /// Queues an event for the shell. The event is dropped if [`limits::EVENTS`] events are waiting already.
    pub(super) fn queue_event(&mut self, room: &mut Room, event: GameEvent) {
        // The room's pending outputs go first, so that the shell sees everything in the order in which it happened.
        while let Some(task) = poll_room(room) {
            self.tasks.push_back(task);
        }
        let queued_events = self.tasks.iter().filter(|task| matches!(task, Task::Event(_)));
        if queued_events.count() < limits::EVENTS {
            self.tasks.push_back(Task::Event(event));
        }
    }

    /// Merges a delta of the peer on link `from`, or else of this player, and lets the room act on its own entries in
    /// it. Returns whether a count or a seal had a false proof.
    pub(super) fn merge_delta(
        &mut self,
        room: &mut Room,
        delta: &Delta,
        from: Option<LinkId>,
    ) -> bool {
        room.merge_with(self, &delta.room, from, |game, room| {
            let (view, out) = room.split();
            let has_false_proof = game.replication.merge(delta, from, &view, out);
            if delta.stage.is_some() {
                game.rounds.log.stage(view.now, game.replication.state());
            }
            has_false_proof
        })
    }

    /// Passes a control of the interface to the room or to the rounds.
    pub(super) fn handle_control(&mut self, room: &mut Room, control: Control) {
        match control {
            Control::HandOver(player) => room.hand_over(self, player),
            Control::ReplaceInvitation => {
                room.replace_invitation();
                // The invite codes reach the guests as a part of the stage.
                self.call_again(room);
            }
            Control::Remove(player) => room.remove(self, player),
            Control::RemoveAndReplaceInvitation(player) => {
                self.replaces_invitation_after = Some(player);
                room.remove(self, player);
            }
            Control::Profile(chosen) => {
                // `mechanical_in` names the round in which the player's presses looked like an auto-clicker's. Editing
                // the profile must not clear that mark.
                let mechanical_in = room.view().membership.profile().mechanical_in();
                room.set_profile(self, chosen.with_mechanical_in(mechanical_in));
            }
            Control::Leave => {
                self.has_chosen_to_leave = true;
                room.end(self, Ending::Left);
            }
            Control::Ready(_)
            | Control::Hold
            | Control::React(_)
            | Control::Start
            | Control::Next
            | Control::Rematch(_)
            | Control::ToLobby
            | Control::EndMatch
            | Control::Admit(_)
            | Control::Settings(_) => {
                self.run_rounds(room, |rounds, context, out| {
                    rounds.handle_control(&control, context, out)
                });
            }
        }
    }
}

/// The rounds.
impl Game {
    /// Runs `act` on [`Rounds`], with the context that it may read and the outbox.
    pub(super) fn with_rounds<T>(
        &mut self,
        room: &mut Room,
        act: impl FnOnce(&mut Rounds, &rounds::Context, &mut Outbox) -> T,
    ) -> T {
        let (context, out) = rounds::Context::of(room, &self.replication);
        act(&mut self.rounds, &context, out)
    }

    /// As [`with_rounds`](Self::with_rounds), and then carries out the events that `act` returns.
    pub(super) fn run_rounds<E: IntoIterator<Item = rounds::Event>>(
        &mut self,
        room: &mut Room,
        act: impl FnOnce(&mut Rounds, &rounds::Context, &mut Outbox) -> E,
    ) {
        let events = self.with_rounds(room, act);
        for event in events {
            self.route_rounds(room, event);
        }
    }

    /// Polls [`Rounds`] and carries out its events until nothing more is due.
    pub(super) fn advance_rounds(&mut self, room: &mut Room) {
        self.with_rounds(room, |rounds, context, _| rounds.expire_writers(context));
        while let Some(event) = self.with_rounds(room, Rounds::poll) {
            self.route_rounds(room, event);
        }
    }

    /// Reveals and merges this player's hidden presses of every round other than `except`.
    pub(super) fn reveal_hidden_presses(&mut self, room: &mut Room, except: Option<RoundId>) {
        while let Some(event) =
            self.with_rounds(room, |rounds, context, _| rounds.reveal(except, context))
        {
            self.route_rounds(room, event);
        }
    }

    /// Asks the shell to sign the commitments of an earlier page that was closed before it had their signatures.
    pub(super) fn sign_saved_commitments(&self, room: &mut Room) {
        for (round, commitment) in self.replication.state().unsigned_commitments() {
            room.outbox().command(Command::Sign { statement: commitment.statement(round) });
        }
    }

    /// Completes the commitment that waits for a signature, whether this page or an earlier one has made it.
    pub(super) fn attach_signature(
        &mut self,
        room: &mut Room,
        statement: Statement,
        signed_by: SignedBy,
    ) {
        self.run_rounds(room, |rounds, _, _| rounds.attach_signature(statement, signed_by));
        if let Some(delta) = self.replication.state().signed_commitment(statement, signed_by) {
            self.merge_delta(room, &delta, None);
        }
    }

    /// As the host: announces the current stage again, with the current term and invite codes.
    pub(super) fn call_again(&mut self, room: &mut Room) {
        self.run_rounds(room, |rounds, context, _| rounds.call_again(context));
    }

    /// As the host: tells a guest that the scores are final, if they are.
    pub(super) fn send_verdict(&self, room: &mut Room, link: LinkId) {
        if let Some(verdict) = self.rounds.finality().verdict() {
            Message::Verdict(verdict.clone()).send(link, room.outbox());
        }
    }

    /// Carries out an event of the rounds, which can't change the state or the room themselves.
    fn route_rounds(&mut self, room: &mut Room, event: rounds::Event) {
        match event {
            rounds::Event::Call(record) => {
                // A large delta is sent in parts, and the stage is in the first. So the changes on which the stage is
                // based go ahead of it, or guests would show a result before they have its seals.
                let (view, out) = room.split();
                self.replication.flush_all_control(&view, out);
                self.merge_delta(room, &Delta { stage: Some(*record), ..Delta::default() }, None);
            }
            rounds::Event::Wrote(round) => self.merge_own(room, round),
            rounds::Event::Revealed(round) => {
                self.merge_own(room, round);
                let (view, out) = room.split();
                self.replication.resend_own_counts(round, &view, out);
            }
            rounds::Event::AutoClickerSuspected(round) => {
                let profile = room.view().membership.profile().clone();
                room.set_profile(self, profile.with_mechanical_in(Some(round)));
            }
            rounds::Event::Declared => {
                for link in room.view().peers.links() {
                    self.send_verdict(room, link);
                }
            }
            rounds::Event::VotedInCrowd => self.replication.compare_soon(),
            rounds::Event::Voted => room.send_presence_to_all(self),
            rounds::Event::Reacted(player, reaction) => {
                self.queue_event(room, GameEvent::Reacted { player, reaction });
            }
        }
    }

    /// Merges this replica's own entries of a round into the state.
    fn merge_own(&mut self, room: &mut Room, round: RoundId) {
        if let Some(writer) = self.rounds.writer(round) {
            let (view, out) = room.split();
            self.replication.merge_own(writer, &view, out);
        }
    }
}

/// Takes the room's next output, as a task.
#[inline]
fn poll_room(room: &mut Room) -> Option<Task<GameEvent>> {
    Some(match room.outbox().poll()? {
        Output::Command(command) => Task::Command(command),
        Output::Event(event) => Task::Event(GameEvent::Room(event)),
    })
}
