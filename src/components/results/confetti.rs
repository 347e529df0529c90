//! Confetti for those who won.

use game::Snapshot;
use seesaw_protocol::profile::COLOURS;
use yew::prelude::*;

use crate::view_model;

/// The number of pieces. Each is a layer that the graphics processor moves.
const PIECES: u16 = 36;

/// Confetti that falls once over the page of a winner or a display. The style sheet animates it, and hides it under
/// reduced motion.
pub(crate) fn confetti(snapshot: &Snapshot) -> Html {
    let winners = view_model::winners(snapshot);
    let is_display = snapshot.player(snapshot.me).is_none() && !winners.is_empty();
    confetti_if(is_display || view_model::has_won(snapshot, winners, snapshot.me))
}

/// The same for any other reason to celebrate.
pub(crate) fn confetti_if(is_due: bool) -> Html {
    let piece = |piece: u16| {
        // Multipliers that are coprime to 100 scatter the pieces.
        let style = format!("--x: {}; --t: {}", piece * 37 % 100, piece * 61 % 100);
        html! { <i {style} data-colour={(piece % u16::from(COLOURS)).to_string()} /> }
    };
    html! {
        if is_due {
            <div class="confetti" aria-hidden="true">{ for (0..PIECES).map(piece) }</div>
        }
    }
}
