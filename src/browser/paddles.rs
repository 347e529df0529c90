//! Shows an on-screen paddle as pressed while its key or button is held. This needs no render: the style sheet moves
//! the paddle while the root element has the paddle's attribute.

use game::Direction;

use crate::browser;

/// Marks the paddle of this direction as held down, or as released.
pub(super) fn set_held(direction: Direction, held: bool) {
    let name = match direction {
        Direction::Left => "data-held-left",
        Direction::Right => "data-held-right",
    };
    browser::mark_root(name, held);
}
