//! Parts that several pages share.

use game::{Connection, Control, Phase, Snapshot};
use protocol::delta::{Participation, Profile};
use yew::prelude::*;

use crate::components::{control_button, control_check, element, nodes, status, text_in};
use crate::text::{self, words};
use crate::view_model;

/// The most players whose table comes before the chart.
const SHORT_TABLE: usize = 8;

/// The table and the chart of a round or a match. Reactions float over the rows of the table, so a short one
/// comes first, where a phone shows it without scrolling.
pub(super) fn course_of(snapshot: &Snapshot, table: Vec<Html>, chart: Option<Html>) -> Html {
    let mut parts = vec![nodes(table), chart.unwrap_or_default()];
    if snapshot.players.len() > SHORT_TABLE {
        parts.reverse();
    }
    element("div", "course", parts)
}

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

/// The way on from a pause: what it waits for, and the buttons that go on or stop its countdown. `next` is the
/// host's button, with what it does; it is left out if the host can't go on now.
pub(super) fn go_on(
    snapshot: &Snapshot,
    next: Option<(&'static str, Control)>,
    on_control: &Callback<Control>,
) -> Html {
    go_on_below(text::own_place(snapshot), snapshot, next, on_control)
}

/// The same below any words in place of the player's place.
pub(super) fn go_on_below(
    place: String,
    snapshot: &Snapshot,
    next: Option<(&'static str, Control)>,
    on_control: &Callback<Control>,
) -> Html {
    let next = next
        .filter(|_| snapshot.is_host())
        .map(|(label, control)| control_button("primary", label, control, on_control));
    let voters = view_model::waited_for(snapshot).count();
    let me = view_model::waited_for(snapshot).find(|player| player.id == snapshot.me);
    let ready = me.filter(|_| voters > 1).map(|me| ready(me.ready, next.is_none(), on_control));
    // Who chose to watch finds the way back in the same place.
    let join = || {
        let profile =
            profile(snapshot).filter(|it| it.participation == Participation::Spectator)?;
        let class = if next.is_none() { "primary" } else { "" };
        let control = Control::Profile(Profile { participation: Participation::Player, ..profile });
        Some(control_button(class, words().join(), control, on_control))
    };
    let ready = ready.or_else(join);
    let pause =
        snapshot.next_in.map(|_| control_button("", words().pause(), Control::Hold, on_control));
    // Each has its own place, so that the focus stays on its button when another one comes or goes.
    let buttons = [next, ready, pause].map(Option::unwrap_or_default).into();
    let waiting = text::waiting_in_pause(snapshot);
    let content = vec![
        text_in("p", "place", place),
        // Screen readers would say each second of a countdown.
        if snapshot.next_in.is_some() {
            text_in("p", "waiting", waiting)
        } else {
            status("waiting", waiting)
        },
        element("div", "row", buttons),
    ];
    element("div", "actions", content)
}

/// The button by which a player says that it is ready, or not any more.
fn ready(is_ready: bool, is_primary: bool, on_control: &Callback<Control>) -> Html {
    let onclick = on_control.reform(move |_: MouseEvent| Control::Ready(!is_ready));
    html! {
        <button ~className={if is_primary { "primary" } else { "" }} aria-pressed={is_ready.to_string()}
            {onclick}>{ words().ready() }</button>
    }
}

/// The choice to watch instead of playing.
fn watch_instead(snapshot: &Snapshot, on_control: &Callback<Control>) -> Html {
    let Some(profile) = profile(snapshot) else { return Html::default() };
    let watches = profile.participation == Participation::Spectator;
    let participation = if watches { Participation::Player } else { Participation::Spectator };
    let control = Control::Profile(Profile { participation, ..profile });
    control_check(words().watch_instead(), watches, control, on_control)
}

/// The last row of every pause: the choices to watch and, in `reactions`, to see reactions, and the buttons to
/// end the match as its host and to leave.
pub(super) fn ways_out(
    snapshot: &Snapshot,
    reactions: Html,
    on_control: &Callback<Control>,
) -> Html {
    // A player whom all have left has this button beside the words that say so.
    let can_end = snapshot.is_host()
        && matches!(snapshot.phase, Phase::Result { last: false, .. })
        && !view_model::all_left(snapshot);
    let end = can_end.then(|| end_match(on_control));
    let content = vec![
        watch_instead(snapshot, on_control),
        reactions,
        end.unwrap_or_default(),
        control_button("quiet", words().leave(), Control::Leave, on_control),
    ];
    element("div", "quiet-row", content)
}

/// A button that ends the match, for its host.
pub(super) fn end_match(on_control: &Callback<Control>) -> Html {
    control_button("quiet", words().end_match(), Control::EndMatch, on_control)
}

/// For a player whom everybody else has left in a match: that it is so, and its host's way to end the
/// match. Without the server the player has most likely lost its network, and the others go on.
pub(super) fn deserted(snapshot: &Snapshot, on_control: &Callback<Control>) -> Option<Html> {
    view_model::all_left(snapshot).then(|| {
        let is_online = snapshot.connection == Connection::Connected { server: true };
        let end = (snapshot.is_host() && is_online).then(|| end_match(on_control));
        let content = vec![text_in("p", "", words().all_left()), end.unwrap_or_default()];
        html! { <div class="trouble" role="alert">{ nodes(content) }</div> }
    })
}
