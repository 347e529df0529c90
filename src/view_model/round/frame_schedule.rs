//! Decides when a page is drawn, by the rule that messages come before pictures.
//!
//! After each frame, drawing rests for a multiple of what the frame cost. A change waits for the end of the rest, and
//! one frame then shows everything that has arrived. An *urgent* change is one that the player acts on: an own press, or
//! the clock with its lights. It does not wait for a rest, but only for a frame that is [overdrawn](LONG_FRAME).

use core::time::Duration;

use protocol::time::Instant;

/// The rest after a frame, as a multiple of the frame's cost. This alone would leave two thirds of the thread to
/// messages. They get less when frames are urgent, or so slow that [`MAX_REST`] applies.
const REST: u32 = 2;

/// With fewer than five pictures a second, a player could no longer follow the race.
const MAX_REST: Duration = Duration::from_millis(200);

/// A frame that takes longer is overdrawn. This is less than the time between two fast taps, whose frames would
/// otherwise leave no gap for a message.
const LONG_FRAME: Duration = Duration::from_millis(50);

/// What the page's thread does between two frames.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Activity {
    /// Nothing keeps the next frame waiting.
    #[default]
    Idle,
    /// The browser paints the frame that began at this time, and runs the tasks that were waiting.
    Finishing(Instant),
    Resting,
}

/// The frames of a page. Its owner requests a frame from the browser whenever [`Self::wants_frame`] is true.
#[derive(Debug, Default)]
pub(crate) struct FrameSchedule {
    activity: Activity,
    /// Whether the page may have changed since the last frame.
    is_stale: bool,
    wants_frame: bool,
    is_overdrawn: bool,
    last_cost: Duration,
}

/// The work of a frame, besides painting the canvas.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FrameWork {
    /// The frame needs a new snapshot.
    pub(crate) refreshes: bool,
    /// The owner must call [`FrameSchedule::finish_frame`] after the tasks that are waiting now. This is false if that
    /// call is still due from an earlier frame.
    pub(crate) awaits_finish: bool,
}

impl FrameSchedule {
    pub(crate) const fn wants_frame(&self) -> bool {
        self.wants_frame
    }

    /// Whether drawing has held messages back for so long that even the answer to a press must wait for them.
    pub(crate) const fn is_overdrawn(&self) -> bool {
        self.is_overdrawn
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
            Activity::Finishing(began) if now.saturating_since(began) > LONG_FRAME => {
                self.is_overdrawn = true;
            }
            _ => self.wants_frame = true,
        }
    }

    /// The browser has granted the frame. A rest that was running is over.
    pub(crate) fn begin_frame(&mut self, now: Instant) -> FrameWork {
        let awaits_finish = !matches!(self.activity, Activity::Finishing(_));
        if awaits_finish {
            self.activity = Activity::Finishing(now);
        }
        self.wants_frame = false;
        FrameWork { refreshes: core::mem::take(&mut self.is_stale), awaits_finish }
    }

    /// The tasks that waited for the frame are done. Returns the time after which to call [`Self::end_rest`].
    ///
    /// The frame's cost runs until now, so it grows with a slow processor, a large screen and a flood of messages alike.
    /// The cheaper of the last two frames counts, so that a single slow frame does not make a movement stutter.
    pub(crate) fn finish_frame(&mut self, now: Instant) -> Duration {
        let Activity::Finishing(began) = self.activity else { return Duration::ZERO };
        let cost = now.saturating_since(began);
        let cost_before = core::mem::replace(&mut self.last_cost, cost);
        self.activity = Activity::Resting;
        self.is_overdrawn = cost > LONG_FRAME;
        cost.min(cost_before).saturating_mul(REST).min(MAX_REST)
    }

    /// The rest is over. `is_moving` says whether the canvas needs another frame even without a change.
    pub(crate) fn end_rest(&mut self, is_moving: bool) {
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
        assert_eq!(schedule.begin_frame(at(0)), FrameWork { refreshes: true, awaits_finish: true });
        schedule
    }

    fn rests_ms<const N: usize>(costs_ms: [u64; N]) -> [u128; N] {
        let mut schedule = FrameSchedule::default();
        costs_ms.map(|cost| {
            schedule.begin_frame(at(0));
            schedule.finish_frame(at(cost)).as_millis()
        })
    }

    #[test]
    fn a_slow_device_gets_fewer_frames_from_its_second_one_on_and_recovers_at_once() {
        assert_eq!(rests_ms([30, 30, 900, 900, 2]), [0, 60, 60, 200, 4]);
    }

    #[test]
    fn one_slow_frame_costs_a_fast_device_no_further_one() {
        assert_eq!(rests_ms([2, 2, 80, 2]), [0, 4, 4, 4]);
    }

    #[test]
    fn the_changes_of_other_players_wait_for_the_end_of_the_rest() {
        let mut schedule = finishing();
        schedule.change();
        schedule.finish_frame(at(30));
        schedule.change();
        assert!(!schedule.wants_frame());
        schedule.end_rest(false);
        assert!(schedule.wants_frame() && schedule.begin_frame(at(100)).refreshes);
    }

    #[test]
    fn an_unchanged_page_gets_frames_only_while_something_moves() {
        for is_moving in [false, true] {
            let mut schedule = finishing();
            schedule.finish_frame(at(5));
            schedule.end_rest(is_moving);
            assert_eq!(schedule.wants_frame(), is_moving);
            assert!(!schedule.begin_frame(at(16)).refreshes);
        }
    }

    #[test]
    fn an_own_press_does_not_wait_for_a_rest() {
        let mut schedule = finishing();
        schedule.finish_frame(at(90));
        schedule.urgent_change(at(91));
        assert!(schedule.wants_frame());
    }

    #[test]
    fn fast_taps_get_frames_until_messages_have_waited_for_too_long() {
        let mut schedule = finishing();
        schedule.urgent_change(at(50));
        assert!(schedule.wants_frame() && !schedule.is_overdrawn());
        assert!(!schedule.begin_frame(at(50)).awaits_finish, "the first frame is not finished");

        schedule.urgent_change(at(51));
        assert!(!schedule.wants_frame() && schedule.is_overdrawn());
        schedule.finish_frame(at(70));
        schedule.end_rest(false);
        assert!(schedule.wants_frame(), "the press is drawn after the messages");
    }

    #[test]
    fn the_paddles_move_again_after_the_first_short_frame() {
        let mut schedule = FrameSchedule::default();
        let overdrawn = [51, 400, 50].map(|cost| {
            schedule.begin_frame(at(0));
            schedule.finish_frame(at(cost));
            schedule.is_overdrawn()
        });
        assert_eq!(overdrawn, [true, true, false]);
    }
}
