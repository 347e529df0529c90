//! The page of a round, from the countdown to the tally.

use game::{Direction, Phase, Snapshot};
use yew::prelude::*;

use super::commentary::commentary;
use super::parts::trouble;
use crate::components::{
    ScoreRow, element, frame, heading, nodes, paddles, seesaw, status, text_in, timer, with_role,
};
use crate::text::{self, words};
use crate::view_model::{self, Balance, Emphasis, Page, PlayerRow};

/// From this number of players on the rows are closer together: a laptop's window has no room for
/// more ordinary ones.
const CROWD: usize = 12;

/// The clock, the seesaw, all players' counts and the paddles. `on_press` takes the direction of the paddle
/// that was touched, and the time stamp of the event in milliseconds.
pub fn round(
    snapshot: &Snapshot,
    emphasis: Emphasis,
    on_press: &Callback<(Direction, f64)>,
) -> Html {
    let me = snapshot.player(snapshot.me);
    let plays = me.is_some_and(|me| me.plays);
    let team = text::team(me.and_then(|me| me.team));
    let is_blind = view_model::is_blind(snapshot);
    let mut round = text::round_of(snapshot.round, snapshot.settings.rounds());
    if let Some(team) = team {
        round = round + " · " + team;
    }
    let mut content = vec![
        heading(round),
        trouble(snapshot),
        board(snapshot, plays, is_blind, emphasis),
        seesaw(&Balance::of(snapshot)),
        scores(snapshot),
        commentary(snapshot, plays),
    ];
    if plays {
        content.push(paddles(on_press));
        // Screen readers keep the arrow keys for themselves, unless the page says that it is an application.
        content = vec![with_role("application", "div", "", content)];
    }
    frame(Page::of(snapshot), content)
}

/// The player's own score, the clock and the pot.
fn board(snapshot: &Snapshot, plays: bool, is_blind: bool, emphasis: Emphasis) -> Html {
    let Emphasis { glow, is_enlarged } = emphasis;
    let own = snapshot.player(snapshot.me).filter(|_| plays && !is_blind).map(|me| {
        let count =
            text_in("strong", if is_enlarged { "enlarged" } else { "" }, me.balanced.to_string());
        nodes(vec![words().score().into(), count])
    });
    let pot = vec![words().pot().into(), text_in("strong", "", snapshot.pot.to_string())];
    // Between teams, the pot decides nothing.
    let pot = if is_blind || snapshot.teams.is_some() { Vec::new() } else { pot };
    let own = html! { <p class="own" style={format!("--glow: {glow}")}>{ own }</p> };
    element("div", "board", vec![own, clock(snapshot), element("p", "pot", pot)])
}

pub(super) fn clock(snapshot: &Snapshot) -> Html {
    match snapshot.phase {
        Phase::Countdown { left } => timer(words().countdown(), view_model::count(left), None),
        Phase::Playing { left } => {
            let remaining = view_model::remaining_permille(left, snapshot.round_length());
            timer(words().time_left(), view_model::seconds(left), Some(remaining))
        }
        _ => status("waiting timer", words().counting()),
    }
}

/// The players' scores, or that a blind finish hides them.
pub(super) fn scores(snapshot: &Snapshot) -> Html {
    if view_model::is_blind(snapshot) {
        return status("scores waiting", words().scores_are_hidden());
    }
    let scale = view_model::bar_scale(snapshot);
    let rows = snapshot.players.len();
    // The list follows the row of a player who plays.
    let mine = snapshot.players.iter().position(|player| player.id == snapshot.me && player.plays);
    let shown = mine.map_or(0..rows, |mine| view_model::rows_around(mine, rows));
    let row = |(row, player)| {
        let PlayerRow { id, .. } = player;
        html! { <ScoreRow key={id.to_bits()} {player} {row} {scale} /> }
    };
    let content =
        nodes(view_model::in_steady_order(snapshot, &shown).into_iter().map(row).collect());
    let style = format!("--rows: {rows}; --mine: {}", mine.unwrap_or_default());
    html! {
        <ul class="scores" aria-label={words().scores()} {style} data-follows={mine.map(|_| "")}
            data-crowd={(rows >= CROWD).then_some("")} tabindex="0">{ content }</ul>
    }
}
