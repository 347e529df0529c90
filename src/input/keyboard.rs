//! The two arrow keys that count, and A and D for those who want them. A press is reported once each
//! time a key goes down, wherever the focus is. While a round runs the keys do not scroll the page.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use game::Direction;
use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, KeyboardEvent};

use super::paddles;

/// The legacy `keyCode` values of ← and →.
const LEFT_KEY_CODE: u32 = 37;
const RIGHT_KEY_CODE: u32 = 39;

/// The parts of a `keydown` event that matter here.
#[derive(Clone, Debug, PartialEq, Eq)]
struct KeyDown {
    /// The direction, if the key has one.
    direction: Option<Direction>,
    /// The physical key, because a keyboard may have two keys for one arrow. Empty if the event has no code, as with
    /// remote controls and on-screen keyboards.
    code: String,
    /// Whether the event is an automatic repetition of a held key.
    repeat: bool,
    /// Whether Ctrl, Alt or Meta is held, so that the key is a shortcut of the browser or the
    /// system.
    is_shortcut: bool,
    /// Whether the key writes a visible character, with which Firefox may begin a search.
    is_printable: bool,
    focus: Focus,
}

/// What arrows mean to the element that has the focus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Focus {
    /// The element has no use for the arrows.
    IgnoresArrows,
    /// The arrows move the cursor in a text, or change a field that the person reached with the keyboard.
    NeedsArrows,
    /// A radio button or a `select` that has the focus because it was clicked. The browser would let the arrows change
    /// its value, but a person who clicks a setting and then presses an arrow wants to play.
    ClickedChoice,
}

impl KeyDown {
    /// Reads a browser event. `is_focus_from_pointer` says whether the focus was last moved with a pointer.
    #[must_use]
    fn read(
        event: &KeyboardEvent,
        wants_a_and_d: fn() -> bool,
        is_focus_from_pointer: bool,
    ) -> Self {
        let target = event.target();
        let target = target.as_ref().and_then(JsCast::dyn_ref);
        Self {
            direction: direction_of(event, wants_a_and_d),
            code: code_of(event),
            repeat: event.repeat(),
            is_shortcut: event.ctrl_key() || event.alt_key() || event.meta_key(),
            is_printable: event.key().trim().chars().count() == 1,
            focus: target
                .map_or(Focus::IgnoresArrows, |target| Focus::of(target, is_focus_from_pointer)),
        }
    }
}

/// Casts a `keydown` event to a `KeyboardEvent`. `None` if the event comes from autofill, which sends it without a key,
/// or belongs to an input method editor (IME), which needs the arrows to choose among its candidates.
pub(super) fn as_key_outside_ime(event: &Event) -> Option<&KeyboardEvent> {
    // Only this key code identifies the key that starts a composition and, in Safari, the key that ends it.
    const IME_KEY_CODE: u32 = 229;
    let key = event.dyn_ref::<KeyboardEvent>()?;
    if key.is_composing() || key.key_code() == IME_KEY_CODE {
        return None;
    }
    Some(key)
}

/// Whether a key is Enter or Space, which is what an accessibility switch sends, and no part of a shortcut.
pub(super) fn is_enter_or_space(key: &KeyboardEvent) -> bool {
    matches!(key.key().as_str(), "Enter" | " ")
        && !(key.ctrl_key() || key.alt_key() || key.meta_key())
}

fn direction_of(event: &KeyboardEvent, wants_a_and_d: fn() -> bool) -> Option<Direction> {
    direction(&event.key(), &code_of(event), event.key_code(), wants_a_and_d)
}

/// The direction of a key, from whichever fields the event has. `wants_a_and_d` returns whether A and D count too. They
/// match both by label and by their position on an English keyboard, because other layouts put A and D far apart or
/// have no Latin letters.
fn direction(
    key: &str,
    code: &str,
    key_code: u32,
    wants_a_and_d: fn() -> bool,
) -> Option<Direction> {
    match (key, code, key_code) {
        ("ArrowLeft" | "Left", ..) | (_, "ArrowLeft", _) | (.., LEFT_KEY_CODE) => {
            Some(Direction::Left)
        }
        ("ArrowRight" | "Right", ..) | (_, "ArrowRight", _) | (.., RIGHT_KEY_CODE) => {
            Some(Direction::Right)
        }
        // The order lets a key's label win over its position: the Neo layout has its A where English has D.
        ("a" | "A", ..) if wants_a_and_d() => Some(Direction::Left),
        ("d" | "D", ..) | (_, "KeyD", _) if wants_a_and_d() => Some(Direction::Right),
        (_, "KeyA", _) if wants_a_and_d() => Some(Direction::Left),
        _ => None,
    }
}

/// The code of the physical key; empty if the browser can't identify it.
fn code_of(event: &KeyboardEvent) -> String {
    let code = event.code();
    if code == "Unidentified" { String::new() } else { code }
}

impl Focus {
    /// Classifies the element with the focus. `is_focus_from_pointer` says whether it was clicked, and not reached with
    /// Tab.
    fn of(target: &Element, is_focus_from_pointer: bool) -> Self {
        let matches = |selector| target.matches(selector).unwrap_or(false);
        if matches("input[type=radio], select") {
            return if is_focus_from_pointer { Self::ClickedChoice } else { Self::NeedsArrows };
        }
        // Editable text always needs the arrows. Other fields, such as a number, get them only if reached with Tab.
        let has_cursor = matches("input:not([type=checkbox]), textarea");
        let is_text = matches(":read-write:not([type=number])");
        if is_text || (has_cursor && !is_focus_from_pointer) {
            Self::NeedsArrows
        } else {
            Self::IgnoresArrows
        }
    }
}

/// The decision about a key that went down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct KeyEffect {
    /// The press to be counted, if it is one.
    press: Option<Direction>,
    /// Whether the browser's own action for the key must be prevented.
    prevent_default: bool,
}

/// The code and the direction of each key that is down, in the order in which the keys were pressed.
#[derive(Clone, Debug, Default)]
struct HeldKeys(Vec<(String, Direction)>);

impl HeldKeys {
    /// Records that a key went down, and decides whether it is a press. `in_round` says whether a round runs.
    fn down(&mut self, key: KeyDown, in_round: bool) -> KeyEffect {
        const IGNORE: KeyEffect = KeyEffect { press: None, prevent_default: false };
        if key.is_shortcut || (key.focus == Focus::NeedsArrows && !in_round) {
            return IGNORE;
        }
        let Some(direction) = key.direction else {
            // A finger that slips to the next letter must not start Firefox's search, which takes the focus.
            let prevent_default = in_round && key.is_printable && key.focus != Focus::NeedsArrows;
            return KeyEffect { press: None, prevent_default };
        };

        // Some systems repeat a held key without setting `repeat`. Only the last key repeats, so a `keydown` of an
        // earlier key is a new press whose `keyup` was lost.
        let is_last_held_key =
            self.0.last().is_some_and(|held| is_same_key(held, &key.code, Some(direction)));
        let is_new_press = !key.repeat && !is_last_held_key;
        if is_new_press {
            // Move the key to the end of the list.
            self.up(&key.code, Some(direction));
            self.0.push((key.code, direction));
        }

        // The key must not scroll during a round, start a search, or change a choice that was clicked.
        let prevent_default = in_round || key.is_printable || key.focus == Focus::ClickedChoice;
        KeyEffect { press: is_new_press.then_some(direction), prevent_default }
    }

    /// Records that a key was released.
    fn up(&mut self, code: &str, direction: Option<Direction>) {
        self.0.retain(|held| !is_same_key(held, code, direction));
    }

    /// Forgets all held keys, for when their `keyup` events will not arrive.
    fn clear(&mut self) {
        self.0.clear();
    }

    /// Whether a key of this direction is down.
    #[must_use]
    fn holds(&self, direction: Direction) -> bool {
        self.0.iter().any(|(_, held)| *held == direction)
    }

    /// Moves the paddles on the screen with the keys.
    fn move_paddles(&self) {
        for direction in [Direction::Left, Direction::Right] {
            paddles::set_held(direction, self.holds(direction));
        }
    }
}

/// Whether an event is about a key that is held: by the key's code, or by its direction if a code is missing.
fn is_same_key(held: &(String, Direction), code: &str, direction: Option<Direction>) -> bool {
    let (held_code, held_direction) = held;
    if held_code.is_empty() || code.is_empty() {
        Some(*held_direction) == direction
    } else {
        held_code == code
    }
}

/// Listens for the two keys until it is dropped.
pub(crate) struct Keyboard {
    _listeners: [EventListener; 4],
}

impl Keyboard {
    /// Calls `press` with the direction and the event's time stamp in milliseconds. While `in_round` is set, the keys
    /// count even in a text field, and their default actions are prevented. `wants_a_and_d` returns whether A and D
    /// count too. Events that a script made are ignored.
    #[must_use]
    pub(crate) fn listen(
        in_round: Rc<Cell<bool>>,
        wants_a_and_d: fn() -> bool,
        press: impl Fn((Direction, f64)) + 'static,
    ) -> Self {
        Self::listen_to(in_round, Event::is_trusted, wants_a_and_d, press)
    }

    /// Like `listen`, but for the events that `accepts_event` accepts. Tests need this for their synthetic events.
    #[must_use]
    pub(super) fn listen_to(
        in_round: Rc<Cell<bool>>,
        accepts_event: fn(&Event) -> bool,
        wants_a_and_d: fn() -> bool,
        press: impl Fn((Direction, f64)) + 'static,
    ) -> Self {
        let window = crate::browser::window();
        let held = Rc::new(RefCell::new(HeldKeys::default()));
        let is_focus_from_pointer = Rc::new(Cell::new(false));

        // In the capture phase, so that no element can stop the event. Not passive, so that
        // scrolling can be prevented.
        let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
        let down = {
            let held = Rc::clone(&held);
            let is_focus_from_pointer = Rc::clone(&is_focus_from_pointer);
            move |event: &Event| {
                let Some(key) = as_key_outside_ime(event) else { return };
                if !accepts_event(event) {
                    return;
                }
                if key.key() == "Tab" {
                    is_focus_from_pointer.set(false);
                }

                let is_vertical_arrow = matches!(key.key().as_str(), "ArrowUp" | "ArrowDown");
                let key_down = KeyDown::read(key, wants_a_and_d, is_focus_from_pointer.get());
                // A radio button or a `select` keeps the focus after a click. A player who then aims for ← or → and
                // hits ↑ or ↓ would change that setting by accident. `HeldKeys::down` prevents the same for ← and →.
                if is_vertical_arrow && key_down.focus == Focus::ClickedChoice {
                    event.prevent_default();
                }
                let effect = held.borrow_mut().down(key_down, in_round.get());
                if effect.prevent_default {
                    event.prevent_default();
                }
                if let Some(direction) = effect.press {
                    press((direction, event.time_stamp()));
                    held.borrow().move_paddles();
                }
            }
        };
        let up = {
            let held = Rc::clone(&held);
            move |event: &Event| {
                let Some(key) = event.dyn_ref::<KeyboardEvent>() else { return };
                // macOS sends no `keyup` for a key that is released while ⌘ is held.
                if key.key() == "Meta" {
                    held.borrow_mut().clear();
                } else {
                    held.borrow_mut().up(&code_of(key), direction_of(key, wants_a_and_d));
                }
                held.borrow().move_paddles();
            }
        };
        // A key that is released in another window sends no `keyup` here.
        let blur = move |_: &Event| {
            held.borrow_mut().clear();
            held.borrow().move_paddles();
        };

        let listeners = [
            EventListener::new_with_options(&window, "keydown", options, down),
            EventListener::new_with_options(&window, "keyup", options, up),
            EventListener::new(&window, "blur", blur),
            EventListener::new(&window, "pointerdown", move |_| is_focus_from_pointer.set(true)),
        ];
        Self { _listeners: listeners }
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod browser_tests;

#[cfg(test)]
mod tests {
    use super::*;

    fn right() -> KeyDown {
        KeyDown {
            direction: Some(Direction::Right),
            code: "ArrowRight".into(),
            repeat: false,
            is_shortcut: false,
            is_printable: false,
            focus: Focus::IgnoresArrows,
        }
    }

    #[test]
    fn the_keys_marked_a_and_d_count_on_every_layout() {
        use Direction::{Left, Right};
        for (layout, key, code, expected) in [
            ("French", "a", "KeyQ", Some(Left)),
            ("French, at the English place", "q", "KeyA", Some(Left)),
            ("Dvorak", "D", "KeyH", Some(Right)),
            ("Neo, whose A is at the English D", "a", "KeyD", Some(Left)),
            ("Russian", "в", "KeyD", Some(Right)),
            ("English", "q", "KeyQ", None),
        ] {
            assert_eq!(direction(key, code, 0, || true), expected, "{layout}");
            assert_eq!(direction(key, code, 0, || false), None, "{layout}");
        }
    }

    #[test]
    fn a_held_key_counts_once() {
        let mut held = HeldKeys::default();
        assert_eq!(held.down(right(), true).press, Some(Direction::Right));
        let repeated = held.down(KeyDown { repeat: true, ..right() }, true);
        assert_eq!(repeated, KeyEffect { press: None, prevent_default: true });
        assert_eq!(held.down(right(), true).press, None, "even if `repeat` is not set");
        held.up("ArrowRight", Some(Direction::Right));
        assert_eq!(held.down(right(), true).press, Some(Direction::Right));
    }

    #[test]
    fn a_direction_is_held_until_its_last_key_is_released() {
        let mut held = HeldKeys::default();
        let _ = held.down(right(), true);
        let _ = held.down(KeyDown { code: "KeyD".into(), ..right() }, true);
        held.up("ArrowRight", Some(Direction::Right));
        assert!(held.holds(Direction::Right));
        assert!(!held.holds(Direction::Left));
        held.up("KeyD", Some(Direction::Right));
        assert!(!held.holds(Direction::Right));
    }

    #[test]
    fn a_key_released_in_another_window_counts_again() {
        let mut held = HeldKeys::default();
        let _ = held.down(right(), true);
        held.clear();
        assert_eq!(held.down(right(), true).press, Some(Direction::Right));
    }

    #[test]
    fn a_letter_that_plays_starts_no_search_nor_does_any_letter_in_a_round() {
        let is_prevented = |direction, focus, in_round| {
            let letter = KeyDown { direction, focus, is_printable: true, ..right() };
            HeldKeys::default().down(letter, in_round).prevent_default
        };
        assert!(is_prevented(Some(Direction::Right), Focus::IgnoresArrows, false));
        assert!(!is_prevented(Some(Direction::Right), Focus::NeedsArrows, false));
        assert!(is_prevented(None, Focus::IgnoresArrows, true));
        assert!(!is_prevented(None, Focus::IgnoresArrows, false));
    }

    #[test]
    fn the_default_action_of_an_arrow_is_prevented_only_while_a_round_runs() {
        for in_round in [true, false] {
            let effect = HeldKeys::default().down(right(), in_round);
            assert_eq!(effect.prevent_default, in_round);
        }
    }

    #[test]
    fn arrows_in_a_text_field_count_only_while_a_round_runs() {
        let typing = KeyDown { focus: Focus::NeedsArrows, ..right() };
        assert_eq!(HeldKeys::default().down(typing.clone(), false).press, None);
        assert_eq!(HeldKeys::default().down(typing, true).press, Some(Direction::Right));
    }

    #[test]
    fn overlapping_keys_without_a_code_both_count() {
        let key =
            |direction| KeyDown { direction: Some(direction), code: String::new(), ..right() };
        let mut held = HeldKeys::default();
        for direction in [Direction::Left, Direction::Right] {
            assert_eq!(held.down(key(direction), true).press, Some(direction));
        }
        held.up("ArrowLeft", Some(Direction::Left));
        assert!(held.holds(Direction::Right));
        assert!(!held.holds(Direction::Left));
    }

    #[test]
    fn keys_in_turn_count_although_they_never_come_up() {
        let left =
            KeyDown { direction: Some(Direction::Left), code: "ArrowLeft".into(), ..right() };
        let mut held = HeldKeys::default();
        for key in [right(), left.clone(), right(), left] {
            assert_eq!(held.down(key.clone(), true).press, key.direction);
        }
        assert_eq!(held.0.len(), 2);
    }

    #[test]
    fn after_a_click_on_a_choice_arrows_play_and_do_not_change_it() {
        let effect =
            HeldKeys::default().down(KeyDown { focus: Focus::ClickedChoice, ..right() }, false);
        assert_eq!(effect, KeyEffect { press: Some(Direction::Right), prevent_default: true });
    }

    #[test]
    fn shortcuts_and_other_keys_are_ignored() {
        let nothing = KeyEffect { press: None, prevent_default: false };
        let back = KeyDown { is_shortcut: true, ..right() };
        assert_eq!(HeldKeys::default().down(back, true), nothing);
        let letter = KeyDown { direction: None, code: "KeyA".into(), ..right() };
        assert_eq!(HeldKeys::default().down(letter, true), nothing);
    }
}
