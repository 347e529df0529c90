//! The page in place of a result or a podium while others may have played on without this page. It names no winner.

use std::rc::Rc;

use game::{Control, Phase, Snapshot};
use yew::prelude::*;

use super::parts::{MainAction, Waiting, end_match, trouble};
use crate::components::{Column, control_button, frame, heading, standings};
use crate::text::words;
use crate::view_model::{self, Page};

/// The counts that this page knows, and the ways on.
pub(crate) fn undecided(snapshot: &Rc<Snapshot>, on_control: &Callback<Control>) -> Html {
    let problem = words().undecided();
    let has_rival = view_model::waited_for(snapshot).count() > 1;
    let (columns, next): (&[_], _) = match snapshot.phase {
        Phase::Result { last, .. } => {
            let label = if last { words().to_the_podium() } else { words().next_round() };
            let next = (last || has_rival).then_some((label, Control::Next));
            (&[Column::Left, Column::Right, Column::Balanced], next)
        }
        _ => (&[Column::Total], None),
    };
    // Without the server this page has most likely lost its network, and the others go on.
    let gives_up = snapshot.is_host() && !view_model::is_cut_off(snapshot) && next.is_none();
    let give_up = gives_up.then(|| match snapshot.phase {
        Phase::Result { .. } => end_match(on_control),
        _ => control_button("", words().lobby(), Control::ToLobby, on_control),
    });
    let content = html! {
        <div class="undecided">
            <div class="title">{ heading(problem.heading) }</div>
            <p class="why">{ problem.sentence }</p>
            { trouble(snapshot) }
            { standings(words().results(), columns, snapshot) }
            <MainAction {snapshot} {next} {on_control} />
            <Waiting {snapshot} />
            { give_up.unwrap_or_default() }
        </div>
    };
    frame(Page::of(snapshot), content)
}

/// The same for a display.
pub(crate) fn undecided_on_tv(snapshot: &Snapshot) -> Html {
    let problem = words().undecided();
    html! {
        <main class="tv" data-shows={Page::Result.name()}>
            <div class="undecided">
                { heading(problem.heading) }
                <p class="why">{ problem.sentence }</p>
                { standings(words().results(), &[Column::Balanced], snapshot) }
            </div>
        </main>
    }
}
