//! The page that replaces a result or a podium while others may have played on without this page. It names no winner.

use std::rc::Rc;

use game::{Control, Phase, Snapshot};
use yew::prelude::*;

use super::parts::{MainAction, Waiting, after_result, end_match, rest, trouble};
use crate::components::{Column, ControlProps, EarlyEnd, Frame, ScoreTable, use_words};
use crate::text::Words;
use crate::view_model::{self, Page};

/// The counts that this page knows, and the buttons to continue.
#[component]
pub(crate) fn Undecided(ControlProps { snapshot, on_control }: &ControlProps) -> Html {
    let words = use_words();
    let problem = words.undecided();
    let next = after_result(words, snapshot);
    let is_round = matches!(snapshot.phase, Phase::Result { .. });
    let columns: &[_] = if is_round {
        &[Column::Left, Column::Right, Column::Balanced]
    } else {
        &[Column::TotalScore]
    };
    // A page without the server has probably lost its own network while the others play on, so it must not give up.
    let gives_up = snapshot.is_host() && !view_model::is_cut_off(snapshot) && next.is_none();
    html! {
        <Frame page={Page::of(snapshot)}>
            <div class="undecided">
                <div class="title"><h1 id="heading">{ problem.heading }</h1></div>
                <p class="why">{ problem.sentence }</p>
                <EarlyEnd />
                { trouble(words, snapshot) }
                <ScoreTable {snapshot} label={words.results()} {columns} />
                <MainAction {snapshot} {next} {on_control} />
                <Waiting {snapshot} />
                if gives_up && is_round {
                    { end_match(words, on_control) }
                } else if gives_up {
                    <button onclick={on_control.reform(|_| Control::ToLobby)}>{ words.lobby() }</button>
                }
                { rest(words) }
            </div>
        </Frame>
    }
}

/// The same for a display.
pub(crate) fn undecided_on_tv(words: &Words, snapshot: &Rc<Snapshot>) -> Html {
    let problem = words.undecided();
    html! {
        <main class="tv" data-shows={Page::Result.name()} tabindex="-1" aria-labelledby="heading">
            <div class="undecided">
                <h1 id="heading">{ problem.heading }</h1>
                <p class="why">{ problem.sentence }</p>
                <ScoreTable {snapshot} label={words.results()} columns={[Column::Balanced].as_slice()} />
            </div>
        </main>
    }
}
