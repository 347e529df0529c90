//! The room's script, for a session of the game.

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::peer::{self, Channel, Present};
use seesaw_protocol::time::Instant;
use seesaw_room::testing::Subject;
use seesaw_room::{Application, Config, Event, RefusalReason, Room};

use super::{calling, player, record};
use crate::delta::Delta;
use crate::message::{Message, Report};
use crate::session::replication::Replication;
use crate::stage::{RoundId, Stage, StageRecord};
use crate::{Action, Control, Direction, GameEvent, Session, Snapshot, limits, twist};

/// A session whose peers say what the test lets them say. Its game begins in the lobby.
pub(super) type Script = seesaw_room::testing::Script<Session>;

impl Subject for Session {
    type Message = Message;
    type Delta = Delta;

    fn start(config: Config, now: Instant) -> Self {
        Self::new(config, now)
    }

    fn refusal(event: &GameEvent) -> Option<RefusalReason> {
        let GameEvent::Room(Event::Refused { reason, .. }) = event else { return None };
        Some(*reason)
    }

    fn room(&self) -> &Room {
        self.0.room()
    }

    fn parts(&mut self) -> (&mut dyn Application, &mut Room) {
        let (game, room) = self.0.parts_mut();
        (game, room)
    }

    fn wrap(message: Message) -> (Channel, peer::Message) {
        (message.channel(), message.wrap())
    }

    fn unwrap(message: peer::Message) -> Message {
        Message::unwrap(message).expect("a session sends valid messages")
    }

    fn merge(&mut self, delta: &Delta) {
        let (game, room) = self.0.parts_mut();
        game.merge_delta(room, delta, None);
    }

    fn presence(players: Vec<Present>) -> Message {
        Message::Presence(Report { players, ..Report::default() })
    }

    fn first_delta(room: RoomDelta) -> Message {
        Message::Delta(Delta { room, ..calling(record(0, Stage::Lobby)) })
    }
}

/// What a script can do with a game.
pub(super) trait Play {
    /// Goes on to the first instant of the first round.
    fn in_round(self) -> Self;

    /// Goes straight to a later stage.
    fn skip_to(&mut self, round: RoundId, stage: Stage);

    /// Goes straight to the first instant of a round of so many players.
    fn skip_to_round(&mut self, round: RoundId, players: u64);

    fn control(&mut self, control: Control);

    /// The player presses a key now.
    fn press(&mut self, direction: Direction);

    fn act(&mut self, action: Action);

    fn snapshot(&self) -> Snapshot;

    fn replication(&mut self) -> &mut Replication;
}

impl Play for Script {
    fn in_round(mut self) -> Self {
        if self.session.is_host() {
            self.control(Control::Start);
            let reading_time = twist::reading_time(self.snapshot().settings, 1);
            self.pass(limits::COUNTDOWN_LEAD + limits::COUNTDOWN + reading_time);
        } else {
            let starts_at = self.session.room_time(self.now);
            let roster = self.session.leadership().presence.to_vec();
            let round = calling(record(1, Stage::Round { starts_at, roster }));
            self.receive(self.link(0), Message::Delta(round));
        }
        self.clear();
        self
    }

    fn skip_to(&mut self, round: RoundId, stage: Stage) {
        let step = self.session.state().stage().map_or(0, |held| held.step + 1);
        self.merge(&calling(StageRecord { round, step, ..record(0, stage) }));
    }

    fn skip_to_round(&mut self, round: RoundId, players: u64) {
        let starts_at = self.session.room_time(self.now);
        self.skip_to(round, Stage::Round { starts_at, roster: (0..players).map(player).collect() });
    }

    fn control(&mut self, control: Control) {
        self.act(Action::Control(control));
    }

    fn press(&mut self, direction: Direction) {
        self.act(Action::Press { direction, at: self.now });
    }

    fn act(&mut self, action: Action) {
        self.session.act(self.now, action);
        self.settle();
    }

    fn snapshot(&self) -> Snapshot {
        self.session.snapshot(self.now)
    }

    fn replication(&mut self) -> &mut Replication {
        let (game, _) = self.session.0.parts_mut();
        &mut game.replication
    }
}
