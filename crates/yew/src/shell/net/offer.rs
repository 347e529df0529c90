//! A peer connection and its offer, prepared while a player types a name, before there is a session. The session's
//! first dial takes them over. Only then does the connection get its ICE servers, whose credentials may expire, and its
//! local description. Until then it gathers no candidates and contacts nobody.

use core::cell::Cell;

use gloo::timers::callback::Timeout;

use super::call::{close, promise};
use super::link::Connection;
use crate::shell::web::wants_relay;

/// How long a prepared offer is kept. If nobody joins in this time, its connection is closed.
const LIFETIME_MS: u32 = 60_000;

thread_local! {
    /// The offer that waits for a session.
    static WAITING: Cell<Option<Waiting>> = const { Cell::new(None) };
}

struct Waiting {
    connection: Connection,
    /// Whether the connection was made to lead through relays only.
    is_relayed: bool,
    _lifetime: Timeout,
}

/// Makes a connection and its offer, in place of those that waited before.
pub fn prepare() {
    discard();
    // The first link meets the same error, and deals with it.
    let Ok(mut connection) = Connection::new() else { return };
    connection.offer = Some(promise(&connection.peer, "createOffer", &[]));
    let lifetime = Timeout::new(LIFETIME_MS, discard);
    WAITING.set(Some(Waiting { connection, is_relayed: wants_relay(), _lifetime: lifetime }));
}

/// Takes the connection that waits, unless the player has asked for relays since it was made.
pub(super) fn take() -> Option<Connection> {
    let Waiting { connection, is_relayed, .. } = WAITING.take()?;
    if is_relayed == wants_relay() {
        return Some(connection);
    }
    close(&connection.peer);
    None
}

fn discard() {
    if let Some(connection) = take() {
        close(&connection.peer);
    }
}
