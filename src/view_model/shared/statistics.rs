//! The statistics: what the driver counts and measures, and rates computed from it.

use game::GameEvent;
use seesaw_protocol::peer::Channel;
use seesaw_protocol::time::Instant;
use seesaw_room::engine::Transfer;
use seesaw_room::{Command, Input, LinkId, SessionStatistics};

/// The number of messages and of their bytes, in one direction on one channel, since the session
/// started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Flow {
    pub(crate) messages: u64,
    pub(crate) bytes: u64,
}

/// The traffic of all links, by the id of the channel.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Traffic {
    sent: [Flow; 2],
    received: [Flow; 2],
}

/// The counts and measurements up to the instant `at`.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Statistics {
    pub(crate) at: Instant,
    pub(crate) traffic: Traffic,
    /// The number of frames that were drawn.
    pub(crate) frames: u64,
    /// The links that lead through a relay. `None` in a practice or a duel, whose links never leave the tab.
    pub(crate) relayed: Option<Vec<LinkId>>,
    pub(crate) session: SessionStatistics,
}

impl Flow {
    fn count(&mut self, bytes: usize) {
        self.messages += 1;
        self.bytes += bytes as u64;
    }
}

impl Traffic {
    /// Counts a transfer, if it is a message from the session or to the session.
    pub(crate) fn count(&mut self, transfer: &Transfer<GameEvent>) {
        match transfer {
            Transfer::Command(Command::Send { channel, bytes, .. }) => {
                self.sends(*channel, bytes.len());
            }
            Transfer::Input(Input::Received { channel, bytes, .. }) => {
                self.receives(*channel, bytes.len());
            }
            _ => {}
        }
    }

    /// Counts a message that is sent.
    pub(crate) fn sends(&mut self, channel: Channel, bytes: usize) {
        self.sent[usize::from(channel.id())].count(bytes);
    }

    /// Counts a message that was received.
    pub(crate) fn receives(&mut self, channel: Channel, bytes: usize) {
        self.received[usize::from(channel.id())].count(bytes);
    }

    /// The traffic on a channel: sent, and received.
    #[must_use]
    pub(crate) fn on(&self, channel: Channel) -> [Flow; 2] {
        let channel = usize::from(channel.id());
        [self.sent[channel], self.received[channel]]
    }
}

impl Statistics {
    /// The rate of a count from earlier statistics to these, per second, rounded to the nearest.
    #[must_use]
    pub(crate) fn per_second(&self, earlier: &Self, of: impl Fn(&Self) -> u64) -> u64 {
        let counted = of(self).saturating_sub(of(earlier));
        let micros = self.at.as_micros().saturating_sub(earlier.at.as_micros()).max(1);
        // A count per second is a few thousand, so the sum can't overflow.
        counted.saturating_mul(1_000_000).saturating_add(micros / 2) / micros
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use seesaw_protocol::id::{PlayerId, Replica};
    use seesaw_protocol::term::Term;
    use seesaw_protocol::time::Offset;
    use seesaw_room::LinkStatistics;

    /// Statistics at this millisecond, of a guest of the first player.
    pub(crate) fn statistics_at(millis: u64) -> Statistics {
        let replica = |bits| Replica { player: PlayerId::from_random(bits), incarnation: 0 };
        let link = |link, peer, round_trip| LinkStatistics {
            link: LinkId(link),
            peer,
            round_trip,
            congested: false,
        };
        let trip = core::time::Duration::from_micros(12_345);
        let session = SessionStatistics {
            me: replica(1),
            term: Some(Term { number: 2, host: replica(0) }),
            offset: Offset::default(),
            clock_samples: 8,
            links: vec![link(1, Some(replica(0)), Some(trip)), link(2, None, None)],
        };
        let at = Instant::from_micros(millis * 1_000);
        Statistics { at, traffic: Traffic::default(), frames: 0, relayed: None, session }
    }

    #[test]
    fn a_rate_is_per_second_whatever_the_interval() {
        let before = statistics_at(1_000);
        let after = |millis, frames| Statistics { frames, ..statistics_at(millis) };
        let rate = |now: Statistics| now.per_second(&before, |statistics| statistics.frames);
        assert_eq!(rate(after(2_000, 60)), 60);
        assert_eq!(rate(after(2_016, 61)), 60);
        assert_eq!(rate(after(1_500, 30)), 60);
        assert_eq!(rate(statistics_at(1_000)), 0, "no time has passed");
    }

    #[test]
    fn each_channel_and_direction_is_counted_separately() {
        let mut traffic = Traffic::default();
        traffic.sends(Channel::Live, 20);
        traffic.sends(Channel::Live, 22);
        traffic.receives(Channel::Control, 5);
        let none = Flow::default();
        assert_eq!(traffic.on(Channel::Live), [Flow { messages: 2, bytes: 42 }, none]);
        assert_eq!(traffic.on(Channel::Control), [none, Flow { messages: 1, bytes: 5 }]);
    }
}
