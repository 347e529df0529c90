//! A narrow uplink: a line with a rate, behind a router with a finite queue.
//!
//! The router drops a packet that finds the queue full. The sender of a reliable stream repeats such a packet until it
//! fits. The model has no congestion window, so a sender never slows down by itself.

use core::time::Duration;
use std::collections::VecDeque;

use crate::time::Moment;

/// The most bytes of a message that fit into one packet.
const PAYLOAD_BYTES: usize = 1_135;

/// The size of a packet with an SCTP acknowledgement, which is about that of TCP's too.
const ACKNOWLEDGEMENT_BYTES: usize = 93;

/// The size of a full packet with its headers.
const PACKET_BYTES: usize = 1_228;

/// How soon a dropped packet of a reliable stream is repeated.
const REPEAT_AFTER: Duration = Duration::from_millis(400);

/// What carries a message.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Carrier {
    DataChannel,
    WebSocket,
}

impl Carrier {
    /// The bytes on the line for a message, including the headers of all its packets.
    pub(crate) fn bytes_on_line(self, message_bytes: usize) -> usize {
        let headers = match self {
            // IP and UDP, DTLS, and SCTP.
            Self::DataChannel => 28 + 37 + 28,
            // IP and TCP with time stamps, TLS, and a masked frame.
            Self::WebSocket => 52 + 22 + 8,
        };
        message_bytes + headers * message_bytes.div_ceil(PAYLOAD_BYTES).max(1)
    }
}

/// The rate of a line, and the size of its queue.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Line {
    pub(crate) kbit_per_second: u64,
    /// How long a packet waits in a full queue.
    pub(crate) queue: Duration,
}

/// A line, and the packets that wait for it.
#[derive(Debug)]
pub(crate) struct Uplink {
    line: Line,
    /// When the router's queue will be empty.
    free_at: Moment,
    /// The dropped packets that will be repeated: when, and their sizes.
    repeats: VecDeque<(Moment, usize)>,
    /// The sum of those sizes.
    repeated_bytes: usize,
}

impl Uplink {
    pub(crate) fn new(line: Line) -> Self {
        Self { line, free_at: Moment::default(), repeats: VecDeque::new(), repeated_bytes: 0 }
    }

    /// How long the line needs for its queue, and for the packets that will be repeated.
    pub(crate) fn backlog(&self, now: Moment) -> Duration {
        self.free_at.since(now) + self.time_for(self.repeated_bytes)
    }

    /// Sends bytes that are never repeated. Returns the time until they have left, or `None` if they are dropped.
    pub(crate) fn send(&mut self, now: Moment, bytes: usize) -> Option<Duration> {
        self.repeat_due(now);
        let fits = self.enqueue(now, bytes);
        fits.then(|| self.free_at.since(now))
    }

    /// Sends bytes that are repeated until they fit. Returns the time until they have left. If some are dropped, that is
    /// an estimate.
    pub(crate) fn send_reliably(&mut self, now: Moment, bytes: usize) -> Duration {
        self.repeat_due(now);
        let mut is_dropped = false;
        for start in (0..bytes).step_by(PACKET_BYTES) {
            let packet = PACKET_BYTES.min(bytes - start);
            if !self.enqueue(now, packet) {
                self.repeats.push_back((now + REPEAT_AFTER, packet));
                self.repeated_bytes += packet;
                is_dropped = true;
            }
        }
        if is_dropped { REPEAT_AFTER + self.backlog(now) } else { self.free_at.since(now) }
    }

    /// Charges the line for a packet that arrives in the other direction. Every second one is acknowledged.
    pub(crate) fn acknowledge(&mut self, now: Moment) {
        self.send(now, ACKNOWLEDGEMENT_BYTES / 2);
    }

    fn repeat_due(&mut self, now: Moment) {
        while let Some((at, packet)) = self.repeats.pop_front_if(|(at, _)| *at <= now) {
            if self.enqueue(at, packet) {
                self.repeated_bytes -= packet;
            } else {
                self.repeats.push_back((at + REPEAT_AFTER, packet));
            }
        }
    }

    /// Adds a packet to the router's queue. Returns `false` if the queue is full.
    fn enqueue(&mut self, now: Moment, bytes: usize) -> bool {
        if self.free_at.since(now) > self.line.queue {
            return false;
        }
        self.free_at = self.free_at.max(now) + self.time_for(bytes);
        true
    }

    fn time_for(&self, bytes: usize) -> Duration {
        Duration::from_micros(bytes as u64 * 8_000 / self.line.kbit_per_second)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A kilobyte takes 10 ms.
    const LINE: Line = Line { kbit_per_second: 800, queue: Duration::from_millis(25) };

    #[test]
    fn packets_wait_for_each_other_and_are_dropped_when_the_queue_is_full() {
        let mut uplink = Uplink::new(LINE);
        let start = Moment::default();

        let waits = [(); 4].map(|()| uplink.send(start, 1_000).map(|wait| wait.as_millis()));

        assert_eq!(waits, [Some(10), Some(20), Some(30), None]);
    }

    #[test]
    fn dropped_packets_of_a_reliable_stream_fill_the_queue_again_later() {
        let mut uplink = Uplink::new(LINE);
        let start = Moment::default();

        let wait = uplink.send_reliably(start, 10_000);

        assert_eq!(wait, REPEAT_AFTER + Duration::from_millis(100));
        assert!(uplink.send(start + REPEAT_AFTER / 2, 100).is_some());
        assert_eq!(uplink.send(start + REPEAT_AFTER, 100), None);
    }

    #[test]
    fn each_packet_of_a_long_message_has_its_own_headers() {
        assert_eq!(Carrier::DataChannel.bytes_on_line(7), 100);
        assert_eq!(Carrier::DataChannel.bytes_on_line(2_000), 2_186);
    }
}
