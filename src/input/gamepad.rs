//! Gamepads (W3C Gamepad), in the standard mapping and in the common layouts of pads without one. The browser has no
//! events for their buttons, so they are polled while a gamepad is connected. The browser's list may also hold
//! headsets, pedals and other devices that nobody plays with, so a device gets a player only with its first press.

use core::cell::RefCell;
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
    /// Whether a button of [`CONFIRM`] is down.
    fn confirms(&self) -> bool {
        CONFIRM.iter().any(|&at| self.buttons.get(at) == Some(&true))
    }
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
    is_known: bool,
}

impl Pad {
    /// Applies a reading. Returns each direction that changed, and whether it is now down.
    fn read(&mut self, reading: &Reading) -> impl Iterator<Item = (Direction, bool)> + use<> {
        let Reading { buttons, axes, is_standard } = reading;
        let mut now = [LEFT, RIGHT].map(|it| it.iter().any(|&at| buttons.get(at) == Some(&true)));
        let pushed = |axis: f64| [axis < -PUSHED, axis > PUSHED];
        // The left stick, or the directional pad of a gamepad that has no stick.
        let stick = pushed(axes.first().copied().unwrap_or_default());
        let directional_pad = match axes[..] {
            _ if *is_standard => [false; 2],
            _ if axes.len() > HAT => [0.35..1.05, -0.8..-0.1].map(|it| it.contains(&axes[HAT])),
            // Otherwise the directional pad is the last pair of axes.
            [_, _, .., across, _] => pushed(across),
            _ => [false; 2],
        };
        for (has_rested, [left, right]) in self.has_rested.iter_mut().zip([stick, directional_pad])
        {
            *has_rested |= !left && !right;
            now = [now[0] || (*has_rested && left), now[1] || (*has_rested && right)];
        }
        let before = core::mem::replace(&mut self.held, now);
        self.has_moved |= self.is_known && now != before;
        self.is_known = true;
        let sides = [Direction::Left, Direction::Right].into_iter().enumerate();
        sides.filter(move |&(at, _)| now[at] != before[at]).map(move |(at, side)| (side, now[at]))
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
    /// Applies the readings of all connected devices. Returns each direction that changed, with the number of its device
    /// if the direction went down.
    fn read(&mut self, readings: &[(Device, Reading)]) -> Vec<(Direction, Option<usize>)> {
        let mut changes = Vec::new();
        let connected = readings.iter().map(|(device, reading)| {
            let mut pad = self.pad(device).unwrap_or_default();
            changes.extend(pad.read(reading).map(|change| (device, change)));
            (device.clone(), pad)
        });
        self.connected = connected.collect();
        let numbered = |(device, (side, is_down)): (_, (_, bool))| {
            (side, is_down.then(|| self.number(device)))
        };
        changes.into_iter().map(numbered).collect()
    }

    fn pad(&self, device: &Device) -> Option<Pad> {
        self.connected.iter().find(|(known, _)| known == device).map(|&(_, pad)| pad)
    }

    /// The number of a device that has pressed. A new device replaces one that is gone, if possible of its own model.
    /// If every seat is taken, it replaces a device whose only press is a button that has been down from the start.
    fn number(&mut self, device: &Device) -> usize {
        if let Some(number) = self.numbered.iter().position(|known| known == device) {
            return number;
        }
        let owners = || self.numbered.iter().enumerate();
        let gone = owners().filter(|(_, known)| self.pad(known).is_none());
        let gone = gone.min_by_key(|(_, (_, model))| *model != device.1);
        let stuck = owners().find(|(_, known)| self.pad(known).is_some_and(|pad| !pad.has_moved));
        let is_full = self.numbered.len() >= Seat::ALL.len();
        if let Some((number, _)) = gone.or(stuck.filter(|_| is_full)) {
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

    /// Also calls `confirm` for the buttons with which games go on.
    pub(crate) fn confirming(self, confirm: impl Fn() + 'static) -> Self {
        Self { confirm: Some(Rc::new(confirm)), ..self }
    }

    /// Starts to listen, or stops.
    pub(crate) fn set_wanted(&self, wanted: bool) {
        let mut listeners = self.listeners.borrow_mut();
        if listeners.is_some() != wanted {
            *listeners = wanted.then(|| self.listen());
        }
    }

    fn listen(&self) -> [EventListener; 2] {
        let reading = Rc::new(RefCell::<Option<Interval>>::default());
        let press = Rc::clone(&self.press);
        let pads = Rc::default();
        let confirm = self.confirm.clone();
        let update = move || {
            let mut reading = reading.borrow_mut();
            if connected().next().is_none() {
                *reading = None;
                // Its buttons may have been down.
                paddles::set_held(Direction::Left, false);
                paddles::set_held(Direction::Right, false);
            } else if reading.is_none() {
                // One reading covers all gamepads.
                *reading = Some(read(Rc::clone(&pads), confirm.clone(), Rc::clone(&press)));
            }
        };
        // The connection event fires only once per gamepad, and may have fired before this listener existed.
        update();
        browser::listen(["gamepadconnected", "gamepaddisconnected"], update)
    }
}

/// Reads the buttons until the interval is dropped.
fn read(pads: Rc<RefCell<Pads>>, confirm: Option<Rc<dyn Fn()>>, press: OnPress) -> Interval {
    // A button that is down from the start has confirmed the previous page, or is stuck.
    let mut was_confirming = usize::MAX;
    Interval::new(INTERVAL_MS, move || {
        let readings: Vec<_> = connected().map(|(device, it)| (device, reading(&it))).collect();
        let confirming = readings.iter().filter(|(_, reading)| reading.confirms()).count();
        if confirming > core::mem::replace(&mut was_confirming, confirming)
            && let Some(confirm) = &confirm
        {
            confirm();
        }
        let changes = pads.borrow_mut().read(&readings);
        for (direction, number) in changes {
            if confirm.is_none() {
                paddles::set_held(direction, number.is_some());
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
