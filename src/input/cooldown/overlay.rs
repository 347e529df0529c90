//! Shows the progress of the *quiet period*, the time without input that the [`Rules`] require after a round. Until the
//! quiet period is over, invisible *shields* cover the places where the player was tapping.

use core::cell::RefCell;
use std::rc::{Rc, Weak};

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, PointerEvent};

use super::pointer_pause::TAP_EVENTS;
use super::rules::{Rules, Shield, Taps};
use crate::browser::{self, clock};
use crate::view_model::Page;

/// The attribute of the root element by which the style sheet shows the quiet period.
const QUIET_PERIOD_ATTRIBUTE: &str = "data-resting";

/// The time between two steps of the bar that fills up, in milliseconds.
const STEP_MS: u32 = 40;

/// Watches the pointers until it is dropped.
pub(super) struct Overlay {
    this: Weak<Self>,
    state: RefCell<State>,
    _listeners: [EventListener; 3],
}

#[derive(Default)]
struct State {
    rules: Rules,
    taps: Taps,
    shields: Vec<ShieldElement>,
    _next_step: Option<Timeout>,
}

impl Overlay {
    pub(super) fn new() -> Rc<Self> {
        Rc::new_cyclic(|this: &Weak<Self>| {
            let _listeners = TAP_EVENTS.map(|kind| {
                let this = this.clone();
                EventListener::new(&browser::window(), kind, move |event| {
                    if let Some(overlay) = this.upgrade() {
                        overlay.handle_tap(event);
                    }
                })
            });
            Self { this: this.clone(), state: RefCell::default(), _listeners }
        })
    }

    /// Tells the rules which page is about to be drawn, and puts up the shields if a round has just ended. Call this
    /// while the document still holds the previous page. Returns whether `page` differs from the previous page.
    pub(super) fn set_page(&self, page: Page) -> bool {
        let mut state = self.state.borrow_mut();
        let now_ms = clock::time_stamp();
        if state.rules.page() == Some(page) {
            return false;
        }

        let was_in_round = state.rules.is_in_round();
        state.rules.page_appears(page, now_ms);
        if was_in_round && !state.rules.is_in_round() {
            // The round has ended. Its paddles are still in the document, so they can be measured.
            let taps = core::mem::take(&mut state.taps);
            let shields = taps.shields(paddle_areas(), now_ms);
            state.shields = shields.into_iter().filter_map(ShieldElement::new).collect();
        }

        // `draw` borrows the state again.
        drop(state);
        self.draw();
        true
    }

    /// Applies `update` to the [`Rules`], and returns its result. Outside a round, redraws the progress of the quiet
    /// period.
    pub(super) fn update_rules<T>(&self, update: impl FnOnce(&mut Rules) -> T) -> T {
        let result = update(&mut self.state.borrow_mut().rules);
        if !self.state.borrow().rules.is_in_round() {
            self.draw();
        }
        result
    }

    /// The time until the quiet period ends, rounded up; `None` if the page waits for no quiet period.
    pub(super) fn quiet_left_ms(&self) -> Option<u32> {
        let left_ms = self.state.borrow().rules.quiet_left_ms(clock::time_stamp())?;
        Some(truncate(left_ms.ceil()).unsigned_abs())
    }

    /// Restarts the quiet period for a tap that counts in a round, or that hits a shield afterwards. During a round,
    /// also records the tap for placing the shields. Ignores other taps.
    fn handle_tap(&self, event: &Event) {
        let Some(target) = event.target().and_then(|target| target.dyn_into::<Element>().ok())
        else {
            return;
        };
        let is_in = |selector| matches!(target.closest(selector), Ok(Some(_)));
        let at_ms = clock::time_stamp();

        if self.state.borrow().rules.is_in_round() {
            let touch =
                event.dyn_ref::<PointerEvent>().filter(|pointer| pointer.pointer_type() == "touch");
            let position_outside_paddles = if is_in(".paddle") {
                None
            } else if let Some(touch) = touch
                && is_in("[data-taps-anywhere]")
            {
                // In a round against bots, a finger also counts outside the paddles.
                Some([touch.client_x(), touch.client_y()].map(f64::from))
            } else {
                return;
            };
            self.state.borrow_mut().taps.record(at_ms, position_outside_paddles);
        } else if !is_in(".shield") {
            return;
        }
        self.update_rules(|rules| rules.record_round_input(at_ms));
    }

    /// Updates the progress bar of the quiet period, and repeats every [`STEP_MS`]. When the quiet period is over,
    /// removes the shields.
    fn draw(&self) {
        let mut state = self.state.borrow_mut();
        let blocks_input = state.rules.has_continue_button() || !state.shields.is_empty();
        let quiet_progress =
            if blocks_input { state.rules.quiet_progress(clock::time_stamp()) } else { None };
        browser::toggle_root_attribute(QUIET_PERIOD_ATTRIBUTE, quiet_progress.is_some());
        let Some(progress) = quiet_progress else {
            state.shields.clear();
            return;
        };

        if let Ok(Some(bar)) = browser::document().query_selector(".rest progress") {
            // This fails only for an invalid attribute name.
            let _ = bar.set_attribute("value", &truncate(100.0 * progress).to_string());
        }
        let this = self.this.clone();
        let step = move || {
            if let Some(overlay) = this.upgrade() {
                overlay.draw();
            }
        };
        state._next_step = Some(Timeout::new(STEP_MS, step));
    }
}

impl Drop for Overlay {
    fn drop(&mut self) {
        browser::toggle_root_attribute(QUIET_PERIOD_ATTRIBUTE, false);
    }
}

/// An invisible element above the page, which swallows the taps at its place until it is dropped.
struct ShieldElement(HtmlElement);

impl ShieldElement {
    /// Adds the element to the document. `None` if the browser refuses a step.
    fn new(Shield { left, top, width, height }: Shield) -> Option<Self> {
        let document = browser::document();
        let element: HtmlElement = document.create_element("div").ok()?.unchecked_into();
        element.set_class_name("shield");
        for (name, pixels) in [("left", left), ("top", top), ("width", width), ("height", height)] {
            element.style().set_property(name, &format!("{}px", truncate(pixels))).ok()?;
        }
        document.body()?.append_child(&element).ok()?;
        Some(Self(element))
    }
}

impl Drop for ShieldElement {
    fn drop(&mut self) {
        self.0.remove();
    }
}

/// The places of the paddles in the document.
fn paddle_areas() -> Vec<Shield> {
    let Ok(list) = browser::document().query_selector_all(".paddle") else { return Vec::new() };
    let place = |index| {
        let area = list.item(index)?.unchecked_into::<Element>().get_bounding_client_rect();
        Some(Shield {
            left: area.left(),
            top: area.top(),
            width: area.width(),
            height: area.height(),
        })
    };
    (0..list.length()).filter_map(place).collect()
}

/// A number without its fraction. The code that formats floats would add kilobytes to the download.
#[expect(clippy::cast_possible_truncation, reason = "the cast saturates")]
const fn truncate(number: f64) -> i32 {
    number as i32
}
