//! The table of registered clients. The broker looks clients up by socket, by peer id, and by when
//! they time out.

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use seesaw_protocol::time::Instant;

use crate::ids::{PeerId, SocketId, Source, Token};
use crate::rate_limiter::RateLimiter;

/// A registered client.
#[derive(Debug)]
pub(crate) struct Client {
    pub(crate) id: PeerId,
    pub(crate) token: Token,
    pub(crate) source: Source,
    pub(crate) limiter: RateLimiter,
    /// The client times out when it sent nothing for this long.
    pub(crate) lease: Duration,
    /// When the client last sent something or, if it is paused, when the pause ends.
    pub(crate) last_seen: Instant,
}

/// The registered clients.
///
/// Invariant: `clients`, `sockets` and `checks` hold the same clients, each exactly once.
#[derive(Debug, Default)]
pub(crate) struct Registry {
    clients: BTreeMap<SocketId, Entry>,
    sockets: BTreeMap<PeerId, SocketId>,
    /// When each client is next checked for a timeout, earliest first. A check is never later than the timeout. It is
    /// not moved when the client sends something, which keeps messages cheap.
    checks: BTreeSet<(Instant, SocketId)>,
}

#[derive(Debug)]
struct Entry {
    client: Client,
    check: Instant,
}

impl Client {
    fn times_out_at(&self) -> Instant {
        self.last_seen + self.lease
    }
}

impl Registry {
    pub(crate) fn len(&self) -> usize {
        self.clients.len()
    }

    pub(crate) fn contains(&self, socket: SocketId) -> bool {
        self.clients.contains_key(&socket)
    }

    /// The registered ids, in ascending order.
    pub(crate) fn ids(&self) -> impl Iterator<Item = &PeerId> {
        self.sockets.keys()
    }

    /// The socket of the client with this id.
    pub(crate) fn socket_of(&self, id: &str) -> Option<SocketId> {
        self.sockets.get(id).copied()
    }

    /// The client with this id, and its socket.
    pub(crate) fn client_with_id(&self, id: &str) -> Option<(SocketId, &Client)> {
        let socket = self.socket_of(id)?;
        Some((socket, self.client(socket)?))
    }

    /// The client of this socket.
    pub(crate) fn client(&self, socket: SocketId) -> Option<&Client> {
        self.clients.get(&socket).map(|entry| &entry.client)
    }

    /// The client of this socket.
    pub(crate) fn client_mut(&mut self, socket: SocketId) -> Option<&mut Client> {
        self.clients.get_mut(&socket).map(|entry| &mut entry.client)
    }

    /// Registers a client. The socket must be new and the id free.
    pub(crate) fn insert(&mut self, socket: SocketId, client: Client) {
        debug_assert!(!self.clients.contains_key(&socket), "a socket registers once");
        debug_assert!(!self.sockets.contains_key(&client.id), "an id has one socket");
        let check = client.times_out_at();
        self.sockets.insert(client.id.clone(), socket);
        self.checks.insert((check, socket));
        self.clients.insert(socket, Entry { client, check });
    }

    /// Removes the client of this socket, if it is registered.
    pub(crate) fn remove(&mut self, socket: SocketId) -> Option<Client> {
        let Entry { client, check } = self.clients.remove(&socket)?;
        self.sockets.remove(&client.id);
        self.checks.remove(&(check, socket));
        Some(client)
    }

    /// When [`Registry::timed_out`] must be asked next.
    pub(crate) fn next_check(&self) -> Option<Instant> {
        self.checks.first().map(|(check, _)| *check)
    }

    /// The socket of a client that has timed out, if any. A client that was active since its last check is rescheduled.
    pub(crate) fn timed_out(&mut self, now: Instant) -> Option<SocketId> {
        loop {
            let (check, socket) = *self.checks.first()?;
            if check > now {
                return None;
            }
            let entry = self.clients.get_mut(&socket)?;
            let timeout = entry.client.times_out_at();
            if timeout <= now {
                return Some(socket);
            }
            entry.check = timeout;
            self.checks.remove(&(check, socket));
            self.checks.insert((timeout, socket));
        }
    }
}
