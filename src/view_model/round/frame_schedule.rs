//! Decides when a page is drawn, by the rule that messages come before pictures.
//!
//! The next frame is requested only when the tasks that waited for the last one have run. If they ran within
//! [`TIMELY`], that is all, and the page draws as often as its screen allows. Otherwise drawing is throttled: it stops
//! for a multiple of the excess, and one frame then shows everything that has arrived.
//!
//! An *urgent* change is one that the player acts on: the player's own press, or the clock with its lights. It skips
//! the delay, and waits only if an unfinished frame has exceeded [`FRAME_BUDGET`].

use core::time::Duration;

use seesaw_protocol::time::Instant;

/// A message that waits this long for a frame is still handled in time. This is a little more than one frame at 60 Hz.
/// It does not depend on the screen, because a faster screen makes no message more urgent.
const TIMELY: Duration = Duration::from_millis(20);

/// The throttle delay, as a multiple of the time by which a frame has exceeded [`TIMELY`]. This leaves up to two thirds
/// of the thread to messages.
const THROTTLE_FACTOR: u32 = 2;

/// With fewer than five pictures a second, a player could no longer follow the race.
const MAX_THROTTLE_DELAY: Duration = Duration::from_millis(200);

/// A frame that takes longer is over budget. This is less than the time between two fast taps, whose frames would
/// otherwise leave no gap for a message.
const FRAME_BUDGET: Duration = Duration::from_millis(50);

/// What the page's thread does between two frames.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Activity {
    /// Nothing keeps the next frame waiting.
    #[default]
    Idle,
    /// The browser paints the frame that began at this time, and runs the tasks that were waiting.
    Finishing(Instant),
    Throttled,
}

/// The frames of a page. Its owner requests a frame from the browser whenever [`Self::wants_frame`] is true.
#[derive(Debug, Default)]
pub(crate) struct FrameSchedule {
    activity: Activity,
    /// Whether the page may have changed since the last frame.
    is_stale: bool,
    wants_frame: bool,
    is_over_budget: bool,
    last_cost: Duration,
}

/// The work of a frame, besides painting the canvas.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FrameWork {
    /// The frame needs a new snapshot.
    pub(crate) needs_new_view: bool,
    /// The owner must call [`FrameSchedule::finish_frame`] after the tasks that are waiting now. This is false if that
    /// call is still due from an earlier frame.
    pub(crate) must_report_finish: bool,
}

impl FrameSchedule {
    pub(crate) const fn wants_frame(&self) -> bool {
        self.wants_frame
    }

    /// Whether drawing has held messages back for so long that even the answer to a press must wait for them.
    pub(crate) const fn is_over_budget(&self) -> bool {
        self.is_over_budget
    }

    /// The page may have changed.
    pub(crate) fn change(&mut self) {
        self.is_stale = true;
        self.wants_frame |= self.activity == Activity::Idle;
    }

    /// The page has changed in a way that the player acts on.
    pub(crate) fn urgent_change(&mut self, now: Instant) {
        self.is_stale = true;
        match self.activity {
            Activity::Finishing(began) if now.saturating_since(began) > FRAME_BUDGET => {
                self.is_over_budget = true;
            }
            _ => self.wants_frame = true,
        }
    }

    /// The browser has granted the frame. This ends any throttle delay.
    pub(crate) fn begin_frame(&mut self, now: Instant) -> FrameWork {
        let must_report_finish = !matches!(self.activity, Activity::Finishing(_));
        if must_report_finish {
            self.activity = Activity::Finishing(now);
        }
        self.wants_frame = false;
        FrameWork { needs_new_view: core::mem::take(&mut self.is_stale), must_report_finish }
    }

    /// The tasks that waited for the frame are done. Returns the time after which to call [`Self::end_throttle`].
    ///
    /// The frame's cost runs until now, so it grows with a slow processor, a large screen and a flood of messages alike.
    /// The cheaper of the last two frames counts, so that a single slow frame does not make a movement stutter.
    pub(crate) fn finish_frame(&mut self, now: Instant) -> Duration {
        let Activity::Finishing(began) = self.activity else { return Duration::ZERO };
        let cost = now.saturating_since(began);
        let cost_before = core::mem::replace(&mut self.last_cost, cost);
        self.activity = Activity::Throttled;
        self.is_over_budget = cost > FRAME_BUDGET;
        let excess = cost.min(cost_before).saturating_sub(TIMELY);
        excess.saturating_mul(THROTTLE_FACTOR).min(MAX_THROTTLE_DELAY)
    }

    /// The throttle delay is over. `is_moving` says whether the canvas needs another frame even without a change.
    pub(crate) fn end_throttle(&mut self, is_moving: bool) {
        self.activity = Activity::Idle;
        self.wants_frame |= self.is_stale || is_moving;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ms: u64) -> Instant {
        Instant::from_micros(ms * 1_000)
    }

    /// A schedule whose first frame began at the time 0.
    fn finishing() -> FrameSchedule {
        let mut schedule = FrameSchedule::default();
        schedule.change();
        assert!(schedule.wants_frame());
        assert_eq!(
            schedule.begin_frame(at(0)),
            FrameWork { needs_new_view: true, must_report_finish: true }
        );
        schedule
    }

    fn throttle_delays_ms<const N: usize>(costs_ms: [u64; N]) -> [u128; N] {
        let mut schedule = FrameSchedule::default();
        costs_ms.map(|cost| {
            schedule.begin_frame(at(0));
            schedule.finish_frame(at(cost)).as_millis()
        })
    }

    /// The frames that a moving page draws in a second, if the screen offers `hertz` of them.
    fn frame_rate(hertz: u64, cost_ms: u64) -> u64 {
        let mut schedule = FrameSchedule::default();
        let mut ready_at = at(0);
        let mut frames = 0;
        for refresh in 0..hertz {
            let now = Instant::from_micros(refresh * 1_000_000 / hertz);
            if now < ready_at {
                continue;
            }
            schedule.end_throttle(true);
            assert!(schedule.wants_frame());
            schedule.begin_frame(now);
            frames += 1;
            let finished_at = now + Duration::from_millis(cost_ms);
            ready_at = finished_at + schedule.finish_frame(finished_at);
        }
        frames
    }

    #[test]
    fn a_page_that_keeps_up_with_its_screen_skips_no_frame() {
        for (hertz, cost_ms) in [(60, 6), (60, 16), (120, 8), (144, 6)] {
            assert_eq!(frame_rate(hertz, cost_ms), hertz);
        }
    }

    #[test]
    fn a_page_is_not_throttled_for_being_slower_than_a_fast_screen() {
        assert_eq!(frame_rate(120, 12), 60);
        assert_eq!(frame_rate(144, 12), 72);
    }

    #[test]
    fn a_page_in_trouble_leaves_half_of_its_time_to_messages_on_any_screen() {
        for hertz in [60, 120, 144] {
            assert!(frame_rate(hertz, 60) * 60 <= 500, "{hertz} Hz");
        }
    }

    #[test]
    fn a_slow_device_gets_fewer_frames_from_its_second_one_on_and_recovers_at_once() {
        assert_eq!(throttle_delays_ms([50, 50, 900, 900, 2]), [0, 60, 60, 200, 0]);
    }

    #[test]
    fn one_slow_frame_costs_a_fast_device_no_further_one() {
        assert_eq!(throttle_delays_ms([2, 2, 80, 2]), [0; 4]);
    }

    #[test]
    fn the_changes_of_other_players_wait_for_the_end_of_the_throttle_delay() {
        let mut schedule = finishing();
        schedule.change();
        schedule.finish_frame(at(30));
        schedule.change();
        assert!(!schedule.wants_frame());
        schedule.end_throttle(false);
        assert!(schedule.wants_frame());
        assert!(schedule.begin_frame(at(100)).needs_new_view);
    }

    #[test]
    fn an_unchanged_page_gets_frames_only_while_something_moves() {
        for is_moving in [false, true] {
            let mut schedule = finishing();
            schedule.finish_frame(at(5));
            schedule.end_throttle(is_moving);
            assert_eq!(schedule.wants_frame(), is_moving);
            assert!(!schedule.begin_frame(at(16)).needs_new_view);
        }
    }

    #[test]
    fn an_own_press_does_not_wait_for_the_throttle_delay() {
        let mut schedule = finishing();
        schedule.finish_frame(at(90));
        schedule.urgent_change(at(91));
        assert!(schedule.wants_frame());
    }

    #[test]
    fn fast_taps_get_frames_until_messages_have_waited_for_too_long() {
        let mut schedule = finishing();
        schedule.urgent_change(at(50));
        assert!(schedule.wants_frame());
        assert!(!schedule.is_over_budget());
        assert!(
            !schedule.begin_frame(at(50)).must_report_finish,
            "the first frame is not finished"
        );

        schedule.urgent_change(at(51));
        assert!(!schedule.wants_frame());
        assert!(schedule.is_over_budget());
        schedule.finish_frame(at(70));
        schedule.end_throttle(false);
        assert!(schedule.wants_frame(), "the press is drawn after the messages");
    }

    #[test]
    fn the_paddles_move_again_after_the_first_short_frame() {
        let mut schedule = FrameSchedule::default();
        let over_budget = [51, 400, 50].map(|cost| {
            schedule.begin_frame(at(0));
            schedule.finish_frame(at(cost));
            schedule.is_over_budget()
        });
        assert_eq!(over_budget, [true, true, false]);
    }
}
