//! Shows the reactions that float over the players' characters. This needs no render: each reaction is appended to an
//! empty element in its sender's row, and removed when it has faded.

use game::gesture::Reaction;
use gloo::timers::callback::Timeout;
use seesaw_protocol::id::PlayerId;
use web_sys::{Element, Node};

use crate::browser;

/// How long a reaction is shown: as long as its animation (`static/style/game/14-reactions.css`).
const SHOWN_MS: u32 = 2_500;

/// The maximum number of reactions over one row. A new reaction then replaces the oldest.
const OF_PLAYER: u32 = 3;

/// The element for the reactions of players whom the page does not show.
const OF_OTHERS: &str = "reactions";

/// Shows a copy of the page's drawing of a reaction in the element whose id is the player's id, or at the page's edge
/// if that element is not visible.
pub(crate) fn show(player: PlayerId, reaction: Reaction) {
    let selector = format!("[data-reaction='{}']", u8::from(reaction));
    if let Ok(Some(drawing)) = browser::document().query_selector(&selector)
        && let Ok(copy) = drawing.clone_node_with_deep(true)
    {
        float(player, &copy);
    }
}

fn float(player: PlayerId, drawing: &Node) {
    let document = browser::document();
    let is_shown = |row: &Element| browser::has(row, "offsetParent");
    let own = document.get_element_by_id(&player.to_string()).filter(is_shown);
    let Some(row) = own.or_else(|| document.get_element_by_id(OF_OTHERS)) else { return };
    let Ok(reaction) = document.create_element("span") else { return };
    reaction.replace_children_with_node_1(drawing);
    if row.child_element_count() >= OF_PLAYER
        && let Some(oldest) = row.first_element_child()
    {
        oldest.remove();
    }
    // This fails only for a node that can't be a child of an element.
    let _ = row.append_child(&reaction);
    // The timer must never be cancelled, or the reaction would stay in the row.
    Timeout::new(SHOWN_MS, move || reaction.remove()).forget();
}
