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
const LEFT_BUTTONS: [usize; 4] = [14, 4, 6, 2];

/// The buttons for →: on the directional pad, on the right shoulder, and the right one of the four on
/// the right.
const RIGHT_BUTTONS: [usize; 4] = [15, 5, 7, 1];

/// The buttons that conventionally confirm: the lowest of the four on the right, and Start.
const CONFIRM_BUTTONS: [usize; 2] = [0, 9];

/// The dead zone: an axis counts as pushed once it is further than this from zero.
const DEAD_ZONE: f64 = 0.5;

/// The axis on which Chromium reports the directional pad of a gamepad without a mapping as a hat switch. Its eight
/// directions are evenly spaced from -1 (up) clockwise to 1, and it rests at a greater value.
const HAT_AXIS: usize = 9;

/// The values of the hat switch for ← and for →, each with its two diagonals.
const HAT_LEFT: Range<f64> = 0.35..1.05;
const HAT_RIGHT: Range<f64> = -0.8..-0.1;

/// The state of a gamepad at one reading.
#[derive(Debug, Default)]
struct Reading {
    buttons: Vec<bool>,
    axes: Vec<f64>,
    is_standard: bool,
    /// The time stamp of the device's last change, in milliseconds, if the browser has one.
    changed_at_ms: Option<f64>,
}

impl Reading {
    /// The time stamp of a press that is new in this reading. A busy page reads late, so it is the device's own time.
    /// That is kept between the previous reading and this one, because old browsers take it from another clock.
    fn press_time_ms(&self, previous_reading_ms: f64, now_ms: f64) -> f64 {
        self.changed_at_ms.unwrap_or(now_ms).max(previous_reading_ms).min(now_ms)
    }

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
        if let Some(hat) = self.axes.get(HAT_AXIS) {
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
    [axis < -DEAD_ZONE, axis > DEAD_ZONE]
}

/// What is known of one device from its earlier readings.
#[derive(Clone, Copy, Debug, Default)]
struct Pad {
    /// Whether each direction is down, ← first. All buttons and axes of a direction act as one key, which is down while
    /// any of them is.
    held: [bool; 2],
    /// Whether the stick and the directional pad were each seen centred. Until then such an axis does not count, since
    /// it may be a trigger, a pedal or a volume control that rests at one end.
    was_seen_centred: [bool; 2],
    /// Whether a direction was ever seen to be up after it was down, or down after it was up.
    has_ever_changed: bool,
    /// Whether the device has been read before.
    was_read_before: bool,
}

impl Pad {
    /// Applies a reading. Returns each direction that changed, and whether it is now down.
    fn apply(&mut self, reading: &Reading) -> impl Iterator<Item = (Direction, bool)> + use<> {
        let mut left = reading.is_any_down(&LEFT_BUTTONS);
        let mut right = reading.is_any_down(&RIGHT_BUTTONS);
        let axes = [reading.stick(), reading.directional_pad()];
        for (was_seen_centred, [axis_left, axis_right]) in
            self.was_seen_centred.iter_mut().zip(axes)
        {
            // An axis counts only once it has been seen centred, because a pedal or a trigger rests at one end.
            if !axis_left && !axis_right {
                *was_seen_centred = true;
            }
            if *was_seen_centred {
                left |= axis_left;
                right |= axis_right;
            }
        }

        let held = [left, right];
        let was_held = core::mem::replace(&mut self.held, held);
        if self.was_read_before && held != was_held {
            self.has_ever_changed = true;
        }
        self.was_read_before = true;

        let sides = [Direction::Left, Direction::Right].into_iter().enumerate();
        let changed = sides.filter(move |&(index, _)| held[index] != was_held[index]);
        changed.map(move |(index, side)| (side, held[index]))
    }
}

/// What tells a device from the others: its index in the browser's list, and its model.
type DeviceId = (usize, String);

/// The connected devices, and the numbers of those that have pressed.
#[derive(Default)]
struct Pads {
    connected: Vec<(DeviceId, Pad)>,
    /// The devices that have pressed, indexed by their number, which decides the seat in a duel. A gamepad keeps its
    /// number, and so its player, whichever others come and go.
    devices_by_number: Vec<DeviceId>,
}

impl Pads {
    /// Applies the readings of all connected devices. Returns each direction that changed, with the number of its
    /// device if the direction went down.
    fn apply(&mut self, readings: &[(DeviceId, Reading)]) -> Vec<(Direction, Option<usize>)> {
        let mut changes = Vec::new();
        let mut connected = Vec::with_capacity(readings.len());
        for (device, reading) in readings {
            let mut pad = self.pad(device).unwrap_or_default();
            changes.extend(pad.apply(reading).map(|change| (device, change)));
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

    /// The one among `readings` that comes from the device with this number.
    fn reading_of<'a>(
        &self,
        number: usize,
        readings: &'a [(DeviceId, Reading)],
    ) -> Option<&'a Reading> {
        let device = self.devices_by_number.get(number)?;
        readings.iter().find(|(other, _)| other == device).map(|(_, reading)| reading)
    }

    /// The state of a device; `None` if it was not connected at the last reading.
    fn pad(&self, device: &DeviceId) -> Option<Pad> {
        self.connected.iter().find(|(known, _)| known == device).map(|&(_, pad)| pad)
    }

    /// Returns the number of a device that has just pressed, and assigns one at its first press.
    ///
    /// A new device inherits the number of a disconnected one, preferably of the same model, so that a gamepad that
    /// reconnects gets its player back. Failing that, if all seats are taken, it replaces a device whose button has
    /// been down since the first reading, which is probably stuck or not a gamepad. Otherwise it gets the next unused
    /// number.
    fn assign_number(&mut self, device: &DeviceId) -> usize {
        if let Some(number) = self.devices_by_number.iter().position(|known| known == device) {
            return number;
        }

        let numbered_devices = || self.devices_by_number.iter().enumerate();
        let (_, new_model) = device;
        let disconnected = numbered_devices().filter(|(_, known)| self.pad(known).is_none());
        // `false` sorts first, so this prefers the same model.
        let mut replaced = disconnected.min_by_key(|(_, (_, model))| model != new_model);
        let are_all_seats_taken = self.devices_by_number.len() >= Seat::ALL.len();
        if replaced.is_none() && are_all_seats_taken {
            let is_stuck = |known| self.pad(known).is_some_and(|pad| !pad.has_ever_changed);
            replaced = numbered_devices().find(|&(_, known)| is_stuck(known));
        }

        if let Some((number, _)) = replaced {
            self.devices_by_number[number] = device.clone();
            return number;
        }
        self.devices_by_number.push(device.clone());
        self.devices_by_number.len() - 1
    }
}

/// A callback that receives a gamepad's number, and its press.
type OnPress = Rc<dyn Fn((usize, Press))>;

/// Listens to the gamepads only while they are wanted. While a page listens, Chromium polls the system hundreds of
/// times a second, which costs more than an idle page does.
pub(crate) struct Gamepads {
    on_press: OnPress,
    on_confirm: Option<Rc<dyn Fn()>>,
    listeners: RefCell<Option<[EventListener; 2]>>,
}

impl Gamepads {
    /// `on_press` will get the number of the gamepad, from 0, and its press.
    #[must_use]
    pub(crate) fn new(on_press: impl Fn((usize, Press)) + 'static) -> Self {
        Self { on_press: Rc::new(on_press), on_confirm: None, listeners: RefCell::default() }
    }

    /// Also calls `on_confirm` when one of the [`CONFIRM_BUTTONS`] buttons goes down.
    pub(crate) fn with_confirm(self, on_confirm: impl Fn() + 'static) -> Self {
        Self { on_confirm: Some(Rc::new(on_confirm)), ..self }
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
        let on_press = Rc::clone(&self.on_press);
        let pads = Rc::default();
        let on_confirm = self.on_confirm.clone();
        let start_or_stop_polling = move || {
            let mut polling = polling.borrow_mut();
            if connected().next().is_none() {
                *polling = None;
                // The last gamepad may have been disconnected with a button down.
                paddles::set_held(Direction::Left, false);
                paddles::set_held(Direction::Right, false);
            } else if polling.is_none() {
                // One interval polls all gamepads.
                *polling =
                    Some(start_polling(Rc::clone(&pads), on_confirm.clone(), Rc::clone(&on_press)));
            }
        };
        // The connection event fires only once per gamepad, and may have fired before this listener existed.
        start_or_stop_polling();
        browser::listen(["gamepadconnected", "gamepaddisconnected"], start_or_stop_polling)
    }
}

/// Polls all gamepads, and calls `on_press` and `on_confirm` for buttons that go down, until the interval is dropped.
fn start_polling(
    pads: Rc<RefCell<Pads>>,
    on_confirm: Option<Rc<dyn Fn()>>,
    on_press: OnPress,
) -> Interval {
    // The number of gamepads with a confirming button down. It starts at the maximum so that the first reading never
    // confirms: a button that is already down has confirmed the previous page, or is stuck.
    let mut previous_confirm_count = usize::MAX;
    let mut previous_reading_ms = clock::time_stamp();
    Interval::new(INTERVAL_MS, move || {
        let readings: Vec<_> =
            connected().map(|(device, gamepad)| (device, reading(&gamepad))).collect();
        let now_ms = clock::time_stamp();

        let confirm_count =
            readings.iter().filter(|(_, reading)| reading.is_any_down(&CONFIRM_BUTTONS)).count();
        let is_new_confirmation = confirm_count > previous_confirm_count;
        previous_confirm_count = confirm_count;
        if is_new_confirmation && let Some(on_confirm) = &on_confirm {
            on_confirm();
        }

        let changes = pads.borrow_mut().apply(&readings);
        for (direction, number) in changes {
            let is_down = number.is_some();
            // The game and the cooldown each poll the gamepads, and only the cooldown passes `on_confirm`. Moving the
            // paddles on the screen is left to the game's poller.
            if on_confirm.is_none() {
                paddles::set_held(direction, is_down);
            }
            if let Some(number) = number {
                let reading = pads.borrow().reading_of(number, &readings);
                let at_ms =
                    reading.map_or(now_ms, |it| it.press_time_ms(previous_reading_ms, now_ms));
                on_press((number, (direction, at_ms)));
            }
        }
        previous_reading_ms = now_ms;
    })
}

/// The gamepads that are connected. The browser's list has empty places.
fn connected() -> impl Iterator<Item = (DeviceId, JsValue)> {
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
        changed_at_ms: browser::property(gamepad, "timestamp").as_f64(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Direction::{Left, Right};

    #[test]
    fn a_press_that_is_read_late_has_the_time_of_its_gamepad() {
        let time = |changed_at_ms| {
            Reading { changed_at_ms, ..Reading::default() }.press_time_ms(1_000.0, 1_100.0)
        };
        assert_eq!(time(Some(1_020.0)), 1_020.0);
        assert_eq!(time(None), 1_100.0);
        assert_eq!(time(Some(0.0)), 1_000.0);
        assert_eq!(time(Some(1e12)), 1_100.0);
    }

    /// The presses of a gamepad with these readings.
    fn presses(readings: impl IntoIterator<Item = Reading>) -> Vec<Direction> {
        let mut pad = Pad::default();
        let changes = readings.into_iter().flat_map(|reading| pad.apply(&reading));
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
            let buttons = (0..17).map(|button| is_down && button == LEFT_BUTTONS[0]).collect();
            ((at, model.into()), Reading { buttons, ..Reading::default() })
        };
        let changes = pads.apply(&devices.iter().map(read).collect::<Vec<_>>());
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
        assert_eq!(of_axis(10, HAT_AXIS, [1.286, 0.714, 3.286, -0.429]), [Left, Right]);
        assert_eq!(of_axis(10, HAT_AXIS, [0.0, -1.0, 1.286, 0.143]), [], "up and down");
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
