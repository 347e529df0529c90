//! A duel: two people at one device, each with a session of its own.

use game::{Phase, PlayerSnapshot, Snapshot};
use protocol::delta::Colour;
use protocol::id::PlayerId;

use super::character::Mood;
use super::round::Balance;

/// The place of a player at the device.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Seat {
    /// Has the keys A and D, the gamepad that pressed first, and the left or upper half of the screen.
    First,
    /// Has the arrow keys, the other gamepad, and the other half. This player's session hosts.
    Second,
}

impl Seat {
    pub(crate) const ALL: [Self; 2] = [Self::First, Self::Second];

    /// The character of this seat. Neither is blue or orange, which stand for left and right.
    #[must_use]
    pub(crate) fn colour(self) -> Colour {
        Colour::from(match self {
            Self::First => 2,
            Self::Second => 4,
        })
    }

    /// The player in this seat.
    #[must_use]
    pub(crate) fn player(self, snapshot: &Snapshot) -> Option<&PlayerSnapshot> {
        snapshot.players.iter().find(|player| player.colour == self.colour())
    }
}

/// What its half of the screen shows of a player.
pub(crate) struct Duellist {
    pub(crate) balance: Balance,
    pub(crate) mood: Mood,
    /// Whether the player only waits for the other one to press both sides too.
    pub(crate) is_ready: bool,
}

impl Duellist {
    pub(crate) fn of(player: &PlayerSnapshot, snapshot: &Snapshot) -> Self {
        let (balance, is_ready) = match snapshot.phase {
            Phase::Lobby => (Balance::of_warm_up(player.warm_up), has_tried_both_sides(player)),
            _ => (Balance::of_player(player, snapshot), false),
        };
        let leads = snapshot.players.iter().any(|other| other.balanced < player.balanced);
        Self { balance, mood: Mood::of(player.value, is_ready || leads), is_ready }
    }
}

/// Adapts the host's snapshot for a screen that both players read. As on a hosting display, `me` is not a player, so no
/// page calls either player "you" or records a personal best.
pub(crate) fn share_screen(snapshot: &mut Snapshot) {
    snapshot.me = PlayerId::from_random(u64::MAX);
    snapshot.host = Some(snapshot.me);
}

/// Whether a player has pressed both sides in the lobby, which signals readiness for a duel.
#[must_use]
pub(crate) fn has_tried_both_sides(player: &PlayerSnapshot) -> bool {
    player.warm_up.0 > 0 && player.warm_up.1 > 0
}
