//! Notices when a player's connection becomes slow, and when it recovers.

use core::time::Duration;

use game::{PlayerSnapshot, Snapshot};
use log::Level;
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::Instant;
use seesaw_room::logging::player_name;

use crate::view_model::ConnectionQuality;

/// How long a new quality must last. Otherwise a round trip near the limit would cause an event with each ping.
const SETTLING_TIME: Duration = Duration::from_secs(3);

/// What was last logged about the connections of a game.
#[derive(Default)]
pub(crate) struct SlowConnections {
    slow: Vec<PlayerId>,
    /// The players whose quality differs from what was logged, and since when.
    changing: Vec<(PlayerId, Instant)>,
}

impl SlowConnections {
    /// Logs the changes that a new snapshot confirms. Only this player's own slow connection is a warning.
    pub(crate) fn log_changes(&mut self, snapshot: &Snapshot, now: Instant) {
        self.slow.retain(|&id| snapshot.player(id).is_some());
        self.changing.retain(|&(id, _)| snapshot.player(id).is_some());

        for player in &snapshot.players {
            let Some(quality) = self.settled_change(player, now) else { continue };
            let (level, state) = match quality {
                ConnectionQuality::Slow if player.id == snapshot.me => (Level::Warn, "slow"),
                ConnectionQuality::Slow => (Level::Info, "slow"),
                ConnectionQuality::Good => (Level::Info, "no longer slow"),
            };
            let name = player_name(Some(&player.name));
            let millis = player.round_trip.unwrap_or_default().as_millis();
            log::log!(
                level,
                "the connection of {name} to the host is {state}: a round trip takes {millis} ms"
            );
        }
    }

    /// Records a player's quality, and returns it once it has been new for [`SETTLING_TIME`].
    fn settled_change(
        &mut self,
        player: &PlayerSnapshot,
        now: Instant,
    ) -> Option<ConnectionQuality> {
        let position = self.changing.iter().position(|&(id, _)| id == player.id);
        let since = match position {
            Some(position) => self.changing.swap_remove(position).1,
            None => now,
        };
        let quality = ConnectionQuality::of(player)?;
        let is_slow = quality == ConnectionQuality::Slow;
        if is_slow == self.slow.contains(&player.id) {
            return None;
        }
        if now < since + SETTLING_TIME {
            self.changing.push((player.id, since));
            return None;
        }

        if is_slow {
            self.slow.push(player.id);
        } else {
            self.slow.retain(|&id| id != player.id);
        }
        Some(quality)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view_model::tests::snapshot;

    /// The changes that one round trip a second causes.
    fn changes(round_trips_ms: &[u64]) -> Vec<ConnectionQuality> {
        let mut connections = SlowConnections::default();
        let mut player = snapshot(&[("Ben", 0)]).players.remove(0);
        let mut changes = Vec::new();
        for (second, &millis) in (0..).zip(round_trips_ms) {
            player.round_trip = Some(Duration::from_millis(millis));
            let now = Instant::default() + Duration::from_secs(second);
            changes.extend(connections.settled_change(&player, now));
        }
        changes
    }

    #[test]
    fn a_slow_period_has_one_event_at_each_end() {
        let round_trips = [[20; 10], [1_500; 10], [20; 10]].concat();

        assert_eq!(changes(&round_trips), [ConnectionQuality::Slow, ConnectionQuality::Good]);
    }

    #[test]
    fn a_round_trip_that_wavers_around_the_limit_has_no_event() {
        assert_eq!(changes(&[190, 210].repeat(20)), []);
    }
}
