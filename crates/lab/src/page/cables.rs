//! The cables below the replicas, and the messages that travel on them.

use std::rc::Rc;

use yew::prelude::*;

use super::figures::{PLUG, RIGHT, SCISSORS, colour, icon};
use super::messages::Contents;
use super::{Msg, Tools};
use crate::model::{Action, Fate, Id, Message, World};
use crate::text::{NAMES, fill};

/// Where the oldest message waits, and the gap to each later message, in percent of the cable's length.
const WAITS_AT: usize = 22;
const BEHIND: usize = 18;

#[derive(PartialEq, Properties)]
pub(super) struct CablesProps {
    pub(super) tools: Rc<Tools>,
    pub(super) world: Rc<World>,
    /// The messages whose delivery or loss is being animated.
    pub(super) ending: Vec<(Message, Fate)>,
}

#[component]
pub(super) fn Cables(CablesProps { tools, world, ending }: &CablesProps) -> Html {
    let waiting = world.messages().iter().map(|message| (message, None));
    let ending = ending.iter().map(|(message, fate)| (message, Some(*fate)));
    let mut messages: Vec<_> = waiting.chain(ending).collect();
    // Keep the order stable: moving an element among its siblings would restart its animation.
    messages.sort_unstable_by_key(|(message, _)| message.number);

    let cables: Vec<_> = world.cables().collect();
    let lanes = lanes(&cables);
    let cable = |(&(one, other), lane): (&(Id, Id), &usize)| {
        let is_cut = world.is_cut((one, other));
        let name = if is_cut { tools.words.mend() } else { tools.words.cut() };
        let strokes = if is_cut { PLUG } else { SCISSORS };
        let name = fill(name, &[NAMES[one], NAMES[other]]);
        let onclick = tools.on_click(Msg::Act(vec![Action::Cable(one, other)]));
        let on_it = messages.iter().filter(|(message, _)| message.cable() == (one, other));
        let style = format!("grid-area: {} / {} / auto / {}", lane + 1, 2 * one + 2, 2 * other + 2);
        html! {
            <div class="lab-cable" data-cut={is_cut.then_some("")} {style}>
                <button aria-label={name.clone()} title={name} {onclick}>{ icon(strokes) }</button>
                <div aria-hidden="true">
                    { for on_it.map(|&(message, fate)| traveller(tools, world, message, fate)) }
                </div>
            </div>
        }
    };
    let post = |id| {
        let own =
            cables.iter().zip(&lanes).filter(|((one, other), _)| [*one, *other].contains(&id));
        let span = own.map(|(_, lane)| lane + 1).max().unwrap_or(1);
        let style =
            format!("--lanes: {span}; grid-area: 1 / {} / span {span} / span 2", 2 * id + 1);
        html! { <i data-colour={colour(id)} {style} /> }
    };
    html! {
        <div class="lab-cables">
            { for (0..world.replicas().len()).map(post) }
            { for cables.iter().zip(&lanes).map(cable) }
        </div>
    }
}

/// A message on its cable.
fn traveller(tools: &Rc<Tools>, world: &World, message: &Message, fate: Option<Fate>) -> Html {
    let is_ahead = |it: &&Message| {
        (it.from, it.to) == (message.from, message.to) && it.number < message.number
    };
    let ahead = world.messages().iter().filter(is_ahead).count();
    let (state, way) = match fate {
        Some(Fate::Delivered) => ("delivered", 100),
        Some(Fate::Lost) => ("lost", WAITS_AT),
        None if message.is_held => ("held", WAITS_AT.saturating_sub(BEHIND * ahead)),
        None => ("waiting", WAITS_AT.saturating_sub(BEHIND * ahead)),
    };
    let direction = if message.from < message.to { "right" } else { "left" };
    html! {
        <div key={message.number} class="lab-traveller" data-state={state} data-towards={direction}
            style={format!("--way: {way}%")}>
            <div class="lab-letter" data-colour={colour(message.from)}>
                <b class="lab-number">{ "#" }{ message.number }</b>
                <Contents {tools} message={message.clone()} />
                { icon(RIGHT) }
            </div>
        </div>
    }
}

/// For each cable the first lane, from 0, in which it overlaps no earlier one.
fn lanes(cables: &[(Id, Id)]) -> Vec<usize> {
    let mut lanes = Vec::new();
    for &(one, other) in cables {
        let overlaps = |lane| {
            let mut earlier = cables.iter().zip(&lanes);
            earlier.any(|(&(from, to), &taken)| taken == lane && from < other && one < to)
        };
        let free = (0..lanes.len()).find(|lane| !overlaps(*lane)).unwrap_or(lanes.len());
        lanes.push(free);
    }
    lanes
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cables_share_a_lane_unless_they_overlap() {
        assert_eq!(lanes(&[(0, 1), (1, 2), (2, 3), (0, 2), (1, 3), (0, 3)]), [0, 0, 0, 1, 2, 3]);
    }
}
