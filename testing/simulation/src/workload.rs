//! The time that a slow page needs for its messages, and the inputs that wait meanwhile.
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

/// The main thread of a slow page.
#[derive(Debug)]
pub(crate) struct Workload {
    slowdown: u32,
    busy_until: Moment,
    /// The callbacks that wait, each with the time of its arrival.
    backlog: VecDeque<(Moment, Callback)>,
}

impl Workload {
    /// An idle thread whose work takes `slowdown` times as long as in the profile.
    pub(crate) fn new(slowdown: u32) -> Self {
        Self { slowdown, busy_until: Moment::default(), backlog: VecDeque::new() }
    }

    pub(crate) fn charge(&mut self, now: Moment, work: Work) {
        self.busy_until = self.busy_until.max(now) + work.cost() * self.slowdown;
    }

    /// Queues a callback. Returns whether it is the only one, so that the caller must plan the thread's next turn.
    pub(crate) fn push(&mut self, now: Moment, callback: Callback) -> bool {
        self.backlog.push_back((now, callback));
        self.backlog.len() == 1
    }

    /// Takes the oldest callback, unless the thread is still busy.
    pub(crate) fn pop(&mut self, now: Moment) -> Option<Callback> {
        if now < self.busy_until {
            return None;
        }
        self.backlog.pop_front().map(|(_, callback)| callback)
    }

    /// For how long the oldest callback has waited.
    pub(crate) fn delay(&self, now: Moment) -> Duration {
        self.backlog.front().map_or(Duration::ZERO, |&(arrived_at, _)| now.since(arrived_at))
    }

    /// When the next callback can run. `None` if none waits.
    pub(crate) fn next_turn(&self) -> Option<Moment> {
        (!self.backlog.is_empty()).then_some(self.busy_until)
    }
}
