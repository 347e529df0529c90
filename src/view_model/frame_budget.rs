//! The rule by which messages come before pictures: after each frame, drawing rests for a multiple of what it took.

use core::time::Duration;

/// The rest after a frame, as a multiple of its cost. Drawing thus gets at most a third of the thread.
const REST: u32 = 2;

/// With fewer than five pictures a second, a player could no longer follow the race.
const LONGEST_REST: Duration = Duration::from_millis(200);

/// Less than the time between two fast taps, whose frames would otherwise leave no gap for a message.
const LONG_FRAME: Duration = Duration::from_millis(50);

/// The share of the page's thread that drawing may use.
#[derive(Debug, Default)]
pub(crate) struct FrameBudget {
    last_cost: Duration,
}

impl FrameBudget {
    /// How long drawing rests after a frame. The `cost` runs from the start of the frame until the tasks that were
    /// waiting then are done, so it grows with a slow processor, a large screen and a flood of messages alike.
    ///
    /// The cheaper of the last two frames counts, so that a single slow one does not make a movement stutter.
    pub(crate) fn rest_after(&mut self, cost: Duration) -> Duration {
        let before = core::mem::replace(&mut self.last_cost, cost);
        cost.min(before).saturating_mul(REST).min(LONGEST_REST)
    }

    /// Whether a frame has held messages back for so long that even the answer to a press must wait for them.
    pub(crate) fn is_overdrawn(cost: Duration) -> bool {
        cost > LONG_FRAME
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rests_ms<const N: usize>(costs_ms: [u64; N]) -> [u128; N] {
        let mut budget = FrameBudget::default();
        costs_ms.map(|cost| budget.rest_after(Duration::from_millis(cost)).as_millis())
    }

    #[test]
    fn a_slow_device_gets_fewer_frames_from_its_second_one_on_and_recovers_at_once() {
        assert_eq!(rests_ms([30, 30, 900, 900, 2]), [0, 60, 60, 200, 4]);
    }

    #[test]
    fn one_slow_frame_costs_a_fast_device_no_further_one() {
        assert_eq!(rests_ms([2, 2, 80, 2]), [0, 4, 4, 4]);
    }
}
