//! The table of a match's scores or points, round by round.

use game::Snapshot;
use game::team::Team;
use yew::prelude::*;

use crate::components::shared::mark::character;
use crate::components::shared::name::fitted_name;
use crate::components::shared::reactions::floating;
use crate::text::{self, Cell, ScorecardText, Words};
use crate::view_model::{self, Mood, Row, Scorecard, text_width};

/// Follows a number that counts twice.
const DOUBLE: &str = "\u{202f}×2";

/// A row for each of the best players and the reader, or for each team. Nothing if the scorecard is empty.
pub(crate) fn scorecard(words: &Words, snapshot: &Snapshot, card: Scorecard<'_>) -> Html {
    if card.is_empty() {
        return Html::default();
    }
    let table = ScorecardText { words, snapshot, card };
    let (rows, cells): (Vec<Html>, Vec<Vec<Cell>>) = match snapshot.teams {
        Some(both) => {
            let order = view_model::better_first(both.map(|it| it.per_head));
            order.into_iter().map(|it| (team(table, it), table.of_team(it))).unzip()
        }
        None => {
            let rows = view_model::rows_of_scorecard(snapshot);
            rows.iter().map(|it| (player(table, it), table.of_player(it.player))).unzip()
        }
    };
    let headings = table.headings();
    let style = format!(
        "--columns: {}; --rows: {}; --numbers: {}",
        headings.len(),
        rows.len(),
        width_of_numbers(&headings, &cells, &table.pots().unwrap_or_default())
    );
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

/// The width in em of the columns of numbers, without their padding. From it the style sheet computes the largest type
/// in which all rounds fit.
fn width_of_numbers(headings: &[String], rows: &[Vec<Cell>], pots: &[u64]) -> f64 {
    /// The size of the type of the headings and the pots.
    const SMALL: f64 = 0.8125;
    /// The width that the mark of a winner adds.
    const MARK: f64 = 0.2;

    let width_of_cell = |cell: &Cell| {
        let mark = if cell.has_won { MARK } else { 0.0 };
        let factor = if cell.counts_double { text_width(DOUBLE) } else { 0.0 };
        text_width(&cell.number) + mark + factor
    };
    let width_of_column = |(index, heading): (usize, &String)| {
        let pot = pots.get(index).map(u64::to_string).unwrap_or_default();
        let small = SMALL * text_width(heading).max(text_width(&pot));
        rows.iter().filter_map(|row| row.get(index)).map(width_of_cell).fold(small, f64::max)
    };
    headings.iter().enumerate().map(width_of_column).sum()
}

fn player(table: ScorecardText<'_>, row: &Row<'_>) -> Html {
    let ScorecardText { words, snapshot, .. } = table;
    let player = row.player;
    html! {
        <tr key={player.id.to_bits()} data-colour={u8::from(player.colour).to_string()}
            data-me={(player.id == snapshot.me).then_some("")} data-essential={row.is_essential.then_some("")}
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
        <tr key={team as usize} data-team={(team as usize).to_string()} data-me={is_own.then_some("")} data-essential="">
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
                <b>{ DOUBLE }</b>
            }
        </td>
    }
}
