//! The pages before there is a snapshot to show.

use protocol::delta::Colour;
use protocol::join_code::JoinCode;
use yew::prelude::*;

use crate::components::{Rider, button, frame, heading, seesaw, status};
use crate::text::words;
use crate::view_model::{Balance, Mood, Page};

/// Shows what the app waits for.
pub(crate) fn connecting(waiting_for: &'static str) -> Html {
    let content = html! {
        <>{ seesaw(&Balance::default(), None) }{ heading(words().connecting()) }{ status("waiting", waiting_for) }</>
    };
    frame(Page::Connecting, content)
}

/// Shows that the page joins by itself when the host is back.
pub(crate) fn awaiting_host(on_cancel: Callback<MouseEvent>) -> Html {
    let content = html! {
        <>
            { seesaw(&Balance::default(), None) }
            { heading(words().connecting()) }
            { status("waiting", words().awaiting_host()) }
            { button("quiet", words().cancel(), on_cancel) }
        </>
    };
    frame(Page::Connecting, content)
}

/// What is shown while the lab is loaded, which then hides it.
pub(crate) fn before_lab() -> Html {
    frame(
        Page::Lab,
        html! { <>{ seesaw(&Balance::default(), None) }{ heading(words().how_it_works()) }</> },
    )
}

/// Shows that the person has knocked at a game. `is_heard` says whether its host knows that.
pub(crate) fn knocking(
    code: JoinCode,
    colour: Colour,
    is_heard: bool,
    on_cancel: Callback<MouseEvent>,
) -> Html {
    let content = html! {
        <>
            { seesaw(&Balance::default(), Some(Rider::at_rest(colour, Mood::Calm))) }
            <h1 class="code" tabindex="-1">{ code.grouped() }</h1>
            { status("waiting", if is_heard { words().host_decides() } else { words().finding_host() }) }
            { button("quiet", words().cancel(), on_cancel) }
        </>
    };
    frame(Page::Connecting, content)
}
