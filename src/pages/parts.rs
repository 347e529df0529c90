//! Parts that several pages share.

use std::rc::Rc;

use game::{Connection, Control, Snapshot};
use protocol::delta::{Participation, Profile};
use yew::prelude::*;

use crate::components::{Lasting, control_button};
use crate::text::{self, words};
use crate::view_model;

/// A message about the connection, if something is wrong with it.
pub(super) fn trouble(snapshot: &Snapshot) -> Html {
    html! { <p class="trouble" role="status"><Lasting warning={text::trouble(snapshot)} /></p> }
}

/// This player's current profile; `None` before it is in the game.
pub(super) fn profile(snapshot: &Snapshot) -> Option<Profile> {
    let me = snapshot.player(snapshot.me)?;
    let profile = Profile::new(me.name.clone(), me.colour);
    Some(Profile { participation: me.participation, team: me.chosen_team, ..profile })
}

/// The properties of [`Waiting`].
#[derive(PartialEq, Properties)]
pub(super) struct WaitingProps {
    pub(super) snapshot: Rc<Snapshot>,
}

/// What a pause waits for.
#[component]
pub(super) fn Waiting(WaitingProps { snapshot }: &WaitingProps) -> Html {
    // Screen readers would say each second of a countdown.
    let role = snapshot.next_in.is_none().then_some("status");
    html! { <p class="waiting" {role}>{ text::waiting_in_pause(snapshot) }</p> }
}

/// The properties of [`MainAction`].
#[derive(PartialEq, Properties)]
pub(super) struct MainActionProps {
    pub(super) snapshot: Rc<Snapshot>,
    /// The label and the wish of the host's button, if the game can go on now.
    pub(super) next: Option<(&'static str, Control)>,
    pub(super) on_control: Callback<Control>,
}

/// The one button that leads on from a pause. The host goes on, another player says that it is ready, and a spectator
/// that it wants to play. The place is kept while there is no such button.
#[component]
pub(super) fn MainAction(MainActionProps { snapshot, next, on_control }: &MainActionProps) -> Html {
    let voters = view_model::waited_for(snapshot).count();
    let me = view_model::waited_for(snapshot).find(|player| player.id == snapshot.me);
    let spectator = profile(snapshot).filter(|it| it.participation == Participation::Spectator);
    let button = match (next, me, spectator) {
        (Some((label, control)), ..) if snapshot.is_host() => {
            control_button("primary", label, control.clone(), on_control)
        }
        (_, Some(me), _) if voters > 1 => ready(me.ready, on_control),
        (.., Some(profile)) => {
            let player = Profile { participation: Participation::Player, ..profile };
            control_button("primary", words().join(), Control::Profile(player), on_control)
        }
        _ => html! { <p class="vacant">{ (voters < 2).then(|| words().waiting_for_player()) }</p> },
    };
    html! {
        <div class="main-action">
            { button }
            if snapshot.next_in.is_some() {
                <button onclick={on_control.reform(|_| Control::Hold)}>{ words().pause() }</button>
            }
        </div>
    }
}

/// The button by which a player says that it is ready, or not any more.
fn ready(is_ready: bool, on_control: &Callback<Control>) -> Html {
    let onclick = on_control.reform(move |_: MouseEvent| Control::Ready(!is_ready));
    html! { <button class="primary" aria-pressed={is_ready.to_string()} {onclick}>{ words().ready() }</button> }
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
