//! The time that a slow page needs for its messages and frames, and the inputs that wait meanwhile.
//!
//! A browser runs one callback at a time, and queues messages and timers in the order of their arrival. Only key presses
//! overtake that queue. All other simulated pages take no time.

use core::time::Duration;
use std::collections::VecDeque;

use seesaw_room::transport::Incoming;

use crate::time::Moment;

/// Something that takes a page time.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Work {
    /// Handling a message, a timer or any other input.
    Input,
    /// Sending a message on a data channel.
    Send,
    /// Encrypting a message, and sending it to the relay.
    Relay,
}

impl Work {
    /// The time on a page that is not slowed down.
    ///
    /// The times are from Chromium's profile of a page that hosts 100 bots, on an AMD EPYC. They include the browser's
    /// own share, and half as much again for drawing, which takes a third of a busy page's time.
    const fn cost(self) -> Duration {
        Duration::from_micros(match self {
            Self::Input => 125,
            Self::Send => 20,
            Self::Relay => 30,
        })
    }
}

/// A callback that waits for its turn.
#[derive(Debug)]
#[expect(clippy::large_enum_variant, reason = "nearly all callbacks are inputs")]
pub(crate) enum Callback {
    Incoming(Incoming),
    Alarm { ticket: u64 },
}

/// How slow a page is.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slowness {
    /// How many times as long its work takes as in the profile.
    pub(crate) factor: u32,
    /// For how long a frame blocks the page once in each [`LONG_FRAME_INTERVAL`].
    pub(crate) long_frame: Duration,
}

impl Slowness {
    pub(crate) const NONE: Self = Self { factor: 0, long_frame: Duration::ZERO };
}

/// The time between two long frames. It is no multiple of a second, so that they don't always hit the same guests' pings.
const LONG_FRAME_INTERVAL: Duration = Duration::from_millis(2_300);

/// The main thread of a slow page.
#[derive(Debug)]
pub(crate) struct Workload {
    slowness: Slowness,
    busy_until: Moment,
    next_long_frame_at: Moment,
    backlog: VecDeque<Callback>,
}

impl Default for Workload {
    fn default() -> Self {
        Self {
            slowness: Slowness::NONE,
            busy_until: Moment::default(),
            next_long_frame_at: Moment::default(),
            backlog: VecDeque::new(),
        }
    }
}

impl Workload {
    pub(crate) const fn set_slowness(&mut self, slowness: Slowness) {
        self.slowness = slowness;
    }

    /// Whether callbacks take time, or still wait from when they did.
    pub(crate) fn is_slow(&self) -> bool {
        self.slowness.factor > 0 || !self.backlog.is_empty()
    }

    pub(crate) fn charge(&mut self, now: Moment, work: Work) {
        self.busy_until = self.busy_until.max(now) + work.cost() * self.slowness.factor;
        if now >= self.next_long_frame_at {
            self.busy_until = self.busy_until + self.slowness.long_frame;
            self.next_long_frame_at = now + LONG_FRAME_INTERVAL;
        }
    }

    /// Queues a callback. Returns whether it is the only one, so that the caller must plan the thread's next turn.
    pub(crate) fn push(&mut self, callback: Callback) -> bool {
        self.backlog.push_back(callback);
        self.backlog.len() == 1
    }

    /// Takes the oldest callback, unless the thread is still busy.
    pub(crate) fn pop(&mut self, now: Moment) -> Option<Callback> {
        if now < self.busy_until {
            return None;
        }
        self.backlog.pop_front()
    }

    /// Takes all callbacks that wait, because the page stops running or is closed.
    pub(crate) fn take_backlog(&mut self) -> VecDeque<Callback> {
        core::mem::take(&mut self.backlog)
    }

    /// When the next callback can run. `None` if none waits.
    pub(crate) fn next_turn(&self) -> Option<Moment> {
        (!self.backlog.is_empty()).then_some(self.busy_until)
    }
}
