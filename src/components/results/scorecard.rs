//! The table of a match's scores, round by round.

use game::Snapshot;
use protocol::delta::Team;
use yew::prelude::*;

use crate::components::shared::mark::character;
use crate::components::shared::name::fitted_name;
use crate::components::shared::reactions::floating;
use crate::text::{self, Words};
use crate::view_model::{self, Entry, Mood, Row, Scorecard};

/// A row for each of the best players and the reader, or for each team. Nothing if the scorecard is empty.
pub(crate) fn scorecard(words: &Words, snapshot: &Snapshot, card: &Scorecard) -> Html {
    if card.is_empty() {
        return Html::default();
    }
    let rows: Html = match snapshot.teams {
        Some(both) => {
            let order = view_model::better_first(both.map(|it| it.per_head));
            order.into_iter().map(|it| team(words, snapshot, card, it)).collect()
        }
        None => view_model::ranking(snapshot)
            .iter()
            .map(|it| player(words, snapshot, card, it))
            .collect(),
    };
    html! {
        // If many rounds don't fit even in small type, the table scrolls sideways.
        <section class="scorecard" aria-label={words.scores_by_round()} tabindex="0"
            data-teams={snapshot.teams.map(|_| "")} style={format!("--rounds: {}", card.rounds().count())}>
            <table>
                <thead>
                    <tr>
                        <th scope="row">{ words.round() }</th>
                        { for card.rounds().map(|round| html! { <th scope="col">{ round }</th> }) }
                    </tr>
                </thead>
                <tbody>{ rows }</tbody>
            </table>
        </section>
    }
}

fn player(words: &Words, snapshot: &Snapshot, card: &Scorecard, row: &Row<'_>) -> Html {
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
            { cells(card.of_player(player.id), &|entry| entry.score.to_string()) }
        </tr>
    }
}

fn team(words: &Words, snapshot: &Snapshot, card: &Scorecard, team: Team) -> Html {
    let is_own = snapshot.player(snapshot.me).is_some_and(|me| me.team == Some(team));
    let number = |entry: Entry| {
        let [own, ..] = text::team_numbers(words, [entry.score, entry.against]);
        own
    };
    html! {
        <tr key={team as usize} data-team={(team as usize).to_string()} data-me={is_own.then_some("")} data-near="">
            <th scope="row"><div><span class="name">{ words.team_name(team) }</span></div></th>
            { cells(card.of_team(team, snapshot), &number) }
        </tr>
    }
}

/// A winning score is marked.
fn cells(entries: Vec<Option<Entry>>, number: &dyn Fn(Entry) -> String) -> Html {
    let cell = |entry: Option<Entry>| match entry {
        Some(entry) if entry.has_won => html! { <td><mark>{ number(entry) }</mark></td> },
        Some(entry) => html! { <td>{ number(entry) }</td> },
        None => html! { <td>{ "–" }</td> },
    };
    entries.into_iter().map(cell).collect()
}
