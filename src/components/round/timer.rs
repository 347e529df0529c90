//! The clock of a round, and the place of the round in its match.

use game::Snapshot;
use yew::prelude::*;

use crate::components::use_words;
use crate::view_model::Time;

/// The timer is highlighted when at most this many seconds are left.
const LAST: u64 = 3;

#[derive(PartialEq, Properties)]
pub(crate) struct ClockProps {
    pub(crate) time: Time,
}

/// The seconds of the countdown or the round in large digits, or that the round is being counted.
#[component]
pub(crate) fn Clock(ClockProps { time }: &ClockProps) -> Html {
    let words = use_words();
    let (label, seconds, is_running) = match *time {
        Time::UntilStart(seconds) => (words.countdown(), seconds, false),
        Time::Left(seconds) => (words.time_left(), seconds, true),
        Time::Up => {
            return html! { <p class="timer waiting" aria-live="polite" aria-atomic="true">{ words.counting() }</p> };
        }
    };
    html! {
        <div class="timer" data-last={(seconds <= LAST).then_some("")} data-running={is_running.then_some("")}>
            if is_running {
                <span class="label" aria-hidden="true">{ words.seconds() }</span>
            }
            <div class="digits" role="timer" aria-label={label}>{ seconds }</div>
        </div>
    }
}

/// A dot for each round, filled up to the present one.
pub(crate) fn dots(snapshot: &Snapshot) -> Html {
    let dot = |round| html! { <i data-done={(round <= snapshot.round).then_some("")} /> };
    html! { <span class="dots">{ for (1..=snapshot.settings.rounds()).map(dot) }</span> }
}
