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
    static PREPARED: Cell<Option<PreparedOffer>> = const { Cell::new(None) };
}

struct PreparedOffer {
    connection: Connection,
    /// Whether the connection was made to lead through relays only.
    is_relay_only: bool,
    _lifetime: Timeout,
}

/// Prepares a connection and its offer, and discards any that were prepared before.
pub fn prepare() {
    discard();
    // An error is ignored here, because the first link runs into the same one and handles it.
    let Ok(mut connection) = Connection::new() else { return };
    connection.offer = Some(promise(&connection.peer, "createOffer", &[]));
    let lifetime = Timeout::new(LIFETIME_MS, discard);
    PREPARED.set(Some(PreparedOffer {
        connection,
        is_relay_only: wants_relay(),
        _lifetime: lifetime,
    }));
}

/// Takes the prepared connection. If the player has switched relay-only mode on or off since it was made, closes it
/// and returns `None`.
pub(super) fn take() -> Option<Connection> {
    let PreparedOffer { connection, is_relay_only, .. } = PREPARED.take()?;
    if is_relay_only == wants_relay() {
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
