//! The keys that count on the landing page, and those of the two players of a duel.

use core::cell::Cell;
use std::rc::Rc;

use wasm_bindgen::JsCast;
use web_sys::{Element, Event, KeyboardEvent};

use super::keyboard::Keyboard;
use crate::view_model::{Press, Seat};

/// Listens for presses on the landing page. While a control has the focus, the arrow keys move the focus instead, for
/// remote controls. `letters` returns whether A and D count too.
pub(crate) fn on_landing(letters: fn() -> bool, press: impl Fn(Press) + 'static) -> Keyboard {
    let is_press = |event: &Event| {
        let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
        let controls = target.and_then(|target| target.closest(".actions, dialog").ok()?);
        event.is_trusted() && controls.is_none()
    };
    Keyboard::listen_to(Rc::default(), is_press, letters, press)
}

/// Listens for the presses of one player of a duel. While `in_round` is set, its keys do nothing but count.
pub(crate) fn of_seat(
    seat: Seat,
    in_round: Rc<Cell<bool>>,
    press: impl Fn(Press) + 'static,
) -> Keyboard {
    let is_letter = |event: &Event| {
        // The name of an arrow key is a word, and the code of a key that writes a letter begins with `Key`.
        let writes = |key: &KeyboardEvent| key.code().starts_with("Key") || key.key().len() == 1;
        event.is_trusted() && event.dyn_ref().is_some_and(writes)
    };
    // The first seat plays with A and D only, and the second with the arrows only.
    match seat {
        Seat::First => Keyboard::listen_to(in_round, is_letter, || true, press),
        Seat::Second => Keyboard::listen(in_round, || false, press),
    }
}
