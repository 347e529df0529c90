//! Play with one key: Space or Enter presses the two sides in turn, for people who use an accessibility switch.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use game::Direction;
use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, KeyboardEvent};

use super::{keyboard, paddles};
use crate::browser;
use crate::view_model::Press;

type Handler = dyn Fn(&RefCell<State>, &Event);

/// Listens until it is dropped.
pub(crate) struct OneKey {
    _listeners: [EventListener; 4],
}

#[derive(Default)]
struct State {
    /// The side of the last press.
    side: Option<Direction>,
    /// The key that is down. Some systems repeat a held key without setting `repeat`.
    held: Option<String>,
    /// Whether the focus was last moved with a pointer.
    by_pointer: bool,
}

impl OneKey {
    /// Calls `press` for each Space and Enter while `is_wanted` returns true. While `in_round` is set, these keys count
    /// even if a button of the page has the focus.
    pub(crate) fn listen(
        in_round: Rc<Cell<bool>>,
        is_wanted: fn() -> bool,
        press: impl Fn(Press) + 'static,
    ) -> Self {
        let state = Rc::new(RefCell::new(State::default()));
        let listen = |kind, act: Box<Handler>| {
            let state = Rc::clone(&state);
            let options =
                EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
            EventListener::new_with_options(&browser::window(), kind, options, move |event| {
                act(&state, event);
            })
        };

        let down = move |state: &RefCell<State>, event: &Event| {
            let Some(key) = keyboard::key_for_the_page(event) else { return };
            if key.key() == "Tab" {
                state.borrow_mut().by_pointer = false;
            }
            let is_switch = event.is_trusted() && keyboard::is_switch(key) && is_wanted();
            if !is_switch || is_for_control(event, in_round.get(), state.borrow().by_pointer) {
                return;
            }
            event.prevent_default();

            let pressed = state.borrow_mut().down(key.key(), key.repeat());
            let Some(side) = pressed else { return };
            press((side, event.time_stamp()));
            for paddle in [Direction::Left, Direction::Right] {
                paddles::set_held(paddle, paddle == side);
            }
        };
        let up = |state: &RefCell<State>, event: &Event| {
            // `blur` is not a keyboard event. It releases the key too, because the `keyup` may never arrive.
            let is_release = event.dyn_ref::<KeyboardEvent>().is_none_or(keyboard::is_switch);
            if !is_release {
                return;
            }
            let released = state.borrow_mut().up();
            if let Some(side) = released {
                // Firefox clicks a button when Space comes up.
                event.prevent_default();
                paddles::set_held(side, false);
            }
        };

        let _listeners = [
            listen("keydown", Box::new(down)),
            listen("keyup", Box::new(up)),
            listen("blur", Box::new(up)),
            listen("pointerdown", Box::new(|state, _| state.borrow_mut().by_pointer = true)),
        ];
        Self { _listeners }
    }
}

impl State {
    /// A key went down. Returns the side that it presses, unless it is only held.
    fn down(&mut self, key: String, is_repeated: bool) -> Option<Direction> {
        if is_repeated || self.held.as_ref() == Some(&key) {
            return None;
        }
        self.held = Some(key);
        let is_left_next = self.side != Some(Direction::Left);
        self.side = Some(if is_left_next { Direction::Left } else { Direction::Right });
        self.side
    }

    /// The key came up. Returns the side that it has held.
    fn up(&mut self) -> Option<Direction> {
        let was_held = self.held.is_some();
        self.held = None;
        if was_held { self.side } else { None }
    }
}

/// Whether the element with the focus needs the key. A button that was clicked keeps the focus, and must not take the
/// switch from the player. A button that was reached with Tab gets the key. During a round, only a sheet or a question
/// gets it.
fn is_for_control(event: &Event, in_round: bool, by_pointer: bool) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let is_in = |selector| {
        target.as_ref().is_some_and(|target| matches!(target.closest(selector), Ok(Some(_))))
    };
    let is_needed = is_in("input:not([type=checkbox], [type=radio]), select, textarea")
        || (is_in("a, button, input") && !by_pointer);
    is_in("dialog[open], .question") || (is_needed && !in_round)
}

#[cfg(test)]
mod tests {
    use super::*;
    use Direction::{Left, Right};

    #[test]
    fn one_key_presses_the_sides_in_turn_and_a_held_key_counts_once() {
        let mut state = State::default();
        for side in [Left, Right, Left] {
            assert_eq!(state.down(" ".into(), false), Some(side));
            assert_eq!([true, false].map(|repeat| state.down(" ".into(), repeat)), [None; 2]);
            assert_eq!([state.up(), state.up()], [Some(side), None]);
        }
    }
}
