//! The lanes of a round, and what covers them. The [canvas] draws the racers on them.

use game::team::Team;
use game::{Phase, PlayerSnapshot, Snapshot};
use yew::prelude::*;

use super::canvas;
use super::twist::picture;
use crate::components::shared::name::fitted_name;
use crate::text::{self, Words};
use crate::view_model::canvas::Drawable;
use crate::view_model::{self, Balance, Race};

/// Up to this number of lanes, a laptop has space for large racers.
const FEW: usize = 4;

/// Whether the rule of a special round covers the lanes.
pub(crate) fn is_announcing(words: &Words, snapshot: &Snapshot) -> bool {
    matches!(snapshot.phase, Phase::Countdown { .. }) && text::special(words, snapshot).is_some()
}

/// The lanes, or the curtain of a blind finish. In the countdown, the rule of a special round lies over them, and
/// the rule of the beat has the `sound_offer`.
pub(crate) fn racetrack(
    words: &Words,
    snapshot: &Snapshot,
    race: Race,
    sound_offer: Option<Html>,
) -> Html {
    let announces = is_announcing(words, snapshot);
    let has_beat = view_model::has_beat(snapshot);
    html! {
        <div class="racetrack" data-announces={announces.then_some("")}>
            if view_model::is_blind(snapshot) {
                <p class="curtain" aria-live="polite" aria-atomic="true">{ words.scores_are_hidden() }</p>
            } else {
                { sides(words, snapshot, race) }
            }
            if announces && let Some((name, rule)) = text::special(words, snapshot) {
                <div class="announcement" data-twisted={snapshot.rule().map(|_| "")}>
                    <h2 id="heading-note">{ name }</h2>
                    // The metronome counts in beside the card, so the beat needs no picture.
                    if has_beat {
                        { sound_offer }
                    } else {
                        { snapshot.rule().map(picture) }
                    }
                    <p class="rule">{ rule }</p>
                    <p>{ text::blind_finish(words, snapshot) }</p>
                    if let Some(stakes) = text::stakes(words, snapshot) {
                        <p class="late">{ stakes }</p>
                    }
                    <p class="late">{ text::late_start(words, snapshot) }</p>
                </div>
            }
        </div>
    }
}

/// One side for all players, or one for each team.
fn sides(words: &Words, snapshot: &Snapshot, race: Race) -> Html {
    let teams = if snapshot.teams.is_some() { &Team::ALL.map(Some)[..] } else { &[None] };
    let sides: Vec<_> =
        teams.iter().map(|&team| (team, lanes(words, snapshot, race, team))).collect();
    // Both sides have lanes of one height.
    let rows = sides.iter().map(|(_, lanes)| lanes.len()).max();
    let has_few = rows.is_some_and(|rows| rows * sides.len() <= FEW);
    html! {
        <div class={if sides.len() > 1 { "race sides" } else { "race" }} data-few={has_few.then_some("")}
            style={rows.map(|it| format!("--lanes: {it}"))}>
            { for sides.into_iter().map(|(team, lanes)| side(words, snapshot, team, lanes)) }
        </div>
    }
}

fn side(words: &Words, snapshot: &Snapshot, team: Option<Team>, lanes: Vec<Html>) -> Html {
    let name = text::team(words, team).unwrap_or(words.scores());
    let list = html! { <ul class="scores" role="list" aria-label={name}>{ for lanes }</ul> };
    let Some(team) = team else { return list };
    html! {
        <section data-team={(team as usize).to_string()}>
            <h2>{ name }{ " " }{ canvas::written(words, Drawable::TeamScore(team), snapshot) }</h2>
            { list }
        </section>
    }
}

/// A lane for each of the best players, and one that all others share.
fn lanes(words: &Words, snapshot: &Snapshot, race: Race, team: Option<Team>) -> Vec<Html> {
    let runners = race.runners(snapshot).filter(|player| player.team == team);
    let others = race.field(snapshot).filter(|player| player.team == team).count() as u64;
    let field = (others > 0).then(|| {
        html! {
            <li key="field" class="lane field">
                { fitted_name(text::more_players(words, others)) }
                <div class="track"><div class="course" data-draws={Drawable::Field(team).to_string()} /></div>
            </li>
        }
    });
    runners.map(|player| lane(words, player, snapshot, race)).chain(field).collect()
}

fn lane(words: &Words, player: &PlayerSnapshot, snapshot: &Snapshot, race: Race) -> Html {
    let is_me = player.id == snapshot.me;
    let call = if !player.connected {
        Some(words.away())
    } else if snapshot.late_start().is_some_and(|late| late.players.contains(&player.id)) {
        Some(words.waits())
    } else {
        (race.new_leader(snapshot) == Some(player.id)).then(|| words.takes_the_lead())
    };
    let row = race.row_on_phone(player.id);
    html! {
        <li key={player.id.to_bits()} class="lane" data-colour={u8::from(player.colour).to_string()}
            data-me={is_me.then_some("")} data-player-name={player.name.to_string()}
            data-near={row.map(|_| "")} style={row.map(|it| format!("--row: {it}"))}>
            { fitted_name(text::name(words, snapshot, player)) }
            if is_me {
                <span class="said">{ words.you() }</span>
            }
            { canvas::counts(Balance::of_player(player)) }
            <strong class="balanced said">{ player.balanced }</strong>
            <div class="track">
                <div class="course" data-draws={Drawable::Lane(player.id).to_string()}>
                    if let Some(call) = call {
                        <span class="call said">{ call }</span>
                    }
                </div>
            </div>
            <div class="lane-score" data-draws={Drawable::LaneScore(player.id).to_string()} />
        </li>
    }
}
