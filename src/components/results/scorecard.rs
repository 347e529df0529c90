//! The table of a match's scores or points, round by round.

use game::Snapshot;
use game::team::Team;
use yew::prelude::*;

use crate::components::shared::mark::character;
use crate::components::shared::name::fitted_name;
use crate::components::shared::reactions::floating;
use crate::text::{self, Cell, ScorecardText, Words};
use crate::view_model::{self, Mood, Row, Scorecard};

/// A row for each of the best players and the reader, or for each team. Nothing if the scorecard is empty.
pub(crate) fn scorecard(words: &Words, snapshot: &Snapshot, card: Scorecard<'_>) -> Html {
    if card.is_empty() {
        return Html::default();
    }
    let table = ScorecardText { words, snapshot, card };
    let rows: Vec<Html> = match snapshot.teams {
        Some(both) => {
            let order = view_model::better_first(both.map(|it| it.per_head));
            order.into_iter().map(|it| team(table, it)).collect()
        }
        None => view_model::ranking(snapshot).iter().map(|it| player(table, it)).collect(),
    };
    let headings = table.headings();
    let style = format!("--columns: {}; --rows: {}", headings.len(), rows.len());
    html! {
        // If many rounds don't fit even in small type, the table scrolls sideways.
        <section class="scorecard" aria-label={table.title()} tabindex="0" {style}
            data-teams={snapshot.teams.map(|_| "")} data-totals={table.has_totals().then_some("")}>
            <table>
                <thead>
                    <tr>
                        <th scope="row">{ words.round() }</th>
                        { for headings.into_iter().map(|heading| html! { <th scope="col">{ heading }</th> }) }
                    </tr>
                </thead>
                <tbody>{ for rows }</tbody>
                if let Some(pots) = table.pots() {
                    <tfoot>
                        <tr>
                            <th scope="row">{ words.pot() }</th>
                            { for pots.into_iter().map(|pot| html! { <td>{ pot }</td> }) }
                        </tr>
                    </tfoot>
                }
            </table>
            <p>{ table.note() }</p>
        </section>
    }
}

fn player(table: ScorecardText<'_>, row: &Row<'_>) -> Html {
    let ScorecardText { words, snapshot, .. } = table;
    let player = row.player;
    html! {
        <tr key={player.id.to_bits()} data-colour={u8::from(player.colour).to_string()}
            data-me={(player.id == snapshot.me).then_some("")} data-near={row.is_near.then_some("")}
            data-player-name={player.name.to_string()}>
            <th scope="row">
                <div>
                    <div class="figure">{ character(player.colour, Mood::Calm) }{ floating(player.id) }</div>
                    { fitted_name(text::name(words, snapshot, player)) }
                </div>
            </th>
            { for table.of_player(player).into_iter().map(cell) }
        </tr>
    }
}

fn team(table: ScorecardText<'_>, team: Team) -> Html {
    let ScorecardText { words, snapshot, .. } = table;
    let is_own = snapshot.player(snapshot.me).is_some_and(|me| me.team == Some(team));
    html! {
        <tr key={team as usize} data-team={(team as usize).to_string()} data-me={is_own.then_some("")} data-near="">
            <th scope="row"><div><span class="name">{ words.team_name(team) }</span></div></th>
            { for table.of_team(team).into_iter().map(cell) }
        </tr>
    }
}

/// The number of a round's winner is marked.
fn cell(Cell { number, has_won, counts_double }: Cell) -> Html {
    html! {
        <td>
            if has_won {
                <mark>{ number }</mark>
            } else {
                { number }
            }
            if counts_double {
                <b>{ "\u{202f}×2" }</b>
            }
        </td>
    }
}
