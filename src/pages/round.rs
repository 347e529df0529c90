//! The page of a round, from the countdown to the tally.

use std::rc::Rc;

use game::Snapshot;
use yew::prelude::*;

use super::commentary::commentary;
use super::parts::trouble;
use crate::components::canvas;
use crate::components::{
    Canvas, Clock, LostFocus, Paddles, dots, is_announcing, keycaps, racetrack, signal,
    taps_beside_paddles, use_canvas, use_keys, use_words,
};
use crate::text::{self, Keys, Words};
use crate::view_model::canvas::Drawable;
use crate::view_model::{self, Page, Penalty, Press, Race, Time};

#[derive(PartialEq, Properties)]
pub(crate) struct RoundProps {
    pub(crate) snapshot: Rc<Snapshot>,
    pub(crate) canvas: Canvas,
    #[prop_or_default]
    pub(crate) penalty: Penalty,
    pub(crate) on_press: Callback<Press>,
    /// The button that turns the sounds on, if they are off.
    #[prop_or_default]
    pub(crate) sound_offer: Option<Html>,
    /// Whether the opponents are bots or ghosts, against whom nobody plays for a pot.
    #[prop_or_default]
    pub(crate) is_solo: bool,
}

/// The clock, the race, this player's seesaw and the paddles.
#[component]
pub(crate) fn Round(
    &RoundProps { ref snapshot, ref canvas, penalty, ref on_press, ref sound_offer, is_solo }: &RoundProps,
) -> Html {
    let words = use_words();
    let keys = use_keys();
    let canvas_element = use_canvas(canvas);
    let me = snapshot.player(snapshot.me).filter(|me| me.plays);
    let time = Time::of(snapshot);
    let twist = snapshot.rule().map(|_| if view_model::has_beat(snapshot) { "beat" } else { "" });
    let players = snapshot.players.iter().filter(|player| player.plays).count();
    let is_start = matches!(time, Time::UntilStart(_)) && text::special(words, snapshot).is_none();
    // The thumbs come from the landing page, whose paddles are higher up.
    let onpointerdown = is_solo.then(|| taps_beside_paddles(on_press));
    // A click takes the focus from `ArrowKeys`, and screen readers must still pass the arrow keys to the page.
    let content = html! {
        <div class="round" role={me.map(|_| "application")} tabindex="-1" data-plays={me.map(|_| "")}
            data-twist={twist} style={twist.map(|_| format!("--players: {players}"))}
            data-taps-anywhere={is_solo.then_some("")} {onpointerdown}>
            { canvas_element }
            { title(words, snapshot, me.and_then(|me| text::team(words, me.team))) }
            { trouble(words, snapshot) }
            <div class="board">
                <p class="own">
                    if let Some(me) = me && !view_model::is_blind(snapshot) {
                        <span class="label">{ words.score() }</span>
                        { canvas::score(me) }
                    }
                </p>
                if is_start {
                    <div class="timer" />
                } else {
                    <Clock {time} />
                }
                if !is_solo {
                    { stake(words, snapshot) }
                }
            </div>
            { canvas::sand() }
            { racetrack(words, snapshot, canvas.race(), sound_offer.clone()) }
            <div class="play">
                { signal(words, snapshot, penalty) }
                { canvas::seesaw(words, Drawable::Seesaw) }
            </div>
            if is_start {
                <div class="start"><h2>{ words.get_ready() }</h2><Clock {time} /></div>
            }
            { commentary(words, keys, snapshot, penalty) }
            if me.is_some() {
                <Paddles {on_press} />
                if view_model::has_beat(snapshot) {
                    { canvas::counts_on_paddles() }
                }
                <LostFocus />
            }
        </div>
    };
    // The canvas measures its slots when this component has rendered, and a `Frame` could render them later.
    html! {
        <div class="frame">
            <main data-layout={Page::Playing.name()} tabindex="-1" aria-labelledby="heading">{ content }</main>
        </div>
    }
}

/// A round on a big screen, which has no player of its own. The countdown is shown in front of the lanes, unless the
/// rule of a special round is shown there.
pub(super) fn round_on_tv(words: &Words, snapshot: &Snapshot, race: Race) -> Html {
    let time = Time::of(snapshot);
    let is_start = matches!(time, Time::UntilStart(_)) && !is_announcing(words, snapshot);
    html! {
        <>
            <div class="board">
                { signal(words, snapshot, Penalty::default()) }
                { title(words, snapshot, None) }
                if !is_start {
                    <Clock {time} />
                }
                { stake(words, snapshot) }
            </div>
            { canvas::sand() }
            { racetrack(words, snapshot, race, None) }
            if is_start {
                <div class="start">
                    <h2>{ words.get_ready() }</h2>
                    <Clock {time} />
                    <p>{ keycaps(Keys::Arrows.choose(words.tagline())) }</p>
                </div>
            }
        </>
    }
}

/// The heading with the number of the round, and this player's team.
fn title(words: &Words, snapshot: &Snapshot, team: Option<&str>) -> Html {
    let mut round = text::round_of(words, snapshot);
    round.extend(team.into_iter().flat_map(|team| [" · ", team]));
    html! { <div class="title"><h1 id="heading">{ round }</h1>{ dots(snapshot) }</div> }
}

/// The pot, unless it is hidden or, between teams, decides nothing.
fn stake(words: &Words, snapshot: &Snapshot) -> Html {
    html! {
        if !view_model::is_blind(snapshot) && snapshot.teams.is_none() {
            { canvas::pot(words, snapshot) }
        }
    }
}
