//! Which controls ask the player first, because a match runs and they can't be taken back.

use game::Control;
use seesaw_room::Connection;

use super::effect::{GameMode, Shown};

pub(crate) fn must_confirm(shown: &Shown, control: &Control) -> bool {
    let hosted = shown.snapshot().filter(|it| it.is_host() && shown.is_in_match());
    match *control {
        Control::Leave => is_needed_by_others(shown),
        Control::EndMatch | Control::ReplaceInvitation => hosted.is_some(),
        Control::Remove(player) => hosted.is_some_and(|it| it.player(player).is_some()),
        _ => false,
    }
}

/// Whether leaving now would affect the match of other people.
pub(crate) fn is_needed_by_others(shown: &Shown) -> bool {
    let Some(snapshot) = shown.snapshot() else { return false };
    // A page that is cut off does not know who is still there.
    let is_informed = snapshot.connection == Connection::Connected { server: true };
    let mut others = snapshot.players.iter().filter(|player| player.id != snapshot.me);
    shown.mode() != GameMode::Practice
        && shown.is_in_match()
        && (snapshot.is_host() || snapshot.player(snapshot.me).is_some_and(|me| me.plays))
        && others.any(|player| player.connected || !is_informed)
}

#[cfg(test)]
mod tests {
    use core::time::Duration;
    use std::rc::Rc;

    use game::{Admission, Phase, Snapshot};
    use seesaw_protocol::id::PlayerId;

    use super::*;
    use crate::view_model::shared::player::tests::snapshot;

    const RESULT: Phase = Phase::Result { winners: Vec::new(), last: false };

    /// What the host of a game of two is shown.
    fn hosted(mode: GameMode, phase: Phase, is_ben_there: bool) -> Shown {
        let mut shown = Shown::new(mode);
        let mut game = snapshot(&[("Ana", 1), ("Ben", 1)]);
        game.players[1].connected = is_ben_there;
        shown.show(Rc::new(Snapshot { phase, ..game }.into()));
        shown
    }

    #[test]
    fn what_can_not_be_taken_back_is_confirmed_during_a_match_and_only_then() {
        let ben = PlayerId::from_random(1);
        let lasting =
            [Control::EndMatch, Control::Leave, Control::Remove(ben), Control::ReplaceInvitation];
        for (phase, asks) in [
            (Phase::Lobby, false),
            (Phase::Countdown { left: Duration::from_secs(3) }, true),
            (RESULT, true),
            (Phase::Podium { winners: Vec::new() }, false),
        ] {
            let shown = hosted(GameMode::Online, phase, true);
            assert_eq!(lasting.each_ref().map(|it| must_confirm(&shown, it)), [asks; 4]);
            assert!(!must_confirm(&shown, &Control::Next));
            assert!(!must_confirm(&shown, &Control::Admit(Admission::Closed)));
        }
    }

    #[test]
    fn back_asks_only_if_other_people_are_affected() {
        let asks = |mode, is_ben_there| is_needed_by_others(&hosted(mode, RESULT, is_ben_there));
        assert!(asks(GameMode::Online, true));
        assert!(asks(GameMode::Duel, true));
        assert!(!asks(GameMode::Practice, true));
        assert!(!asks(GameMode::Online, false));
    }
}
