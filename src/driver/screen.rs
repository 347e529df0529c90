//! Decides when the page is drawn: when it would look different, and at most once a frame. While
//! nothing changes there are no frames. What moves by time alone, such as the bar below the clock, is
//! moved by the style sheet.
//!
//! A drawing waits for its turn among the messages and timers that are due ([`browser::soon`]).
//! Therefore a device that can't draw sixty times a second draws less often, and each drawing shows all that
//! has arrived. If some of its frames come late, the page stops its animations, because each of them takes sixty
//! frames a second. If that is not enough, it pauses between drawings, so that the device has time for keys and
//! messages. It also pauses if it shows many players.

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use game::Snapshot;
use gloo::render::AnimationFrame;
use gloo::timers::callback::Timeout;
use protocol::time::Instant;

use crate::browser::motion::Still;
use crate::browser::{self, clock};
use crate::view_model;

/// The event that the next drawing waits for.
#[derive(Default)]
enum Wait {
    /// A change.
    #[default]
    Change,
    /// Its turn, or on a busy device the end of a pause.
    Turn { _timer: Timeout },
    /// The frame that shows the last drawing.
    Frame { _request: AnimationFrame },
}

/// How long the page pauses after a frame. The pause grows by a fixed step with each frame that is late, and
/// shrinks by a fixed part with each other one. Pages that share a device find a common rate in this way, as
/// connections do that share a line (D. Chiu, R. Jain, *Analysis of the Increase and Decrease Algorithms for
/// Congestion Avoidance*, 1989).
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct DrawingPause {
    millis: f32,
    is_busy: bool,
}

impl DrawingPause {
    /// A frame is late if the page begins it this many milliseconds after the display did. Where the
    /// device has time, that takes up to seven.
    const LATE: u32 = 20;
    const STEP: f32 = 10.0;
    const LONGEST: f32 = Self::WAIVED + 120.0;
    /// The part of the pause that is left after a frame in time. With one late frame in 20, a device
    /// stays busy.
    const REST: f32 = 0.98;
    /// If a frame in time comes this many milliseconds after the last one, little happens on the page,
    /// and it no longer pauses.
    const QUIET: u32 = 500;
    /// From this pause on a device is busy.
    const BUSY: f32 = 25.0;
    /// Below this one it no longer is.
    const IDLE: f32 = 5.0;
    /// This much of the pause is not taken: the end of the animations gets its chance first, and delays no press.
    const WAIVED: f32 = 40.0;

    /// The pause after another frame. The page began it `delay` milliseconds after the display did, and
    /// `since_last` milliseconds after its last one.
    fn after(self, delay: u32, since_last: u32) -> Self {
        let millis = if delay >= Self::LATE {
            (self.millis + Self::STEP).min(Self::LONGEST)
        } else if since_last >= Self::QUIET {
            0.0
        } else {
            self.millis * Self::REST
        };
        let limit = if self.is_busy { Self::IDLE } else { Self::BUSY };
        Self { millis, is_busy: millis > limit }
    }

    /// The pause in milliseconds, if the device is busy even without animations.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "0 to 120")]
    fn if_busy(self) -> Option<u32> {
        (self.millis > Self::WAIVED).then_some((self.millis - Self::WAIVED) as u32)
    }
}

/// The pause in milliseconds after each frame that shows `players` players. A hundred players press a
/// thousand times a second, and their rows would take half of a processor if each frame showed all of that.
fn pause_for(players: usize) -> Option<u32> {
    u32::try_from(players / 2).ok().filter(|_| players > 16)
}

/// The snapshot that the page shows, and the time at which it is given the next one.
#[derive(Default)]
pub(super) struct Screen {
    shown: RefCell<Option<Rc<Snapshot>>>,
    wait: RefCell<Wait>,
    /// Whether there was a change since the last drawing.
    stale: Cell<bool>,
    pause: Cell<DrawingPause>,
    /// When the last frame began.
    frame_at: Cell<Option<Instant>>,
    /// Held while the device is busy.
    still: RefCell<Option<Still>>,
    /// Rings when the shown time changes.
    timer: RefCell<Option<(Instant, Timeout)>>,
    drawings: Cell<u64>,
}

impl Screen {
    /// How often the page was drawn.
    pub(super) fn drawings(&self) -> u64 {
        self.drawings.get()
    }

    /// The page may look different now. Calls `on_turn` when it can be drawn, unless a drawing waits
    /// already.
    pub(super) fn change_comes(&self, on_turn: impl Fn() + 'static) {
        let mut wait = self.wait.borrow_mut();
        match *wait {
            Wait::Change => *wait = Wait::Turn { _timer: browser::soon(on_turn) },
            Wait::Turn { .. } => {}
            Wait::Frame { .. } => self.stale.set(true),
        }
    }

    /// To be called when the turn comes, before the page is drawn.
    pub(super) fn turn_comes(&self) {
        self.wait.take();
    }

    /// To be called when the frame begins that shows the last drawing. If there was a change meanwhile,
    /// calls `draw`, and the frame shows that too. On a busy device it calls `on_turn` instead, after a pause.
    /// `time_stamp_ms` is the time at which the display began it.
    pub(super) fn frame_begins(
        &self,
        time_stamp_ms: f64,
        draw: impl FnOnce(),
        on_turn: impl Fn() + 'static,
    ) {
        let now = clock::now();
        let delay = clock::millis_until(now, clock::of_event(time_stamp_ms, now));
        let last = self.frame_at.replace(Some(now));
        let since_last = last.map_or(0, |last| clock::millis_until(now, last));
        let before = self.pause.get();
        let pause = before.after(delay, since_last);
        self.pause.set(pause);
        if pause.is_busy != before.is_busy {
            *self.still.borrow_mut() = pause.is_busy.then(Still::new);
        }
        let is_stale = self.stale.take();
        let players = self.shown.borrow().as_ref().map_or(0, |shown| shown.players.len());
        if let Some(millis) = pause.if_busy().max(pause_for(players)) {
            *self.wait.borrow_mut() = Wait::Turn { _timer: Timeout::new(millis, on_turn) };
        } else {
            if is_stale {
                draw();
            }
            self.wait.take();
        }
    }

    /// Returns the snapshot if the page looks different with it. Calls `on_frame` when the frame begins
    /// that shows it, unless that has begun.
    pub(super) fn draw(
        &self,
        mut snapshot: Snapshot,
        on_frame: impl Fn(f64) + 'static,
    ) -> Option<Rc<Snapshot>> {
        let mut shown = self.shown.borrow_mut();
        if let Some(shown) = &*shown {
            view_model::keep_rows(&mut snapshot, shown);
            if view_model::look_alike(shown, &mut snapshot) {
                return None;
            }
        }
        let snapshot = Rc::new(snapshot);
        *shown = Some(Rc::clone(&snapshot));
        self.drawings.set(self.drawings.get() + 1);
        let mut wait = self.wait.borrow_mut();
        if matches!(*wait, Wait::Change) {
            *wait = Wait::Frame { _request: gloo::render::request_animation_frame(on_frame) };
        }
        Some(snapshot)
    }

    /// Calls `ring` once, at the instant at which the shown time changes.
    pub(super) fn set_timer(&self, then: Option<Instant>, ring: impl Fn() + 'static) {
        let mut timer = self.timer.borrow_mut();
        if timer.as_ref().map(|(then, _)| *then) != then {
            *timer = then.map(|then| {
                let millis = clock::millis_until(then, clock::now());
                (then, Timeout::new(millis, ring))
            });
        }
    }

    /// To be called when the timer has rung: it is no longer set.
    pub(super) fn rang(&self) {
        self.timer.take();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(delays: impl IntoIterator<Item = u32>) -> DrawingPause {
        delays.into_iter().fold(DrawingPause::default(), |pause, delay| pause.after(delay, 17))
    }

    #[test]
    fn a_device_pauses_if_its_frames_are_late_again_and_again() {
        assert_eq!(after([8; 100]).if_busy(), None);
        let long_tasks = [&[5_000_u32][..], &[8; 60]].concat().repeat(20);
        assert!(!after(long_tasks).is_busy, "one a second");
        let calm = after([70; 3]);
        assert_eq!((calm.is_busy, calm.if_busy()), (true, None), "the animations stop first");
        assert_eq!(after([70; 7]).if_busy(), Some(30));
        assert_eq!(after([70; 100]).if_busy(), Some(120));
    }

    #[test]
    fn a_busy_device_is_idle_again_when_its_frames_come_in_time() {
        let busy = [70; 3].into_iter();
        assert!(after(busy.clone().chain([10; 50])).is_busy, "it would begin again at once");
        assert!(!after(busy.chain([10; 100])).is_busy);
        let saturated = after([70; 100]);
        assert_eq!(
            saturated.after(10, 1_000).if_busy(),
            None,
            "the result of a round stands still"
        );
        assert!(saturated.after(70, 1_000).is_busy);
    }
}
