//! Detects that a lost connection is restored, and rates a player's connection.

use core::time::Duration;

use game::PlayerSnapshot;
use seesaw_room::Connection;

/// The history of the connection so far. It is complete when both the host and the server are
/// reached.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ConnectionHistory {
    /// It was never complete.
    #[default]
    Starting,
    /// It is complete.
    Complete,
    /// It was complete, and is no longer.
    Interrupted,
}

impl ConnectionHistory {
    /// The history after the connection has become `now`.
    #[must_use]
    pub(crate) fn after(self, now: Connection) -> Self {
        match (self, now) {
            (_, Connection::Connected { server: true }) => Self::Complete,
            (Self::Starting, _) => Self::Starting,
            _ => Self::Interrupted,
        }
    }

    /// Whether an interrupted connection is complete again now.
    #[must_use]
    pub(crate) fn is_restored_by(self, now: Connection) -> bool {
        self == Self::Interrupted && self.after(now) == Self::Complete
    }
}

/// How good a player's connection with the host is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ConnectionQuality {
    /// The delay is not felt.
    Good,
    /// The other players see this one's presses late.
    Slow,
}

/// The round-trip time from which a connection is slow. A press takes half of it to reach the host, and people begin to
/// feel a delay at 100 ms (Miller 1968, "Response time in man-computer conversational transactions").
const SLOW: Duration = Duration::from_millis(200);

impl ConnectionQuality {
    /// `None` for a player who is away, or whose round trip is not known.
    #[must_use]
    pub(crate) fn of(player: &PlayerSnapshot) -> Option<Self> {
        let quality = if player.round_trip? < SLOW { Self::Good } else { Self::Slow };
        player.connected.then_some(quality)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    const COMPLETE: Connection = Connection::Connected { server: true };
    const NO_SERVER: Connection = Connection::Connected { server: false };

    #[test]
    fn a_connection_is_restored_after_an_interruption_and_not_at_the_start() {
        let mut history = ConnectionHistory::default();
        for first in [Connection::ReachingServer, NO_SERVER, COMPLETE, COMPLETE] {
            assert!(!history.is_restored_by(first), "{first:?}");
            history = history.after(first);
        }
        for lost in [Connection::Reconnecting, NO_SERVER] {
            assert!(!history.is_restored_by(lost), "{lost:?}");
            history = history.after(lost);
            assert!(history.is_restored_by(COMPLETE), "after {lost:?}");
            history = history.after(COMPLETE);
        }
    }

    #[test]
    fn a_connection_is_good_until_its_delay_is_felt() {
        let mut player = snapshot(&[("Ana", 0)]).players.remove(0);
        assert_eq!(ConnectionQuality::of(&player), None, "nothing is known");
        for (millis, quality) in [(199, ConnectionQuality::Good), (200, ConnectionQuality::Slow)] {
            player.round_trip = Some(Duration::from_millis(millis));
            assert_eq!(ConnectionQuality::of(&player), Some(quality), "{millis} ms");
        }
        player.connected = false;
        assert_eq!(ConnectionQuality::of(&player), None, "it is away");
    }
}
