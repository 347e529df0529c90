//! Gamepads (W3C Gamepad), in the standard mapping and in the common layouts of pads without one. The browser has no
//! events for their buttons, so they are polled while a gamepad is connected. The browser exposes a gamepad only after
//! one of its buttons was pressed on the page, so a gamepad never takes part by accident.

use core::cell::RefCell;
use std::rc::Rc;

use game::Direction;
use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use js_sys::Array;
use wasm_bindgen::{JsCast, JsValue};

use crate::browser::{self, clock, paddles};
use crate::view_model::Press;

/// The time between two readings. A press takes at least 50 ms.
const INTERVAL_MS: u32 = 8;

/// The buttons of the standard mapping for ←: on the directional pad, on the left shoulder, and the left
/// one of the four on the right.
const LEFT: [usize; 4] = [14, 4, 6, 2];

/// The buttons for →: on the directional pad, on the right shoulder, and the right one of the four on
/// the right.
const RIGHT: [usize; 4] = [15, 5, 7, 1];

/// The buttons with which games go on: the lowest of the four on the right, and Start.
const CONFIRM: [usize; 2] = [0, 9];

/// The dead zone: an axis counts as pushed once it is further than this from zero.
const PUSHED: f64 = 0.5;

/// The axis on which Chromium reports the directional pad of a gamepad without a mapping as a hat switch. Its eight
/// directions are evenly spaced from -1 (up) clockwise to 1, and it rests at a greater value.
const HAT: usize = 9;

/// The state of a gamepad at one reading.
#[derive(Debug, Default)]
struct Reading {
    buttons: Vec<bool>,
    axes: Vec<f64>,
    is_standard: bool,
}

impl Reading {
    /// Lets a button of [`CONFIRM`] stand for both sides.
    fn confirm_with_both_sides(&mut self) {
        if CONFIRM.iter().any(|&at| self.buttons.get(at) == Some(&true)) {
            self.buttons.fill(true);
        }
    }
}

/// What is known of one gamepad from its earlier readings.
#[derive(Clone, Copy, Debug, Default)]
struct Pad {
    /// Whether each direction is down, ← first. All buttons and axes of a direction act as one key, which is down while
    /// any of them is.
    held: [bool; 2],
    /// Whether the last horizontal axis was seen at rest. On some gamepads it is a trigger, which rests at -1.
    has_second_axis: bool,
}

impl Pad {
    /// Applies a reading. Returns each direction that changed, and whether it is now down.
    fn read(&mut self, reading: &Reading) -> impl Iterator<Item = (Direction, bool)> + use<> {
        let Reading { buttons, axes, is_standard } = reading;
        let mut now = [LEFT, RIGHT].map(|it| it.iter().any(|&at| buttons.get(at) == Some(&true)));
        let mut add = |left, right| now = [now[0] || left, now[1] || right];
        // The left stick, or the directional pad of a gamepad that has no stick.
        let first = axes.first().copied().unwrap_or_default();
        add(first < -PUSHED, first > PUSHED);
        match axes[..] {
            _ if *is_standard => {}
            _ if axes.len() > HAT => {
                add((0.35..1.05).contains(&axes[HAT]), (-0.8..-0.1).contains(&axes[HAT]));
            }
            // Otherwise the directional pad is the last pair of axes.
            [_, _, .., across, _] => {
                self.has_second_axis |= across.abs() < PUSHED;
                add(
                    self.has_second_axis && across < -PUSHED,
                    self.has_second_axis && across > PUSHED,
                );
            }
            _ => {}
        }
        let before = core::mem::replace(&mut self.held, now);
        let sides = [Direction::Left, Direction::Right].into_iter().enumerate();
        sides.filter(move |&(at, _)| now[at] != before[at]).map(move |(at, side)| (side, now[at]))
    }
}

/// What tells a gamepad from the others: its index in the browser's list, and its model.
type Device = (usize, String);

/// The gamepads by their numbers. A gamepad keeps its number, and so its player, whichever others come and go.
#[derive(Default)]
struct Pads(Vec<(Device, Pad)>);

impl Pads {
    /// The number of one of the `connected` gamepads. A new one replaces one that is gone, if possible of its model.
    fn number(&mut self, device: &Device, connected: &[Device]) -> usize {
        if let Some(number) = self.0.iter().position(|(known, _)| known == device) {
            return number;
        }
        let gone =
            self.0.iter_mut().enumerate().filter(|(_, (known, _))| !connected.contains(known));
        let new = (device.clone(), Pad::default());
        if let Some((number, place)) = gone.min_by_key(|(_, ((_, model), _))| *model != device.1) {
            *place = new;
            return number;
        }
        self.0.push(new);
        self.0.len() - 1
    }
}

/// A callback that receives a gamepad's number, and its press.
type OnPress = Rc<dyn Fn((usize, Press))>;

/// Listens to the gamepads only while they are wanted. While a page listens, Chromium polls the system hundreds of
/// times a second, which costs more than an idle page does.
pub(crate) struct Gamepads {
    press: OnPress,
    confirms: bool,
    listeners: RefCell<Option<[EventListener; 2]>>,
}

impl Gamepads {
    /// `press` will get the number of the gamepad, from 0, and its press.
    #[must_use]
    pub(crate) fn new(press: impl Fn((usize, Press)) + 'static) -> Self {
        Self { press: Rc::new(press), confirms: false, listeners: RefCell::default() }
    }

    /// Also reports the buttons with which games go on, as a press of both sides.
    pub(crate) fn confirming(self) -> Self {
        Self { confirms: true, ..self }
    }

    /// Starts to listen, or stops.
    pub(crate) fn set_wanted(&self, wanted: bool) {
        let mut listeners = self.listeners.borrow_mut();
        if listeners.is_some() != wanted {
            *listeners = wanted.then(|| self.listen());
        }
    }

    fn listen(&self) -> [EventListener; 2] {
        let (reading, press) =
            (Rc::new(RefCell::<Option<Interval>>::default()), Rc::clone(&self.press));
        let (pads, confirms) = (Rc::default(), self.confirms);
        let update = move || {
            let mut reading = reading.borrow_mut();
            if connected().next().is_none() {
                *reading = None;
                // Its buttons may have been down.
                paddles::set_held(Direction::Left, false);
                paddles::set_held(Direction::Right, false);
            } else if reading.is_none() {
                // One reading covers all gamepads.
                *reading = Some(read(Rc::clone(&pads), confirms, Rc::clone(&press)));
            }
        };
        // The connection event fires only once per gamepad, and may have fired before this listener existed.
        update();
        browser::listen(["gamepadconnected", "gamepaddisconnected"], update)
    }
}

/// Reads the buttons until the interval is dropped.
fn read(pads: Rc<RefCell<Pads>>, confirms: bool, press: OnPress) -> Interval {
    Interval::new(INTERVAL_MS, move || {
        let (devices, gamepads): (Vec<_>, Vec<_>) = connected().unzip();
        let mut pads = pads.borrow_mut();
        for (device, mut reading) in devices.iter().zip(gamepads.iter().map(reading)) {
            if confirms {
                reading.confirm_with_both_sides();
            }
            let number = pads.number(device, &devices);
            let (_, pad) = &mut pads.0[number];
            for (direction, down) in pad.read(&reading) {
                if !confirms {
                    paddles::set_held(direction, down);
                }
                if down {
                    press((number, (direction, clock::time_stamp())));
                }
            }
        }
    })
}

/// The gamepads that are connected. The browser's list has empty places.
fn connected() -> impl Iterator<Item = (Device, JsValue)> {
    let gamepads = browser::window().navigator().get_gamepads().unwrap_or_default();
    let model =
        |gamepad: &JsValue| browser::property(gamepad, "id").as_string().unwrap_or_default();
    let present = gamepads.into_iter().enumerate().filter(|(_, gamepad)| gamepad.is_object());
    present.map(move |(index, gamepad)| ((index, model(&gamepad)), gamepad))
}

fn reading(gamepad: &JsValue) -> Reading {
    let list = |name| browser::property(gamepad, name).dyn_into::<Array>().unwrap_or_default();
    Reading {
        buttons: list("buttons").iter().map(|button| browser::has(&button, "pressed")).collect(),
        axes: list("axes").iter().map(|axis| axis.as_f64().unwrap_or_default()).collect(),
        is_standard: browser::property(gamepad, "mapping") == "standard",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Direction::{Left, Right};

    /// The presses of a gamepad with these readings.
    fn presses(readings: impl IntoIterator<Item = Reading>) -> Vec<Direction> {
        let mut pad = Pad::default();
        let changes = readings.into_iter().flat_map(|reading| pad.read(&reading));
        changes.filter_map(|(direction, down)| down.then_some(direction)).collect()
    }

    #[test]
    fn a_direction_goes_down_once_whatever_the_number_of_its_buttons() {
        let of_buttons = |readings: &[&[usize]]| {
            let buttons = |down: &[usize]| (0..17).map(|at| down.contains(&at)).collect();
            presses(
                readings.iter().map(|it| Reading { buttons: buttons(it), ..Reading::default() }),
            )
        };
        assert_eq!(of_buttons(&[&[14], &[14, 4], &[4], &[], &[4]]), [Left, Left]);
        assert_eq!(of_buttons(&[&[6, 7]]), [Left, Right]);
        assert_eq!(of_buttons(&[&[0, 3, 8, 9]]), [], "buttons for other things");
    }

    #[test]
    fn a_gamepad_keeps_its_player_when_others_drop_out_and_return() {
        let mut pads = Pads::default();
        let mut numbers = |connected: &[(usize, &str)]| {
            let all: Vec<Device> =
                connected.iter().map(|&(at, model)| (at, model.into())).collect();
            all.iter().map(|device| pads.number(device, &all)).collect::<Vec<_>>()
        };
        assert_eq!(numbers(&[(0, "grey"), (2, "red")]), [0, 1]);
        assert_eq!(numbers(&[(2, "red")]), [1]);
        assert_eq!(numbers(&[(2, "red"), (3, "spare")]), [1, 0]);
        assert_eq!(numbers(&[(0, "red")]), [1], "both were gone, and the second is back first");
    }

    #[test]
    fn a_directional_pad_counts_on_each_common_axis() {
        let of_axis = |count: usize, axis: usize, values: [f64; 4]| {
            let axes = |value| (0..count).map(|at| if at == axis { value } else { 0.0 }).collect();
            presses(values.map(|value| Reading { axes: axes(value), ..Reading::default() }))
        };
        for (count, axis) in [(2, 0), (5, 3), (6, 4), (8, 0), (8, 6)] {
            assert_eq!(of_axis(count, axis, [0.0, -1.0, 0.004, 1.0]), [Left, Right], "{axis}");
        }
        assert_eq!(of_axis(10, HAT, [1.286, 0.714, 3.286, -0.429]), [Left, Right]);
        assert_eq!(of_axis(10, HAT, [0.0, -1.0, 1.286, 0.143]), [], "up and down");
        assert_eq!(of_axis(6, 4, [-1.0; 4]), [], "a trigger at rest");
        assert_eq!(of_axis(2, 0, [0.1, -0.3, 0.3, 0.0]), [], "a stick that drifts");
    }
}

#[cfg(test)]
#[cfg(target_arch = "wasm32")]
mod browser_tests {
    use js_sys::{Function, Promise};
    use wasm_bindgen_futures::JsFuture;
    use wasm_bindgen_test::wasm_bindgen_test;

    use super::*;

    wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_browser);

    /// A game that begins later gets no event for a gamepad that was connected before.
    #[wasm_bindgen_test]
    async fn a_gamepad_that_was_connected_before_is_read() {
        js_sys::eval(
            "navigator.getGamepads = () => [null, { buttons: Array(16).fill({ pressed: true }) }]",
        )
        .unwrap();
        let mut kept = None;
        let pressed = Promise::new(&mut |resolve: Function, _| {
            let gamepads = Gamepads::new(move |(_, (direction, _))| {
                resolve.call1(&JsValue::NULL, &(direction == Direction::Left).into()).unwrap();
            });
            gamepads.set_wanted(true);
            kept = Some(gamepads);
        });
        assert_eq!(JsFuture::from(pressed).await.unwrap(), JsValue::TRUE, "← is the first");
        drop(kept);
        js_sys::eval("delete navigator.getGamepads").unwrap();
    }
}
