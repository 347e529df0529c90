//! Counts what a player sends to its host and receives from it, without the headers below the data channels.

use std::ops::{AddAssign, Sub};

use game::{GameEvent, Session};
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Transfer;
use seesaw_room::{Command, Input, LeadershipRole, LinkId};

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

/// Counts a player's traffic with its host, summed over every link that has led to a host.
#[derive(Default)]
pub(crate) struct Meter {
    host_link: Option<LinkId>,
    traffic: HostTraffic,
}

impl Meter {
    pub(crate) fn count(&mut self, transfer: &Transfer<GameEvent>) {
        let HostTraffic { sent, received } = &mut self.traffic;
        let (traffic, link, bytes) = match transfer {
            Transfer::Input(Input::Received { link, bytes, .. }) => (received, link, bytes.len()),
            Transfer::Command(Command::Send { link, bytes, .. }) => (sent, link, bytes.len()),
            _ => return,
        };
        if self.host_link == Some(*link) {
            *traffic += Traffic { messages: 1, bytes: bytes as u64 };
        }
    }

    /// Finds out which link leads to the host now. The host itself has none.
    pub(crate) fn follow_host(&mut self, session: &Session, now: Instant) {
        self.host_link = None;
        if let LeadershipRole::Guest { host: Some(host) } = session.leadership().role {
            let links = session.statistics(now).links;
            let link = links.iter().find(|link| link.peer == Some(host));
            self.host_link = link.map(|link| link.link);
        }
    }

    /// The traffic with the host so far; `None` without a link to one.
    pub(crate) fn traffic(&self) -> Option<HostTraffic> {
        self.host_link.map(|_| self.traffic)
    }
}
