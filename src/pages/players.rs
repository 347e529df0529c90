//! The players in the lobby, each with a symbol that moves with the player's warm-up.

use game::{Control, PlayerSnapshot, Snapshot};
use protocol::delta::{Profile, Team};
use yew::prelude::*;

use super::parts::profile;
use crate::components::{
    button, choices, control_button, dialog, element, floating, mark, name_form, nodes, relay_tag,
    signal, text_in,
};
use crate::text::{self, words};
use crate::view_model::{Balance, ConnectionQuality, taken_colours};

/// A pencil, and three dots, as strokes in a square of 24.
const PENCIL: &str = "M4 20l1-5L16 4l4 4L9 19z";
const DOTS: &str =
    "M4 12a1 1 0 102 0a1 1 0 10-2 0m7 0a1 1 0 102 0a1 1 0 10-2 0m7 0a1 1 0 102 0a1 1 0 10-2 0";

/// The list of players, and what this player can choose for itself. `pencil` is the button by which it changes its
/// profile.
pub(super) fn players(snapshot: &Snapshot, pencil: &Html, on_control: &Callback<Control>) -> Html {
    let row = |it| player(it, snapshot, pencil, on_control);
    let rows = nodes(snapshot.players.iter().map(row).collect());
    let label = words().players();
    let content = vec![
        text_in("h2", "", label),
        html! { <ul class="players" aria-label={label}>{ rows }</ul> },
        text_in("p", "hint", text::matches_won(snapshot)),
        team(snapshot, on_control),
    ];
    element("section", "here", content)
}

fn player(
    player: &PlayerSnapshot,
    snapshot: &Snapshot,
    pencil: &Html,
    on_control: &Callback<Control>,
) -> Html {
    let PlayerSnapshot { id, name, host, connected, plays, ready, team, .. } = player;
    let is_me = *id == snapshot.me;
    let name = AttrValue::from(name.as_str().to_owned());
    let tags = [
        is_me.then(|| words().you()),
        host.then(|| words().host()),
        (!plays).then(|| words().watching()),
        (!connected).then(|| words().away()),
        ready.then(|| words().is_ready()),
        text::team(*team),
    ];
    let mut who = vec![text_in("span", "name", name.clone())];
    who.extend(tags.into_iter().flatten().map(|tag| text_in("span", "tag", tag)));
    who.push(relay_tag(*id));
    let dialog = if is_me {
        pencil.clone()
    } else if snapshot.is_host() {
        manage(player, on_control)
    } else {
        Html::default()
    };
    let content = nodes(vec![
        toy(player),
        element("div", "who", who),
        floating(*id),
        ConnectionQuality::of(player).map(signal).unwrap_or_default(),
        dialog,
    ]);
    html! {
        <li key={id.to_bits()} data-away={(!connected).then_some("")}
            data-ready={ready.then_some("")} data-player-name={name}>{ content }</li>
    }
}

/// The player's symbol. It tilts with the warm-up, and hops at each press.
pub(super) fn toy(player: &PlayerSnapshot) -> Html {
    let (positive, negative) = player.warm_up;
    let tilt = Balance::of_warm_up(player.warm_up).tilt;
    let hop = hop(u64::from(positive) + u64::from(negative));
    html! {
        <span class="toy" style={format!("--tilt: {tilt}")} data-hop={hop}>
            { mark(player.colour.into()) }
        </span>
    }
}

/// The value of `data-hop` after this number of presses. The two values have the same animation under two
/// names, so that each press starts it again.
fn hop(presses: u64) -> Option<&'static str> {
    (presses > 0).then_some(if presses.is_multiple_of(2) { "even" } else { "odd" })
}

/// The button for the dialog in which the player changes its name and colour, and the dialog. They are apart because
/// the list of players moves in the page when its player becomes the host. What the player types would be lost.
pub(super) fn change_profile(snapshot: &Snapshot, on_control: &Callback<Control>) -> [Html; 2] {
    let Some(suggestion) = profile(snapshot) else { return Default::default() };
    let on_submit = on_control.reform(Control::Profile);
    let taken = taken_colours(snapshot);
    let form =
        name_form("primary", words().save(), &suggestion, taken, &Callback::noop(), on_submit);
    let cancel = button("", words().cancel(), Callback::noop());
    let label = AttrValue::Static(words().change_profile());
    let forms = nodes(vec![
        form,
        html! { <form method="dialog">{ element("div", "row", vec![cancel]) }</form> },
    ]);
    dialog(label.clone(), PENCIL, label, forms)
}

/// The dialog in which the host hands over to a player, or removes it.
fn manage(player: &PlayerSnapshot, on_control: &Callback<Control>) -> Html {
    let id = player.id;
    let answers = vec![
        button("", words().cancel(), Callback::noop()),
        control_button("alarm", words().remove_now(), Control::Remove(id), on_control),
    ];
    let content = nodes(vec![
        text_in("p", "", words().removal_hint()),
        // "Cancel" gets the focus.
        element("div", "row", answers),
        control_button("", words().make_host(), Control::HandOver(id), on_control),
    ]);
    let answers = html! { <form method="dialog">{ content }</form> };
    let name = player.name.as_str();
    let label = text::fill(words().manage(), &[name]).into();
    nodes(dialog(label, DOTS, name.to_owned().into(), answers).into())
}

/// The choice of this player's team, if there are any. Until it chooses, the team that it would be dealt
/// is marked.
fn team(snapshot: &Snapshot, on_control: &Callback<Control>) -> Html {
    let Some(profile) = profile(snapshot).filter(|_| snapshot.settings.teams()) else {
        return Html::default();
    };
    let teams: Vec<_> = words().teams().iter().map(|name| AttrValue::Static(name)).collect();
    let team = snapshot.player(snapshot.me).and_then(|me| me.team);
    let chosen = team.map(|team| team as usize);
    let on_choice = on_control.reform(move |at| {
        Control::Profile(Profile { team: Some(Team::ALL[at]), ..profile.clone() })
    });
    choices("team", words().your_team(), &teams, chosen, &on_choice)
}
