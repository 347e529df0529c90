//! Gamepads (W3C Gamepad), in the standard mapping and in the common layouts of pads without one. The browser has no
//! events for their buttons, so they are polled while a gamepad is connected. The browser's list may also hold
//! headsets, pedals and other devices that nobody plays with, so a device gets a player only with its first press.

use core::cell::RefCell;
use core::ops::Range;
use std::rc::Rc;

use game::Direction;
use gloo::events::EventListener;
use gloo::timers::callback::Interval;
use js_sys::Array;
use wasm_bindgen::{JsCast, JsValue};

use super::paddles;
use crate::browser::{self, clock};
use crate::view_model::{Press, Seat};

/// The time between two readings. A press takes at least 50 ms.
const INTERVAL_MS: u32 = 8;

/// The buttons of the standard mapping for ←: on the directional pad, on the left shoulder, and the left
/// one of the four on the right.
const LEFT: [usize; 4] = [14, 4, 6, 2];

/// The buttons for →: on the directional pad, on the right shoulder, and the right one of the four on
/// the right.
const RIGHT: [usize; 4] = [15, 5, 7, 1];

/// The buttons that conventionally confirm: the lowest of the four on the right, and Start.
const CONFIRM: [usize; 2] = [0, 9];

/// The dead zone: an axis counts as pushed once it is further than this from zero.
const PUSHED: f64 = 0.5;

/// The axis on which Chromium reports the directional pad of a gamepad without a mapping as a hat switch. Its eight
/// directions are evenly spaced from -1 (up) clockwise to 1, and it rests at a greater value.
const HAT: usize = 9;

/// The values of the hat switch for ← and for →, each with its two diagonals.
const HAT_LEFT: Range<f64> = 0.35..1.05;
const HAT_RIGHT: Range<f64> = -0.8..-0.1;

/// The state of a gamepad at one reading.
#[derive(Debug, Default)]
struct Reading {
    buttons: Vec<bool>,
    axes: Vec<f64>,
    is_standard: bool,
}

impl Reading {
    /// Whether any of these buttons is down.
    fn is_any_down(&self, buttons: &[usize]) -> bool {
        buttons.iter().any(|&index| self.buttons.get(index) == Some(&true))
    }

    /// Whether the first axis points to `[left, right]`. It is the left stick, or the directional pad of a gamepad that
    /// has no stick.
    fn stick(&self) -> [bool; 2] {
        pushed(self.axes.first().copied().unwrap_or_default())
    }

    /// Whether a directional pad that is reported as an axis points to `[left, right]`.
    fn directional_pad(&self) -> [bool; 2] {
        if self.is_standard {
            // The standard mapping reports the directional pad as buttons.
            return [false; 2];
        }
        if let Some(hat) = self.axes.get(HAT) {
            return [HAT_LEFT.contains(hat), HAT_RIGHT.contains(hat)];
        }
        // Otherwise the directional pad is the last pair of axes, if there is one besides the stick's.
        match self.axes[..] {
            [_, _, .., horizontal, _] => pushed(horizontal),
            _ => [false; 2],
        }
    }
}

/// Whether an axis is pushed beyond the dead zone, to `[left, right]`.
fn pushed(axis: f64) -> [bool; 2] {
    [axis < -PUSHED, axis > PUSHED]
}

/// What is known of one device from its earlier readings.
#[derive(Clone, Copy, Debug, Default)]
struct Pad {
    /// Whether each direction is down, ← first. All buttons and axes of a direction act as one key, which is down while
    /// any of them is.
    held: [bool; 2],
    /// Whether the stick and the directional pad were each seen at rest. Until then such an axis does not count, since
    /// it may be a trigger, a pedal or a volume control that rests at one end.
    has_rested: [bool; 2],
    /// Whether a direction was ever seen to be up after it was down, or down after it was up.
    has_moved: bool,
    /// Whether the device has been read before.
    is_known: bool,
}

impl Pad {
    /// Applies a reading. Returns each direction that changed, and whether it is now down.
    fn read(&mut self, reading: &Reading) -> impl Iterator<Item = (Direction, bool)> + use<> {
        let mut left = reading.is_any_down(&LEFT);
        let mut right = reading.is_any_down(&RIGHT);
        let axes = [reading.stick(), reading.directional_pad()];
        for (has_rested, [axis_left, axis_right]) in self.has_rested.iter_mut().zip(axes) {
            // An axis counts only once it has been seen centred, because a pedal or a trigger rests at one end.
            if !axis_left && !axis_right {
                *has_rested = true;
            }
            if *has_rested {
                left |= axis_left;
                right |= axis_right;
            }
        }

        let held = [left, right];
        let was_held = core::mem::replace(&mut self.held, held);
        if self.is_known && held != was_held {
            self.has_moved = true;
        }
        self.is_known = true;

        let sides = [Direction::Left, Direction::Right].into_iter().enumerate();
        let changed = sides.filter(move |&(index, _)| held[index] != was_held[index]);
        changed.map(move |(index, side)| (side, held[index]))
    }
}

/// What tells a device from the others: its index in the browser's list, and its model.
type Device = (usize, String);

/// The connected devices, and the numbers of those that have pressed.
#[derive(Default)]
struct Pads {
    connected: Vec<(Device, Pad)>,
    /// The owner of each number. A gamepad keeps its number, and so its player, whichever others come and go.
    numbered: Vec<Device>,
}

impl Pads {
    /// Applies the readings of all connected devices. Returns each direction that changed, with the number of its
    /// device if the direction went down.
    fn read(&mut self, readings: &[(Device, Reading)]) -> Vec<(Direction, Option<usize>)> {
        let mut changes = Vec::new();
        let mut connected = Vec::with_capacity(readings.len());
        for (device, reading) in readings {
            let mut pad = self.pad(device).unwrap_or_default();
            changes.extend(pad.read(reading).map(|change| (device, change)));
            connected.push((device.clone(), pad));
        }
        self.connected = connected;

        // Numbers are assigned only now, because a new device may take the number of one that has just gone.
        let with_number = |(device, (side, is_down))| {
            let number = if is_down { Some(self.assign_number(device)) } else { None };
            (side, number)
        };
        changes.into_iter().map(with_number).collect()
    }

    /// The state of a device; `None` if it was not connected at the last reading.
    fn pad(&self, device: &Device) -> Option<Pad> {
        self.connected.iter().find(|(known, _)| known == device).map(|&(_, pad)| pad)
    }

    /// The number of a device that has pressed. A new device replaces one that is gone, if possible of its own model.
    /// If every seat is taken, it replaces a device whose only press is a button that has been down from the start.
    fn assign_number(&mut self, device: &Device) -> usize {
        if let Some(number) = self.numbered.iter().position(|known| known == device) {
            return number;
        }

        let owners = || self.numbered.iter().enumerate();
        let (_, new_model) = device;
        let gone = owners().filter(|(_, known)| self.pad(known).is_none());
        // `false` sorts first, so this prefers the same model.
        let mut replaced = gone.min_by_key(|(_, (_, model))| model != new_model);
        let is_full = self.numbered.len() >= Seat::ALL.len();
        if replaced.is_none() && is_full {
            let is_stuck = |known| self.pad(known).is_some_and(|pad| !pad.has_moved);
            replaced = owners().find(|&(_, known)| is_stuck(known));
        }

        if let Some((number, _)) = replaced {
            self.numbered[number] = device.clone();
            return number;
        }
        self.numbered.push(device.clone());
        self.numbered.len() - 1
    }
}

/// A callback that receives a gamepad's number, and its press.
type OnPress = Rc<dyn Fn((usize, Press))>;

/// Listens to the gamepads only while they are wanted. While a page listens, Chromium polls the system hundreds of
/// times a second, which costs more than an idle page does.
pub(crate) struct Gamepads {
    press: OnPress,
    confirm: Option<Rc<dyn Fn()>>,
    listeners: RefCell<Option<[EventListener; 2]>>,
}

impl Gamepads {
    /// `press` will get the number of the gamepad, from 0, and its press.
    #[must_use]
    pub(crate) fn new(press: impl Fn((usize, Press)) + 'static) -> Self {
        Self { press: Rc::new(press), confirm: None, listeners: RefCell::default() }
    }

    /// Also calls `confirm` when one of the [`CONFIRM`] buttons goes down.
    pub(crate) fn confirming(self, confirm: impl Fn() + 'static) -> Self {
        Self { confirm: Some(Rc::new(confirm)), ..self }
    }

    /// Starts to listen, or stops.
    pub(crate) fn set_wanted(&self, wanted: bool) {
        let mut listeners = self.listeners.borrow_mut();
        if !wanted {
            *listeners = None;
        } else if listeners.is_none() {
            *listeners = Some(self.listen());
        }
    }

    /// Polls whenever at least one gamepad is connected, until the listeners are dropped.
    fn listen(&self) -> [EventListener; 2] {
        let polling = Rc::new(RefCell::<Option<Interval>>::default());
        let press = Rc::clone(&self.press);
        let pads = Rc::default();
        let confirm = self.confirm.clone();
        let update = move || {
            let mut polling = polling.borrow_mut();
            if connected().next().is_none() {
                *polling = None;
                // The last gamepad may have been disconnected with a button down.
                paddles::set_held(Direction::Left, false);
                paddles::set_held(Direction::Right, false);
            } else if polling.is_none() {
                // One interval polls all gamepads.
                *polling =
                    Some(start_polling(Rc::clone(&pads), confirm.clone(), Rc::clone(&press)));
            }
        };
        // The connection event fires only once per gamepad, and may have fired before this listener existed.
        update();
        browser::listen(["gamepadconnected", "gamepaddisconnected"], update)
    }
}

/// Polls all gamepads, and calls `press` and `confirm` for buttons that go down, until the interval is dropped.
fn start_polling(
    pads: Rc<RefCell<Pads>>,
    confirm: Option<Rc<dyn Fn()>>,
    press: OnPress,
) -> Interval {
    // The number of gamepads with a confirming button down. It starts at the maximum so that the first reading never
    // confirms: a button that is already down has confirmed the previous page, or is stuck.
    let mut was_confirming = usize::MAX;
    Interval::new(INTERVAL_MS, move || {
        let readings: Vec<_> =
            connected().map(|(device, gamepad)| (device, reading(&gamepad))).collect();

        let confirming =
            readings.iter().filter(|(_, reading)| reading.is_any_down(&CONFIRM)).count();
        let is_new_confirmation = confirming > was_confirming;
        was_confirming = confirming;
        if is_new_confirmation && let Some(confirm) = &confirm {
            confirm();
        }

        let changes = pads.borrow_mut().read(&readings);
        for (direction, number) in changes {
            let is_down = number.is_some();
            // Only the cooldown listens for confirmations, and it leaves the paddles to the game's own listener.
            if confirm.is_none() {
                paddles::set_held(direction, is_down);
            }
            if let Some(number) = number {
                press((number, (direction, clock::time_stamp())));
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

/// Copies the buttons and the axes out of a JavaScript `Gamepad`.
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

    /// Reads devices, each an index, a model and whether its ← is down. Returns the numbers of the presses.
    fn numbers(pads: &mut Pads, devices: &[(usize, &str, bool)]) -> Vec<usize> {
        let read = |&(at, model, is_down): &(usize, &str, bool)| {
            let buttons = (0..17).map(|button| is_down && button == LEFT[0]).collect();
            ((at, model.into()), Reading { buttons, ..Reading::default() })
        };
        let changes = pads.read(&devices.iter().map(read).collect::<Vec<_>>());
        changes.into_iter().filter_map(|(_, number)| number).collect()
    }

    #[test]
    fn a_gamepad_keeps_its_player_when_others_drop_out_and_return() {
        let mut pads = Pads::default();
        let mut all_press = |connected: &[(usize, &str)]| {
            let all = |is_down| connected.iter().map(move |&(at, model)| (at, model, is_down));
            numbers(&mut pads, &all(false).collect::<Vec<_>>());
            numbers(&mut pads, &all(true).collect::<Vec<_>>())
        };
        assert_eq!(all_press(&[(0, "grey"), (2, "red")]), [0, 1]);
        assert_eq!(all_press(&[(2, "red")]), [1]);
        assert_eq!(all_press(&[(2, "red"), (3, "spare")]), [1, 0]);
        assert_eq!(all_press(&[(0, "red")]), [1], "both were gone, and the second is back first");
    }

    #[test]
    fn a_device_that_is_idle_or_stuck_keeps_no_gamepad_from_its_side() {
        for is_stuck in [false, true] {
            let mut pads = Pads::default();
            let mut read = |grey, red| {
                numbers(&mut pads, &[(0, "grey", grey), (1, "headset", is_stuck), (2, "red", red)])
            };
            read(false, false);
            let mut seats = [read(false, true), read(true, false)].concat();
            assert_eq!([read(false, true), read(true, false)].concat(), seats);
            seats.sort_unstable();
            assert_eq!(seats, [0, 1], "stuck: {is_stuck}");
        }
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
        assert_eq!(of_axis(2, 0, [1.0; 4]), [], "a pedal at rest");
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
