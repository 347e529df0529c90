//! Parts that several pages share.

use game::{Connection, Control, Snapshot};
use protocol::delta::{Participation, Profile};
use yew::prelude::*;

use crate::components::{control_button, status};
use crate::text::{self, words};
use crate::view_model;

/// A message about the connection, if something is wrong with it.
pub(super) fn trouble(snapshot: &Snapshot) -> Html {
    status("trouble", text::trouble(snapshot).unwrap_or_default())
}

/// This player's current profile; `None` before it is in the game.
pub(super) fn profile(snapshot: &Snapshot) -> Option<Profile> {
    let me = snapshot.player(snapshot.me)?;
    let profile = Profile::new(me.name.clone(), me.colour);
    Some(Profile { participation: me.participation, team: me.chosen_team, ..profile })
}

/// What a pause waits for.
pub(super) fn waiting(snapshot: &Snapshot) -> Html {
    // Screen readers would say each second of a countdown.
    let role = snapshot.next_in.is_none().then_some("status");
    html! { <p class="waiting" {role}>{ text::waiting_in_pause(snapshot) }</p> }
}

/// The one button that leads on from a pause. The host has `next`, if it can go on now. Another player says that it is
/// ready, and a spectator that it wants to play. The place is kept while there is no such button.
pub(super) fn main_action(
    snapshot: &Snapshot,
    next: Option<(&'static str, Control)>,
    on_control: &Callback<Control>,
) -> Html {
    let next = next.filter(|_| snapshot.is_host());
    let next = next.map(|(label, control)| control_button("primary", label, control, on_control));
    let voters = view_model::waited_for(snapshot).count();
    let me = view_model::waited_for(snapshot).find(|player| player.id == snapshot.me);
    let ready = || me.filter(|_| voters > 1).map(|me| ready(me.ready, on_control));
    let join = || {
        let profile =
            profile(snapshot).filter(|it| it.participation == Participation::Spectator)?;
        let control = Control::Profile(Profile { participation: Participation::Player, ..profile });
        Some(control_button("primary", words().join(), control, on_control))
    };
    let none =
        || html! { <p class="vacant">{ (voters < 2).then(|| words().waiting_for_player()) }</p> };
    let button = next.or_else(ready).or_else(join).unwrap_or_else(none);
    let pause =
        snapshot.next_in.map(|_| control_button("", words().pause(), Control::Hold, on_control));
    html! { <div class="main-action">{ button }{ pause }</div> }
}

/// The button by which a player says that it is ready, or not any more.
fn ready(is_ready: bool, on_control: &Callback<Control>) -> Html {
    let onclick = on_control.reform(move |_: MouseEvent| Control::Ready(!is_ready));
    html! { <button class="primary" aria-pressed={is_ready.to_string()} {onclick}>{ words().ready() }</button> }
}

/// This player's place in large letters, and the distance to its nearest rival.
pub(super) fn own_place(snapshot: &Snapshot) -> Html {
    let [place, distance] = text::own_standing(snapshot);
    html! { <p class="place"><strong>{ place }</strong>{ " " }<span>{ distance }</span></p> }
}

/// A button that ends the match, for its host.
pub(super) fn end_match(on_control: &Callback<Control>) -> Html {
    control_button("", words().end_match(), Control::EndMatch, on_control)
}

/// For a player whom everybody else has left in a match: that it is so, and its host's way to end the
/// match. Without the server the player has most likely lost its network, and the others go on.
pub(super) fn deserted(snapshot: &Snapshot, on_control: &Callback<Control>) -> Option<Html> {
    view_model::all_left(snapshot).then(|| {
        let is_online = snapshot.connection == Connection::Connected { server: true };
        let end = (snapshot.is_host() && is_online).then(|| end_match(on_control));
        html! { <div class="trouble" role="alert"><p>{ words().all_left() }</p>{ end }</div> }
    })
}
