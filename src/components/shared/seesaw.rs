//! A seesaw with a character on it, for the pages outside of a round. The style sheet draws and moves it.

use seesaw_protocol::profile::Colour;
use yew::prelude::*;

use super::mark::character;
use crate::components::use_words;
use crate::view_model::{Balance, Mood};

/// The character on a seesaw.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Rider {
    pub(crate) colour: Colour,
    pub(crate) mood: Mood,
    /// The character hops whenever this count changes.
    pub(crate) presses: u64,
}

impl Rider {
    /// A character that nobody moves.
    pub(crate) const fn at_rest(colour: Colour, mood: Mood) -> Self {
        Self { colour, mood, presses: 0 }
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct SeesawProps {
    #[prop_or_default]
    pub(crate) balance: Balance,
    #[prop_or_default]
    pub(crate) rider: Option<Rider>,
    /// Whether the seesaw is a small decoration beside a player's name, without an accessible name of its own.
    #[prop_or_default]
    pub(crate) is_small: bool,
}

/// A plank on a fulcrum that tilts to the side with more presses. Its weights show the counts, and the weight on the
/// side to press next is marked.
#[component]
pub(crate) fn PlainSeesaw(&SeesawProps { balance, rider, is_small }: &SeesawProps) -> Html {
    let words = use_words();
    // The style sheet has one animation under three names. A new name restarts it, even after two presses at once.
    let hop = rider.filter(|it| it.presses > 0).map(|it| (it.presses % 3).to_string());
    let is_large = !is_small;
    html! {
        <div class={if is_large { "seesaw large" } else { "seesaw" }} role={is_large.then_some("img")}
            aria-label={is_large.then(|| words.seesaw())} data-press={balance.press}>
            <div class="plank" style={format!("--tilt: {}", balance.tilt)}>
                <b class="weight">{ balance.counts.map(|[left, _]| left) }</b>
                <span class="toy" data-hop={hop}>{ rider.map(|it| character(it.colour, it.mood)) }</span>
                <b class="weight">{ balance.counts.map(|[_, right]| right) }</b>
            </div>
        </div>
    }
}
