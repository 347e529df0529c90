//! Decides when the page is drawn. A change or a movement gets the next frame that the [`FrameBudget`] allows, and one
//! drawing shows everything that has arrived until then. While nothing changes, the page requests no frames.
//!
//! Two things do not wait for a rest, because the player acts on them: an own press, and the clock with its lights.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use protocol::time::Instant;

use crate::browser::canvas::Canvas;
use crate::browser::{clock, paddles};
use crate::view_model::FrameBudget;

/// The time after a frame, which belongs to messages.
enum Pause {
    /// The browser paints the frame, and runs the tasks that were waiting.
    Finishing {
        began: Instant,
        _timer: Timeout,
    },
    Resting {
        _timer: Timeout,
    },
}

/// The frames of a page.
pub(super) struct Screen {
    canvas: Canvas,
    /// Gives the canvas and the page a new snapshot.
    refresh: Box<dyn Fn()>,
    /// Whether the session has had an input since the last snapshot.
    is_stale: Cell<bool>,
    frame: RefCell<Option<AnimationFrame>>,
    pause: RefCell<Option<Pause>>,
    budget: RefCell<FrameBudget>,
    /// Rings when the shown time changes.
    timer: RefCell<Option<(Instant, Timeout)>>,
    frames: Cell<u64>,
}

impl Screen {
    pub(super) fn new(refresh: impl Fn() + 'static) -> Rc<Self> {
        Rc::new(Self {
            canvas: Canvas::default(),
            refresh: Box::new(refresh),
            is_stale: Cell::default(),
            frame: RefCell::default(),
            pause: RefCell::default(),
            budget: RefCell::default(),
            timer: RefCell::default(),
            frames: Cell::default(),
        })
    }

    pub(super) const fn canvas(&self) -> &Canvas {
        &self.canvas
    }

    /// The number of frames so far.
    pub(super) fn frames(&self) -> u64 {
        self.frames.get()
    }

    /// The page may have changed. It is drawn when the budget allows.
    pub(super) fn draw_soon(self: &Rc<Self>) {
        self.is_stale.set(true);
        if self.pause.borrow().is_none() {
            self.request_frame();
        }
    }

    /// The page is drawn in the next frame, unless messages have been waiting for too long.
    pub(super) fn draw_next(self: &Rc<Self>) {
        self.is_stale.set(true);
        match *self.pause.borrow() {
            Some(Pause::Finishing { began, .. })
                if FrameBudget::is_overdrawn(clock::now().saturating_since(began)) =>
            {
                paddles::set_still(true);
            }
            _ => self.request_frame(),
        }
    }

    /// The page is drawn in the first frame after this instant, which replaces an earlier one.
    pub(super) fn draw_at(self: &Rc<Self>, then: Option<Instant>) {
        let mut timer = self.timer.borrow_mut();
        if timer.as_ref().map(|(then, _)| *then) != then {
            let ring = self.task(|screen| {
                screen.timer.take();
                screen.draw_next();
            });
            *timer = then.map(|it| (it, Timeout::new(clock::millis_until(it, clock::now()), ring)));
        }
    }

    fn request_frame(self: &Rc<Self>) {
        self.frame.borrow_mut().get_or_insert_with(|| {
            let screen = Rc::downgrade(self);
            request_animation_frame(move |now_ms| {
                if let Some(screen) = screen.upgrade() {
                    screen.draw(now_ms);
                }
            })
        });
    }

    fn draw(self: &Rc<Self>, now_ms: f64) {
        let began = clock::now();
        self.frame.take();
        self.frames.set(self.frames.get() + 1);
        if !matches!(*self.pause.borrow(), Some(Pause::Finishing { .. })) {
            let _timer = Timeout::new(0, self.task(move |screen| screen.rest(began)));
            self.pause.replace(Some(Pause::Finishing { began, _timer }));
        }
        if self.is_stale.take() {
            (self.refresh)();
        }
        self.canvas.draw_frame(now_ms);
    }

    fn rest(self: &Rc<Self>, frame_began: Instant) {
        let now = clock::now();
        let cost = now.saturating_since(frame_began);
        let rest = self.budget.borrow_mut().rest_after(cost);
        paddles::set_still(FrameBudget::is_overdrawn(cost));
        let _timer = Timeout::new(clock::millis_until(now + rest, now), self.task(Self::wake));
        self.pause.replace(Some(Pause::Resting { _timer }));
    }

    fn wake(self: &Rc<Self>) {
        self.pause.take();
        if self.is_stale.get() || self.canvas.is_moving() {
            self.request_frame();
        }
    }

    /// A function that does nothing once the screen is dropped.
    fn task(self: &Rc<Self>, act: impl FnOnce(&Rc<Self>) + 'static) -> impl FnOnce() + 'static {
        let screen = Rc::downgrade(self);
        move || {
            if let Some(screen) = screen.upgrade() {
                act(&screen);
            }
        }
    }
}

impl Drop for Screen {
    fn drop(&mut self) {
        paddles::set_still(false);
    }
}
