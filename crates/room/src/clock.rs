//! A guest's estimate of the room's clock, which is the host's clock.
//!
//! The guest pings the host, and the pong carries the host's time. The host read that time between the ping's departure
//! and the pong's arrival, so each exchange confines the offset between the two clocks to an interval (Cristian 1989,
//! "Probabilistic clock synchronization"). The estimate is the middle of the intersection of these intervals (Marzullo
//! 1984). So one quick ping and one quick pong are enough, even if they belong to different exchanges. The error is at
//! most half of the shortest round trip, and in practice half of the path's asymmetry.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::time::{Instant, Offset, RoomTime};

use crate::limits;

/// How many samples are kept. At one a second, two clocks drift apart by less than a millisecond in
/// this time (50 ppm of 16 s).
const MAX_SAMPLES: usize = 16;

/// When samples are ranked, a sample's age is divided by this number and added to its round trip. That penalty is far
/// more than clocks drift, so a sample outlasts the window only if the later ones are slower by a tenth of a second or
/// more.
const AGEING: u32 = 100;

/// How far two samples may lie apart although both are right. Some browsers round their clocks to a sixtieth of
/// a second, against fingerprinting. The drift within the window is small beside that.
const TOLERANCE: Duration = Duration::from_millis(20);

/// The sum of the host's clock steps decays by the elapsed time divided by this number.
const STEP_DECAY: u32 = 20;

/// The measurement from one ping and its pong.
#[derive(Clone, Copy, Debug)]
struct Sample {
    sent: Instant,
    round_trip: Duration,
    offset: Offset,
}

impl Sample {
    /// Whether two samples cannot both be right if the clocks only drifted. The true offset is
    /// within half a round trip of the measured one, and here these ranges lie apart (Marzullo
    /// 1984). One of the clocks then stood still or was stepped, and earlier samples are worthless.
    fn contradicts(&self, other: &Self) -> bool {
        self.step_to(other) > Duration::ZERO
    }

    /// By how much a clock was stepped between two samples, beyond what their paths and [`TOLERANCE`] explain.
    fn step_to(&self, other: &Self) -> Duration {
        let apart = self.offset.as_micros().abs_diff(other.offset.as_micros());
        let explained = (self.round_trip + other.round_trip) / 2 + TOLERANCE;
        Duration::from_micros(apart).saturating_sub(explained)
    }
}

/// The sample was rejected, because the host's clock has jumped further than that of an honest host can.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClockJump;

/// An estimate of the room's clock.
#[derive(Clone, Debug, Default)]
pub struct Clock {
    offset: Offset,
    samples: Vec<Sample>,
    /// How many samples were taken in since [`resample`](Self::resample).
    accepted_samples: usize,
    /// The sum of the host's recent clock steps. It decays by a twentieth of the elapsed time.
    step_sum: Duration,
    /// When the host's clock was last stepped.
    stepped_at: Instant,
    /// When the host last answered a ping, whether or not its sample was taken in.
    answered_at: Instant,
    /// The largest offset of all clocks that this one has followed.
    max_offset: Offset,
}

impl Clock {
    /// The clock that reads `shared` at `local`. It is not an estimate: the first host of a room sets
    /// the room's clock, and a restored session continues its own.
    #[must_use]
    pub fn set(local: Instant, shared: RoomTime) -> Self {
        let offset = Offset::between(local, shared);
        Self { offset, max_offset: offset, ..Self::default() }
    }

    /// For a new host: resets the room's time if it is past [`limits::LATEST_TIME`].
    pub(crate) fn restart_if_used_up(&mut self, now: Instant) {
        if self.shared(now) > limits::LATEST_TIME {
            *self = Self::set(now, limits::FIRST_TIME);
        }
    }

    /// Forgets the samples, because the next ones come from another host or on another path. The
    /// estimate stays until the first new sample.
    pub fn resample(&mut self) {
        self.samples.clear();
        self.accepted_samples = 0;
        self.step_sum = Duration::ZERO;
    }

    /// Adds a sample: a ping was sent at `sent`, the host read `shared` when it answered, and its pong
    /// arrived at `received`.
    ///
    /// # Errors
    ///
    /// [`ClockJump`] if the host's clock was stepped by more than [`limits::CLOCK_STEP`], in one step or in
    /// several. A twentieth of the time between them is forgiven. The estimate stays as it was. Steps within the
    /// first [`limits::CLOCK_BURST`] samples are no error, because a new host may still have to find its time.
    /// After a longer silence, the clock of a host that has slept may be behind by that time.
    pub fn sample(
        &mut self,
        sent: Instant,
        shared: RoomTime,
        received: Instant,
    ) -> Result<(), ClockJump> {
        // Ignore a pong that the pong of a later ping has overtaken: its round trip is longer, so it is less accurate.
        // Many such pongs may arrive after a link changes its path.
        if self.samples.last().is_some_and(|last| sent < last.sent) {
            return Ok(());
        }

        let round_trip = received.saturating_since(sent);
        // The best guess is that the host read its clock halfway through the round trip.
        let offset = Offset::between(sent + round_trip / 2, shared);
        let sample = Sample { sent, round_trip, offset };
        let silence = received.saturating_since(self.answered_at);
        self.answered_at = received;

        let has_stepped = self.samples.iter().any(|earlier| earlier.contradicts(&sample));
        if has_stepped {
            let steps = self.samples.iter().map(|earlier| earlier.step_to(&sample));
            let smallest_step = steps.min().unwrap_or_default();
            // The clock of a sleeping host may stand still, so a long silence explains why that clock is behind.
            let may_have_slept = silence > limits::CLOCK_STEP && shared < self.shared(received);
            let slept = if may_have_slept { silence } else { Duration::ZERO };
            let step = smallest_step.saturating_sub(slept).max(TOLERANCE);

            // Steps add up, so that a host can't move this clock far in many small ones.
            let forgiven = received.saturating_since(self.stepped_at) / STEP_DECAY;
            let step_sum = self.step_sum.saturating_sub(forgiven) + step;
            if step_sum > limits::CLOCK_STEP && self.accepted_samples >= limits::CLOCK_BURST {
                return Err(ClockJump);
            }
            self.step_sum = step_sum;
            self.stepped_at = received;
            // The earlier samples describe the clock before its step.
            self.samples.clear();
        }

        if self.samples.len() == MAX_SAMPLES {
            self.drop_worst(received);
        }
        self.samples.push(sample);
        self.accepted_samples += 1;
        self.offset = Offset::between(received, self.estimate(received));
        self.max_offset =
            core::cmp::max_by_key(self.max_offset, self.offset, |offset| offset.as_micros());
        Ok(())
    }

    /// Drops the least accurate sample, which is usually the oldest. Age alone does not decide: after either page was
    /// stalled, a whole window of slow pongs arrives at once, and must not replace the quick ones.
    fn drop_worst(&mut self, now: Instant) {
        let uncertainty =
            |sample: &Sample| sample.round_trip + now.saturating_since(sample.sent) / AGEING;
        let worst = self.samples.iter().enumerate().max_by_key(|(_, sample)| uncertainty(sample));
        if let Some((index, _)) = worst {
            self.samples.remove(index);
        }
    }

    /// Estimates the room's time at `now`. Each sample confines that time to an interval, and the estimate is the
    /// middle of their intersection.
    fn estimate(&self, now: Instant) -> RoomTime {
        let mut earliest = u64::MIN;
        let mut latest = u64::MAX;
        for sample in &self.samples {
            let shared = sample.offset.to_room(now);
            let error = sample.round_trip / 2;
            earliest = earliest.max((shared - error).as_micros());
            latest = latest.min((shared + error).as_micros());
        }
        RoomTime::from_micros(earliest.midpoint(latest))
    }

    /// How many samples the estimate is based on.
    #[must_use]
    pub fn samples(&self) -> usize {
        self.samples.len()
    }

    /// When the ping of the newest sample was sent.
    pub(crate) fn sampled_at(&self) -> Option<Instant> {
        self.samples.last().map(|sample| sample.sent)
    }

    /// The room's time at the `local` time of this page.
    #[must_use]
    pub fn shared(&self, local: Instant) -> RoomTime {
        self.offset.to_room(local)
    }

    /// The latest room time that any follower of the same hosts can have. It is later than [`shared`](Self::shared) if
    /// the present host's clock fell behind while its machine slept.
    #[must_use]
    pub fn latest(&self, local: Instant) -> RoomTime {
        self.max_offset.to_room(local)
    }

    /// When the room's time will be `shared`.
    #[must_use]
    pub fn local(&self, shared: RoomTime) -> Instant {
        self.offset.to_local(shared)
    }
}

#[cfg(test)]
mod tests;
