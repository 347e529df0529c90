//! The page of a round, from the countdown to the tally.

use game::{Direction, Phase, Snapshot};
use yew::prelude::*;

use super::commentary::commentary;
use super::parts::trouble;
use crate::components::{
    Rider, clock, dots, frame, heading, light, paddles, pot, race, sand, seesaw,
};
use crate::text::{self, words};
use crate::view_model::{self, Balance, Emphasis, Page, Race};

/// The clock, the race, this player's seesaw and the paddles. `on_press` takes the direction of the paddle
/// that was touched, and the time stamp of the event in milliseconds.
pub fn round(
    snapshot: &Snapshot,
    emphasis: Emphasis,
    on_press: &Callback<(Direction, f64)>,
) -> Html {
    let me = snapshot.player(snapshot.me).filter(|me| me.plays);
    let is_blind = view_model::is_blind(snapshot);
    let own = me.filter(|_| !is_blind).map(|me| {
        let class = if emphasis.is_enlarged { "enlarged" } else { "" };
        html! { <>{ words().score() }<strong ~className={class}>{ me.balanced }</strong></> }
    });
    let rider = me.map(|me| Rider {
        colour: me.colour,
        mood: emphasis.race.mood(me, snapshot),
        presses: me.positive.saturating_add(me.negative),
    });
    // Screen readers keep the arrow keys for themselves, unless the page says that it is an application.
    let content = html! {
        <div class="round" role={me.map(|_| "application")} data-plays={me.map(|_| "")}>
            { title(snapshot, me.and_then(|me| text::team(me.team))) }
            { trouble(snapshot) }
            <div class="board">
                <p class="own" style={format!("--glow: {}", emphasis.glow)}>{ own }</p>
                { clock(snapshot) }
                { stake(snapshot).unwrap_or_default() }
            </div>
            { sand(snapshot) }
            { stage(snapshot, emphasis.race) }
            <div class="play" data-swapped={view_model::is_swapped(snapshot).then_some("")}>
                { light(snapshot) }
                { seesaw(&Balance::of(snapshot), rider) }
            </div>
            { commentary(snapshot, me.is_some(), emphasis.penalty) }
            { me.map(|_| paddles(on_press)) }
        </div>
    };
    frame(Page::of(snapshot), content)
}

/// The same round on a big screen, which has no player of its own.
pub(super) fn round_on_tv(snapshot: &Snapshot, race: Race) -> Html {
    html! {
        <>
            <div class="board">{ title(snapshot, None) }{ clock(snapshot) }{ stake(snapshot) }{ light(snapshot) }</div>
            { sand(snapshot) }
            { stage(snapshot, race) }
        </>
    }
}

/// The heading with the number of the round, and this player's team.
fn title(snapshot: &Snapshot, team: Option<&str>) -> Html {
    let mut round = text::round_of(snapshot.round, snapshot.settings.rounds());
    round.extend(team.into_iter().flat_map(|team| [" · ", team]));
    html! { <div class="title">{ heading(round) }{ dots(snapshot) }</div> }
}

/// The pot, unless it is hidden or, between teams, decides nothing.
fn stake(snapshot: &Snapshot) -> Option<Html> {
    (!view_model::is_blind(snapshot) && snapshot.teams.is_none()).then(|| pot(snapshot))
}

/// The race, or the curtain of a blind finish. In the countdown, the rule of a special round lies over it.
fn stage(snapshot: &Snapshot, so_far: Race) -> Html {
    let is_countdown = matches!(snapshot.phase, Phase::Countdown { .. });
    // A page that has followed no race deals the lanes now.
    let so_far = if so_far == Race::default() { so_far.after(None, snapshot) } else { so_far };
    let special = is_countdown.then(|| text::special(snapshot)).flatten();
    html! {
        <div class="stage" data-announces={special.is_some().then_some("")}>
            if view_model::is_blind(snapshot) {
                <p class="curtain" role="status">{ words().scores_are_hidden() }</p>
            } else {
                { race(snapshot, so_far) }
            }
            if let Some((name, rule)) = special {
                <div class="announcement">
                    <h2>{ name }</h2>
                    <p>{ rule }</p>
                    <p class="late">{ text::late_start(snapshot) }</p>
                </div>
            }
        </div>
    }
}
