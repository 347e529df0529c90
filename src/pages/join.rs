//! The page that asks for a name before a game with others, or before a challenge.

use seesaw_protocol::profile::Colour;
use yew::prelude::*;

use crate::components::{Frame, PlainSeesaw, Rider, keycaps, use_keys, use_words};
use crate::view_model::{Mood, Page};

#[derive(PartialEq, Properties)]
pub(crate) struct JoinProps {
    pub(crate) title: AttrValue,
    /// The character on the seesaw.
    pub(crate) colour: Colour,
    /// The score to beat in a challenge, as a sentence.
    #[prop_or_default]
    pub(crate) dare: Option<AttrValue>,
    /// What is known of another tab of the browser that is in the game, or was.
    #[prop_or_default]
    pub(crate) hint: Option<&'static str>,
    /// The label and the action of each button that goes on as the player of such a tab.
    #[prop_or_default]
    pub(crate) offers: Vec<(String, Callback<MouseEvent>)>,
    /// Whether the first offer is the main button, above the form. All other offers follow the form.
    #[prop_or_default]
    pub(crate) continues_by_default: bool,
    /// The form for the name.
    pub(crate) children: Html,
}

/// The rule of the game, and the form.
#[component]
pub(crate) fn Join(props: &JoinProps) -> Html {
    let words = use_words();
    let keys = use_keys();
    let JoinProps { title, colour, dare, hint, offers, continues_by_default, children } = props;
    let (main, others) = offers.split_at(offers.len().min((*continues_by_default).into()));
    let buttons = |offers: &[(String, Callback<MouseEvent>)], class: Option<&'static str>| {
        html! {
            for (label, onclick) in offers {
                <button {class} {onclick}>{ label }</button>
            }
        }
    };
    html! {
        <Frame page={Page::Join} described_by="heading-note">
            <div class="hero">
                <h1 id="heading">{ title }</h1>
                <PlainSeesaw rider={Rider::at_rest(*colour, Mood::Glad)} />
                if let Some(dare) = dare {
                    <p class="tagline">{ dare }</p>
                    <p class="hint">{ keycaps(keys.choose(words.what_follows())) }{ " " }{ words.smaller_counts() }</p>
                } else {
                    <p class="tagline">{ keycaps(keys.choose(words.what_follows())) }</p>
                }
                <p id="heading-note" class="said">{ words.sounds_mark_rounds() }</p>
            </div>
            <div class="actions">
                <p class="hint" aria-live="polite" aria-atomic="true">{ *hint }</p>
                { buttons(main, Some("primary")) }
                { children.clone() }
                { buttons(others, None) }
            </div>
        </Frame>
    }
}
