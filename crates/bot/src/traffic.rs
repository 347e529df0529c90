//! Counts what a player sends to its host and receives from it, without the headers below the data channels.

use std::ops::{AddAssign, Sub};

use game::{Command, LeadershipRole, LinkId, Output, Session};
use protocol::time::Instant;
use room::Input;
use room::engine::{Driven, Task};

/// Messages, and the bytes in them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Traffic {
    pub(crate) messages: u64,
    pub(crate) bytes: u64,
}

impl AddAssign for Traffic {
    fn add_assign(&mut self, other: Self) {
        self.messages += other.messages;
        self.bytes += other.bytes;
    }
}

impl Sub for Traffic {
    type Output = Self;

    /// The traffic since an earlier moment.
    fn sub(self, earlier: Self) -> Self {
        Self { messages: self.messages - earlier.messages, bytes: self.bytes - earlier.bytes }
    }
}

/// The traffic of a guest with its host.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct HostTraffic {
    pub(crate) sent: Traffic,
    pub(crate) received: Traffic,
}

/// A player's session, and the count of its traffic with its host, summed over every link that has led to a host.
pub(crate) struct Metered {
    pub(crate) session: Session,
    host_link: Option<LinkId>,
    traffic: HostTraffic,
}

impl Driven for Metered {
    /// The snapshot has everything that a bot wants to know.
    type Event = ();

    fn handle_input(&mut self, now: Instant, input: Input) {
        if let Input::Received { link, bytes, .. } = &input
            && self.host_link == Some(*link)
        {
            self.traffic.received += one(bytes);
        }
        self.session.handle_input(now, input.into());
    }

    fn poll_task(&mut self) -> Option<Task<()>> {
        let Output::Command(command) = self.session.poll_output()? else {
            return Some(Task::Event(()));
        };
        if let Command::Send { link, bytes, .. } = &command
            && self.host_link == Some(*link)
        {
            self.traffic.sent += one(bytes);
        }
        Some(Task::Command(command))
    }

    fn next_wake(&self) -> Option<Instant> {
        self.session.next_wake()
    }
}

impl Metered {
    pub(crate) fn new(session: Session) -> Self {
        Self { session, host_link: None, traffic: HostTraffic::default() }
    }

    /// Finds out which link leads to the host now. The host itself has none.
    pub(crate) fn follow_host(&mut self, now: Instant) {
        self.host_link = None;
        if let LeadershipRole::Guest { host: Some(host) } = self.session.leadership().role {
            let links = self.session.statistics(now).links;
            let link = links.iter().find(|link| link.peer == Some(host));
            self.host_link = link.map(|link| link.link);
        }
    }

    /// The traffic with the host so far; `None` without a link to one.
    pub(crate) fn traffic(&self) -> Option<HostTraffic> {
        self.host_link.map(|_| self.traffic)
    }
}

fn one(message: &[u8]) -> Traffic {
    Traffic { messages: 1, bytes: message.len() as u64 }
}
