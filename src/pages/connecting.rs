//! The pages on which a person waits to get into a game.

use seesaw_protocol::join_code::JoinCode;
use seesaw_protocol::profile::Colour;
use yew::prelude::*;

use crate::components::{Frame, PlainSeesaw, Rider, use_wake_lock, use_words};
use crate::view_model::{Mood, Page};

#[derive(PartialEq, Properties)]
pub(crate) struct ConnectingProps {
    /// What the app waits for.
    pub(crate) status: &'static str,
    /// Cancels a wait that may be long. If set, the screen stays on, because a sleeping phone can't join.
    #[prop_or_default]
    pub(crate) on_cancel: Option<Callback<MouseEvent>>,
    /// Shown at the end of the page.
    #[prop_or_default]
    pub(crate) children: Html,
}

/// The page before there is a snapshot to show.
#[component]
pub(crate) fn Connecting(
    ConnectingProps { status, on_cancel, children }: &ConnectingProps,
) -> Html {
    let words = use_words();
    use_wake_lock(on_cancel.is_some());
    html! {
        <Frame page={Page::Connecting}>
            <PlainSeesaw />
            <h1 id="heading">{ words.connecting() }</h1>
            <p class="waiting" aria-live="polite" aria-atomic="true">{ *status }</p>
            if let Some(onclick) = on_cancel {
                <button class="quiet" {onclick}>{ words.cancel() }</button>
            }
            { children.clone() }
        </Frame>
    }
}

/// The properties of [`Knocking`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct KnockingProps {
    /// The code that the person has entered.
    pub(crate) code: JoinCode,
    /// The person's character.
    pub(crate) colour: Colour,
    /// Whether the game's host has received the knock.
    pub(crate) is_heard: bool,
    /// Called when the person gives up.
    pub(crate) on_cancel: Callback<MouseEvent>,
}

/// The page of a person who waits to be let into a game. It keeps the screen on.
#[component]
pub(crate) fn Knocking(props: &KnockingProps) -> Html {
    html! { <Door knocking={props.clone()} /> }
}

#[derive(PartialEq, Properties)]
pub(crate) struct DoorProps {
    pub(crate) knocking: KnockingProps,
    /// Why the person must wait.
    #[prop_or_default]
    pub(crate) note: Option<String>,
    /// Shown at the end of the page.
    #[prop_or_default]
    pub(crate) children: Html,
}

/// As [`Knocking`], with the reason for a longer wait.
#[component]
pub(crate) fn Door(DoorProps { knocking, note, children }: &DoorProps) -> Html {
    let words = use_words();
    use_wake_lock(true);
    let status = if knocking.is_heard { words.host_decides() } else { words.finding_host() };
    html! {
        <Frame page={Page::Connecting}>
            <PlainSeesaw rider={Rider::at_rest(knocking.colour, Mood::Calm)} />
            <h1 class="code" id="heading">{ knocking.code.grouped() }</h1>
            <p class="waiting" aria-live="polite" aria-atomic="true">
                { status }
                if let Some(note) = note {
                    <br />{ note }
                }
            </p>
            <button class="quiet" onclick={&knocking.on_cancel}>{ words.cancel() }</button>
            { children.clone() }
        </Frame>
    }
}
