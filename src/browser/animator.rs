//! Moves the elements of a round's stage, all from one frame callback.
//!
//! This is the only part of a page that is changed outside of Yew. A component sets an element's target, and this
//! module updates the `transform` until the element arrives. CSS transitions would need less code, but starting one on
//! every press takes a browser much longer (`docs/adr/0035-a-stage-of-layers.md`).

use core::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{CssStyleDeclaration, HtmlElement, ResizeObserver};

use crate::browser::{self, clock, motion};
use crate::view_model::{Motion, Movement};

/// The duration of a frame at 60 Hz. A movement is backdated by this much, so that its first frame shows motion.
const FRAME_MS: f64 = 16.0;

/// The pause after an animation step on a device with one or two cores, which leaves out every other frame at 60 Hz.
/// There, a frame's fixed cost exceeds the cost of its content. Counts are still drawn in every frame.
const WEAK_PAUSE_MS: u32 = 17;

thread_local! {
    static ANIMATOR: RefCell<Animator> = RefCell::new(Animator::new());
}

/// Animates the moving elements. It requests frames only while an element is moving.
struct Animator {
    moving: Vec<Weak<Part>>,
    wait: Option<Wait>,
    pause_ms: u32,
}

/// What the next step waits for: first a timer, which lets waiting messages go first, and then a frame.
enum Wait {
    Pause { _timer: Timeout },
    Frame { _request: AnimationFrame },
}

impl Wait {
    fn pause(millis: u32) -> Self {
        let request = || ANIMATOR.with_borrow_mut(|it| it.wait = Some(Self::frame()));
        Self::Pause { _timer: Timeout::new(millis, request) }
    }

    fn frame() -> Self {
        let step = |now_ms| ANIMATOR.with_borrow_mut(|it| it.step(now_ms));
        Self::Frame { _request: request_animation_frame(step) }
    }
}

impl Animator {
    fn new() -> Self {
        let is_weak = browser::window().navigator().hardware_concurrency() <= 2.0;
        Self { moving: Vec::new(), wait: None, pause_ms: if is_weak { WEAK_PAUSE_MS } else { 0 } }
    }

    fn add(&mut self, part: Weak<Part>) {
        // Remove the parts of past rounds here too, because a hidden page gets no frames that would remove them.
        self.moving.retain(|other| other.strong_count() > 0 && !other.ptr_eq(&part));
        self.moving.push(part);
        self.wait.get_or_insert_with(Wait::frame);
    }

    fn step(&mut self, now_ms: f64) {
        self.moving.retain(|part| {
            let Some(part) = part.upgrade() else { return false };
            part.place(now_ms);
            !part.movement.get().is_over(now_ms)
        });
        self.wait = (!self.moving.is_empty()).then(|| Wait::pause(self.pause_ms));
    }
}

/// An element and its movement.
struct Part {
    style: CssStyleDeclaration,
    movement: Cell<Movement>,
    /// The element's width in CSS pixels, and the device pixel ratio.
    size: Cell<(f64, f64)>,
    /// The transform that the element has.
    written: RefCell<String>,
}

impl Part {
    fn place(&self, now_ms: f64) {
        let (width, pixel_ratio) = self.size.get();
        let transform = self.movement.get().transform(now_ms, width, pixel_ratio);
        if transform != *self.written.borrow() {
            // `set_property` throws only for a computed style.
            let _ = self.style.set_property("transform", &transform);
            self.written.replace(transform);
        }
    }
}

/// Moves an element until it is dropped.
pub(crate) struct Mover {
    motion: Motion,
    part: Rc<Part>,
    _width: Option<WidthWatch>,
}

impl Mover {
    /// Puts an element at its first target.
    pub(crate) fn new(element: &HtmlElement, motion: Motion, target: f64) -> Self {
        let part = Rc::new(Part {
            style: element.style(),
            movement: Cell::new(Movement::at_rest(motion, target)),
            size: Cell::new((0.0, 1.0)),
            written: RefCell::default(),
        });
        part.place(0.0);
        let width = motion.is_sideways().then(|| WidthWatch::start(element, Rc::clone(&part)));
        Self { motion, part, _width: width.flatten() }
    }

    /// Starts to move the element to a new target. If animations are off, the element jumps there.
    pub(crate) fn head_for(&self, target: f64) {
        let (now_ms, movement) = (clock::time_stamp(), &self.part.movement);
        if motion::is_still() {
            movement.set(Movement::at_rest(self.motion, target));
        } else {
            movement.set(movement.get().towards(target, now_ms - FRAME_MS));
            ANIMATOR.with_borrow_mut(|animator| animator.add(Rc::downgrade(&self.part)));
        }
        self.part.place(now_ms);
    }
}

/// Updates a part's cached width whenever its element is resized. Reading the width in a frame would force a layout.
struct WidthWatch {
    observer: ResizeObserver,
    _on_resize: Closure<dyn Fn()>,
}

impl WidthWatch {
    fn start(element: &HtmlElement, part: Rc<Part>) -> Option<Self> {
        let measured = element.clone();
        let on_resize = Closure::<dyn Fn()>::new(move || {
            part.size.set((measured.offset_width().into(), browser::window().device_pixel_ratio()));
            part.place(clock::time_stamp());
        });
        let observer = ResizeObserver::new(on_resize.as_ref().unchecked_ref()).ok()?;
        observer.observe(element);
        Some(Self { observer, _on_resize: on_resize })
    }
}

impl Drop for WidthWatch {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
