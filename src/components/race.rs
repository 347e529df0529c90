//! The race of a round: a lane for each of the best players, on which its character glides with its score.

use game::{PlayerSnapshot, Snapshot};
use protocol::delta::Team;
use yew::prelude::*;

use super::mark::character;
use super::seesaw::{Rider, small_seesaw};
use crate::text::{self, words};
use crate::view_model::{self, Balance, Mood, Race, permille};

/// The most characters that stand for the players without a lane.
const FIELD: usize = 20;

/// The lanes; between teams, two sides with lanes of their own.
pub(crate) fn race(snapshot: &Snapshot, race: Race) -> Html {
    let Some(teams) = snapshot.teams else {
        return html! { <div class="race">{ lanes(snapshot, race, None) }</div> };
    };
    let side = |team: Team| {
        let (at, name) = (team as usize, words().teams()[team as usize]);
        let leads = teams[at].won && !teams[1 - at].won;
        html! {
            <section data-team={at.to_string()} data-leads={leads.then_some("")}>
                <h2>{ name }{ " " }<strong>{ text::decimal(teams[at].per_head / 100_000) }</strong></h2>
                { lanes(snapshot, race, Some(team)) }
            </section>
        }
    };
    html! { <div class="race sides">{ for Team::ALL.map(side) }</div> }
}

fn lanes(snapshot: &Snapshot, race: Race, team: Option<Team>) -> Html {
    let scale = view_model::bar_scale(snapshot);
    let (leader, late) = (race.new_leader(snapshot), snapshot.late_start());
    let lane = |player: &PlayerSnapshot| {
        let waits = late.as_ref().is_some_and(|late| late.players.contains(&player.id));
        let call = match player.connected {
            false => words().away(),
            true if waits => words().waits(),
            true if leader == Some(player.id) => words().takes_the_lead(),
            true => "",
        };
        let presses = player.positive.saturating_add(player.negative);
        let props = LaneProps {
            name: text::name(snapshot, player).into(),
            typed_name: player.name.to_string().into(),
            rider: Rider { colour: player.colour, mood: race.mood(player, snapshot), presses },
            balance: Balance::of_player(player, snapshot),
            score: player.balanced,
            filled: permille(player.balanced, scale),
            you: (player.id == snapshot.me).then(|| words().you()),
            is_proved: player.is_proved,
            call,
        };
        html! { <Lane key={player.id.to_bits()} ..props /> }
    };
    let mut lanes: Vec<Html> =
        race.runners(snapshot).filter(|it| it.team == team).map(lane).collect();
    let others: Vec<_> = race.field(snapshot).filter(|it| it.team == team).collect();
    lanes.extend((!others.is_empty()).then(|| field(&others, scale)));
    // Both sides have lanes of one height.
    let on_side = |team| race.runners(snapshot).filter(|it| it.team == Some(team)).count();
    let count = Team::ALL.map(on_side).into_iter().fold(lanes.len(), usize::max);
    html! {
        <ul class="scores" role="list" aria-label={text::team(team).unwrap_or(words().scores())}
            style={format!("--lanes: {count}")}>
            { for lanes }
        </ul>
    }
}

/// The lane of all who have none of their own, with characters spread evenly over their ranks.
fn field(players: &[&PlayerSnapshot], scale: u64) -> Html {
    let racer = |player: &&PlayerSnapshot| {
        let style = format!("--filled: {}", permille(player.balanced, scale));
        html! { <div class="racer" {style}>{ character(player.colour, Mood::Calm) }</div> }
    };
    html! {
        <li key="field" class="lane field">
            <span class="name">{ text::fill_in(words().more_players(), &[], &[players.len() as u64]) }</span>
            <div class="track">{ for players.iter().step_by(players.len().div_ceil(FIELD)).map(racer) }</div>
        </li>
    }
}

/// A lane is drawn again only when these have changed.
#[derive(PartialEq, Properties)]
struct LaneProps {
    name: AttrValue,
    typed_name: AttrValue,
    rider: Rider,
    balance: Balance,
    score: u64,
    /// The way that is done, in thousandths.
    filled: u32,
    /// The word that marks this player's own lane.
    you: Option<&'static str>,
    is_proved: bool,
    /// What is called out about the player.
    call: &'static str,
}

#[component]
fn Lane(props: &LaneProps) -> Html {
    let [left, right] = props.balance.counts.unwrap_or_default();
    html! {
        <li class="lane" data-colour={u8::from(props.rider.colour).to_string()} data-me={props.you.map(|_| "")}
            data-early={(!props.is_proved).then_some("")} data-player-name={props.typed_name.clone()}>
            <span class="name">{ &props.name }</span>
            <span class="said">{ props.you }</span>
            <span class="counts said">{ format!("←\u{202f}{left} →\u{202f}{right}") }</span>
            <div class="track">
                <div class="racer" style={format!("--filled: {}", props.filled)}>
                    { small_seesaw(props.balance.tilt, props.rider) }
                    <strong class="balanced">{ props.score }</strong>
                    if !props.call.is_empty() {
                        <span class="call">{ props.call }</span>
                    }
                </div>
            </div>
        </li>
    }
}
