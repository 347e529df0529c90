//! Finds the toasts that would only repeat what the lobby or the podium shows.

use game::{GameEvent, Phase};
use seesaw_protocol::name::Name;
use seesaw_room::Event;

use super::effect::Effect;
use super::game_view::GameView;
use super::shared::waiting::is_between_matches;

/// Whether `effect` is a toast whose news the page of `view` shows by itself. `view` may precede the toast's event.
#[must_use]
pub(crate) fn is_redundant(effect: Effect<'_>, view: &GameView) -> bool {
    let snapshot = &view.snapshot;
    if !is_between_matches(snapshot) {
        return false;
    }
    let is_away = |name: &Name| snapshot.away_players().iter().any(|it| it.name == *name);
    match effect {
        Effect::ToastReconnected
        | Effect::ToastEvent(GameEvent::Room(Event::HostChanged { .. })) => true,
        Effect::ToastDeparture(name) => is_away(name),
        // The podium does not show a newcomer.
        Effect::ToastEvent(GameEvent::Room(Event::Joined { name })) => {
            snapshot.phase == Phase::Lobby || is_away(name)
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use game::Snapshot;

    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    /// Which of these toasts about `name` remain while Ben is away: departure, arrival, new host and reconnection.
    fn remaining(phase: Phase, name: &str) -> [bool; 4] {
        let mut game = Snapshot { phase, ..snapshot(&[("Ana", 0), ("Ben", 0)]) };
        game.away.players.push(game.players[1].id);
        let view = GameView::from(game);
        let name = Name::clean(name).unwrap();
        let joined = GameEvent::Room(Event::Joined { name: name.clone() });
        let new_host = GameEvent::Room(Event::HostChanged { host: view.snapshot.me });
        let toasts = [
            Effect::ToastDeparture(&name),
            Effect::ToastEvent(&joined),
            Effect::ToastEvent(&new_host),
            Effect::ToastReconnected,
        ];
        toasts.map(|toast| !is_redundant(toast, &view))
    }

    #[test]
    fn going_away_and_returning_between_matches_has_no_toast() {
        assert_eq!(remaining(Phase::Lobby, "Ben"), [false; 4]);
        assert_eq!(remaining(Phase::Podium { winners: Vec::new() }, "Ben"), [false; 4]);
    }

    #[test]
    fn what_the_page_does_not_show_keeps_its_toast() {
        let podium = Phase::Podium { winners: Vec::new() };
        assert_eq!(remaining(Phase::Lobby, "Cy"), [true, false, false, false]);
        assert_eq!(remaining(podium, "Cy"), [true, true, false, false]);
        assert_eq!(remaining(Phase::Result { winners: Vec::new(), last: false }, "Cy"), [true; 4]);
    }
}
