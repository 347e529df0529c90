//! The line above the paddles of a round. It says one thing at a time: how to play, which side is
//! missing, that the sides were swapped, or the player's place.

use game::party::Light;
use game::{Direction, Phase, Snapshot};
use protocol::delta::Participation;
use yew::prelude::*;

use crate::components::{element, keycaps, text_in};
use crate::text::{self, words};
use crate::view_model::{self, Penalty};

/// The line for this player. `plays` says whether it plays this round.
pub(super) fn commentary(snapshot: &Snapshot, plays: bool, penalty: Penalty) -> Html {
    let me = snapshot.player(snapshot.me);
    let is_swapped = view_model::is_swapped(snapshot);
    let is_red = snapshot.light().is_some_and(|signal| signal.light == Light::Red);
    let line = match snapshot.phase {
        _ if me.is_some_and(|me| me.participation == Participation::Spectator) => {
            words().you_chose_to_watch().into()
        }
        _ if !plays && snapshot.round >= snapshot.settings.rounds() => {
            words().you_watch_the_last().into()
        }
        _ if !plays => words().you_watch().into(),
        _ if snapshot.starts_late => text_in("strong", "", words().you_start_late()),
        _ if is_red => text_in("strong", "alarm", words().stop()),
        _ if penalty.is_held => text_in("strong", "alarm", words().held_back()),
        Phase::Playing { .. } if me.is_some_and(|me| me.positive + me.negative == 0) => {
            text_in("strong", "", words().go())
        }
        Phase::Playing { .. } => playing(snapshot, is_swapped),
        Phase::Countdown { .. } => keycaps(words().tagline()),
        _ => Html::default(),
    };
    let missing = view_model::missing_side(snapshot).map(|side| match side {
        Direction::Left => "left",
        Direction::Right => "right",
    });
    let late = (snapshot.starts_late || is_red || penalty.is_held).then_some("");
    html! {
        <p class="hint" data-missing={missing}
            data-late={late}>{ line }</p>
    }
}

fn playing(snapshot: &Snapshot, is_swapped: bool) -> Html {
    if let Some(side) = view_model::missing_side(snapshot) {
        let (arrow, word) = match side {
            Direction::Left => ("←", words().left()),
            Direction::Right => ("→", words().right()),
        };
        return element("strong", "", vec![text_in("kbd", "", arrow), format!(" {word}").into()]);
    }
    let place = match snapshot.teams {
        Some(_) => text::team_scores(snapshot),
        None => text::own_place(snapshot),
    };
    if is_swapped {
        text_in("strong", "", words().sides_swapped())
    } else if place.is_empty() || view_model::is_blind(snapshot) {
        keycaps(words().tagline())
    } else {
        place.into()
    }
}
