//! The lower owners without a session, for the tests of those that read them.

use alloc::vec::Vec;

use proof::key::Secret;
use protocol::delta::Delta;
use protocol::handshake::Side;
use protocol::peer::{self, Hello, Message};
use protocol::stage::Stage;
use protocol::time::Instant;

use super::{GAME, address, calling, claim, config, hello, member, player, record, replica, term};
use crate::session::connections::Connections;
use crate::session::identity::Identity;
use crate::session::membership::{self, Membership};
use crate::session::outbox::Outbox;
use crate::session::part::Part;
use crate::session::peers::Peers;
use crate::session::replication::{self, Replication};
use crate::session::{election, rounds};
use crate::{Clock, Command, LinkId, Opening, Output, limits};

/// One player in the lobby of player 0, in term 1.
pub(crate) struct Owners {
    pub(crate) now: Instant,
    pub(crate) identity: Identity,
    pub(crate) part: Part,
    pub(crate) clock: Clock,
    pub(crate) connections: Connections,
    pub(crate) peers: Peers,
    pub(crate) membership: Membership,
    pub(crate) replication: Replication,
}

impl Owners {
    /// Player `me` among so many players. It has a link to each of them, in their order.
    pub(crate) fn new(me: u64, players: u64) -> Self {
        let (now, config) = (Instant::from_micros(1_000_000), config(me, Opening::Join));
        let state = Delta {
            claim: Some(claim(term(1, 0))),
            members: (0..players).map(member).collect(),
            profiles: (0..players).map(|it| (player(it), hello(it, None).profile)).collect(),
            ..calling(record(0, Stage::Lobby))
        };
        let mut owners = Self {
            now,
            identity: Identity {
                game: GAME,
                me: replica(me),
                key: config.key,
                secret: Secret([7; 32]),
            },
            part: if me == 0 { Part::Host } else { Part::Guest(LinkId(1)) },
            clock: Clock::set(now, limits::FIRST_TIME),
            connections: Connections::new(GAME, replica(me), config.token, 1, now),
            peers: Peers::default(),
            membership: Membership::new(player(me), config.profile, config.invitation.code, false),
            replication: Replication::new(player(me), Some(&state), now),
        };
        owners.membership.restore(
            owners.replication.state(),
            (0..players).map(player).collect(),
            Vec::new(),
        );
        for index in (0..players).filter(|&index| index != me) {
            owners.connect(index, &hello(index, Some(term(1, 0))), true);
        }
        owners
    }

    /// Establishes a link that this side has offered.
    pub(crate) fn connect(&mut self, index: u64, hello: &Hello, is_invited: bool) -> LinkId {
        let (now, state, out) = (self.now, self.replication.state(), &mut Outbox::default());
        let link = self.connections.attempt(Side::Offerer, address(index), now);
        let binding = self.connections.open(link).expect("it is new");
        self.peers.greet(now, link, binding, hello.clone(), out);
        self.peers.receive_hello(link, hello, &self.identity, state, out).expect("it is honest");
        let code = is_invited.then_some(self.membership.codes().present());
        let key = self.peers.establish(now, link, hello, state.is_member(player(index)), code);
        self.connections.establish(link, key.expect("both hellos are known"));
        self.replication.add(now, link, self.peers.get(link).expect("it is established"));
        link
    }

    pub(crate) fn link(&self, index: u64) -> LinkId {
        self.peers.with_player(player(index)).expect("the player is linked")
    }

    pub(crate) fn merge(&mut self, delta: &Delta) {
        let (replication, facts) = self.replication();
        replication.merge(delta, None, &facts, &mut Outbox::default());
    }

    pub(crate) fn membership(&mut self) -> (&mut Membership, membership::Facts<'_>) {
        let Self { now, part, clock, peers, replication, membership, .. } = self;
        (
            membership,
            membership::Facts { now: *now, part: *part, clock, state: replication.state(), peers },
        )
    }

    pub(crate) fn replication(&mut self) -> (&mut Replication, replication::Facts<'_>) {
        let Self { now, part, clock, peers, replication, membership, .. } = self;
        (replication, replication::Facts { now: *now, part: *part, clock, peers, membership })
    }

    pub(crate) fn election_facts(&self) -> election::Facts<'_> {
        let Self { now, clock, connections, peers, membership, replication, .. } = self;
        let (me, state, numbers) = (self.identity.me, replication.state(), replication.numbers());
        election::Facts {
            now: *now,
            game: GAME,
            me,
            is_waking: false,
            clock,
            state,
            numbers,
            connections,
            peers,
            membership,
        }
    }

    pub(crate) fn rounds_facts(&self) -> rounds::Facts<'_> {
        let Self { now, identity, part, clock, peers, membership, replication, .. } = self;
        rounds::Facts {
            now: *now,
            identity,
            part: *part,
            is_waking: false,
            has_server: true,
            clock,
            peers,
            membership,
            replication,
        }
    }
}

impl Outbox {
    pub(crate) fn take_all(&mut self) -> Vec<Output> {
        core::iter::from_fn(|| self.poll()).collect()
    }

    pub(crate) fn take_messages(&mut self) -> Vec<(LinkId, Message)> {
        let message = |output| match output {
            Output::Command(Command::Send { link, bytes, .. }) => {
                Some((link, peer::decode(&bytes).ok()?))
            }
            _ => None,
        };
        self.take_all().into_iter().filter_map(message).collect()
    }
}
