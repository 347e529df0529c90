//! The steps of the podium.

use game::Snapshot;
use yew::prelude::*;

use super::mark::character;
use crate::text::{self, Step, words};
use crate::view_model::Mood;

/// The most steps. There are more than three if players are equal.
const STEPS: usize = 5;

/// The players of the first three ranks, or the teams, each on a step; equal ranks are equally high.
pub(crate) fn steps(snapshot: &Snapshot) -> Html {
    let step = |Step { place, name, score, colours }| {
        let mood = if place == 1 { Mood::Glad } else { Mood::Calm };
        html! {
            <li data-place={place.to_string()}>
                <span class="name">{ name }</span>
                <span class="figure">{ for colours.into_iter().map(|colour| character(colour, mood)) }</span>
                <span class="step"><span>{ place }</span><b>{ score }</b></span>
            </li>
        }
    };
    let steps = text::steps(snapshot).into_iter().take(STEPS).map(step);
    html! { <ol class="steps" role="list" aria-label={words().podium()}>{ for steps }</ol> }
}

/// Two players face to face, with their scores of a round. Nothing unless exactly two have played it.
pub(crate) fn duel(snapshot: &Snapshot) -> Option<Html> {
    let me = snapshot.player(snapshot.me).filter(|me| me.rank > 0)?;
    let others: Vec<_> =
        snapshot.players.iter().filter(|it| it.rank > 0 && it.id != me.id).collect();
    let &[rival] = others.as_slice() else { return None };
    let side = |player: &game::PlayerSnapshot| {
        let mood = if player.rank == 1 { Mood::Glad } else { Mood::Worried };
        html! {
            <p data-player-name={player.name.to_string()}>
                { character(player.colour, mood) }
                <span class="name">{ text::name(snapshot, player) }</span>
                <strong>{ player.balanced }</strong>
            </p>
        }
    };
    Some(html! { <div class="duel">{ side(me) }<strong>{ ":" }</strong>{ side(rival) }</div> })
}
