//! The page at the end of a match.

use std::rc::Rc;

use game::{Control, Phase, Snapshot};
use yew::prelude::*;

use super::parts::{MainAction, Waiting, trouble};
use crate::components::{
    Column, Opener, awards, chart, confetti, control_button, count_for_world, frame,
    other_rules_to_try, reaction_sheet, sheet, standings, steps,
};
use crate::text::{self, words};
use crate::view_model::{self, Page};

/// The awards that the page has room for. The sheet of the scores has all.
const AWARDS: usize = 3;

/// The properties of [`Podium`].
#[derive(PartialEq, Properties)]
pub(crate) struct PodiumProps {
    pub(crate) snapshot: Rc<Snapshot>,
    /// The switch for reactions; `None` in a duel, which has neither these nor a choice of rules.
    pub(crate) reaction_switch: Option<Html>,
    /// The way to challenge a friend with this player's best round.
    pub(crate) challenge: Html,
    pub(crate) on_control: Callback<Control>,
}

/// The winners of the match and the next step; nothing outside of [`Phase::Podium`].
#[component]
pub(crate) fn Podium(props: &PodiumProps) -> Html {
    let PodiumProps { snapshot, reaction_switch, challenge, on_control } = props;
    let Phase::Podium { winners } = &snapshot.phase else { return Html::default() };
    let is_online = reaction_switch.is_some();
    let again = (words().play_again(), Control::Rematch(snapshot.settings));
    let content = html! {
        <>
            <div class="title"><h1 tabindex="-1">{ text::match_won(&text::winners(snapshot, winners)) }</h1></div>
            { steps(snapshot) }
            <div class="verdict">
                { trouble(snapshot) }
                if let Some((place, distance)) = text::own_place(snapshot) {
                    <p class="outlook">{ place }</p>
                    <p class="summary">{ distance }</p>
                }
                <p class="hint">{ text::left_out(snapshot) }</p>
            </div>
            <div class="actions">
                <MainAction {snapshot} next={Some(again)} {on_control} />
                if is_online {
                    { party_offer(snapshot, on_control).unwrap_or_default() }
                    <Waiting {snapshot} />
                }
                <div class="links">
                    { sheet("numbers", Opener::Text("quiet"), words().all_scores(), numbers(snapshot)) }
                    { challenge.clone() }
                    if is_online && snapshot.is_host() {
                        { other_rules(snapshot, on_control) }
                    }
                    if let Some(switch) = reaction_switch {
                        { reaction_sheet(switch.clone(), on_control) }
                    }
                </div>
            </div>
            <div class="honours">
                { awards(snapshot, AWARDS) }
                <p class="hint">{ text::matches_won(snapshot) }</p>
                if is_online {
                    { count_for_world(snapshot) }
                }
            </div>
            { confetti(snapshot, winners) }
        </>
    };
    frame(Page::Podium, content)
}

fn numbers(snapshot: &Snapshot) -> Html {
    // Between teams the points decide nothing.
    let columns: &[_] = match snapshot.teams {
        Some(_) => &[Column::Total],
        None => &[Column::Place, Column::Total, Column::Points],
    };
    html! {
        <>
            { standings(words().final_standings(), columns, snapshot) }
            if snapshot.late > 0 {
                <p class="why">{ text::fill_in(words().late(), &[], &[snapshot.late]) }</p>
            }
            { awards(snapshot, usize::MAX) }
            { view_model::chart::of_match(snapshot).map(|course| chart(words().course_of_match(), "{0}", &course)) }
        </>
    }
}

/// After a one-sided classic match, the host's way to a closer one.
fn party_offer(snapshot: &Snapshot, on_control: &Callback<Control>) -> Option<Html> {
    let is_due = snapshot.is_host() && !snapshot.settings.party() && snapshot.was_one_sided();
    let party = Control::Rematch(snapshot.settings.with_party(true));
    is_due.then(|| control_button("party", words().try_party(), party, on_control))
}

/// The host's ways to play again by other rules, at once or after choosing them in the lobby.
fn other_rules(snapshot: &Snapshot, on_control: &Callback<Control>) -> Html {
    let choices = html! {
        <div class="entries">
            { for other_rules_to_try(snapshot, on_control) }
            <button onclick={on_control.reform(|_| Control::ToLobby)}>{ words().change_settings() }</button>
        </div>
    };
    sheet("", Opener::Text("quiet"), words().other_rules(), choices)
}
