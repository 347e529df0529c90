//! The page at the end of a match.

use game::{Control, Phase, Snapshot};
use yew::prelude::*;

use super::parts::{main_action, own_place, trouble, waiting};
use crate::components::{
    Column, Opener, SharedLink, awards, chart, confetti, control_button, frame, heading, notice,
    other_rules_to_try, reaction_sheet, share_result, sheet, standings, steps, world_and_you,
};
use crate::text::{self, words};
use crate::view_model::{self, Page};

/// The awards that the page has room for, and those in the sheet of the scores.
const AWARDS: [usize; 2] = [3, 12];

/// The winners of the match and the next step; nothing outside of [`Phase::Podium`]. With a link the result can be
/// shared; without one this is a practice. `more` is what else can be shared, and `reactions` the switch for these.
pub fn podium(
    snapshot: &Snapshot,
    link: Option<&SharedLink>,
    more: Html,
    reactions: Html,
    on_control: &Callback<Control>,
) -> Html {
    let Phase::Podium { winners } = &snapshot.phase else { return Html::default() };
    let sharing = html! {
        <>{ link.map(|link| share_result(text::to_share(snapshot, winners), link)) }{ more }{ notice() }</>
    };
    let again = (words().play_again(), Control::Rematch(snapshot.settings));
    let content = html! {
        <>
            <div class="title">{ heading(text::match_won(&text::winners(snapshot, winners))) }</div>
            { steps(snapshot) }
            <div class="verdict">
                { trouble(snapshot) }
                { own_place(snapshot) }
                <p class="hint">{ text::remarks(snapshot) }</p>
            </div>
            <div class="actions">
                { main_action(snapshot, Some(again), on_control) }
                { party_offer(snapshot, on_control).unwrap_or_default() }
                { link.map(|_| waiting(snapshot)) }
                <div class="links">
                    { sheet("numbers", Opener::Text("quiet"), words().all_scores(), numbers(snapshot)) }
                    { sheet("", Opener::Text("quiet"), words().share_link(), sharing) }
                    if snapshot.is_host() { { other_rules(snapshot, link.is_none(), on_control) } }
                    { link.map(|_| reaction_sheet(reactions, on_control)) }
                </div>
            </div>
            <div class="honours">
                { awards(snapshot, AWARDS[0]) }
                <p class="hint">{ text::matches_won(snapshot) }</p>
                { link.map(|_| world_and_you(snapshot)) }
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
            <h3>{ words().awards() }</h3>
            { awards(snapshot, AWARDS[1]) }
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

/// The host's ways to play again by other rules, at once or after choosing them in the lobby. A practice has no lobby.
fn other_rules(snapshot: &Snapshot, is_practice: bool, on_control: &Callback<Control>) -> Html {
    let choices = html! {
        <div class="entries">
            { for other_rules_to_try(snapshot, on_control) }
            { (!is_practice).then(|| control_button("", words().change_settings(), Control::ToLobby, on_control)) }
        </div>
    };
    sheet("", Opener::Text("quiet"), words().other_rules(), choices)
}
