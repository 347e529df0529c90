//! The six reactions: the buttons that send them, and the place over a player's character where they float. Screen
//! readers name the buttons, and do not read out what others send.

use game::Control;
use protocol::gesture::{REACTIONS, Reaction};
use protocol::id::PlayerId;
use yew::prelude::*;

use super::icon::SMILE;
use super::sheet::Sheet;
use super::use_words;

/// The picture of each reaction.
const PICTURES: [&str; REACTIONS as usize] = ["👏", "😂", "😮", "🔥", "😭", "❤️"];

/// The picture of a reaction.
pub(crate) fn picture_of(reaction: Reaction) -> &'static str {
    PICTURES[usize::from(u8::from(reaction))]
}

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
    let button = |(index, (picture, name)): (u8, (&&'static str, &&'static str))| {
        let reaction = Reaction::try_from(index).ok()?;
        let onclick = on_control.reform(move |_: MouseEvent| Control::React(reaction));
        Some(html! { <button aria-label={*name} title={*name} {onclick}>{ *picture }</button> })
    };
    let buttons = (0..).zip(PICTURES.iter().zip(words.reactions())).filter_map(button);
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
