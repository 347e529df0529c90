//! The world counter's place in a page. `static/counter.js` fills it in where the server has a counter,
//! and it stays empty elsewhere.

use game::Snapshot;
use yew::prelude::*;

use crate::text::words;

/// How often the world has pressed.
pub(crate) fn world() -> Html {
    html! { <seesaw-world text={words().world()} /> }
}

/// Adds this player's presses in the match to the world's, once. It shows nothing.
pub(crate) fn count_for_world(snapshot: &Snapshot) -> Html {
    let (p, n) = (snapshot.pressed.positive, snapshot.pressed.negative);
    let match_id = format!("{}/{}", snapshot.invitation.game, snapshot.match_no);
    html! {
        if p + n > 0 {
            <seesaw-world match={match_id} p={p.to_string()} n={n.to_string()} text="" />
        }
    }
}
