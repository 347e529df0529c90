//! A duel: two people at one device, each with a session of its own.

use game::{Phase, PlayerSnapshot, Snapshot};
use seesaw_protocol::id::PlayerId;
use seesaw_protocol::profile::Colour;

use super::numbers::Balance;
use crate::view_model::shared::character::Mood;

/// The place of a player at the device.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Seat {
    /// Has the keys A and D and the left or upper half of the screen.
    First,
    /// Has the arrow keys and the other half. This player's session hosts.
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

/// Gives each gamepad the seat that nobody else plays in.
#[derive(Clone, Debug, Default)]
pub(crate) struct Seating {
    /// For each seat: when its keys or paddles were last pressed, counted in such presses of both seats.
    pressed: [u64; 2],
    /// The number and the seat of each gamepad that has pressed.
    gamepads: Vec<(usize, Seat)>,
}

impl Seating {
    /// The keys or the paddles of a seat were pressed. A gamepad moves to the other seat if that is still unused.
    pub(crate) fn record_key_or_paddle(&mut self, seat: Seat) {
        self.pressed[seat as usize] = self.pressed[0].max(self.pressed[1]) + 1;
        let is_unused = |&it: &Seat| self.pressed[it as usize] == 0 && self.gamepads_in(it) == 0;
        if let Some(unused) = Seat::ALL.into_iter().find(is_unused) {
            for (_, gamepad_seat) in &mut self.gamepads {
                *gamepad_seat = unused;
            }
        }
    }

    /// The seat of a gamepad that has pressed. A new one gets a seat without a gamepad, and of two such seats the one
    /// whose keys and paddles have rested longer.
    pub(crate) fn assign_gamepad(&mut self, number: usize) -> Seat {
        if let Some(&(_, seat)) = self.gamepads.iter().find(|(known, _)| *known == number) {
            return seat;
        }
        let [first, second] = Seat::ALL.map(|it| (self.gamepads_in(it), self.pressed[it as usize]));
        let seat = if second < first { Seat::Second } else { Seat::First };
        self.gamepads.push((number, seat));
        seat
    }

    fn gamepads_in(&self, seat: Seat) -> usize {
        self.gamepads.iter().filter(|&&(_, it)| it == seat).count()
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
            _ => (Balance::of_player(player), false),
        };
        let leads = snapshot.players.iter().any(|other| other.balanced < player.balanced);
        Self { balance, mood: Mood::of(player.value, is_ready || leads), is_ready }
    }
}

/// Adapts the host's snapshot for a screen that both players read. As on a hosting display, `me` is not a player, so no
/// page calls either player "you" or records a personal best.
pub(crate) fn adapt_for_shared_screen(snapshot: &mut Snapshot) {
    snapshot.me = PlayerId::from_random(u64::MAX);
    snapshot.host = Some(snapshot.me);
    // An open menu belongs to both players, so neither is named as the host who keeps the other waiting.
    snapshot.awaits_host = false;
}

/// Whether a player has pressed both sides in the lobby, which signals readiness for a duel.
#[must_use]
pub(crate) fn has_tried_both_sides(player: &PlayerSnapshot) -> bool {
    player.warm_up.0 > 0 && player.warm_up.1 > 0
}

#[cfg(test)]
mod tests {
    use super::*;
    use Seat::{First, Second};

    /// The seats of two gamepads that press after these hands.
    fn seats_after(hands: &[Seat]) -> [Seat; 2] {
        let mut seating = Seating::default();
        for &seat in hands {
            seating.record_key_or_paddle(seat);
        }
        [0, 1].map(|number| seating.assign_gamepad(number))
    }

    #[test]
    fn a_gamepad_gets_the_free_half() {
        assert_eq!(seats_after(&[]), [First, Second]);
        assert_eq!(seats_after(&[First, First]), [Second, First]);
        assert_eq!(seats_after(&[Second]), [First, Second]);
        assert_eq!(seats_after(&[Second, First]), [Second, First], "the arrows were only tried");
    }

    #[test]
    fn a_gamepad_makes_way_for_the_keys_of_its_half_unless_both_halves_are_in_use() {
        let mut seating = Seating::default();
        assert_eq!(seating.assign_gamepad(0), First);
        seating.record_key_or_paddle(First);
        assert_eq!(seating.assign_gamepad(0), Second);
        seating.record_key_or_paddle(Second);
        assert_eq!(seating.assign_gamepad(0), Second);
    }
}
