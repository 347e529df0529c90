//! The keyboard, with events of the browser.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use game::Direction;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Event, EventTarget, KeyboardEvent, KeyboardEventInit};

use super::Keyboard;

/// Sends a key's event to an element, and returns whether its default was prevented.
fn send(target: &EventTarget, kind: &str, key: &str, repeat: bool) -> bool {
    let init = KeyboardEventInit::new();
    init.set_bubbles(true);
    init.set_cancelable(true);
    init.set_key(key);
    init.set_code(key);
    init.set_repeat(repeat);
    let event = KeyboardEvent::new_with_keyboard_event_init_dict(kind, &init).unwrap();
    !target.dispatch_event(&event).unwrap()
}

fn body() -> EventTarget {
    web_sys::window().unwrap().document().unwrap().body().unwrap().into()
}

/// A keyboard that accepts the events that `is_genuine` does, and its presses so far.
fn listen(
    in_round: bool,
    is_genuine: fn(&Event) -> bool,
) -> (Keyboard, Rc<RefCell<Vec<Direction>>>) {
    let presses: Rc<RefCell<Vec<Direction>>> = Rc::default();
    let pressed = Rc::clone(&presses);
    let press = move |(direction, _)| pressed.borrow_mut().push(direction);
    (Keyboard::listen_to(Rc::new(Cell::new(in_round)), is_genuine, || true, press), presses)
}

#[wasm_bindgen_test]
fn a_held_key_counts_once_and_does_not_scroll() {
    let (_keyboard, presses) = listen(true, |_| true);
    assert!(send(&body(), "keydown", "ArrowRight", false), "the page would scroll");
    assert!(send(&body(), "keydown", "ArrowRight", true), "the page would scroll by a repeat");
    send(&body(), "keyup", "ArrowRight", false);
    send(&body(), "keydown", "ArrowLeft", false);
    send(&body(), "keydown", "ArrowRight", false);
    assert_eq!(*presses.borrow(), [Direction::Right, Direction::Left, Direction::Right]);
}

#[wasm_bindgen_test]
fn the_keys_of_an_input_method_are_left_alone() {
    let (_keyboard, presses) = listen(true, |_| true);
    for (is_composing, key_code) in [(true, 39), (false, 229)] {
        let init = KeyboardEventInit::new();
        init.set_cancelable(true);
        init.set_code("ArrowRight");
        init.set_is_composing(is_composing);
        init.set_key_code(key_code);
        let event = KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &init).unwrap();
        assert!(body().dispatch_event(&event).unwrap(), "the input method does not get the key");
    }
    assert_eq!(*presses.borrow(), []);
}

#[wasm_bindgen_test]
fn letters_count_and_the_paddles_move_while_keys_are_held() {
    let root = web_sys::window().unwrap().document().unwrap().document_element().unwrap();
    let held = || ["data-held-left", "data-held-right"].map(|name| root.has_attribute(name));
    let (_keyboard, presses) = listen(true, |_| true);
    send(&body(), "keydown", "KeyA", false);
    send(&body(), "keydown", "ArrowRight", false);
    assert_eq!(*presses.borrow(), [Direction::Left, Direction::Right]);
    assert_eq!(held(), [true; 2]);
    send(&body(), "keyup", "KeyA", false);
    assert_eq!(held(), [false, true]);
    send(&body(), "keyup", "ArrowRight", false);
    assert_eq!(held(), [false; 2]);
}

#[wasm_bindgen_test]
fn arrows_in_a_text_field_do_not_count_outside_of_a_round() {
    let document = web_sys::window().unwrap().document().unwrap();
    let field = document.create_element("input").unwrap();
    document.body().unwrap().append_child(&field).unwrap();
    let (_keyboard, presses) = listen(false, |_| true);
    assert!(!send(&field, "keydown", "ArrowLeft", false));
    assert!(presses.borrow().is_empty());
    field.remove();
}

#[wasm_bindgen_test]
fn an_event_that_a_script_made_is_not_a_press() {
    let presses = Rc::new(Cell::new(0));
    let pressed = Rc::clone(&presses);
    let press = move |_| pressed.set(pressed.get() + 1);
    let _keyboard = Keyboard::listen(Rc::new(Cell::new(true)), || true, press);
    send(&body(), "keydown", "ArrowLeft", false);
    assert_eq!(presses.get(), 0);
}

#[wasm_bindgen_test]
fn a_dropped_keyboard_reports_no_presses() {
    let (keyboard, presses) = listen(true, |_| true);
    drop(keyboard);
    send(&body(), "keydown", "ArrowLeft", false);
    assert!(presses.borrow().is_empty());
}
