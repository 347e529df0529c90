//! The realm's relay: it carries out what [`broker::relay`] decides, and counts it for the metrics.

use std::time::Duration;

use broker::relay::{Disposition, Parcel, Relay, RelayConfig};
use broker::{Input, SocketId};
use seesaw_protocol::relay::Frame;
use tokio::time::Instant;

use super::{Realm, State};
use crate::http::websocket::{CloseFrame, Outgoing};

/// How long a live frame may be queued for its socket or for the bus. The next press carries newer counts anyway.
const LIVE_LIFETIME: Duration = Duration::from_millis(250);

/// What the relay has done since the server started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct RelayStatistics {
    /// Pairs of players that have exchanged frames lately.
    pub(crate) links: usize,
    /// Frames that were queued for a socket of this node.
    pub(crate) frames: u64,
    /// The total size of those frames, in bytes.
    pub(crate) bytes: u64,
    /// Live frames beyond their sender's limits.
    pub(crate) over_limit: u64,
    /// Frames whose destination was not connected.
    pub(crate) absent: u64,
    /// Frames dropped because a queue was full, and live frames that expired in a queue.
    pub(crate) late: u64,
}

/// The relay of a realm that has one.
#[derive(Debug)]
pub(super) struct Relaying {
    pub(super) relay: Relay,
    statistics: RelayStatistics,
}

impl Realm {
    /// The same realm with a relay, if there is a configuration.
    pub(crate) fn with_relay(self, config: Option<RelayConfig>) -> Self {
        let statistics = RelayStatistics::default();
        self.lock().relaying = config.map(|it| Relaying { relay: Relay::new(it), statistics });
        self
    }

    /// Handles `message` if it is meant for the relay, and returns whether it was. The error is the frame with which to
    /// close the socket.
    pub(crate) fn relay(&self, socket: SocketId, message: &[u8]) -> Result<bool, CloseFrame> {
        if Frame::is_meant(message) { self.lock().relay(socket, message) } else { Ok(false) }
    }

    /// Delivers a frame from a client of another node.
    pub(crate) fn received_parcel(&self, parcel: &Parcel) {
        let mut state = self.lock();
        if !state.deliver(parcel) {
            state.count(|statistics| &mut statistics.absent);
        }
    }

    /// Counts a live frame that waited too long for the bus between the nodes.
    pub(crate) fn count_late_parcel(&self) {
        self.lock().count(|statistics| &mut statistics.late);
    }

    /// `None` if the realm has no relay.
    pub(crate) fn relay_statistics(&self) -> Option<RelayStatistics> {
        let state = self.lock();
        let Relaying { relay, statistics } = state.relaying.as_ref()?;
        let late = statistics.late + self.unwritten.expired();
        Some(RelayStatistics { links: relay.links(), late, ..*statistics })
    }
}

impl State {
    fn relay(&mut self, socket: SocketId, message: &[u8]) -> Result<bool, CloseFrame> {
        let Some(Relaying { relay, .. }) = &mut self.relaying else { return Ok(false) };
        let Some(source) = relay.source(socket) else { return Ok(false) };
        let (disposition, paid_at) = relay.receive(self.now, socket, message);
        self.broker.note_activity(socket, paid_at.max(self.now));
        let outbox = self.outboxes.get(&socket);
        if let Some(outbox) = outbox
            && paid_at > self.now
        {
            outbox.pause(paid_at);
        }
        match (disposition, outbox) {
            (Disposition::Echo, Some(outbox)) => {
                // If the outbox is full, drop the echo: the missing answer tells the client that its path does not
                // work.
                let _ = outbox.send(Outgoing::binary(message), source, self.outbox_bytes);
            }
            (Disposition::Pass(parcel), _) => self.pass(parcel),
            (Disposition::OverLimit, _) => self.count(|statistics| &mut statistics.over_limit),
            (Disposition::Echo | Disposition::Unregistered, _) => {
                self.input(Input::Frame { socket, bytes: message.len() });
            }
            (Disposition::Invalid, _) => {
                return Err(CloseFrame::new(1003, "not a frame of the relay"));
            }
        }
        Ok(true)
    }

    fn pass(&mut self, parcel: Parcel) {
        if self.deliver(&parcel) {
            return;
        }
        let expires_at = expiry(&parcel);
        match self.forward_parcel(parcel, expires_at) {
            Some(true) => {}
            Some(false) => self.count(|statistics| &mut statistics.late),
            None => self.count(|statistics| &mut statistics.absent),
        }
    }

    /// Queues the frame for its destination's socket. Returns `false` if the destination is not at this node.
    fn deliver(&mut self, parcel: &Parcel) -> bool {
        let Some(Relaying { relay, statistics }) = &mut self.relaying else { return false };
        let socket = relay.deliver(self.now, parcel);
        let Some(outbox) = socket.and_then(|socket| self.outboxes.get(&socket)) else {
            return false;
        };
        let frame = Outgoing::binary(&parcel.frame);
        if outbox.send_until(frame, expiry(parcel), parcel.source, self.outbox_bytes).is_ok() {
            statistics.frames += 1;
            statistics.bytes += parcel.frame.len() as u64;
        } else {
            statistics.late += 1;
        }
        true
    }

    fn count(&mut self, which: fn(&mut RelayStatistics) -> &mut u64) {
        if let Some(relaying) = &mut self.relaying {
            *which(&mut relaying.statistics) += 1;
        }
    }
}

fn expiry(parcel: &Parcel) -> Option<Instant> {
    parcel.is_live().then(|| Instant::now() + LIVE_LIFETIME)
}

#[cfg(test)]
mod tests {
    use std::net::{IpAddr, Ipv4Addr};
    use std::sync::Arc;

    use broker::{ConnectParams, Rate};
    use seesaw_protocol::id::{Address, PlayerId, RoomId};
    use seesaw_protocol::peer::Channel;

    use super::*;

    #[test]
    fn any_frame_renews_the_lease_and_a_pause_is_no_silence() {
        let game = RoomId::from_random(1);
        let player = PlayerId::from_random(1);
        let lease = Duration::from_secs(6);
        let source = IpAddr::from(Ipv4Addr::LOCALHOST).into();
        let record = |channel| Frame::Record { channel, peer: player, record: b"x" }.encode();
        let slow = Rate { burst_bytes: 1, bytes_per_second: 10 };
        let slow = RelayConfig { client_rate: slow, ..RelayConfig::default() };
        for (frame, config, interval) in [
            (record(Channel::Control), RelayConfig::default(), lease / 2),
            (record(Channel::Live), RelayConfig::default(), lease / 2),
            (record(Channel::Live), slow, lease * 3),
            (Frame::Probe.encode(), slow, lease * 3),
        ] {
            let realm = Realm::new(broker::Config::default(), 1_000_000, Arc::default());
            let realm = realm.with_relay(Some(config));
            let params =
                ConnectParams::new(&Address::Player { room: game, player }.to_peer_id(), "t");
            let params = ConnectParams { lease: Some(lease), ..params };
            let socket = realm.connect(source, (params, true), &realm.outbox());
            let mut state = realm.lock();
            for _ in 0..10 {
                assert!(state.relay(socket, &frame).is_ok());
                state.now = state.now + interval;
                state.tick();
            }
            assert_eq!(state.broker.clients(), 1, "{frame:?}");
            state.now = state.now + lease;
            state.tick();
            assert_eq!(state.broker.clients(), 0, "silence still ends it");
        }
    }
}
