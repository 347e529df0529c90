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

/// The frames of a page.
pub(super) struct Screen {
    canvas: Canvas,
    /// Gives the canvas and the page a new view.
    refresh: Rc<dyn Fn()>,
    schedule: RefCell<FrameSchedule>,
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

    /// The page may have changed. It is drawn when the schedule allows.
    pub(super) fn draw_soon(self: &Rc<Self>) {
        if page_lifecycle::is_visible() {
            return self.tell(FrameSchedule::change);
        }
        let refresh = Rc::clone(&self.refresh);
        let now = clock::now();
        let mut alarm = self.hidden_alarm.borrow_mut();
        alarm
            .get_or_insert_with(|| Alarm::new(move || refresh()))
            .set(Some(now + HIDDEN_DELAY), now);
    }

    /// The page is drawn in the next frame, unless messages have been waiting for too long.
    pub(super) fn draw_next(self: &Rc<Self>) {
        self.tell(|schedule| schedule.urgent_change(clock::now()));
    }

    /// Call this at each refresh. The page is drawn again in the first frame after this instant, which replaces an
    /// earlier one.
    pub(super) fn draw_at(self: &Rc<Self>, then: Option<Instant>) {
        if let Some(alarm) = self.hidden_alarm.borrow_mut().as_mut() {
            alarm.rang();
            alarm.set(then.filter(|_| !page_lifecycle::is_visible()), clock::now());
        }
        let mut timer = self.timer.borrow_mut();
        if timer.as_ref().map(|(then, _)| *then) != then {
            let ring = self.task(|screen| {
                screen.timer.take();
                screen.draw_next();
            });
            *timer = then.map(|it| (it, Timeout::new(clock::millis_until(it, clock::now()), ring)));
        }
    }

    /// Tells the schedule of an event, and does what the schedule then asks for.
    fn tell<T>(self: &Rc<Self>, event: impl FnOnce(&mut FrameSchedule) -> T) -> T {
        let mut schedule = self.schedule.borrow_mut();
        let answer = event(&mut schedule);
        paddles::set_still(schedule.is_overdrawn());
        if schedule.wants_frame() {
            self.request_frame();
        }
        answer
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
        self.frame.take();
        self.frames.set(self.frames.get() + 1);
        let work = self.tell(|schedule| schedule.begin_frame(clock::now()));
        if work.awaits_finish {
            self.pause.set(Some(Timeout::new(0, self.task(Self::rest))));
        }
        if work.refreshes {
            (self.refresh)();
        }
        self.canvas.draw_frame(now_ms);
    }

    fn rest(self: &Rc<Self>) {
        let now = clock::now();
        let rest = self.tell(|schedule| schedule.finish_frame(now));
        let wake = self.task(|screen| screen.tell(|it| it.end_rest(screen.canvas.is_moving())));
        self.pause.set(Some(Timeout::new(clock::millis_until(now + rest, now), wake)));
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
