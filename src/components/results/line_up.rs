//! The scores of a round in large figures, between their characters and their counts. The pot pours to the winner.

use game::team::Team;
use game::{PlayerSnapshot, Snapshot};
use yew::prelude::*;

use crate::components::shared::keycaps::keycaps;
use crate::components::shared::mark::{character, characters_of_team};
use crate::components::shared::name::fitted_name;
use crate::text::{self, Words};
use crate::view_model::{self, Mood, Row};

/// The best players that a wide screen shows, besides the reader and the reader's nearest rival.
const BEST: usize = 3;

/// The number of flying coins.
const COINS: usize = 9;

/// The best players of the round, the reader and the reader's nearest rival, or the two teams.
pub(crate) fn line_up(words: &Words, snapshot: &Snapshot) -> Html {
    let (entries, near): (Vec<_>, _) = match snapshot.teams {
        Some(_) => (teams(words, snapshot), 2),
        None => {
            let rows = (0..).zip(view_model::ranking(snapshot));
            let rows: Vec<_> = rows.filter(|(at, row)| *at < BEST || row.is_near).collect();
            let near = rows.iter().filter(|(_, row)| row.is_near).count();
            (rows.iter().map(|(at, row)| player(words, snapshot, row, *at == 0)).collect(), near)
        }
    };
    let style = format!("--all: {}; --near: {near}", entries.len());
    html! {
        <ol class="line-up" role="list" aria-label={words.scores()} data-pot={snapshot.pot.to_string()} {style}>
            { for entries }
        </ol>
    }
}

fn player(words: &Words, snapshot: &Snapshot, row: &Row<'_>, is_first: bool) -> Html {
    let &Row { player, place, number, is_near, .. } = row;
    let has_won = view_model::winners(snapshot).contains(&player.id);
    let result = snapshot.round_result().and_then(|round| round.player(player.id));
    let gain = result.filter(|_| has_won).map(|result| result.points);
    // With more players, a phone omits some.
    let has_place = snapshot.players.iter().filter(|it| it.rank > 0).count() > 3;
    html! {
        <li key={player.id.to_bits()} data-colour={u8::from(player.colour).to_string()} data-won={has_won.then_some("")}
            data-me={(player.id == snapshot.me).then_some("")} data-near={is_near.then_some("")}>
            <div class="figure" aria-hidden="true">
                { character(player.colour, if has_won { Mood::Glad } else { Mood::Calm }) }
                { (has_won && is_first).then(|| pouring(snapshot)) }
                { gain.map(|gain| html! { <b class="gain">{ format!("+{gain}") }</b> }) }
            </div>
            <strong>{ number }</strong>
            { pressed(player) }
            <p>
                if has_place && let Some(place) = place {
                    <span class="tag">{ text::ordinal(words, place) }</span>
                }
                { fitted_name(text::name(words, snapshot, player)) }
            </p>
        </li>
    }
}

/// The two counts that a player's score is the smaller of.
pub(crate) fn pressed(player: &PlayerSnapshot) -> Html {
    html! { <span class="pressed">{ keycaps(&text::counts([player.negative, player.positive])) }</span> }
}

/// Both teams, the better one first. Between teams there is no pot.
fn teams(words: &Words, snapshot: &Snapshot) -> Vec<Html> {
    let both = snapshot.teams.unwrap_or_default();
    let per_head = both.map(|it| it.per_head);
    let numbers = text::team_numbers(words, per_head);
    let own = snapshot.player(snapshot.me).and_then(|me| me.team);
    let entry = |team: Team| {
        let at = team as usize;
        let has_won = both[at].won;
        html! {
            <li key={at} data-team={at.to_string()} data-won={has_won.then_some("")}
                data-me={(own == Some(team)).then_some("")} data-near="">
                <div class="figure">{ characters_of_team(snapshot, team, has_won) }</div>
                <strong>{ &numbers[at] }</strong>
                <p><span class="name">{ words.team_name(team) }</span></p>
            </li>
        }
    };
    view_model::better_first(per_head).map(entry).into()
}

fn pouring(snapshot: &Snapshot) -> Html {
    html! {
        <div class="pouring">
            <div class="pot">
                <div class="jar"><i style={format!("--filled: {}", view_model::pot_permille(snapshot))} /></div>
            </div>
            { for (0..COINS).map(|coin| html! { <i class="coin" style={format!("--n: {coin}")} /> }) }
        </div>
    }
}
