//! The clock that an application reads, for deadlines and for the timestamps of its writes.
//!
//! Each page starts it at its device's wall clock, which may be wrong. When two pages meet, both go on with the clock
//! that has timed the later change, or else with the host's. So a page that merely joins or returns never moves a
//! deadline, and every reading is above those that went into the state, as with a hybrid logical clock (Kulkarni and
//! others, *Logical Physical Clocks*, 2014).

use core::cmp::Ordering;
use core::sync::atomic::{AtomicU64, Ordering::Relaxed};
use core::time::Duration;

use seesaw_protocol::time::{Instant, Offset, RoomTime};
use serde::{Deserialize, Serialize};

use super::limits::{MAX_CLOCK_PAUSE, MAX_UNANNOUNCED_CLOCK_JUMP};
use crate::limits::LATEST_TIME;

#[derive(Debug)]
pub(super) struct LogicalClock {
    /// Names the clock that this one follows, which at first is its own.
    source: u16,
    /// The name under which this clock last ran by itself.
    own_source: u16,
    /// Converts the page's local time to this clock.
    offset: Offset,
    last_change: LastChange,
    /// What the next timestamp must exceed, in microseconds. It is atomic so that `read` can update it through `&self`.
    highest_micros: AtomicU64,
}

/// What a page tells a peer about its clock with each delta.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Reading {
    pub(super) source: u16,
    pub(super) time: RoomTime,
    pub(super) last_change: LastChange,
}

/// Of two clocks, the one with the greater value leads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct LastChange {
    /// No timestamp that went into the state is above this one.
    pub(super) time: RoomTime,
    /// Whether the clock has run without a break since it gave that timestamp. If not, it has been set by a device.
    pub(super) has_run_since: bool,
}

/// Who must be told this page's reading, without waiting for the next change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Audience {
    Nobody,
    /// The peer has a clock that must follow this one.
    Sender,
    /// This clock has moved.
    Others,
}

impl LogicalClock {
    /// A clock that shows `time`. `source` should differ from that of every other page.
    pub(super) fn new(now: Instant, time: RoomTime, source: u16) -> Self {
        Self {
            source,
            own_source: source,
            offset: Offset::between(now, time.min(LATEST_TIME)),
            last_change: LastChange::default(),
            highest_micros: AtomicU64::new(0),
        }
    }

    /// Returns a new timestamp, which is above the one before even if no time has passed.
    pub(super) fn read(&self, now: Instant) -> RoomTime {
        let timestamp = self.time(now).as_micros().max(self.highest_micros.load(Relaxed) + 1);
        self.highest_micros.store(timestamp, Relaxed);
        RoomTime::from_micros(timestamp)
    }

    pub(super) fn reading(&self, now: Instant) -> Reading {
        Reading { source: self.source, time: self.time(now), last_change: self.last_change }
    }

    /// An upper bound of all timestamps in the state.
    pub(super) const fn changed_at(&self) -> RoomTime {
        self.last_change.time
    }

    /// Records a change by this page's user, into which any timestamp so far may have gone.
    pub(super) fn record_own_change(&mut self) {
        let time = RoomTime::from_micros(self.highest_micros.load(Relaxed));
        if time > self.last_change.time {
            self.last_change = LastChange { time, has_run_since: true };
        }
    }

    /// Records stored changes whose timestamps are at most `time`.
    pub(super) fn record_stored_change(&mut self, now: Instant, time: RoomTime) -> Audience {
        self.record_change(LastChange { time: time.min(LATEST_TIME), has_run_since: false });
        self.advance_to(now, self.last_change.time)
    }

    /// Goes on from the clock of an earlier page of this tab, which may have followed another device.
    pub(super) fn resume(&mut self, now: Instant, time: RoomTime) {
        self.offset = Offset::between(now, time.min(LATEST_TIME).max(self.last_change.time));
    }

    /// Adds a time that only the wall clock has counted. The device has probably slept, but its user may have set its
    /// clock instead. So this clock no longer leads one that has run on.
    pub(super) fn skip(&mut self, now: Instant, gap: Duration) {
        self.resume(now, self.time(now) + gap);
        self.own_source = self.own_source.wrapping_add(1);
        self.source = self.own_source;
        self.last_change.has_run_since = false;
    }

    /// Takes in the reading that came with a peer's delta.
    pub(super) fn observe(&mut self, now: Instant, theirs: Reading, is_host: bool) -> Audience {
        let theirs = theirs.bounded();
        if theirs.source == self.source {
            // The reading was delayed on its way, so only one that is ahead says anything new.
            self.record_change(theirs.last_change);
            return self.advance_to(now, theirs.time);
        }

        match theirs.last_change.cmp(&self.reading(now).bounded().last_change) {
            Ordering::Less => Audience::Sender,
            Ordering::Equal if !is_host => Audience::Nobody,
            Ordering::Equal | Ordering::Greater => {
                self.follow(now, theirs);
                Audience::Others
            }
        }
    }

    fn time(&self, now: Instant) -> RoomTime {
        self.offset.to_room(now).max(self.last_change.time)
    }

    fn record_change(&mut self, change: LastChange) {
        self.last_change = self.last_change.max(change);
        self.highest_micros.fetch_max(change.time.as_micros(), Relaxed);
    }

    fn advance_to(&mut self, now: Instant, time: RoomTime) -> Audience {
        let jump = time.saturating_since(self.offset.to_room(now));
        if !jump.is_zero() {
            self.offset = Offset::between(now, time);
        }
        if jump > MAX_UNANNOUNCED_CLOCK_JUMP { Audience::Others } else { Audience::Nobody }
    }

    fn follow(&mut self, now: Instant, leader: Reading) {
        self.source = leader.source;
        self.offset = Offset::between(now, leader.time);
        self.record_change(leader.last_change);

        let highest = self.highest_micros.get_mut();
        if RoomTime::from_micros(*highest) > leader.time + MAX_CLOCK_PAUSE {
            // The higher timestamps have gone into no change, so nothing depends on them.
            *highest = self.last_change.time.as_micros();
        }
    }
}

impl Reading {
    /// A dishonest peer can send any values, so keep them well within the range of [`Offset`].
    fn bounded(mut self) -> Self {
        self.last_change.time = self.last_change.time.min(LATEST_TIME);
        self.time = self.time.clamp(self.last_change.time, LATEST_TIME);
        self
    }
}
