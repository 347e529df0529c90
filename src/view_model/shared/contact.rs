//! Whether a page still hears anybody, and whether it may therefore call itself offline.
//!
//! The browser's claim that it has no network proves nothing, so the session decides whether something is wrong. But a
//! timeout takes seconds. When the browser reports a loss, the page therefore counts as out of touch until it hears
//! somebody again, and the driver has the session test its connections at once.

use game::Snapshot;
use seesaw_room::transport::Incoming;
use seesaw_room::{Connection, Ending, Input};

use super::player::is_alone;

/// The latest evidence about the page's connections.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Contact {
    /// Nothing has failed since the last message, or since the start.
    #[default]
    Unbroken,
    /// A socket to the server has closed or failed to open, and no message has arrived since.
    SocketFailed,
    /// The browser has reported the loss of its network, and no message has arrived since.
    InDoubt,
}

impl Contact {
    /// The evidence after an input of the session.
    #[must_use]
    pub(crate) const fn after(self, incoming: &Incoming) -> Self {
        match (self, incoming) {
            (
                _,
                Incoming::Frame { .. }
                | Incoming::Input(Input::Signalled { .. } | Input::Received { .. }),
            ) => Self::Unbroken,
            (Self::Unbroken, Incoming::Input(Input::SocketClosed { .. })) => Self::SocketFailed,
            _ => self,
        }
    }

    /// Whether the page hears neither its server nor another player.
    #[must_use]
    pub(crate) fn is_lost(self, snapshot: &Snapshot) -> bool {
        match self {
            Self::Unbroken => snapshot.connection == Connection::Ended(Ending::ServerUnreachable),
            // A page has several sockets, and may have links that need none.
            Self::SocketFailed => !reaches_anybody(snapshot),
            Self::InDoubt => true,
        }
    }
}

/// Whether the session is known to have the server or another player.
fn reaches_anybody(snapshot: &Snapshot) -> bool {
    match snapshot.connection {
        Connection::Connected { server } => server || !is_alone(snapshot),
        Connection::FindingHost | Connection::CatchingUp | Connection::HostAbsent => true,
        Connection::ReachingServer | Connection::Reconnecting | Connection::Ended(_) => false,
    }
}

#[cfg(test)]
mod tests {
    use seesaw_room::SocketId;

    use super::*;
    use crate::view_model::GameView;
    use crate::view_model::tests::snapshot;

    const COMPLETE: Connection = Connection::Connected { server: true };
    const NO_SERVER: Connection = Connection::Connected { server: false };
    const CLOSED: Incoming = Incoming::Input(Input::SocketClosed { socket: SocketId(1) });
    const MESSAGE: Incoming = Incoming::Frame { socket: SocketId(1), bytes: Vec::new() };

    /// The view of a player who has no company.
    fn view(contact: Contact, connection: Connection) -> GameView {
        let snapshot = Snapshot { connection, ..snapshot(&[("Ana", 0)]) };
        GameView { is_out_of_touch: contact.is_lost(&snapshot), ..snapshot.into() }
    }

    #[test]
    fn a_page_is_offline_only_if_it_hears_nobody_and_the_browser_has_no_network() {
        let working = view(Contact::default().after(&MESSAGE), COMPLETE);
        let broken = view(Contact::default().after(&CLOSED), NO_SERVER);

        assert!(!working.is_offline(true));
        assert!(!working.is_offline(false), "the server on this laptop answers");
        assert!(!broken.is_offline(true), "the page blames the server instead");
        assert!(broken.is_offline(false));
    }

    #[test]
    fn a_reported_loss_counts_before_any_timeout_and_until_the_next_message() {
        let waiting = Contact::InDoubt.after(&Input::Tick.into()).after(&CLOSED);

        assert!(view(waiting, COMPLETE).is_offline(false));
        assert!(!view(waiting.after(&MESSAGE), COMPLETE).is_offline(false));
    }

    #[test]
    fn a_page_that_opens_or_looks_for_its_host_is_offline_only_after_a_failure() {
        for connection in [Connection::ReachingServer, Connection::Reconnecting] {
            assert!(!view(Contact::Unbroken, connection).is_offline(false), "{connection:?}");
            assert!(view(Contact::SocketFailed, connection).is_offline(false), "{connection:?}");
        }
    }

    #[test]
    fn a_page_that_hears_a_friend_or_has_another_socket_is_not_offline() {
        let with_friend = Snapshot { connection: NO_SERVER, ..snapshot(&[("Ana", 0), ("Ben", 0)]) };

        assert!(!Contact::SocketFailed.is_lost(&with_friend));
        assert!(!view(Contact::SocketFailed, COMPLETE).is_offline(false));
    }

    #[test]
    fn a_missing_route_is_not_blamed_on_the_network_while_the_server_answers() {
        let ended = |ending| view(Contact::Unbroken, Connection::Ended(ending));

        assert!(!ended(Ending::NoRoute).is_offline(false));
        assert!(ended(Ending::ServerUnreachable).is_offline(false));
    }
}
