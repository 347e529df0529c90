//! The page on which players gather before a match. Its buttons and paddles keep their places whoever comes or goes.

use game::{Control, Direction, Snapshot, StartGate};
use protocol::delta::{Profile, Team};
use yew::prelude::*;

use super::parts::{main_action, profile, trouble, waiting};
use crate::components::{
    Opener, SharedLink, control_button, control_check, crowd, frame, heading, icon, invitation,
    join_code, keycaps, paddles, party_card, reaction_sheet, seesaw, settings_form, sheet,
    warming_up,
};
use crate::text::{self, words};
use crate::view_model::{Balance, Page};

/// The invitation, the players, the rules, the start of the match, and a seesaw to warm up. `sounds` and
/// `reactions` are the switches for these. `on_press` takes the direction of the paddle that was touched, and the
/// time stamp of the event in milliseconds.
pub fn lobby(
    snapshot: &Snapshot,
    link: &SharedLink,
    sounds: Html,
    reactions: Html,
    on_control: &Callback<Control>,
    on_press: &Callback<(Direction, f64)>,
) -> Html {
    let alone = snapshot.start == StartGate::Alone;
    let start = (!alone).then(|| (words().start(), Control::Start));
    let invite = invitation(link, snapshot.door_closed);
    let content = html! {
        <>
            <div class="said">{ heading(words().lobby()) }</div>
            <div class="bar">
                { join_code() }
                { sheet("unfolds invite", Opener::Text(if alone { "yes" } else { "" }), words().invite(), invite) }
                { sounds }
            </div>
            { trouble(snapshot) }
            { crowd(snapshot) }
            <div class="actions">
                <p class="hint">{ text::matches_won(snapshot) }</p>
                { (!alone).then(|| waiting(snapshot)) }
                <div class="rules-row">
                    { rules(snapshot, on_control) }
                    { team(snapshot, on_control).unwrap_or_default() }
                    { reaction_sheet(reactions, on_control) }
                </div>
                { main_action(snapshot, start, on_control) }
            </div>
            { warm_up(snapshot, on_press) }
        </>
    };
    frame(Page::Lobby, content)
}

/// This player's own seesaw, on which nothing counts.
fn warm_up(snapshot: &Snapshot, on_press: &Callback<(Direction, f64)>) -> Html {
    let Some(me) = snapshot.player(snapshot.me) else { return Html::default() };
    let balance = Balance::of_warm_up(me.warm_up);
    let hint = match balance.counts {
        None => keycaps(words().warm_up()),
        Some([left, right]) => {
            text::fill_in(words().score_is_smaller(), &[], &[left.min(right)]).into()
        }
    };
    html! {
        <section class="warm-up">
            { seesaw(&balance, Some(warming_up(me))) }
            <p class="hint">{ hint }</p>
            { paddles(on_press) }
        </section>
    }
}

/// The host's choice of the rules, or a sentence about them.
fn rules(snapshot: &Snapshot, on_control: &Callback<Control>) -> Html {
    if !snapshot.is_host() {
        return html! { <p class="hint" role="status">{ text::settings(snapshot.settings) }</p> };
    }
    let closed = snapshot.door_closed;
    let door = html! {
        <>
            { control_check(words().close_door(), closed, Control::CloseDoor(!closed), on_control) }
            { control_button("", words().replace_link(), Control::ReplaceLink, on_control) }
        </>
    };
    let on_settings = on_control.reform(Control::Settings);
    let form = settings_form(snapshot.settings, door, &on_settings);
    html! {
        <>
            { party_card(snapshot.settings, &on_settings) }
            { sheet("", Opener::Icon(icon::SLIDERS), words().settings(), form) }
        </>
    }
}

/// The button that changes this player's team, if there are any.
fn team(snapshot: &Snapshot, on_control: &Callback<Control>) -> Option<Html> {
    let team = snapshot.player(snapshot.me)?.team?;
    let other = if team == Team::Left { Team::Right } else { Team::Left };
    let control = Control::Profile(Profile { team: Some(other), ..profile(snapshot)? });
    Some(control_button("team", words().change_team(), control, on_control))
}
