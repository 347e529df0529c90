//! The table of players, at the end of a round and of a match.

use core::cmp::Reverse;
use std::rc::Rc;

use game::{Phase, PlayerSnapshot, Snapshot, order};
use seesaw_protocol::profile::Participation;
use yew::prelude::*;

use crate::components::shared::mark::character;
use crate::components::use_words;
use crate::text::{self, Words};
use crate::view_model::{self, Mood};

/// A column after that of the player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Column {
    Place,
    Right,
    Left,
    Balanced,
    /// The balanced presses of the whole match.
    TotalScore,
    /// The points that the round has brought.
    Share,
    /// The points of the match, beside the numbers of one round.
    TotalPoints,
    /// The points of the match, on its podium.
    Points,
}

impl Column {
    /// The visible heading. The narrow columns that count a key show its arrow.
    fn sign(self, words: &Words) -> &'static str {
        match self {
            Self::Right => "→",
            Self::Left => "←",
            other => other.heading(words),
        }
    }

    fn heading(self, words: &Words) -> &'static str {
        match self {
            Self::Place => words.place(),
            Self::Right => words.right(),
            Self::Left => words.left(),
            Self::Balanced => words.score(),
            Self::TotalScore => words.total_score(),
            Self::Share => words.share(),
            Self::TotalPoints => words.total_points(),
            Self::Points => words.points(),
        }
    }

    /// The sum of a column that counts a key, or of the shares. The scores have none, because they do not add up to the
    /// pot.
    fn sum(self, snapshot: &Snapshot) -> Option<u64> {
        let [left, right] = view_model::sums(snapshot);
        match self {
            Self::Left => Some(left),
            Self::Right => Some(right),
            Self::Share => Some(snapshot.round_result()?.players.iter().map(|it| it.points).sum()),
            _ => None,
        }
    }

    fn of(self, snapshot: &Snapshot, player: &PlayerSnapshot) -> String {
        match self {
            Self::Place => text::or_dash(view_model::earned_place(snapshot, player)),
            Self::Right => player.positive.to_string(),
            Self::Left => player.negative.to_string(),
            Self::Balanced => player.balanced.to_string(),
            Self::TotalScore => player.total_balanced.to_string(),
            Self::Share => {
                let in_round = snapshot.round_result().and_then(|round| round.player(player.id));
                format!("+{}", in_round.map_or(0, |it| it.points))
            }
            Self::TotalPoints | Self::Points => player.points.to_string(),
        }
    }
}

/// The columns of a round's presses. They end with the match's points, unless those have a
/// [table of their own](columns_of_shares), or decide nothing, as between teams.
pub(crate) fn columns_of_result(snapshot: &Snapshot, last: bool) -> &'static [Column] {
    let columns = &[Column::Left, Column::Right, Column::Balanced, Column::TotalPoints];
    let omits_points =
        snapshot.teams.is_some() || snapshot.settings.party() || hides_totals(snapshot, last);
    if omits_points { &columns[..3] } else { columns }
}

/// The columns of the table that says how a round's pot was shared. `None` unless players share it.
pub(crate) fn columns_of_shares(snapshot: &Snapshot, last: bool) -> Option<&'static [Column]> {
    if !snapshot.settings.party() || snapshot.teams.is_some() {
        return None;
    }
    let columns = &[Column::Place, Column::Share, Column::TotalPoints];
    Some(if hides_totals(snapshot, last) { &columns[..2] } else { columns })
}

/// After the last of several rounds, the match's points would reveal the winner before the podium does.
const fn hides_totals(snapshot: &Snapshot, last: bool) -> bool {
    last && snapshot.settings.rounds() > 1
}

#[derive(PartialEq, Properties)]
pub(crate) struct ScoreTableProps {
    pub(crate) snapshot: Rc<Snapshot>,
    /// The name of the table for screen readers.
    pub(crate) label: &'static str,
    pub(crate) columns: &'static [Column],
}

/// A table with a row for each player who has a rank, sorted by rank. The sums and the spectators follow.
#[component]
pub(crate) fn ScoreTable(ScoreTableProps { snapshot, label, columns }: &ScoreTableProps) -> Html {
    let words = use_words();
    let is_over = matches!(snapshot.phase, Phase::Podium { .. });
    let heading = |column: &Column| {
        html! { <th scope="col" aria-label={column.heading(words)}>{ column.sign(words) }</th> }
    };
    let (mut ranked, mut others): (Vec<_>, Vec<_>) =
        snapshot.players.iter().partition(|player| player.rank > 0);
    if snapshot.teams.is_some() && is_over {
        order::sort_by_key(&mut ranked, |player| Reverse(player.total_balanced));
    }
    // The table of the presses follows that of the shares, and lists the spectators.
    others.retain(|player| player.connected && !columns.contains(&Column::Share));
    let row = |player: &PlayerSnapshot| {
        html! {
            <tr key={player.id.to_bits()} data-me={(player.id == snapshot.me).then_some("")}>
                <th scope="row">{ who(words, player, snapshot) }</th>
                { for columns.iter().map(|column| html! { <td>{ column.of(snapshot, player) }</td> }) }
            </tr>
        }
    };
    html! {
        <>
            <table class="standings" aria-label={*label}>
                <thead><tr><th scope="col">{ words.player() }</th>{ for columns.iter().map(heading) }</tr></thead>
                <tbody>{ for ranked.into_iter().map(row) }</tbody>
                if columns.iter().any(|column| column.sum(snapshot).is_some()) {
                    <tfoot>
                        <tr>
                            <th scope="row">{ words.everybody() }</th>
                            { for columns.iter().map(|column| html! { <td>{ column.sum(snapshot) }</td> }) }
                        </tr>
                    </tfoot>
                }
            </table>
            if !others.is_empty() {
                <div class="watching">
                    // On the podium, players without a rank may wait for the next match. A tag marks the spectators.
                    <span>{ (!is_over).then(|| words.also_watching()) }</span>
                    { for others.into_iter().map(|player| who(words, player, snapshot)) }
                </div>
            }
        </>
    }
}

/// A player's character, name and team.
fn who(words: &Words, player: &PlayerSnapshot, snapshot: &Snapshot) -> Html {
    let is_over = matches!(snapshot.phase, Phase::Podium { .. });
    html! {
        <div>
            { character(player.colour, Mood::Calm) }
            <span class="name">{ text::name(words, snapshot, player) }</span>
            if player.id == snapshot.me {
                <span class="tag you">{ words.you() }</span>
            }
            if is_over && player.rank == 0 && player.participation == Participation::Spectator {
                <span class="tag">{ words.watching() }</span>
            }
            if let Some(team) = text::team(words, player.team) {
                <span class="tag">{ team }</span>
            }
        </div>
    }
}
