//! The keys that count on the landing page, and those of the two players of a duel.

use core::cell::Cell;
use std::rc::Rc;

use wasm_bindgen::JsCast;
use web_sys::{Element, Event, KeyboardEvent};

use super::keyboard::Keyboard;
use crate::view_model::{Press, Seat};

/// Listens for presses on the landing page. While a control has the focus, the arrow keys move the focus instead, for
/// remote controls. `wants_a_and_d` returns whether A and D count too.
pub(crate) fn listen_on_landing(
    wants_a_and_d: fn() -> bool,
    on_press: impl Fn(Press) + 'static,
) -> Keyboard {
    let is_press = |event: &Event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let enclosing_controls =
            target.and_then(|target| target.closest(".actions, dialog").ok()?);
        event.is_trusted() && enclosing_controls.is_none()
    };
    Keyboard::listen_to(Rc::default(), is_press, wants_a_and_d, on_press)
}

/// Listens for the presses of one player of a duel. While `in_round` is set, the browser's default action for that
/// player's keys is prevented.
pub(crate) fn listen_for_seat(
    seat: Seat,
    in_round: Rc<Cell<bool>>,
    on_press: impl Fn(Press) + 'static,
) -> Keyboard {
    let is_letter = |event: &Event| {
        // The name of an arrow key is a word, and the code of a key that writes a letter begins with `Key`.
        let is_character =
            |key: &KeyboardEvent| key.code().starts_with("Key") || key.key().len() == 1;
        event.is_trusted() && event.dyn_ref().is_some_and(is_character)
    };
    // The first seat plays with A and D only, and the second with the arrows only.
    match seat {
        Seat::First => Keyboard::listen_to(in_round, is_letter, || true, on_press),
        Seat::Second => Keyboard::listen(in_round, || false, on_press),
    }
}
