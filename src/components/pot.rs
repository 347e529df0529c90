//! The pot: it fills in a round, and at the result it pours to the winners.

use game::Snapshot;
use yew::prelude::*;

use super::mark::character;
use super::use_language;
use crate::text::words;
use crate::view_model::{self, Mood};

/// The number of flying coins, and the maximum number of winners shown.
const COINS: usize = 9;
const WINNERS: usize = 3;

#[derive(PartialEq, Properties)]
pub(crate) struct PotProps {
    pub(crate) count: u64,
    /// How full it is, in thousandths.
    pub(crate) filled: u32,
}

/// The pot of a running round.
#[component]
pub(crate) fn Pot(&PotProps { count, filled }: &PotProps) -> Html {
    use_language();
    // A hundredth is about a pixel, so the level rises smoothly without an animation.
    let level = filled / 10 * 10;
    jar(
        level,
        html! { <><span class="said">{ words().pot() }{ " " }</span><strong>{ count }</strong></> },
    )
}

fn jar(filled: u32, label: Html) -> Html {
    html! { <div class="pot"><div class="jar"><i style={format!("--filled: {filled}")} /></div>{ label }</div> }
}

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
                { jar(view_model::pot_permille(snapshot), Html::default()) }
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
