//! The time since 1970 that an application reads for its deadlines.
//!
//! The time is the server's. Each measurement confines it to an interval, which widens with the drift of the page's
//! clock (Marzullo 1984). A page never leaves its interval for another device's sake. Within it, a guest
//! [follows its host](agreement), so that connected pages agree even if they could measure only whole seconds.

pub(super) mod agreement;

use core::sync::atomic::{AtomicU64, Ordering::Relaxed};
use core::time::Duration;

use seesaw_protocol::time::{Instant, Offset, RoomTime};

use super::limits::{CLOCK_ROUNDING, DRIFT_DIVISOR, MAX_CLOCK_PAUSE};
use super::measurement::{Basis, Interval};
use crate::limits::LATEST_TIME;

/// A server's answer to a request for its time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServerTime {
    /// When the page sent the request.
    pub asked_at: Instant,
    /// The time since 1970 that the server has named.
    pub time: Duration,
    /// How much later the server's time may have been, such as a second for a `Date` header.
    pub precision: Duration,
}

#[derive(Debug)]
pub(super) struct Time {
    /// Converts the page's local time to the time since 1970.
    offset: Offset,
    is_remembered: bool,
    /// What the measurements say, and about which instant.
    measured: Option<(Interval, Instant)>,
    /// When the page last noticed a sleep. Its local times from before say nothing about the present.
    woke_at: Instant,
    /// The last reading in microseconds. It is atomic so that `read` can update it through `&self`.
    last_micros: AtomicU64,
}

impl Time {
    /// Starts at the device's wall clock, plus the offset that an earlier page has measured.
    pub(super) fn new(now: Instant, wall_ms: u64, remembered_offset_ms: Option<i64>) -> Self {
        let time_ms = wall_ms.saturating_add_signed(remembered_offset_ms.unwrap_or(0));
        Self {
            offset: Offset::between(now, since_1970(Duration::from_millis(time_ms))),
            is_remembered: remembered_offset_ms.is_some(),
            measured: None,
            woke_at: now,
            last_micros: AtomicU64::new(0),
        }
    }

    pub(super) fn at(&self, now: Instant) -> RoomTime {
        self.offset.to_room(now)
    }

    /// As [`at`](Self::at), but above the last reading, unless a wrong clock has been corrected since.
    pub(super) fn read(&self, now: Instant) -> RoomTime {
        let time = self.at(now);
        let next = RoomTime::from_micros(self.last_micros.load(Relaxed) + 1);
        let reading = if next > time + MAX_CLOCK_PAUSE { time } else { time.max(next) };
        self.last_micros.store(reading.as_micros(), Relaxed);
        reading
    }

    pub(super) const fn basis(&self) -> Basis {
        match self.measured {
            Some(_) => Basis::Measured,
            None if self.is_remembered => Basis::Remembered,
            None => Basis::Device,
        }
    }

    /// Takes in the server's answer, which arrives `now`. It replaces all earlier measurements that contradict it.
    pub(super) fn measure(&mut self, now: Instant, answer: ServerTime) {
        let time = since_1970(answer.time);
        let named = Interval { earliest: time, latest: time + answer.precision };
        let Some(interval) = self.on_arrival(now, answer.asked_at, named) else { return };
        let interval = interval.widened(CLOCK_ROUNDING);
        let narrowed = self.interval(now).and_then(|known| known.intersection(interval));
        self.confine(now, narrowed.unwrap_or(interval));
    }

    /// Adds a time that only the wall clock has counted. The device has probably slept, but its user may have set its
    /// clock instead, so the measurements then allow both.
    pub(super) fn skip(&mut self, now: Instant, gap: Duration) {
        self.set(now, self.at(now) + gap);
        if let Some(Interval { earliest, latest }) = self.interval(now) {
            self.measured = Some((Interval { earliest, latest: latest + gap }, now));
        }
        self.woke_at = now;
    }

    /// What the measurements say about the present.
    fn interval(&self, now: Instant) -> Option<Interval> {
        let (Interval { earliest, latest }, measured_at) = self.measured?;
        let age = now.saturating_since(measured_at);
        Some(
            Interval { earliest: earliest + age, latest: latest + age }
                .widened(age / DRIFT_DIVISOR),
        )
    }

    /// What an interval says about the present, if it held at some instant since `asked_at`. Returns `None` if the device
    /// has slept meanwhile.
    fn on_arrival(&self, now: Instant, asked_at: Instant, named: Interval) -> Option<Interval> {
        if asked_at < self.woke_at {
            return None;
        }
        Some(Interval { latest: named.latest + now.saturating_since(asked_at), ..named })
    }

    /// Records that the time is in this interval. A clock that may be right stays as it is.
    fn confine(&mut self, now: Instant, interval: Interval) {
        self.measured = Some((interval, now));
        if !interval.contains(self.at(now)) {
            self.set(now, interval.middle());
        }
    }

    fn set(&mut self, now: Instant, time: RoomTime) {
        self.offset = Offset::between(now, time.min(LATEST_TIME));
    }
}

fn since_1970(time: Duration) -> RoomTime {
    (RoomTime::default() + time).min(LATEST_TIME)
}
