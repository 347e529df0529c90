//! The drawing of a seesaw, with a character on it.

use protocol::delta::Colour;
use yew::prelude::*;

use super::mark::character;
use crate::text::words;
use crate::view_model::{Balance, Mood};

/// The character on a seesaw.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Rider {
    pub(crate) colour: Colour,
    pub(crate) mood: Mood,
    /// It hops whenever this changes.
    pub(crate) presses: u64,
}

impl Rider {
    /// A character that nobody moves.
    pub(crate) const fn at_rest(colour: Colour, mood: Mood) -> Self {
        Self { colour, mood, presses: 0 }
    }
}

/// A plank on a fulcrum that tilts to the side with more presses. The weights on it show the counts, and that of the
/// side to press next is marked.
pub(crate) fn seesaw(balance: &Balance, rider: Option<Rider>) -> Html {
    html! {
        <div class="seesaw large" role="img" aria-label={words().seesaw()} data-press={balance.press}>
            { plank(balance.tilt, balance.counts, rider) }
        </div>
    }
}

/// The same without numbers, beside a player's name.
pub(crate) fn small_seesaw(tilt: i32, rider: Rider) -> Html {
    html! { <div class="seesaw">{ plank(tilt, None, Some(rider)) }</div> }
}

fn plank(tilt: i32, counts: Option<[u64; 2]>, rider: Option<Rider>) -> Html {
    // The style sheet has one animation under three names. So it starts again after one press, and after two at once.
    let hop = rider.filter(|it| it.presses > 0).map(|it| (it.presses % 3).to_string());
    html! {
        <div class="plank" style={format!("--tilt: {tilt}")}>
            <b class="weight">{ counts.map(|[left, _]| left) }</b>
            <span class="toy" data-hop={hop}>{ rider.map(|it| character(it.colour, it.mood)) }</span>
            <b class="weight">{ counts.map(|[_, right]| right) }</b>
        </div>
    }
}
