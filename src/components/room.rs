//! What the parts of a game's page know of its surroundings, beyond the snapshot.

use std::rc::Rc;

use protocol::join_code::JoinCode;
use yew::prelude::*;

use super::choices::check;
use crate::text::words;

/// The surroundings of a page.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Room {
    /// The game's code, once it is known.
    pub(crate) code: Option<JoinCode>,
    /// For the host: whether everybody who has the code is let in, and the way to change that.
    pub(crate) door: Option<(bool, Callback<bool>)>,
    /// The latest toast. An open sheet covers the toasts, and repeats it.
    pub(crate) notice: AttrValue,
}

#[derive(PartialEq, Properties)]
struct Props {
    draw: Callback<Rc<Room>, Html>,
}

/// A page in its room.
pub(crate) fn in_room(room: Room, page: Html) -> Html {
    html! { <ContextProvider<Rc<Room>> context={Rc::new(room)}>{ page }</ContextProvider<Rc<Room>>> }
}

/// A part that depends on the room. Outside of one it gets an empty room.
pub(crate) fn of_room(draw: impl Fn(&Room) -> Html + 'static) -> Html {
    html! { <OfRoom draw={Callback::from(move |room: Rc<Room>| draw(&room))} /> }
}

#[component]
fn OfRoom(Props { draw }: &Props) -> Html {
    draw.emit(use_context().unwrap_or_default())
}

/// The game's code in large letters. Its element keeps its place while there is none.
pub(crate) fn join_code() -> Html {
    of_room(|room| {
        html! { <strong class="code" data-code={room.code.map(|it| it.to_string())}>{ room.code.map(JoinCode::grouped) }</strong> }
    })
}

/// The host's choice to let in everybody who has the code.
pub(crate) fn door_switch() -> Html {
    of_room(|room| {
        let Some((is_open, on_choice)) = room.door.clone() else { return Html::default() };
        check(words().let_all_in(), is_open, on_choice.reform(move |_| !is_open))
    })
}

/// The latest toast, for a sheet.
pub(crate) fn notice() -> Html {
    of_room(|room| html! { <p class="notice" role="status">{ &room.notice }</p> })
}
