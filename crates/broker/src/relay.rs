//! The relay, sans-IO: finds the destination of each binary [`Frame`], and charges the frame to its sender's rate
//! limits.
//!
//! A [`Relay`] runs beside a [`Broker`](crate::Broker) and follows its events. It forwards frames only between players
//! of the same game whose clients have asked for the relay. It queues nothing: a frame for an absent player is dropped,
//! and the two players' transports recover from the loss.

use std::collections::BTreeMap;

use core::time::Duration;

use seesaw_protocol::id::{Address, PlayerId, RoomId};
use seesaw_protocol::peer::Channel;
use seesaw_protocol::relay::Frame;
use seesaw_protocol::time::Instant;
use serde::{Deserialize, Serialize};

use crate::budgets::Budgets;
use crate::ids::{PeerId, SocketId, Source};
use crate::io::Event;
use crate::limits;
use crate::rate_limiter::Rate;

/// A link is counted as active for this long after its last frame. An idle link has a ping every four seconds.
const LINK_LIFETIME: Duration = Duration::from_secs(10);

/// The maximum number of links that are counted.
const COUNTED_LINKS: usize = 100_000;

/// The relay's rate limits. A frame is charged its length plus [`limits::RELAY_OVERHEAD_BYTES`]. While any limit is
/// exceeded, the sender's live frames are dropped, and its socket is read more slowly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RelayConfig {
    /// For one player.
    pub client_rate: Rate,
    /// For all players of one game.
    pub game_rate: Rate,
    /// For all players of one source.
    pub source_rate: Rate,
}

impl Default for RelayConfig {
    fn default() -> Self {
        Self {
            client_rate: limits::RELAY_CLIENT_RATE,
            game_rate: limits::RELAY_GAME_RATE,
            source_rate: limits::RELAY_SOURCE_RATE,
        }
    }
}

/// A frame on its way to a player, who may be at another node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parcel {
    /// The game of both players.
    pub game: RoomId,
    /// The destination.
    pub to: PlayerId,
    /// The sender's source.
    pub source: Source,
    /// The frame as the destination gets it.
    pub frame: Vec<u8>,
}

impl Parcel {
    /// The bytes that travel between nodes, in postcard's wire format.
    #[must_use]
    pub fn encode(&self) -> Vec<u8> {
        seesaw_protocol::peer::plain_bytes(self)
    }

    /// Decodes a parcel from another node. Returns `None` if it is malformed or does not contain a player's frame.
    #[must_use]
    pub fn decode(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes::<Self>(bytes).ok().filter(|parcel| parcel.sender().is_some())
    }

    /// Whether the frame belongs to the live channel, and so should be dropped rather than delivered late.
    #[must_use]
    pub fn is_live(&self) -> bool {
        matches!(Frame::decode(&self.frame), Some(Frame::Record { channel: Channel::Live, .. }))
    }

    fn sender(&self) -> Option<PlayerId> {
        let Frame::Record { peer, .. } = Frame::decode(&self.frame)? else { return None };
        Some(peer)
    }
}

/// What becomes of a client's frame.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Disposition {
    /// Send it back: it is a probe.
    Echo,
    /// Pass it on.
    Pass(Parcel),
    /// Drop it: it is a live frame, and a rate limit is exceeded.
    OverLimit,
    /// Drop it: its socket is not, or no longer, registered under a player's address.
    Unregistered,
    /// Close the socket: the bytes are not a valid frame.
    Invalid,
}

/// The relay of one node.
#[derive(Debug)]
pub struct Relay {
    /// The sockets that have asked for the relay.
    clients: BTreeMap<SocketId, Client>,
    players: BTreeMap<(RoomId, PlayerId), SocketId>,
    client_budgets: Budgets<(RoomId, PlayerId)>,
    game_budgets: Budgets<RoomId>,
    source_budgets: Budgets<Source>,
    /// When each link last carried a frame. Only frames to the player with the higher id are recorded, so that exactly
    /// one node counts the link.
    links: BTreeMap<(RoomId, PlayerId, PlayerId), Instant>,
}

#[derive(Clone, Copy, Debug)]
struct Client {
    source: Source,
    player: Option<(RoomId, PlayerId)>,
}

impl Relay {
    /// A relay without clients.
    #[must_use]
    pub const fn new(config: RelayConfig) -> Self {
        Self {
            clients: BTreeMap::new(),
            players: BTreeMap::new(),
            client_budgets: Budgets::new(config.client_rate),
            game_budgets: Budgets::new(config.game_rate),
            source_budgets: Budgets::new(config.source_rate),
            links: BTreeMap::new(),
        }
    }

    /// Records that a new socket asks for the relay. Call this before the broker learns of the socket.
    pub fn connect(&mut self, socket: SocketId, source: Source) {
        self.clients.insert(socket, Client { source, player: None });
    }

    /// Forgets a socket that has closed.
    pub fn disconnect(&mut self, socket: SocketId) {
        self.unregister(socket);
        self.clients.remove(&socket);
    }

    /// Whether a socket has asked for the relay. If so, the shell must send the
    /// [announcement](seesaw_protocol::relay::announcement) as its `OPEN`.
    #[must_use]
    pub fn serves(&self, socket: SocketId) -> bool {
        self.clients.contains_key(&socket)
    }

    /// Follows the broker's registrations. Call this for each event of the broker.
    pub fn observe(&mut self, event: &Event) {
        match event {
            Event::Registered { socket, id } => self.register(*socket, id),
            Event::Resumed { socket, id, replaced } => {
                self.unregister(*replaced);
                self.register(*socket, id);
            }
            Event::Unregistered { socket, .. } => self.unregister(*socket),
            _ => {}
        }
    }

    /// Decides what to do with a frame from `socket`, and charges its sender. If the returned instant is in the future,
    /// the socket must not be read until then.
    pub fn receive(
        &mut self,
        now: Instant,
        socket: SocketId,
        bytes: &[u8],
    ) -> (Disposition, Instant) {
        let Some(frame) = Frame::decode(bytes) else { return (Disposition::Invalid, now) };
        let Some(&Client { source, player: Some((game, sender)) }) = self.clients.get(&socket)
        else {
            return (Disposition::Unregistered, now);
        };
        let charge = bytes.len() + limits::RELAY_OVERHEAD_BYTES;
        let paid_at = (self.client_budgets.charge(now, (game, sender), charge))
            .max(self.game_budgets.charge(now, game, charge))
            .max(self.source_budgets.charge(now, source, charge));
        let disposition = match frame {
            Frame::Probe => Disposition::Echo,
            Frame::Record { channel: Channel::Live, .. } if paid_at > now => Disposition::OverLimit,
            Frame::Record { channel, peer: to, record } => {
                let frame = Frame::Record { channel, peer: sender, record }.encode();
                Disposition::Pass(Parcel { game, to, source, frame })
            }
        };
        (disposition, paid_at)
    }

    /// The socket to send a parcel on, if its destination is at this node.
    pub fn deliver(&mut self, now: Instant, parcel: &Parcel) -> Option<SocketId> {
        let socket = *self.players.get(&(parcel.game, parcel.to))?;
        if let Some(sender) = parcel.sender().filter(|&sender| sender < parcel.to)
            && self.links.len() < COUNTED_LINKS
        {
            self.links.insert((parcel.game, sender, parcel.to), now);
        }
        Some(socket)
    }

    /// The source of a socket that has asked for the relay.
    #[must_use]
    pub fn source(&self, socket: SocketId) -> Option<Source> {
        self.clients.get(&socket).map(|client| client.source)
    }

    /// How many pairs of players have exchanged frames lately.
    #[must_use]
    pub fn links(&self) -> usize {
        self.links.len()
    }

    /// Forgets idle links and full buckets. To be called about once a second.
    pub fn sweep(&mut self, now: Instant) {
        self.client_budgets.sweep(now);
        self.game_budgets.sweep(now);
        self.source_budgets.sweep(now);
        self.links.retain(|_, used_at| now < *used_at + LINK_LIFETIME);
    }

    fn register(&mut self, socket: SocketId, id: &PeerId) {
        if let Some(client) = self.clients.get_mut(&socket)
            && let Ok(Address::Player { room: game, player }) = id.as_str().parse()
        {
            client.player = Some((game, player));
            self.players.insert((game, player), socket);
        }
    }

    fn unregister(&mut self, socket: SocketId) {
        if let Some(player) = self.clients.get_mut(&socket).and_then(|client| client.player.take())
        {
            self.players.remove(&player);
        }
    }
}
