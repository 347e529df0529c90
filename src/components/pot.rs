//! The pot at a result, where it pours to the winners.

use game::Snapshot;
use yew::prelude::*;

use super::mark::character;
use crate::view_model::{self, Mood};

/// The number of flying coins, and the maximum number of winners shown.
const COINS: usize = 9;
const WINNERS: usize = 3;

/// The winners of a round, with the pot that pours to them. Between teams there is no pot. The heading says the same
/// to a screen reader.
pub(crate) fn pouring(snapshot: &Snapshot) -> Html {
    let winners = view_model::winners(snapshot);
    let players = snapshot.players.iter().zip(snapshot.shares());
    let won = players.filter(|(player, _)| view_model::has_won(snapshot, winners, player.id));
    let won: Vec<_> = won.take(WINNERS).collect();
    let gain = if snapshot.teams.is_none() { won.first().map(|&(_, gain)| gain) } else { None };
    html! {
        <div class="scene" aria-hidden="true" data-pot={snapshot.pot.to_string()} data-pours={gain.map(|_| "")}>
            if snapshot.teams.is_none() {
                <div class="pot">
                    <div class="jar"><i style={format!("--filled: {}", view_model::pot_permille(snapshot))} /></div>
                </div>
            }
            <div class="winners" style={format!("--of: {}", won.len())}>
                { for won.iter().map(|(player, _)| character(player.colour, Mood::Glad)) }
            </div>
            if let Some(gain) = gain {
                { for (0..COINS).map(|coin| html! { <i class="coin" style={format!("--n: {coin}")} /> }) }
                <strong class="gain">{ format!("+{gain}") }</strong>
            }
        </div>
    }
}
