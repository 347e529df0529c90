//! The lower owners without a room, for the tests of those that read them.

use alloc::vec::Vec;

use seesaw_protocol::handshake::Side;
use seesaw_protocol::peer::{self, Hello, Message};
use seesaw_protocol::time::Instant;

use super::{ROOM, address, application, config, founding, hello, player, replica, term};
use crate::clock::Clock;
use crate::config::Opening;
use crate::connections::Connections;
use crate::identity::Identity;
use crate::input::LinkId;
use crate::limits;
use crate::membership::Membership;
use crate::outbox::Outbox;
use crate::output::{Command, Output};
use crate::peers::Peers;
use crate::role::Role;
use crate::room::View;
use crate::state::RoomState;

/// One player in the room of player 0, in term 1.
#[derive(Debug)]
pub struct Owners {
    /// The present time.
    pub now: Instant,
    pub(crate) identity: Identity,
    pub(crate) role: Role,
    pub(crate) clock: Clock,
    pub(crate) connections: Connections,
    pub(crate) peers: Peers,
    pub(crate) membership: Membership,
    pub(crate) state: RoomState,
}

impl Owners {
    /// Player `me` among this many players. It has a link to each of them, in their order.
    pub fn new(me: u64, players: u64) -> Self {
        let now = Instant::from_micros(1_000_000);
        let config = config(me, Opening::Join);
        let mut owners = Self {
            now,
            identity: Identity {
                room: ROOM,
                application: application(),
                me: replica(me),
                key: config.key,
                secret: config.secret,
                link_secret: None,
            },
            role: if me == 0 { Role::Host } else { Role::Guest(LinkId(1)) },
            clock: Clock::set(now, limits::FIRST_TIME),
            connections: Connections::new(ROOM, replica(me), config.token, 1, now),
            peers: Peers::default(),
            membership: Membership::new(player(me), config.profile, config.invitation.code, false),
            state: RoomState::default(),
        };
        owners.state.merge(&founding(players));
        owners.membership.restore(
            &owners.state,
            None,
            (0..players).map(player).collect(),
            Vec::new(),
        );
        for index in (0..players).filter(|&index| index != me) {
            owners.connect(index, &hello(index, Some(term(1, 0))), true);
        }
        owners
    }

    /// Establishes a link that this side has offered.
    pub fn connect(&mut self, index: u64, hello: &Hello, is_invited: bool) -> LinkId {
        let now = self.now;
        let out = &mut Outbox::default();
        let link = self.connections.attempt(Side::Offerer, address(index), now);
        let binding = self.connections.open(link).expect("it is new");
        self.peers.start_handshake(now, link, binding, hello.clone(), out);
        self.peers.receive_hello(link, hello, &self.identity, 0, out).expect("it is honest");
        let code = is_invited.then_some(self.membership.codes().present());
        let key = self.peers.establish(now, link, hello, self.state.is_member(player(index)), code);
        self.connections.establish(link, key.expect("both hellos are known"));
        link
    }

    /// The first link to a player.
    pub fn link(&self, index: u64) -> LinkId {
        self.peers.with_player(player(index)).expect("the player is linked")
    }

    /// The owners as an application sees them.
    pub const fn view(&self) -> View<'_> {
        let Self { now, identity, role, clock, peers, membership, .. } = self;
        View { now: *now, identity, role: *role, clock, peers, membership }
    }
}

impl Outbox {
    /// Takes all outputs.
    pub fn take_all(&mut self) -> Vec<Output> {
        core::iter::from_fn(|| self.poll()).collect()
    }

    /// Takes all outputs, and returns the messages among them.
    pub fn take_messages(&mut self) -> Vec<(LinkId, Message)> {
        let message = |output| match output {
            Output::Command(Command::Send { link, bytes, .. }) => {
                Some((link, peer::decode(&bytes).ok()?))
            }
            _ => None,
        };
        self.take_all().into_iter().filter_map(message).collect()
    }
}
