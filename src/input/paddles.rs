//! Shows an on-screen paddle as pressed while a key, a button or a finger holds it. This needs no render: the style
//! sheet moves the paddle by an attribute.

use core::cell::Cell;

use game::Direction;
use web_sys::Element;

use crate::browser;

thread_local! {
    static IS_FROZEN: Cell<bool> = const { Cell::new(false) };
}

/// Sets whether the paddles are frozen, which means that presses still count but do not move them. They are frozen
/// while frames take too long: after an input that changes the page, Chromium delays all network messages until it has
/// painted the change.
pub(crate) fn set_frozen(is_frozen: bool) {
    IS_FROZEN.set(is_frozen);
}

/// Marks the paddle of this direction as held down, or as released.
pub(super) fn set_held(direction: Direction, is_held: bool) {
    let name = match direction {
        Direction::Left => "data-held-left",
        Direction::Right => "data-held-right",
    };
    browser::toggle_root_attribute(name, is_held && !IS_FROZEN.get());
}

/// Marks a paddle while a finger is on it. The style sheet can't use `:active`, which the browser does not set because
/// the touch listeners prevent the default action.
pub(super) fn set_touched(paddle: &Element, is_touched: bool) {
    // This fails only for an invalid attribute name.
    let _ = paddle.toggle_attribute_with_force("data-touched", is_touched && !IS_FROZEN.get());
}
