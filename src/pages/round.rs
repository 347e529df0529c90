//! The page of a round, from the countdown to the tally.

use std::rc::Rc;

use game::Snapshot;
use yew::prelude::*;

use super::commentary::commentary;
use super::parts::trouble;
use crate::components::{
    Clock, Paddles, Pot, Rider, Sand, Seesaw, Stage, StageProps, TrafficLight, dots, keycaps,
    taps_beside_paddles, use_language,
};
use crate::text::{self, words};
use crate::view_model::{self, Balance, Emphasis, Page, Press, Race, Time};

#[derive(PartialEq, Properties)]
pub(crate) struct RoundProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) emphasis: Emphasis,
    pub(crate) on_press: Callback<Press>,
    /// Whether the opponents are bots or ghosts, against whom nobody plays for a pot.
    #[prop_or_default]
    pub(crate) is_solo: bool,
}

/// The clock, the race, this player's seesaw and the paddles.
#[component]
pub(crate) fn Round(
    &RoundProps { ref snapshot, emphasis, ref on_press, is_solo }: &RoundProps,
) -> Html {
    use_language();
    let me = snapshot.player(snapshot.me).filter(|me| me.plays);
    let time = Time::of(snapshot);
    let must_wait = snapshot.starts_late || emphasis.penalty.is_held;
    let is_start = matches!(time, Time::UntilStart(_)) && text::special(snapshot).is_none();
    // The thumbs come from the landing page, whose paddles are higher up.
    let onpointerdown = is_solo.then(|| taps_beside_paddles(on_press));
    // Screen readers keep the arrow keys for themselves, unless the page says that it is an application.
    let content = html! {
        <div class="round" role={me.map(|_| "application")} data-plays={me.map(|_| "")} {onpointerdown}>
            { title(snapshot, me.and_then(|me| text::team(me.team))) }
            { trouble(snapshot) }
            <div class="board">
                <p class="own" style={format!("--glow: {}", emphasis.glow)}>
                    if let Some(me) = me && !view_model::is_blind(snapshot) {
                        { words().score() }
                        <strong class={emphasis.is_enlarged.then_some("enlarged")}>{ me.balanced }</strong>
                    }
                </p>
                if is_start {
                    <div class="timer" />
                } else {
                    <Clock {time} />
                }
                if !is_solo {
                    { stake(snapshot) }
                }
            </div>
            <Sand left={time.remaining_permille(snapshot.round_length())} />
            <Stage ..StageProps::of(snapshot, emphasis.race) />
            <div class="play" data-swapped={view_model::is_swapped(snapshot).then_some("")}>
                if let Some(signal) = snapshot.light() {
                    <TrafficLight light={signal.light} {must_wait} />
                }
                <Seesaw balance={Balance::of(snapshot)} rider={me.map(|me| Rider::of(me, emphasis.race.mood(me, snapshot)))} />
            </div>
            if is_start {
                <div class="start"><h2>{ words().get_ready() }</h2><Clock {time} /></div>
            }
            { commentary(snapshot, emphasis.penalty) }
            if me.is_some() {
                <Paddles {on_press} />
            }
        </div>
    };
    // This page is rendered in most frames of a round, and a `Frame` would compare all of its content each time.
    html! { <div class="frame"><main data-layout={Page::Playing.name()}>{ content }</main></div> }
}

/// A round on a big screen, which has no player of its own. The countdown is shown in front of the lanes, unless the
/// rule of a special round is shown there.
pub(super) fn round_on_tv(snapshot: &Snapshot, race: Race) -> Html {
    let (time, stage) = (Time::of(snapshot), StageProps::of(snapshot, race));
    let is_start = matches!(time, Time::UntilStart(_)) && !stage.announces();
    html! {
        <>
            <div class="board">
                { title(snapshot, None) }
                if !is_start {
                    <Clock {time} />
                }
                { stake(snapshot) }
                if let Some(signal) = snapshot.light() {
                    <TrafficLight light={signal.light} />
                }
            </div>
            <Sand left={time.remaining_permille(snapshot.round_length())} />
            <Stage ..stage />
            if is_start {
                <div class="start">
                    <h2>{ words().get_ready() }</h2>
                    <Clock {time} />
                    <p>{ keycaps(words().tagline()) }</p>
                </div>
            }
        </>
    }
}

/// The heading with the number of the round, and this player's team.
fn title(snapshot: &Snapshot, team: Option<&str>) -> Html {
    let mut round = text::round_of(snapshot);
    round.extend(team.into_iter().flat_map(|team| [" · ", team]));
    html! { <div class="title"><h1 tabindex="-1">{ round }</h1>{ dots(snapshot) }</div> }
}

/// The pot, unless it is hidden or, between teams, decides nothing.
fn stake(snapshot: &Snapshot) -> Html {
    html! {
        if !view_model::is_blind(snapshot) && snapshot.teams.is_none() {
            <Pot count={snapshot.pot} filled={view_model::pot_permille(snapshot)} />
        }
    }
}
