//! The context that a game page provides to its components, besides the snapshot.

use std::rc::Rc;

use seesaw_protocol::join_code::JoinCode;
use yew::prelude::*;

/// The surroundings of a page.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Room {
    /// The game's code, once it is known.
    pub(crate) code: Option<JoinCode>,
    /// For a display that hosts: who has knocked, and for whom that person waits.
    pub(crate) waiting_newcomer: Option<String>,
    /// For the host: whether a display shows the game.
    pub(crate) has_display: bool,
    /// The latest toast. An open sheet covers the toasts, so the sheet repeats this text.
    pub(crate) notice: Option<AttrValue>,
    /// What the result lacks, and what was corrected.
    pub(crate) caveats: Option<String>,
    /// Who has ended the last match early.
    pub(crate) early_end: Option<String>,
    /// Whether a round runs, and the keys go to another window.
    pub(crate) presses_are_lost: bool,
}

/// The room that the game page provides. Outside of a game it is empty.
#[hook]
pub(crate) fn use_room() -> Rc<Room> {
    use_context().unwrap_or_default()
}

/// The game's code in large letters. While there is no code, the empty element reserves the space.
#[component]
pub(crate) fn GameCode() -> Html {
    let code = use_room().code;
    html! { <strong class="code" data-code={code.map(|it| it.to_string())}>{ code.map(JoinCode::grouped) }</strong> }
}

/// The line that says whose last presses a result lacks, or that it was corrected. It is nearly always empty.
#[component]
pub(crate) fn Caveats() -> Html {
    let room = use_room();
    html! { <p class="caveats">{ room.caveats.clone() }</p> }
}

/// The line that says who has ended the last match early. It is empty after a whole match.
#[component]
pub(crate) fn EarlyEnd() -> Html {
    let room = use_room();
    html! { <p class="early-end">{ room.early_end.clone() }</p> }
}
