//! The six reactions: the buttons that send them, and the place over a player's character where they float. Screen
//! readers name the buttons, and do not read out what others send.

use game::Control;
use seesaw_protocol::id::PlayerId;
use yew::prelude::*;

use super::icon::SMILE;
use super::reaction_pictures::{self, picture};
use super::sheet::Sheet;
use crate::components::use_words;

#[derive(PartialEq, Properties)]
pub(crate) struct ReactionSheetProps {
    /// The switch for the reactions of others.
    pub(crate) switch: Html,
    pub(crate) on_control: Callback<Control>,
}

/// The sheet with a button for each reaction. Pressing a button closes the sheet.
#[component]
pub(crate) fn ReactionSheet(
    ReactionSheetProps { switch, on_control }: &ReactionSheetProps,
) -> Html {
    let words = use_words();
    let buttons = reaction_pictures::all().zip(words.reactions()).map(|(reaction, &name)| {
        let onclick = on_control.reform(move |_: MouseEvent| Control::React(reaction));
        html! { <button aria-label={name} title={name} {onclick}>{ picture(reaction) }</button> }
    });
    html! {
        <Sheet name={words.react()} class="unfolds react" icon={SMILE}>
            <form class="reactions" method="dialog">{ for buttons }</form>
            { switch.clone() }
        </Sheet>
    }
}

/// The element beside a player's character to which `browser::reactions` adds that player's reactions. Its key stops
/// Yew from reusing it for another player.
pub(crate) fn floating(player: PlayerId) -> Html {
    let id = player.to_string();
    html! { <span key={&*id} class="floating" aria-hidden="true" {id} /> }
}
