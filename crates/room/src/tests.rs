//! Tests of single rules of the room, with an application that does next to nothing.

extern crate std;

mod applications;
mod connections;
mod handshakes;
mod hosts;
mod logging;
mod relay;
mod returns;
mod signatures;
mod slow_hosts;
mod standby;
mod state;
mod terms;

use alloc::vec::Vec;

use seesaw_protocol::delta::RoomDelta;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::peer::{Channel, Message};
use seesaw_protocol::time::Instant;

use crate::terms::Terms;
use crate::testing::{self, Owners, Subject};
use crate::{
    Application, Change, Conditions, Config, Event, Input, LinkId, RefusalReason, Relation, Room,
    RoomState, Session, Step, election, membership,
};

/// An application that merges what it gets, except for the removals of guests, and sends nothing.
#[derive(Debug, Default)]
pub(crate) struct Plain {
    state: RoomState,
    conditions: Conditions,
    /// The links of the members that this player took over as its guests.
    inherited: Vec<LinkId>,
}

impl Application for Plain {
    fn state(&self) -> &RoomState {
        &self.state
    }

    fn conditions(&self) -> Conditions {
        self.conditions
    }

    fn merge(&mut self, room: &mut Room, delta: &RoomDelta) {
        if !self.state.merge(delta).is_empty() {
            room.outbox().mark_unsaved();
        }
    }

    fn receive(
        &mut self,
        room: &mut Room,
        link: LinkId,
        _: Channel,
        message: &mut Message,
    ) -> Result<(), RefusalReason> {
        if let Message::Delta(delta, _) = message
            && room.role().relation_to(link) != Relation::Other
        {
            if room.role().is_host() {
                delta.removals.clear();
            }
            room.merge_with(self, delta, Some(link), |plain, room| plain.merge(room, delta));
        }
        Ok(())
    }

    fn handle_change(&mut self, _: &mut Room, change: Change<'_>) {
        if let Change::GuestInherited { link, was_member: true } = change {
            self.inherited.push(link);
        }
    }

    fn advance(&mut self, _: &mut Room, _: Step) {}

    fn save(&mut self, _: Instant) -> (RoomDelta, Vec<u8>) {
        (self.state.delta(&self.state.keys()), Vec::new())
    }
}

impl Subject for Session<Plain> {
    type Message = Message;
    type Delta = RoomDelta;

    fn start(config: Config, now: Instant) -> Self {
        Self::new(config, testing::application(), now, |saved| {
            let mut plain = Plain::default();
            if let Some(saved) = saved {
                plain.state.merge(&saved.state);
            }
            plain
        })
    }

    fn wrap(message: Message) -> (Channel, Message) {
        (message.channel().unwrap_or(Channel::Control), message)
    }

    fn unwrap(message: Message) -> Message {
        message
    }

    fn merge(&mut self, delta: &RoomDelta) {
        let (application, room) = self.parts_mut();
        room.merge(application, delta);
    }

    fn refusal(event: &Event) -> Option<RefusalReason> {
        if let Event::Refused { reason, .. } = event { Some(*reason) } else { None }
    }

    fn room(&self) -> &Room {
        self.room()
    }

    fn parts(&mut self) -> (&mut dyn Application, &mut Room) {
        let (plain, room) = self.parts_mut();
        (plain, room)
    }
}

type Script = testing::Script<Session<Plain>>;

impl Script {
    /// The application is urgent from now on.
    fn urgent(mut self) -> Self {
        self.conditions().is_urgent = true;
        self.input(Input::Tick);
        self.clear();
        self
    }

    fn conditions(&mut self) -> &mut Conditions {
        &mut self.session.parts_mut().0.conditions
    }

    /// The page's user does something, and the shell carries out what follows.
    fn act(&mut self, act: impl FnOnce(&mut Plain, &mut Room)) {
        self.session.act(self.now, act);
        self.input(Input::Tick);
    }

    /// Gives the election an input, and does nothing else.
    fn elect(&mut self, input: election::Input) {
        let (plain, room) = self.session.parts_mut();
        room.elect(plain, input);
    }

    fn room_mut(&mut self) -> &mut Room {
        self.session.parts_mut().1
    }

    fn state(&self) -> &RoomState {
        &self.session.application().state
    }

    fn is_host(&self) -> bool {
        self.room().role().is_host()
    }

    fn known_host(&self) -> Option<PlayerId> {
        self.state().host_term().map(|term| term.host.player)
    }
}

const NO_CONDITIONS: &Conditions = &Conditions {
    is_urgent: false,
    is_closed: false,
    needs_newcomers: false,
    newcomer_may_host: false,
    invite_codes: None,
};

static TERMS: Terms = Terms::new(crate::limits::TERMS, Instant::from_micros(0));

impl Owners {
    pub(crate) fn membership(&mut self) -> (&mut membership::Membership, membership::Context<'_>) {
        let Self { now, role, peers, state, membership, .. } = self;
        (
            membership,
            membership::Context { now: *now, role: *role, conditions: NO_CONDITIONS, state, peers },
        )
    }

    pub(crate) fn election_context(&self) -> election::Context<'_> {
        let Self { now, identity, clock, connections, peers, membership, state, .. } = self;
        election::Context {
            now: *now,
            room: identity.room,
            me: identity.me,
            is_waking: false,
            is_behind: false,
            clock,
            state,
            conditions: NO_CONDITIONS,
            terms: &TERMS,
            connections,
            peers,
            membership,
        }
    }
}
