//! What a page has found out about its signalling server, and the two rules that depend on it: how a socket is tested,
//! and how soon a lost socket is opened again. The session's sockets and those of the game's reception follow both.
//!
//! A page tests a socket with a *probe*, a message to the socket's own id. The probe's return is an *echo*. Our server
//! and the open-source `PeerServer` return probes. PeerJS's public server may drop them, or close the socket at them.

use core::time::Duration;

use seesaw_protocol::relay;
use seesaw_protocol::signalling::{Envelope, Payload};

use crate::limits;

/// Whether the server returns probes. A later variant overrides an earlier one, so a single echo corrects a wrong
/// finding.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Echoes {
    /// No probe on a registered socket has succeeded or failed so far. An outage leaves it at that.
    #[default]
    Unknown,
    /// A socket that the server had registered has ended or timed out, and no echo has ever come.
    Missing,
    /// An echo has come, or the server is ours.
    Work,
}

/// A page's knowledge of its signalling server.
#[derive(Clone, Copy, Debug, Default)]
pub struct ServerTraits {
    echoes: Echoes,
    is_at_other_site: bool,
    /// Whether the server has announced the relay, which only our server has.
    has_relay: bool,
}

impl ServerTraits {
    /// Records that the server is not at the page's own site.
    pub const fn record_other_site(&mut self) {
        self.is_at_other_site = true;
    }

    /// Recognises our own server by a message that it sends.
    pub fn record_message(&mut self, envelope: &Envelope<Payload>) {
        if !self.has_relay && *envelope == relay::announcement() {
            self.has_relay = true;
            self.record_echoes(Echoes::Work);
        }
    }

    /// Records a finding, unless a stronger one is known.
    pub fn record_echoes(&mut self, echoes: Echoes) {
        self.echoes = self.echoes.max(echoes);
    }

    /// The strongest finding so far.
    #[must_use]
    pub const fn echoes(&self) -> Echoes {
        self.echoes
    }

    /// Whether to probe a socket now. `is_open_late` says that the socket has waited for its `OPEN` for a heartbeat.
    /// Such a socket is always probed, because the open-source server sends no `OPEN` after a takeover.
    #[must_use]
    pub fn should_probe(&self, is_open_late: bool) -> bool {
        self.echoes != Echoes::Missing || is_open_late
    }

    /// Whether a registered socket counts as alive until it ends, as it does for PeerJS. The cost is that a socket which
    /// dies silently stays unnoticed until the browser gives it up. So the page replaces such a socket after a sleep or
    /// a change of network.
    #[must_use]
    pub fn trusts_open(&self) -> bool {
        self.echoes != Echoes::Work
    }

    /// The pause before the next socket, after this number of failures in a row. It begins at `first`, and doubles up
    /// to `longest`. At somebody else's server, it goes on doubling up to [`limits::FOREIGN_BACKOFF`].
    #[must_use]
    pub fn pause(&self, (first, longest): (Duration, Duration), failures: u32) -> Duration {
        let is_foreign = self.is_at_other_site && !self.has_relay;
        let longest = if is_foreign { limits::FOREIGN_BACKOFF } else { longest };
        // The cap on the doublings keeps the shift from overflowing.
        let doublings = failures.saturating_sub(1).min(8);
        first.saturating_mul(1 << doublings).min(longest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_pass_their_limit_only_at_somebody_elses_server() {
        let pauses = |server: ServerTraits| {
            let limits = (Duration::from_secs(1), Duration::from_secs(5));
            [1, 2, 3, 4, 5, 6, u32::MAX].map(|failures| server.pause(limits, failures).as_secs())
        };
        let mut server = ServerTraits::default();
        assert_eq!(pauses(server), [1, 2, 4, 5, 5, 5, 5]);

        server.record_other_site();
        assert_eq!(pauses(server), [1, 2, 4, 8, 16, 30, 30]);

        server.record_message(&relay::announcement());
        assert_eq!(pauses(server), [1, 2, 4, 5, 5, 5, 5], "a static site names our server");
    }

    #[test]
    fn our_own_server_is_probed_even_if_its_first_socket_ends_before_the_echo() {
        let mut server = ServerTraits::default();

        server.record_message(&relay::announcement());
        server.record_echoes(Echoes::Missing);

        assert!(server.should_probe(false));
        assert!(!server.trusts_open());
    }
}
