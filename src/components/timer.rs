//! The clock of a round, its light, and the place of the round in its match.

use game::party::Light;
use game::{Phase, Snapshot};
use yew::prelude::*;

use crate::text::words;
use crate::view_model;

/// The number of seconds from which on the end is near.
const LAST: u64 = 3;

/// The seconds of the countdown or the round in large digits, or that the round is being counted.
pub(crate) fn clock(snapshot: &Snapshot) -> Html {
    let (label, seconds, is_running) = match snapshot.phase {
        Phase::Countdown { left } => (words().countdown(), view_model::count(left), false),
        Phase::Playing { left } => (words().time_left(), view_model::seconds(left), true),
        _ => return html! { <p class="timer waiting" role="status">{ words().counting() }</p> },
    };
    html! {
        <div class="timer" data-last={(seconds <= LAST).then_some("")} data-running={is_running.then_some("")}>
            <div class="digits" role="timer" aria-label={label}>{ seconds }</div>
        </div>
    }
}

/// A bar of the time that is left. It glides towards its length at the end of the present second.
pub(crate) fn sand(snapshot: &Snapshot) -> Html {
    let filled = match snapshot.phase {
        Phase::Countdown { .. } => 1_000,
        Phase::Playing { left } => view_model::remaining_permille(left, snapshot.round_length()),
        _ => 0,
    };
    html! { <div class="sand"><div style={format!("--filled: {filled}")} /></div> }
}

/// The light of a final: a band with a word, and a tint over the page. The live region says its changes.
pub(crate) fn light(snapshot: &Snapshot) -> Html {
    let Some(signal) = snapshot.light() else { return Html::default() };
    let (colour, word) = match signal.light {
        Light::Green => ("green", words().go()),
        Light::Amber => ("amber", words().watch_out()),
        Light::Red => ("red", words().stop()),
    };
    html! { <p class="light" data-light={colour}><i /><i /><i />{ word }</p> }
}

/// A dot for each round, filled up to the present one.
pub(crate) fn dots(snapshot: &Snapshot) -> Html {
    let dot = |round| html! { <i data-done={(round <= snapshot.round).then_some("")} /> };
    html! { <span class="dots">{ for (1..=snapshot.settings.rounds()).map(dot) }</span> }
}
