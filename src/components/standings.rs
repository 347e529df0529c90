//! The table of players, at the end of a round and of a match.

use game::{Phase, PlayerSnapshot, Snapshot};
use protocol::delta::Participation;
use yew::prelude::*;

use super::element::{element, nodes, text_in};
use super::mark::character;
use crate::text::{self, words};
use crate::view_model::Mood;

/// A column after that of the player.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Column {
    Place,
    Right,
    Left,
    Balanced,
    /// The balanced presses of the whole match.
    Total,
    Points,
}

impl Column {
    /// The text of its heading: for a narrow column the arrow of the key that it counts.
    fn sign(self) -> &'static str {
        match self {
            Self::Right => "→",
            Self::Left => "←",
            other => other.heading(),
        }
    }

    fn heading(self) -> &'static str {
        match self {
            Self::Place => words().place(),
            Self::Right => words().right(),
            Self::Left => words().left(),
            Self::Balanced | Self::Total => words().score(),
            Self::Points => words().points(),
        }
    }

    fn of(self, player: &PlayerSnapshot) -> u64 {
        match self {
            Self::Place => player.rank.into(),
            Self::Right => player.positive,
            Self::Left => player.negative,
            Self::Balanced => player.balanced,
            Self::Total => player.total_balanced,
            Self::Points => player.points,
        }
    }
}

/// The columns of a round's result. Between teams points decide nothing, and after the last round they would tell
/// who wins the match, which is for the podium.
pub(crate) fn columns_of_result(snapshot: &Snapshot, last: bool) -> &'static [Column] {
    let columns = &[Column::Left, Column::Right, Column::Balanced, Column::Points];
    let tells_too_much = last && snapshot.settings.rounds() > 1;
    if snapshot.teams.is_some() || tells_too_much { &columns[..3] } else { columns }
}

/// A table with a row for each player who has a rank, sorted by rank, and the spectators below it.
pub(crate) fn standings(caption: &'static str, columns: &[Column], snapshot: &Snapshot) -> Html {
    let heading = |column: &Column| {
        html! { <th scope="col" aria-label={column.heading()}>{ column.sign() }</th> }
    };
    let (mut ranked, others): (Vec<_>, Vec<_>) =
        snapshot.players.iter().partition(|player| player.rank > 0);
    if snapshot.teams.is_some() && matches!(snapshot.phase, Phase::Podium { .. }) {
        sort_by_total(&mut ranked);
    }
    let row = |player: &&PlayerSnapshot| {
        let mut cells = vec![html! { <th scope="row">{ who(player, snapshot) }</th> }];
        cells.extend(columns.iter().map(|column| text_in("td", "", column.of(player).to_string())));
        html! {
            <tr key={player.id.to_bits()} data-me={(player.id == snapshot.me).then_some("")}>
                { nodes(cells) }
            </tr>
        }
    };
    let mut headings = vec![html! { <th scope="col">{ words().player() }</th> }];
    headings.extend(columns.iter().map(heading));
    let content = nodes(vec![
        element("thead", "", vec![element("tr", "", headings)]),
        element("tbody", "", ranked.iter().map(row).collect()),
    ]);
    let table = html! { <table class="standings" aria-label={caption}>{ content }</table> };
    // On the podium, players without a rank may have come for the next match. A tag marks the spectators.
    let is_over = matches!(snapshot.phase, Phase::Podium { .. });
    let label = if is_over { "" } else { words().also_watching() };
    let mut watching = vec![text_in("span", "", label)];
    let present = others.iter().filter(|player| player.connected);
    watching.extend(present.map(|player| who(player, snapshot)));
    let watching = (watching.len() > 1).then(|| element("div", "watching", watching));
    nodes(vec![table, watching.unwrap_or_default()])
}

/// Sorts players by their balanced presses of the whole match. By insertion, because the standard library's sort takes
/// 4 kB of code.
fn sort_by_total(players: &mut [&PlayerSnapshot]) {
    for end in 1..players.len() {
        for at in (1..=end).rev() {
            if players[at - 1].total_balanced >= players[at].total_balanced {
                break;
            }
            players.swap(at - 1, at);
        }
    }
}

/// A player's character, name and team.
fn who(player: &PlayerSnapshot, snapshot: &Snapshot) -> Html {
    let mut content = vec![
        character(player.colour, Mood::Calm),
        text_in("span", "name", text::name(snapshot, player)),
    ];
    if player.id == snapshot.me {
        content.push(text_in("span", "tag you", words().you()));
    }
    let is_over = matches!(snapshot.phase, Phase::Podium { .. });
    if is_over && player.rank == 0 && player.participation == Participation::Spectator {
        content.push(text_in("span", "tag", words().watching()));
    }
    content.extend(text::team(player.team).map(|team| text_in("span", "tag", team)));
    element("div", "", content)
}
