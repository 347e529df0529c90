//! Moves the paddles on the screen with the keys and buttons that are held, as a finger does. The page
//! is not drawn for it: the style sheet moves a paddle while the root element has its attribute.
//!
//! Each movement takes a frame of its own, two for each key. A busy device would spend most of its time
//! on these frames, so there the paddles stand still.

use game::Direction;

use crate::browser::{self, motion};

/// Marks the paddle of this direction as held down, or as released.
pub(super) fn set_held(direction: Direction, held: bool) {
    let name = match direction {
        Direction::Left => "data-held-left",
        Direction::Right => "data-held-right",
    };
    let toggle = move || {
        if held && motion::is_still() {
            return;
        }
        browser::mark_root(name, held);
    };
    // Nothing cancels it, or a paddle could stay down.
    browser::soon(toggle).forget();
}
