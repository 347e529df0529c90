//! The replication over the owners of a room, without a session.

use seesaw_room::testing::{self, founding};
use seesaw_room::{Outbox, View};

use super::{player, record};
use crate::delta::Delta;
use crate::session::replication::Replication;
use crate::session::rounds;
use crate::stage::Stage;

/// One player in the lobby of player 0, in term 1.
pub(crate) struct Owners {
    pub(crate) room: testing::Owners,
    pub(crate) replication: Replication,
}

impl Owners {
    /// Player `me` among so many players. It has a link to each of them, in their order.
    pub(crate) fn new(me: u64, players: u64) -> Self {
        let room = testing::Owners::new(me, players);
        let state = Delta { stage: Some(record(0, Stage::Lobby)), ..founding(players).into() };
        let mut replication = Replication::new(player(me), Some(&state), room.now);
        for link in room.view().peers.links() {
            replication.add_link(link, &room.view());
        }
        Self { room, replication }
    }

    pub(crate) fn merge(&mut self, delta: &Delta) {
        self.replication.merge(delta, None, &self.room.view(), &mut Outbox::default());
    }

    pub(crate) fn replication(&mut self) -> (&mut Replication, View<'_>) {
        (&mut self.replication, self.room.view())
    }

    pub(crate) fn rounds_context(&self) -> rounds::Context<'_> {
        let View { now, identity, role, clock, peers, membership } = self.room.view();
        rounds::Context {
            now,
            identity,
            role,
            is_waking: false,
            has_server: true,
            clock,
            peers,
            membership,
            replication: &self.replication,
        }
    }
}
