//! Play with one key: Space or Enter presses the two sides in turn, for people who use an accessibility switch.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use game::Direction;
use game::stage::RoundId;
use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, KeyboardEvent};

use super::{keyboard, paddles};
use crate::browser;
use crate::view_model::{Press, UnderArrow};

type Handler = dyn Fn(&RefCell<State>, &Event);

/// Listens until it is dropped.
pub(crate) struct OneKey {
    _listeners: [EventListener; 5],
}

#[derive(Default)]
struct State {
    /// The side of the last press.
    last_side: Option<Direction>,
    /// The key that is down. Some systems repeat a held key without setting `repeat`.
    held_key: Option<String>,
    /// Whether the focus is merely where a click or a closed sheet has left it.
    is_focus_left_over: bool,
    /// The last round with an arrow, and the key that came first in it, by its name and its place on the keyboard.
    first_under_arrow: Option<(RoundId, (String, u32))>,
}

impl OneKey {
    /// Calls `on_press` for each Space and Enter while `is_wanted` returns true. While `in_round` is set, these keys
    /// count even if a button of the page has the focus. The sides take turns, unless `under_arrow` has a side for
    /// the time stamp of the press.
    pub(crate) fn listen(
        in_round: Rc<Cell<bool>>,
        is_wanted: fn() -> bool,
        under_arrow: impl Fn(f64) -> Option<UnderArrow> + 'static,
        on_press: impl Fn(Press) + 'static,
    ) -> Self {
        let state = Rc::new(RefCell::new(State::default()));
        let listen = |kind, handler: Box<Handler>| {
            let state = Rc::clone(&state);
            let options =
                EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
            EventListener::new_with_options(&browser::window(), kind, options, move |event| {
                handler(&state, event);
            })
        };

        let handle_key_down = move |state: &RefCell<State>, event: &Event| {
            let Some(key) = keyboard::as_key_outside_ime(event) else { return };
            if key.key() == "Tab" {
                state.borrow_mut().is_focus_left_over = false;
            }
            let is_play_key = event.is_trusted() && keyboard::is_enter_or_space(key) && is_wanted();
            if !is_play_key
                || is_for_control(event, in_round.get(), state.borrow().is_focus_left_over)
            {
                return;
            }
            event.prevent_default();

            let arrow = under_arrow(event.time_stamp());
            if let Some(round) = arrow.and_then(|arrow| arrow.round)
                && !state.borrow_mut().admit_under_arrow(round, (key.key(), key.location()))
            {
                return;
            }
            let pressed = state.borrow_mut().handle_key_down(key.key(), key.repeat());
            let Some(mut side) = pressed else { return };
            if let Some(arrow) = arrow {
                side = arrow.side;
                state.borrow_mut().last_side = Some(side);
            }
            on_press((side, event.time_stamp()));
            for paddle in [Direction::Left, Direction::Right] {
                paddles::set_held(paddle, paddle == side);
            }
        };
        let handle_key_up = |state: &RefCell<State>, event: &Event| {
            // `blur` is not a keyboard event. It releases the key too, because the `keyup` may never arrive.
            let is_release =
                event.dyn_ref::<KeyboardEvent>().is_none_or(keyboard::is_enter_or_space);
            if !is_release {
                return;
            }
            let released = state.borrow_mut().handle_key_up();
            if let Some(side) = released {
                // Firefox would click the focused button when Space is released, although the key counted as a press.
                event.prevent_default();
                paddles::set_held(side, false);
            }
        };

        let leave_focus = |state: &RefCell<State>, _: &Event| {
            state.borrow_mut().is_focus_left_over = true;
        };

        let _listeners = [
            listen("keydown", Box::new(handle_key_down)),
            listen("keyup", Box::new(handle_key_up)),
            listen("blur", Box::new(handle_key_up)),
            listen("pointerdown", Box::new(leave_focus)),
            listen("close", Box::new(leave_focus)),
        ];
        Self { _listeners }
    }
}

impl State {
    /// Records a key in a round with an arrow, and returns whether it counts. Only the round's first key does. The arrow
    /// chooses the side for the player, so two keys in turn would be faster than any finger that follows the arrow.
    fn admit_under_arrow(&mut self, round: RoundId, key: (String, u32)) -> bool {
        match &self.first_under_arrow {
            Some((of, first)) if *of == round => *first == key,
            _ => {
                self.first_under_arrow = Some((round, key));
                true
            }
        }
    }

    /// Records a `keydown`. Returns the side to press, which alternates, or `None` if a held key is auto-repeating.
    fn handle_key_down(&mut self, key: String, is_repeated: bool) -> Option<Direction> {
        if is_repeated || self.held_key.as_ref() == Some(&key) {
            return None;
        }
        self.held_key = Some(key);
        let is_left_next = self.last_side != Some(Direction::Left);
        self.last_side = Some(if is_left_next { Direction::Left } else { Direction::Right });
        self.last_side
    }

    /// Records that the key was released. Returns the side that it pressed, or `None` if no key was held.
    fn handle_key_up(&mut self) -> Option<Direction> {
        let was_held = self.held_key.is_some();
        self.held_key = None;
        if was_held { self.last_side } else { None }
    }
}

/// Whether Enter or Space should go to the focused element instead of counting as a press.
///
/// A sheet or a question always gets the key. Outside a round, so does a form field, and a button or a hyperlink that
/// was reached with Tab. A button that merely has the focus after a click, or after its sheet was closed, does not.
/// Otherwise each attempt to play would click it again.
fn is_for_control(event: &Event, in_round: bool, is_focus_left_over: bool) -> bool {
    let target = event.target().and_then(|target| target.dyn_into::<Element>().ok());
    let is_in = |selector| {
        target.as_ref().is_some_and(|target| matches!(target.closest(selector), Ok(Some(_))))
    };
    let control_uses_key = is_in("input:not([type=checkbox], [type=radio]), select, textarea")
        || (is_in("a, button, input") && !is_focus_left_over);
    is_in("dialog[open], .question") || (control_uses_key && !in_round)
}

#[cfg(test)]
mod tests {
    use super::*;
    use Direction::{Left, Right};

    #[test]
    fn under_the_arrow_only_the_first_key_of_each_round_counts() {
        let mut state = State::default();
        let mut admit = |round_no, key: &str| {
            state.admit_under_arrow(RoundId { match_no: 1, round_no }, (key.into(), 0))
        };

        assert_eq!([" ", "Enter", " "].map(|key| admit(1, key)), [true, false, true]);
        assert_eq!(["Enter", " ", "Enter"].map(|key| admit(2, key)), [true, false, true]);
    }

    #[test]
    fn one_key_presses_the_sides_in_turn_and_a_held_key_counts_once() {
        let mut state = State::default();
        for side in [Left, Right, Left] {
            assert_eq!(state.handle_key_down(" ".into(), false), Some(side));
            assert_eq!(
                [true, false].map(|repeat| state.handle_key_down(" ".into(), repeat)),
                [None; 2]
            );
            assert_eq!(state.handle_key_up(), Some(side));
            assert_eq!(state.handle_key_up(), None);
        }
    }
}
