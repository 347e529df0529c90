//! Carries out the [`FrameSchedule`] with the browser's animation frames and timers. While nothing changes, the page
//! requests no frames.
//!
//! A hidden page has no frames, and its timers are slowed down. But its player must hear the countdown and read it in
//! the tab's title, so an alarm refreshes a hidden page.

use core::cell::{Cell, RefCell};
use core::time::Duration;
use std::rc::Rc;

use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use protocol::time::Instant;

use crate::browser::alarm::Alarm;
use crate::browser::canvas::Canvas;
use crate::browser::{clock, page_lifecycle};
use crate::input::paddles;
use crate::view_model::FrameSchedule;

/// The delay before a hidden page is refreshed, so that one view covers many changes.
const HIDDEN_DELAY: Duration = Duration::from_millis(60);

/// Decides when the page and its canvas are drawn.
pub(super) struct Screen {
    canvas: Canvas,
    /// Gives the canvas and the page a new view.
    refresh: Rc<dyn Fn()>,
    schedule: RefCell<FrameSchedule>,
    /// The pending request for an animation frame.
    frame: RefCell<Option<AnimationFrame>>,
    /// Rings when the last frame is finished, and then when the rest after that frame is over.
    pause: Cell<Option<Timeout>>,
    /// Rings when the shown time changes.
    timer: RefCell<Option<(Instant, Timeout)>>,
    /// Rings when a hidden page is to be refreshed. It is created when the page is first hidden.
    hidden_alarm: RefCell<Option<Alarm>>,
    frames: Cell<u64>,
}

impl Screen {
    pub(super) fn new(refresh: impl Fn() + 'static) -> Rc<Self> {
        Rc::new(Self {
            canvas: Canvas::default(),
            refresh: Rc::new(refresh),
            schedule: RefCell::default(),
            frame: RefCell::default(),
            pause: Cell::default(),
            timer: RefCell::default(),
            hidden_alarm: RefCell::default(),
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

    /// Draws the page when the schedule allows, or refreshes a hidden page shortly. Call this if it may have changed.
    pub(super) fn draw_soon(self: &Rc<Self>) {
        if page_lifecycle::is_visible() {
            self.update_schedule(FrameSchedule::change);
            return;
        }

        // A hidden page gets no animation frames.
        let refresh = Rc::clone(&self.refresh);
        let now = clock::now();
        let mut hidden_alarm = self.hidden_alarm.borrow_mut();
        let alarm = hidden_alarm.get_or_insert_with(|| Alarm::new(move || refresh()));
        alarm.set(Some(now + HIDDEN_DELAY), now);
    }

    /// Draws the page in the next frame, unless drawing has already kept network messages waiting for too long.
    pub(super) fn draw_next(self: &Rc<Self>) {
        self.update_schedule(|schedule| schedule.urgent_change(clock::now()));
    }

    /// Draws the page again in the first frame after `deadline`, which replaces the previous deadline. `None` cancels
    /// it. Call this at each refresh.
    pub(super) fn draw_at(self: &Rc<Self>, deadline: Option<Instant>) {
        if let Some(alarm) = self.hidden_alarm.borrow_mut().as_mut() {
            // This refresh does what the alarm was set for. Only a page that is still hidden needs the alarm again.
            alarm.rang();
            let needs_alarm = deadline.is_some() && !page_lifecycle::is_visible();
            alarm.set(if needs_alarm { deadline } else { None }, clock::now());
        }

        let mut timer = self.timer.borrow_mut();
        let old_deadline = timer.as_ref().map(|(deadline, _)| *deadline);
        if old_deadline == deadline {
            return;
        }
        let Some(deadline) = deadline else {
            *timer = None;
            return;
        };
        let ring = self.weak_task(|screen| {
            screen.timer.take();
            screen.draw_next();
        });
        let delay_ms = clock::millis_until(deadline, clock::now());
        *timer = Some((deadline, Timeout::new(delay_ms, ring)));
    }

    /// Applies `event` to the schedule, and returns its result. Requests a frame if the schedule then wants one, and
    /// stops animating the paddles while frames take too long.
    fn update_schedule<T>(self: &Rc<Self>, event: impl FnOnce(&mut FrameSchedule) -> T) -> T {
        let mut schedule = self.schedule.borrow_mut();
        let result = event(&mut schedule);
        paddles::set_still(schedule.is_overdrawn());
        if schedule.wants_frame() {
            self.request_frame();
        }
        result
    }

    /// Requests an animation frame, unless a request is pending.
    fn request_frame(self: &Rc<Self>) {
        let mut frame = self.frame.borrow_mut();
        if frame.is_some() {
            return;
        }
        let screen = Rc::downgrade(self);
        *frame = Some(request_animation_frame(move |now_ms| {
            if let Some(screen) = screen.upgrade() {
                screen.draw(now_ms);
            }
        }));
    }

    /// Handles an animation frame: publishes a new view if the page may have changed, and paints the canvas.
    fn draw(self: &Rc<Self>, now_ms: f64) {
        self.frame.take();
        self.frames.set(self.frames.get() + 1);

        let work = self.update_schedule(|schedule| schedule.begin_frame(clock::now()));
        if work.awaits_finish {
            // A zero timeout runs after the paint and the tasks that are waiting, so it marks the end of the frame.
            self.pause.set(Some(Timeout::new(0, self.weak_task(Self::rest))));
        }
        if work.refreshes {
            (self.refresh)();
        }
        self.canvas.draw_frame(now_ms);
    }

    /// Ends a frame, and starts the *rest*: a pause in drawing that leaves the thread to network messages.
    fn rest(self: &Rc<Self>) {
        let now = clock::now();
        let rest = self.update_schedule(|schedule| schedule.finish_frame(now));
        let wake = self.weak_task(|screen| {
            screen.update_schedule(|schedule| schedule.end_rest(screen.canvas.is_moving()));
        });
        self.pause.set(Some(Timeout::new(clock::millis_until(now + rest, now), wake)));
    }

    /// Wraps `act` in a callback that does nothing once the screen is dropped.
    fn weak_task(
        self: &Rc<Self>,
        act: impl FnOnce(&Rc<Self>) + 'static,
    ) -> impl FnOnce() + 'static {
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
        // The flag is global, and must not affect the paddles of the next page.
        paddles::set_still(false);
    }
}
