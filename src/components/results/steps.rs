//! The steps of the podium.

use game::Snapshot;
use yew::prelude::*;

use crate::components::shared::mark::character;
use crate::components::shared::name::{fitted_name, widest_word};
use crate::text::{self, Step, Words};
use crate::view_model::Mood;

/// The maximum number of steps. Ties can make more than three.
const STEPS: usize = 5;

/// The players of the first three ranks, or the teams, each on a step; equal ranks are equally high.
pub(crate) fn steps(words: &Words, snapshot: &Snapshot) -> Html {
    let step = |Step { place, name, number, colours }| {
        let mood = if place == 1 { Mood::Glad } else { Mood::Calm };
        let fitted = |text: &str| format!("--word: {}", widest_word(text));
        html! {
            <li data-place={place.to_string()}>
                { fitted_name(name) }
                <span class="figure">{ for colours.into_iter().map(|colour| character(colour, mood)) }</span>
                <span class="step">
                    <span>{ place }</span>
                    <b style={fitted(&number)}>{ &number }</b>
                </span>
            </li>
        }
    };
    let steps = text::steps(words, snapshot);
    let steps = steps.into_iter().take(STEPS).map(step);
    let style = format!("--steps: {}", steps.len());
    let teams = snapshot.teams.map(|_| "");
    html! {
        <ol class="steps" role="list" aria-label={words.podium()} data-teams={teams} {style}>
            { for steps }
        </ol>
    }
}
