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
use seesaw_protocol::time::Instant;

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
    publish_view: Rc<dyn Fn()>,
    schedule: RefCell<FrameSchedule>,
    /// The pending request for an animation frame.
    frame_request: RefCell<Option<AnimationFrame>>,
    /// Fires once when the browser has finished a frame, and is then set again for the end of the throttle delay.
    throttle_timer: Cell<Option<Timeout>>,
    /// The deadline of [`Self::draw_at`], when the clock on the page next changes, and the timer that fires then.
    deadline_timer: RefCell<Option<(Instant, Timeout)>>,
    /// Rings when a hidden page is to be refreshed. It is created when the page is first hidden.
    hidden_alarm: RefCell<Option<Alarm>>,
    frame_count: Cell<u64>,
}

impl Screen {
    pub(super) fn new(publish_view: impl Fn() + 'static) -> Rc<Self> {
        Rc::new(Self {
            canvas: Canvas::default(),
            publish_view: Rc::new(publish_view),
            schedule: RefCell::default(),
            frame_request: RefCell::default(),
            throttle_timer: Cell::default(),
            deadline_timer: RefCell::default(),
            hidden_alarm: RefCell::default(),
            frame_count: Cell::default(),
        })
    }

    pub(super) const fn canvas(&self) -> &Canvas {
        &self.canvas
    }

    /// The number of frames so far.
    pub(super) fn frames(&self) -> u64 {
        self.frame_count.get()
    }

    /// Draws the page when the schedule allows, or refreshes a hidden page shortly. Call this whenever the view may
    /// have changed.
    pub(super) fn draw_soon(self: &Rc<Self>) {
        if page_lifecycle::is_visible() {
            self.update_schedule(FrameSchedule::change);
            return;
        }

        // A hidden page gets no animation frames.
        let publish_view = Rc::clone(&self.publish_view);
        let now = clock::now();
        let mut hidden_alarm = self.hidden_alarm.borrow_mut();
        let alarm = hidden_alarm.get_or_insert_with(|| Alarm::new(move || publish_view()));
        alarm.set(Some(now + HIDDEN_DELAY), now);
    }

    /// Draws the page in the next frame, unless drawing has already kept network messages waiting for too long.
    pub(super) fn draw_urgently(self: &Rc<Self>) {
        self.update_schedule(|schedule| schedule.urgent_change(clock::now()));
    }

    /// Draws the page again in the first frame after `deadline`, which replaces the previous deadline. `None` cancels
    /// it. Call this at each refresh.
    pub(super) fn draw_at(self: &Rc<Self>, deadline: Option<Instant>) {
        if let Some(alarm) = self.hidden_alarm.borrow_mut().as_mut() {
            // The alarm was set to get the page refreshed, which is happening now. It must be marked as rung, or it
            // would ignore any later deadline. Only a page that is still hidden needs the alarm again.
            alarm.rang();
            let needs_alarm = deadline.is_some() && !page_lifecycle::is_visible();
            alarm.set(if needs_alarm { deadline } else { None }, clock::now());
        }

        let mut deadline_timer = self.deadline_timer.borrow_mut();
        let old_deadline = deadline_timer.as_ref().map(|(deadline, _)| *deadline);
        if old_deadline == deadline {
            return;
        }
        let Some(deadline) = deadline else {
            *deadline_timer = None;
            return;
        };
        let on_deadline = self.weak_closure(|screen| {
            // Forget the expired timer, so that `draw_at` does not mistake it for a running one.
            screen.deadline_timer.take();
            screen.draw_urgently();
        });
        let delay_ms = clock::millis_until(deadline, clock::now());
        *deadline_timer = Some((deadline, Timeout::new(delay_ms, on_deadline)));
    }

    /// Applies `update` to the schedule, and returns its result. Requests a frame if the schedule then wants one, and
    /// stops animating the paddles while frames take too long.
    fn update_schedule<T>(self: &Rc<Self>, update: impl FnOnce(&mut FrameSchedule) -> T) -> T {
        let mut schedule = self.schedule.borrow_mut();
        let result = update(&mut schedule);
        paddles::set_frozen(schedule.is_over_budget());
        if schedule.wants_frame() {
            self.request_frame();
        }
        result
    }

    /// Requests an animation frame, unless a request is pending.
    fn request_frame(self: &Rc<Self>) {
        let mut frame_request = self.frame_request.borrow_mut();
        if frame_request.is_some() {
            return;
        }
        let screen = Rc::downgrade(self);
        *frame_request = Some(request_animation_frame(move |now_ms| {
            if let Some(screen) = screen.upgrade() {
                screen.draw(now_ms);
            }
        }));
    }

    /// Handles an animation frame: publishes a new view if the page may have changed, and paints the canvas.
    fn draw(self: &Rc<Self>, now_ms: f64) {
        // The request has been granted. Clear it, so that `request_frame` can make the next one.
        self.frame_request.take();
        self.frame_count.set(self.frame_count.get() + 1);

        let work = self.update_schedule(|schedule| schedule.begin_frame(clock::now()));
        if work.must_report_finish {
            // A zero timeout runs after the paint and the tasks that are waiting, so it marks the end of the frame.
            self.throttle_timer.set(Some(Timeout::new(0, self.weak_closure(Self::finish_frame))));
        }
        if work.needs_new_view {
            (self.publish_view)();
        }
        self.canvas.draw_frame(now_ms);
    }

    /// Ends a frame, and throttles drawing if the frame has kept network messages waiting for too long.
    fn finish_frame(self: &Rc<Self>) {
        let now = clock::now();
        let delay = self.update_schedule(|schedule| schedule.finish_frame(now));
        if delay.is_zero() {
            // Even a zero timeout could miss the next frame.
            self.end_throttle();
            return;
        }
        let delay_ms = clock::millis_until(now + delay, now);
        self.throttle_timer
            .set(Some(Timeout::new(delay_ms, self.weak_closure(Self::end_throttle))));
    }

    fn end_throttle(self: &Rc<Self>) {
        self.update_schedule(|schedule| schedule.end_throttle(self.canvas.is_moving()));
    }

    /// Wraps `act` in a callback that does nothing once the screen is dropped.
    fn weak_closure(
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
        paddles::set_frozen(false);
    }
}
