//! The game's part of a session. It routes what the player does, and what the owners return.

use alloc::collections::VecDeque;

use protocol::delta::{Delta, Profile};
use protocol::id::PlayerId;
use protocol::stage::RoundId;
use protocol::time::Instant;
use room::{Ending, LinkId, Outbox, Room};

use super::replication::Replication;
use super::rounds::{self, Rounds};
use crate::input::{Control, Input};
use crate::limits;
use crate::output::{Event, Output};

/// The owners of the game.
#[derive(Clone, Debug)]
pub(super) struct Game {
    pub(super) replication: Replication,
    pub(super) rounds: Rounds,
    /// The game's own events, and the outputs of the room that came before the last of them.
    outputs: VecDeque<Output>,
}

impl Game {
    /// A game that begins with a saved state.
    pub(super) fn new(me: PlayerId, saved: Option<&Delta>, now: Instant) -> Self {
        Self {
            replication: Replication::new(me, saved, now),
            rounds: Rounds::new(now),
            outputs: VecDeque::new(),
        }
    }

    #[inline]
    pub(super) fn poll_output(&mut self, room: &mut Room) -> Option<Output> {
        if !self.outputs.is_empty() {
            return self.outputs.pop_front();
        }
        Some(room.outbox().poll()?.into())
    }

    /// Reports an event after the room's present outputs, unless [`limits::EVENTS`] events wait already.
    pub(super) fn report(&mut self, room: &mut Room, event: Event) {
        self.outputs.extend(core::iter::from_fn(|| room.outbox().poll().map(Output::from)));
        let waiting = self.outputs.iter().filter(|output| matches!(output, Output::Event(_)));
        if waiting.count() < limits::EVENTS {
            self.outputs.push_back(Output::Event(event));
        }
    }

    /// Carries out a press or a control. Every other input belongs to the room.
    pub(super) fn act(&mut self, room: &mut Room, input: Input) {
        if let Input::Press { direction, at } = input {
            self.play(room, |it, facts, _| it.press(direction, at, facts));
        } else if let Input::Control(control) = input {
            self.handle_control(room, control);
        }
    }

    pub(super) fn handle_control(&mut self, room: &mut Room, control: Control) {
        match control {
            Control::HandOver(player) => room.hand_over(self, player),
            Control::ReplaceLink => {
                room.replace_invitation();
                self.call_again(room);
            }
            Control::Remove(player) => room.remove(self, player),
            Control::Profile(chosen) => {
                // A player can't choose whether it is suspected of using a program.
                let mechanical_in = room.view().membership.profile().mechanical_in;
                room.set_profile(self, Profile { mechanical_in, ..chosen });
            }
            Control::Leave => room.end(self, Ending::Left),
            Control::Ready(_)
            | Control::Hold
            | Control::React(_)
            | Control::Start
            | Control::Next
            | Control::Rematch(_)
            | Control::ToLobby
            | Control::EndMatch
            | Control::CloseDoor(_)
            | Control::Settings(_) => {
                self.play(room, |it, facts, out| it.handle_control(&control, facts, out));
            }
        }
    }
}

/// The rounds.
impl Game {
    /// Calls the rounds with the facts that they may read, and with the outbox.
    pub(super) fn with_rounds<T>(
        &mut self,
        room: &mut Room,
        act: impl FnOnce(&mut Rounds, &rounds::Facts, &mut Outbox) -> T,
    ) -> T {
        let (facts, out) = rounds::Facts::of(room, &self.replication);
        act(&mut self.rounds, &facts, out)
    }

    /// Lets the rounds act, and routes their events.
    pub(super) fn play<E: IntoIterator<Item = rounds::Event>>(
        &mut self,
        room: &mut Room,
        act: impl FnOnce(&mut Rounds, &rounds::Facts, &mut Outbox) -> E,
    ) {
        self.with_rounds(room, act).into_iter().for_each(|event| self.route_rounds(room, event));
    }

    /// Lets the rounds do all that is due.
    pub(super) fn advance_rounds(&mut self, room: &mut Room) {
        self.with_rounds(room, |it, facts, _| it.expire(facts));
        while let Some(event) = self.with_rounds(room, Rounds::poll) {
            self.route_rounds(room, event);
        }
    }

    /// Reveals this player's hidden presses of all rounds but one.
    pub(super) fn reveal(&mut self, room: &mut Room, except: Option<RoundId>) {
        while let Some(event) = self.with_rounds(room, |it, facts, _| it.reveal(except, facts)) {
            self.route_rounds(room, event);
        }
    }

    pub(super) fn call_again(&mut self, room: &mut Room) {
        self.play(room, |it, facts, _| it.call_again(facts));
    }

    /// As the host: tells a guest that the scores are final, if they are.
    pub(super) fn send_declaration(&self, room: &mut Room, link: LinkId) {
        let (view, out) = room.split();
        for declaration in self.rounds.finality().declaration() {
            view.peers.notify(link, &declaration, out);
        }
    }

    fn route_rounds(&mut self, room: &mut Room, event: rounds::Event) {
        match event {
            rounds::Event::Call(record) => {
                room.merge(self, &Delta { stage: Some(*record), ..Delta::default() });
            }
            rounds::Event::Wrote(round) => self.merge_own(room, round),
            rounds::Event::Revealed(round) => {
                self.merge_own(room, round);
                let (view, out) = room.split();
                self.replication.repeat_own(round, &view, out);
            }
            rounds::Event::Mechanical(round) => {
                let profile = room.view().membership.profile().clone();
                room.set_profile(self, Profile { mechanical_in: Some(round), ..profile });
            }
            rounds::Event::Declared => {
                room.view()
                    .peers
                    .links()
                    .into_iter()
                    .for_each(|link| self.send_declaration(room, link));
            }
            rounds::Event::VotedInCrowd => self.replication.compare_soon(),
            rounds::Event::Voted => room.send_presence_to_all(self),
            rounds::Event::Reacted(player, reaction) => {
                self.report(room, Event::Reacted { player, reaction });
            }
        }
    }

    fn merge_own(&mut self, room: &mut Room, round: RoundId) {
        if let Some(writer) = self.rounds.writer(round) {
            let (view, out) = room.split();
            self.replication.merge_own(writer, &view, out);
        }
    }
}
