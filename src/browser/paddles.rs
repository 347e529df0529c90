//! Moves the paddles on the screen with the keys and buttons that are held, as a finger does. The page
//! is not drawn for it: the style sheet moves a paddle while the root element has its attribute. On a device that
//! is too slow for motion, the paddles stand still.

use game::Direction;

use crate::browser::{self, motion};

/// Marks the paddle of this direction as held down, or as released.
pub(super) fn set_held(direction: Direction, held: bool) {
    let name = match direction {
        Direction::Left => "data-held-left",
        Direction::Right => "data-held-right",
    };
    browser::mark_root(name, held && !motion::is_too_slow());
}
