//! Shows the rest that the [`Rules`] wait for after a round, and shields the places where taps have counted meanwhile.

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

/// The attribute of the root element by which the style sheet shows the rest.
const RESTING: &str = "data-resting";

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
                let see = move |event: &Event| this.upgrade().iter().for_each(|it| it.see(event));
                EventListener::new(&browser::window(), kind, see)
            });
            Self { this: this.clone(), state: RefCell::default(), _listeners }
        })
    }

    /// Call this before a page is drawn, while the document still holds the previous one. Returns whether it is another
    /// page.
    pub(super) fn show(&self, page: Page) -> bool {
        let mut state = self.state.borrow_mut();
        let now_ms = clock::time_stamp();
        if state.rules.page() == Some(page) {
            return false;
        }
        let was_in_round = state.rules.is_in_round();
        state.rules.page_appears(page, now_ms);
        if was_in_round && !state.rules.is_in_round() {
            let shields = core::mem::take(&mut state.taps).shields(paddles(), now_ms);
            state.shields = shields.into_iter().filter_map(ShieldElement::new).collect();
        }
        drop(state);
        self.draw();
        true
    }

    /// Tells the [`Rules`] of an input, and shows what that does to the rest.
    pub(super) fn tell<T>(&self, input: impl FnOnce(&mut Rules) -> T) -> T {
        let answer = input(&mut self.state.borrow_mut().rules);
        if !self.state.borrow().rules.is_in_round() {
            self.draw();
        }
        answer
    }

    /// Takes a tap that counts in a round, or that has hit a shield.
    fn see(&self, event: &Event) {
        let Some(target) = event.target().and_then(|it| it.dyn_into::<Element>().ok()) else {
            return;
        };
        let is_in = |selector| matches!(target.closest(selector), Ok(Some(_)));
        let at_ms = clock::time_stamp();
        if self.state.borrow().rules.is_in_round() {
            let touch = event.dyn_ref::<PointerEvent>().filter(|it| it.pointer_type() == "touch");
            let beside = match touch {
                _ if is_in(".paddle") => None,
                Some(it) if is_in("[data-taps-anywhere]") => Some([it.client_x(), it.client_y()]),
                _ => return,
            };
            self.state.borrow_mut().taps.record(at_ms, beside.map(|place| place.map(f64::from)));
        } else if !is_in(".shield") {
            return;
        }
        self.tell(|rules| rules.hit(at_ms));
    }

    /// Shows how far the rest is, again and again until it is over.
    fn draw(&self) {
        let mut state = self.state.borrow_mut();
        let matters = state.rules.is_offered() || !state.shields.is_empty();
        let rest = state.rules.rest(clock::time_stamp()).filter(|_| matters);
        browser::mark_root(RESTING, rest.is_some());
        let Some(part) = rest else {
            state.shields.clear();
            return;
        };
        if let Ok(Some(bar)) = browser::document().query_selector(".rest progress") {
            // This fails only for an invalid attribute name.
            let _ = bar.set_attribute("value", &whole(100.0 * part).to_string());
        }
        let this = self.this.clone();
        let step = move || this.upgrade().iter().for_each(|it| it.draw());
        state._next_step = Some(Timeout::new(STEP_MS, step));
    }
}

impl Drop for Overlay {
    fn drop(&mut self) {
        browser::mark_root(RESTING, false);
    }
}

/// An invisible element above the page, which takes the taps at its place until it is dropped.
struct ShieldElement(HtmlElement);

impl ShieldElement {
    fn new(Shield { left, top, width, height }: Shield) -> Option<Self> {
        let document = browser::document();
        let element: HtmlElement = document.create_element("div").ok()?.unchecked_into();
        element.set_class_name("shield");
        for (name, pixels) in [("left", left), ("top", top), ("width", width), ("height", height)] {
            element.style().set_property(name, &format!("{}px", whole(pixels))).ok()?;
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
fn paddles() -> Vec<Shield> {
    let Ok(list) = browser::document().query_selector_all(".paddle") else { return Vec::new() };
    let place = |at| {
        let it = list.item(at)?.unchecked_into::<Element>().get_bounding_client_rect();
        Some(Shield { left: it.left(), top: it.top(), width: it.width(), height: it.height() })
    };
    (0..list.length()).filter_map(place).collect()
}

/// A number without its fraction. The code that writes fractions would add kilobytes to the download.
#[expect(clippy::cast_possible_truncation, reason = "the cast saturates")]
const fn whole(number: f64) -> i32 {
    number as i32
}
