//! Shows an on-screen paddle as pressed while a key, a button or a finger holds it. This needs no render: the style
//! sheet moves the paddle by an attribute.

use core::cell::Cell;

use game::Direction;
use web_sys::Element;

use crate::browser;

thread_local! {
    static IS_STILL: Cell<bool> = const { Cell::new(false) };
}

/// Stops showing the paddles as pressed, for as long as frames take too long. After an input that changes the page,
/// Chromium holds all messages back until it has painted the change.
pub(crate) fn set_still(is_still: bool) {
    IS_STILL.set(is_still);
}

/// Marks the paddle of this direction as held down, or as released.
pub(super) fn set_held(direction: Direction, held: bool) {
    let name = match direction {
        Direction::Left => "data-held-left",
        Direction::Right => "data-held-right",
    };
    browser::mark_root(name, held && !IS_STILL.get());
}

/// Marks a paddle while a finger is on it, because without a gesture it is not `:active`.
pub(super) fn set_touched(paddle: &Element, is_touched: bool) {
    // This fails only for an invalid attribute name.
    let _ = paddle.toggle_attribute_with_force("data-touched", is_touched && !IS_STILL.get());
}
