//! Decides whether a game keeps the screen on. A phone whose screen sleeps drops out of the game.

use game::Snapshot;
use seesaw_room::Connection;

use super::player::waited_for;
use super::waiting::{guests, waiting_guests};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Wakefulness {
    /// The screen may sleep.
    #[default]
    Never,
    /// The screen stays on only while somebody touches the page now and then.
    WhileAttended,
    Always,
}

impl Wakefulness {
    #[must_use]
    pub(crate) fn of(snapshot: &Snapshot) -> Self {
        // The page that waits for an absent host holds a time-limited wake lock of its own.
        if matches!(snapshot.connection, Connection::Ended(_) | Connection::HostAbsent) {
            return Self::Never;
        }
        // A host who has walked off must become away, or nobody could start. A host who only watches has no reason to
        // touch the page, which may be the screen that everybody looks at.
        let is_player = waited_for(snapshot).any(|player| player.id == snapshot.me);
        let is_awaited = waiting_guests(snapshot).is_some_and(|waiting| !waiting.is_empty());
        let are_all_ready = guests(snapshot).all(|guest| guest.ready);
        if is_player && is_awaited && are_all_ready { Self::WhileAttended } else { Self::Always }
    }
}

#[cfg(test)]
mod tests {
    use game::Phase;
    use seesaw_protocol::profile::Participation;

    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    const PODIUM: Phase = Phase::Podium { winners: Vec::new() };

    /// The host's snapshot, in which both guests are ready.
    fn all_ready(phase: Phase) -> Snapshot {
        let mut game = Snapshot { phase, ..snapshot(&[("Ana", 0), ("Ben", 0), ("Cy", 0)]) };
        game.players[1].ready = true;
        game.players[2].ready = true;
        game
    }

    #[test]
    fn a_host_for_whom_all_guests_wait_must_attend_to_the_page() {
        for phase in [Phase::Lobby, PODIUM] {
            let mut game = all_ready(phase);
            assert_eq!(Wakefulness::of(&game), Wakefulness::WhileAttended);

            game.players[2].ready = false;
            game.players[2].connected = false;
            assert_eq!(Wakefulness::of(&game), Wakefulness::WhileAttended, "Cy is away");
        }
    }

    #[test]
    fn every_other_screen_stays_on() {
        let changed = |change: fn(&mut Snapshot)| {
            let mut game = all_ready(Phase::Lobby);
            change(&mut game);
            game
        };
        for (case, game) in [
            ("a guest is not ready", changed(|game| game.players[2].ready = false)),
            ("the host is alone", changed(|game| game.players.truncate(1))),
            (
                "the host watches",
                changed(|game| game.players[0].participation = Participation::Spectator),
            ),
            ("the page is a guest's", changed(|game| game.me = game.players[1].id)),
            ("a match runs", all_ready(Phase::Result { winners: Vec::new(), last: false })),
        ] {
            assert_eq!(Wakefulness::of(&game), Wakefulness::Always, "{case}");
        }
    }
}
