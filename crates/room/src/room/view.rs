//! What an application and a shell can read of a room.

use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::{Instant, Offset};

use super::{Application, Room};
use crate::clock::Clock;
use crate::election::Discovery;
use crate::identity::Identity;
use crate::input::LinkId;
use crate::membership::{Membership, Presence};
use crate::outbox::Outbox;
use crate::peers::{Peer, Peers};
use crate::role::Role;
use crate::server_traits::Echoes;
use crate::state::RoomState;
use crate::statistics::{Leadership, LeadershipRole, LinkStatistics, SessionStatistics};
use crate::status::{Connection, Ending};

/// A room at one instant. Unlike a reference to the [`Room`], it can be held [beside the outbox](Room::split).
#[derive(Clone, Copy, Debug)]
pub struct View<'a> {
    /// The time of the present input.
    pub now: Instant,
    /// The room, and this page's player in it.
    pub identity: &'a Identity,
    /// Whether this player hosts, or who does.
    pub role: Role,
    /// The estimate of the room's clock.
    pub clock: &'a Clock,
    /// The other ends of this page's links.
    pub peers: &'a Peers,
    /// Who is connected, and this player's profile and invite codes.
    pub membership: &'a Membership,
}

impl<'a> View<'a> {
    /// The players who are connected.
    #[must_use]
    pub const fn presence(&self) -> &'a Presence {
        self.membership.presence()
    }

    /// The last round trip between a player and the host: of this page's own link, or as the host has reported it.
    #[must_use]
    pub fn round_trip(&self, player: PlayerId) -> Option<Duration> {
        self.membership.round_trip(player, self.role, self.peers)
    }
}

impl Room {
    /// The room at the time of the last input.
    #[inline]
    #[must_use]
    pub const fn view(&self) -> View<'_> {
        let Self { now, identity, clock, peers, membership, .. } = self;
        View { now: *now, identity, role: self.election.role(), clock, peers, membership }
    }

    /// The [view](Self::view) and the [outbox](Self::outbox) at once.
    #[inline]
    pub const fn split(&mut self) -> (View<'_>, &mut Outbox) {
        let Self { now, identity, clock, peers, membership, election, outbox, .. } = self;
        (View { now: *now, identity, role: election.role(), clock, peers, membership }, outbox)
    }

    /// Whether this player hosts, or who does.
    #[inline]
    #[must_use]
    pub const fn role(&self) -> Role {
        self.election.role()
    }

    /// Whether the page has only just woken up, so that inputs from the time of its sleep may still arrive.
    #[inline]
    #[must_use]
    pub fn is_waking(&self) -> bool {
        self.page.is_waking(self.now)
    }

    /// Whether this player hosts, and has [throttled](crate::Outbox::queueing_delay) its messages by much.
    #[inline]
    #[must_use]
    pub fn is_behind(&self) -> bool {
        self.outbox.throttle.is_behind()
    }

    /// Whether the signalling server has registered this player's address.
    #[inline]
    #[must_use]
    pub fn has_server(&self) -> bool {
        self.connections.has_server()
    }

    /// Whether the signalling server returns a page's messages to itself.
    #[must_use]
    pub const fn echoes(&self) -> Echoes {
        self.connections.echoes()
    }

    /// Why the session is over, if it is.
    #[must_use]
    pub const fn ending(&self) -> Option<Ending> {
        self.election.ending()
    }

    /// When the room or its application next needs a tick; `None` once the session has ended.
    #[must_use]
    #[doc(alias = "poll_timeout")]
    pub fn next_wake(&self) -> Option<Instant> {
        if self.ending().is_some() {
            return None;
        }
        let wake = self.outbox.throttle.next_wake(self.outbox.next_wake());
        self.page.next_wake(wake)
    }

    /// The earliest time for which a wake-up was [asked for](Outbox::wake_at) after the last input.
    #[must_use]
    pub const fn requested_wake(&self) -> Option<Instant> {
        self.outbox.next_wake()
    }

    /// How this player is connected to the room.
    #[must_use]
    pub fn connection(&self, app: &dyn Application) -> Connection {
        if let Some(ending) = self.ending() {
            return Connection::Ended(ending);
        }

        let me = self.identity.me.player;
        let is_member = app.state().is_member(me);
        let server = self.has_server();
        match self.role() {
            Role::Host => Connection::Connected { server },
            Role::Guest(link) if is_member && self.membership.presence().contains(me) => {
                if app.has_state_of(link) {
                    Connection::Connected { server }
                } else {
                    Connection::CatchingUp
                }
            }
            _ if is_member => Connection::Reconnecting,
            _ if !server => Connection::ReachingServer,
            _ if self.election.search().is_some_and(Discovery::found_nobody) => {
                Connection::HostAbsent
            }
            _ => Connection::FindingHost,
        }
    }

    /// The away host: the first host that was lost in the application's lobby, and may still get its place back.
    #[must_use]
    pub fn awaited_host(&self, state: &RoomState) -> Option<PlayerId> {
        self.election.away_host(self.now, state)
    }

    /// Whether this player has come back to the lobby that it hosted, and expects to host its guests again shortly.
    /// Until then, its role and the list of connected players change several times.
    #[must_use]
    pub fn is_returning_host(&self) -> bool {
        // A mere stall must not take the lobby off the screen, which would close its open dialogs.
        let may_have_kept_guests = self.page.was_last_sleep_brief()
            && self.role().is_host()
            && self.peers.iter().any(|(_, peer)| peer.follows(self.identity.me));
        self.election.is_returning_host() && !may_have_kept_guests
    }

    /// This page's knowledge of who hosts.
    #[must_use]
    pub fn leadership(&self) -> Leadership<'_> {
        let role = match (self.role(), self.election.search()) {
            (Role::Host, _) => LeadershipRole::Host,
            (Role::Guest(link), _) => {
                LeadershipRole::Guest { host: self.peers.get(link).map(Peer::replica) }
            }
            (Role::Neither, Some(search)) => {
                LeadershipRole::Discovering { line: search.succession() }
            }
            (Role::Neither, None) if self.ending().is_some() => LeadershipRole::Ended,
            (Role::Neither, None) => LeadershipRole::Unloaded,
        };
        Leadership { role, presence: self.membership.presence().players() }
    }

    /// The statistics at `now`. The application says on which links it holds live messages back.
    #[must_use]
    pub fn statistics(
        &self,
        now: Instant,
        state: &RoomState,
        is_congested: &dyn Fn(LinkId) -> bool,
    ) -> SessionStatistics {
        let Self { clock, peers, .. } = self;
        let links = self.connections.iter().filter(|&(link, _)| !peers.is_down(link));
        let links = links.map(|(link, _)| LinkStatistics {
            link,
            peer: peers.get(link).map(Peer::replica),
            round_trip: peers.get(link).and_then(|peer| peer.liveness().round_trip()),
            congested: is_congested(link),
        });
        SessionStatistics {
            me: self.identity.me,
            term: state.host_term(),
            offset: Offset::between(now, clock.shared(now)),
            clock_samples: clock.samples(),
            links: links.collect(),
        }
    }
}
