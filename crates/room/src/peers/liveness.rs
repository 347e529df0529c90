//! Whether a peer is still there: when it was last heard, and the pings that ask.
//!
//! Only silence after a ping that was really sent counts against a peer: a page that slept has
//! heard nothing because it has asked nothing.
//!
//! A direct path loses pings, so they are repeated, and a short silence means much. The server's relay holds them
//! back instead. Repeating them would only add to its load, and even a long silence means little.

use alloc::vec::Vec;
use core::time::Duration;

use seesaw_protocol::time::Instant;

use super::round_trip::RoundTrips;
use crate::limits;
use crate::throttle::DelayMeter;

/// The maximum number of unanswered pings that are remembered; further ones push out the oldest. A session sends
/// fewer within [`limits::PING_TIMEOUT`].
const MAX_UNANSWERED_PINGS: usize = 64;

/// A clock burst slows down at this many unanswered pings. A stalled socket delivers them all at once later, and the
/// host treats more than [`limits::PINGS`] as a flood.
const MAX_UNANSWERED_BURST_PINGS: usize = 40;

/// When a peer was heard and pinged.
#[derive(Clone, Debug)]
pub(crate) struct Liveness {
    heard_at: Instant,
    /// When the first ping was sent since the peer was last heard.
    silent_since: Option<Instant>,
    /// The nonces of unanswered pings, and when each was sent.
    unanswered_pings: Vec<(u32, Instant)>,
    /// When the last ping was sent.
    pinged_at: Option<Instant>,
    /// Whether the peer has answered a ping since this page woke up, or was met after that.
    has_answered_since_wake: bool,
    round_trip: Option<Duration>,
    /// The round trips of this side's own pings.
    measured: RoundTrips,
    /// The round trips that either side has measured.
    delays: DelayMeter,
    /// Whether this page follows the peer as the host of a crowd.
    hosts_crowd: bool,
    is_relayed: bool,
}

/// How often a peer is pinged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PingPace {
    /// Only when the peer has been silent for this long.
    WhenQuiet(Duration),
    /// The peer is the host, and is also pinged regularly for clock samples.
    Clock,
    /// The peer is the host, the application is urgent, and this player is the successor. Besides the clock pings, the
    /// host is pinged when it has been silent for this long.
    Watch(Duration),
    /// The peer is the host, and the application is urgent. A pong is overdue, or the successor has asked if the host
    /// is lost.
    Confirm,
    /// The peer is the host, and the clock has too few samples yet.
    ClockBurst,
    /// The peer is the successor of this host, which is behind. The pings only show that the host is alive.
    Heartbeat,
}

impl PingPace {
    /// The minimum time between two pings at this pace.
    pub(crate) fn min_interval(self) -> Duration {
        match self {
            Self::WhenQuiet(_) => limits::PING_RETRY,
            Self::Clock => limits::CLOCK_RETRY,
            Self::Watch(_) => limits::WATCH_RETRY,
            Self::Confirm => limits::CONFIRMING_INTERVAL,
            Self::ClockBurst => limits::CLOCK_BURST_INTERVAL,
            Self::Heartbeat => limits::HEARTBEAT_INTERVAL,
        }
    }
}

impl Liveness {
    /// A peer that was heard just now.
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            heard_at: now,
            silent_since: None,
            unanswered_pings: Vec::new(),
            pinged_at: None,
            has_answered_since_wake: true,
            round_trip: None,
            measured: RoundTrips::default(),
            delays: DelayMeter::default(),
            hosts_crowd: false,
            is_relayed: false,
        }
    }

    pub(crate) fn set_relayed(&mut self, now: Instant, is_relayed: bool) {
        self.is_relayed = is_relayed;
        self.delays.set_relayed(now, is_relayed);
    }

    /// Whether the peer was last heard through the server's relay.
    pub(crate) const fn is_relayed(&self) -> bool {
        self.is_relayed
    }

    /// When the last message of the peer arrived.
    pub(crate) const fn heard_at(&self) -> Instant {
        self.heard_at
    }

    /// Records that a message of the peer has arrived, which ends its silence.
    pub(crate) fn record_message(&mut self, now: Instant) {
        self.heard_at = now;
        self.silent_since = None;
    }

    /// Records a sent ping. The peer counts as silent from the first such ping until its next message.
    pub(crate) fn record_ping(&mut self, nonce: u32, now: Instant) {
        if self.unanswered_pings.len() == MAX_UNANSWERED_PINGS {
            self.unanswered_pings.remove(0);
        }
        self.unanswered_pings.push((nonce, now));
        self.pinged_at = Some(now);
        self.silent_since.get_or_insert(now);
    }

    /// Records a pong, and measures its round trip. Returns when its ping was sent, or `None` if that ping is not
    /// known.
    pub(crate) fn record_pong(&mut self, nonce: u32, now: Instant) -> Option<Instant> {
        let position = self.unanswered_pings.iter().position(|&(pending, _)| pending == nonce)?;
        let (_, sent) = self.unanswered_pings.remove(position);
        let round_trip = now.saturating_since(sent);
        self.round_trip = Some(round_trip);
        self.delays.record(now, round_trip);
        self.measured.record(round_trip.min(limits::PING_TIMEOUT));
        self.has_answered_since_wake = true;
        Some(sent)
    }

    /// Forgets the pings that were sent, so that the next one is due at once.
    pub(crate) fn forget_pings(&mut self) {
        self.unanswered_pings.clear();
        self.pinged_at = None;
    }

    /// Moves the start of the peer's silence later by a span in which this page was stalled, which delays the link's
    /// timeout. The recorded times of pings and messages don't change.
    pub(super) fn extend_deadlines(&mut self, span: Duration) {
        self.silent_since = self.silent_since.map(|since| since + span);
    }

    /// Restarts the timeout after this page woke up. The peer may be gone, so it must answer a new ping.
    pub(crate) fn restart(&mut self, now: Instant) {
        self.record_message(now);
        self.forget_pings();
        self.has_answered_since_wake = false;
    }

    /// Whether the peer has answered a ping since this page woke up. Other messages prove nothing, because they may
    /// have been queued during the sleep.
    pub(crate) fn has_answered_since_wake(&self) -> bool {
        self.has_answered_since_wake
    }

    /// Whether the first ping after this page woke up got no answer, and had to be repeated.
    pub(crate) fn is_missing_since_wake(&self) -> bool {
        !self.has_answered_since_wake && self.unanswered_pings.len() > 1
    }

    /// When the next ping is due at this pace. The time may be in the past.
    pub(crate) fn next_ping(&self, now: Instant, pace: PingPace) -> Instant {
        // If no ping was sent yet, the first is due at once.
        let after_last_ping = |interval: Duration| self.pinged_at.map_or(now, |at| at + interval);
        if self.has_enough_pings_on_relay(pace) {
            // The relay delays pings but does not lose them, so quick retries would only add to its load.
            return after_last_ping(limits::CLOCK_INTERVAL);
        }

        let last_activity = self.pinged_at.map_or(self.heard_at, |at| at.max(self.heard_at));
        let is_silent = self.silent_since.is_some();
        match pace {
            // After a sleep only a pong shows that the peer is there, so other messages don't delay the ping.
            PingPace::WhenQuiet(_) if !self.has_answered_since_wake => {
                after_last_ping(limits::PING_RETRY)
            }
            PingPace::WhenQuiet(_) if is_silent => last_activity + limits::PING_RETRY,
            PingPace::WhenQuiet(quiet) => last_activity + quiet,

            PingPace::ClockBurst if self.unanswered_pings.len() >= MAX_UNANSWERED_BURST_PINGS => {
                after_last_ping(limits::CLOCK_RETRY)
            }
            PingPace::ClockBurst => after_last_ping(limits::CLOCK_BURST_INTERVAL),

            PingPace::Heartbeat => after_last_ping(limits::HEARTBEAT_INTERVAL),

            PingPace::Watch(_) if is_silent => after_last_ping(limits::WATCH_RETRY),
            PingPace::Watch(quiet) => {
                after_last_ping(limits::CLOCK_INTERVAL).min(last_activity + quiet)
            }

            // Ping quickly until enough pings are under way to confirm the silence.
            PingPace::Confirm if is_silent && self.silence_confirmed_at().is_none() => {
                after_last_ping(limits::CONFIRMING_INTERVAL)
            }
            PingPace::Clock | PingPace::Confirm if self.awaits_pong() => {
                after_last_ping(limits::CLOCK_RETRY + self.delays.last())
            }
            PingPace::Clock | PingPace::Confirm => after_last_ping(limits::CLOCK_INTERVAL),
        }
    }

    /// Whether the link is relayed and already has as many pings in flight as this pace needs.
    fn has_enough_pings_on_relay(&self, pace: PingPace) -> bool {
        let needed = if pace == PingPace::ClockBurst { limits::CLOCK_BURST } else { 1 };
        self.is_relayed && self.awaits_pong() && self.unanswered_pings.len() >= needed
    }

    /// Whether the last ping has no answer yet.
    fn awaits_pong(&self) -> bool {
        self.unanswered_pings.last().is_some_and(|&(_, sent)| Some(sent) == self.pinged_at)
    }

    /// When the first ping was sent since the peer was last heard; `None` if none was.
    pub(crate) fn silent_since(&self) -> Option<Instant> {
        self.silent_since
    }

    /// When the peer counts as gone, if nothing is heard of it until then. `None` if it was heard since
    /// the last ping.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        // A relayed link gets a longer timeout, because the relay may stall. That does not apply to a peer that has not
        // answered since this page woke up: such a link has most likely died during the sleep.
        let may_stall = self.is_relayed && self.has_answered_since_wake;
        let timeout = if may_stall {
            limits::RELAYED_TIMEOUT
        } else if self.hosts_crowd {
            limits::PING_TIMEOUT + limits::DELAYS_IN_TIMEOUT * self.delays.longest()
        } else {
            limits::PING_TIMEOUT
        };
        Some(self.silent_since? + timeout)
    }

    /// The time at which a pong becomes overdue; `None` if the peer was heard since the last ping.
    pub(crate) fn pong_overdue_at(&self) -> Option<Instant> {
        Some(self.silent_since? + self.measured.timeout().max(min_pong_wait()))
    }

    /// The time at which the peer's silence becomes suspicious: several pongs are overdue, or the silence is confirmed.
    /// `None` if the peer was heard since the last ping.
    pub(crate) fn silence_suspicious_at(&self) -> Option<Instant> {
        if self.is_relayed {
            return self.silence_confirmed_at();
        }
        let retries_overdue = self.pong_overdue_at()? + min_pong_wait();
        match self.silence_confirmed_at() {
            Some(confirmed) => Some(confirmed.min(retries_overdue)),
            None => Some(retries_overdue),
        }
    }

    /// The time from which packet loss can hardly explain the peer's silence, because the pongs for
    /// [`limits::CONFIRMING_PINGS`] pings would normally have arrived. `None` if fewer pings were sent since the peer
    /// was last heard. On the relay one ping is enough.
    pub(crate) fn silence_confirmed_at(&self) -> Option<Instant> {
        let silent_since = self.silent_since?;
        if self.is_relayed {
            return Some(silent_since + limits::RELAYED_SUSPICION);
        }
        let mut unanswered =
            self.unanswered_pings.iter().filter(|&&(_, sent)| sent >= silent_since);
        let &(_, last_sent_at) = unanswered.nth(limits::CONFIRMING_PINGS - 1)?;
        Some(last_sent_at + self.measured.average().max(min_pong_wait()))
    }

    /// The round trip of the last answered ping, or what the peer has measured.
    pub(crate) fn round_trip(&self) -> Option<Duration> {
        self.round_trip
    }

    /// Records the round trip that the peer has measured and reported.
    pub(crate) fn set_round_trip(&mut self, round_trip: Duration) {
        self.round_trip = Some(round_trip);
    }

    pub(super) const fn set_hosts_crowd(&mut self, hosts_crowd: bool) {
        self.hosts_crowd = hosts_crowd;
    }

    pub(super) const fn delays_mut(&mut self) -> &mut DelayMeter {
        &mut self.delays
    }

    pub(crate) const fn delays(&self) -> &DelayMeter {
        &self.delays
    }
}

/// Half of the suspicion time. It is both the minimum wait for a pong and the time allowed for two more pings.
fn min_pong_wait() -> Duration {
    limits::SUSPICION / 2
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(ms: u64) -> Instant {
        Instant::from_micros(ms * 1_000)
    }

    /// When the next ping is due at each pace, after the one that was sent at 1 s.
    fn next(peer: &Liveness) -> [Instant; 4] {
        let quiet = PingPace::WhenQuiet(limits::STANDBY_QUIET);
        [quiet, PingPace::Clock, PingPace::Watch(limits::WATCH_QUIET), PingPace::ClockBurst]
            .map(|pace| peer.next_ping(at(5_000), pace))
    }

    #[test]
    fn a_ping_without_an_answer_is_repeated_sooner() {
        let mut peer = Liveness::new(at(0));

        peer.record_ping(7, at(1_000));
        let intervals = [
            limits::PING_RETRY,
            limits::CLOCK_RETRY,
            limits::WATCH_RETRY,
            limits::CLOCK_BURST_INTERVAL,
        ];
        assert_eq!(next(&peer), intervals.map(|interval| at(1_000) + interval));

        peer.record_message(at(1_000));
        assert_eq!(peer.record_pong(7, at(1_020)), Some(at(1_000)));
        assert_eq!(peer.round_trip(), Some(Duration::from_millis(20)));
        let intervals = [
            limits::STANDBY_QUIET,
            limits::CLOCK_INTERVAL,
            limits::WATCH_QUIET,
            limits::CLOCK_BURST_INTERVAL,
        ];
        assert_eq!(next(&peer), intervals.map(|interval| at(1_000) + interval));
    }

    #[test]
    fn a_host_that_answers_late_is_not_pinged_faster_than_it_answers() {
        let mut peer = Liveness::new(at(0));
        peer.record_ping(1, at(0));
        peer.record_pong(1, at(20));
        peer.record_ping(2, at(1_000));
        peer.record_pong(2, at(1_600));

        peer.record_ping(3, at(2_000));

        assert!(peer.next_ping(at(2_000), PingPace::Clock) > at(2_600));
    }

    #[test]
    fn silence_counts_from_the_first_ping_since_the_peer_was_heard() {
        let mut peer = Liveness::new(at(0));
        assert_eq!(peer.deadline(), None);
        assert_eq!(peer.silence_suspicious_at(), None);

        peer.record_ping(1, at(1_000));
        peer.record_ping(2, at(1_500));
        assert_eq!(peer.deadline(), Some(at(1_000) + limits::PING_TIMEOUT));

        peer.restart(at(1_600));
        assert_eq!(peer.deadline(), None);
        assert_eq!(peer.next_ping(at(1_600), PingPace::Clock), at(1_600), "it is due at once");
        assert_eq!(peer.record_pong(2, at(1_700)), None);
    }

    #[test]
    fn silence_is_suspicious_later_on_a_slow_path() {
        for (round_trip_ms, overdue_ms, suspicious_ms) in
            [(2, 175, 350), (100, 175, 350), (480, 480, 655)]
        {
            let mut peer = Liveness::new(at(0));
            for second in 0..40 {
                peer.record_ping(second, at(u64::from(second) * 1_000));
                peer.record_pong(second, at(u64::from(second) * 1_000 + round_trip_ms));
            }

            peer.record_message(at(40_000));
            peer.record_ping(40, at(40_000));

            let after_ms = |time: Instant| time.saturating_since(at(40_000)).as_millis();
            assert_eq!(peer.pong_overdue_at().map(after_ms), Some(overdue_ms));
            assert_eq!(peer.silence_suspicious_at().map(after_ms), Some(suspicious_ms));
        }
    }

    /// A peer with this round trip has left one ping unanswered, was heard again, and is silent from 41 s on.
    /// Returns the times of the next ten pings and that of the confirmation, in milliseconds after that.
    fn confirmation(round_trip_ms: u64) -> (Vec<u128>, Option<u128>) {
        let mut peer = Liveness::new(at(0));
        for second in 0..40 {
            peer.record_ping(second, at(u64::from(second) * 1_000));
            peer.record_pong(second, at(u64::from(second) * 1_000 + round_trip_ms));
        }
        peer.record_ping(40, at(40_750));
        peer.record_message(at(40_800));
        let after_ms = |time: Instant| time.saturating_since(at(41_000)).as_millis();
        let ping = |nonce| {
            let due = peer.next_ping(at(41_000), PingPace::Confirm);
            peer.record_ping(nonce, due);
            after_ms(due)
        };
        let pings = (41..51).map(ping).collect();
        assert_eq!(peer.silence_suspicious_at(), peer.silence_confirmed_at());
        (pings, peer.silence_confirmed_at().map(after_ms))
    }

    #[test]
    fn silence_is_confirmed_when_eight_quick_pings_have_no_answer() {
        for (round_trip_ms, expected_ms) in [(2, 280), (480, 585)] {
            let (pings_ms, confirmed_ms) = confirmation(round_trip_ms);

            assert_eq!(pings_ms, [0, 15, 30, 45, 60, 75, 90, 105, 355, 605]);
            assert_eq!(confirmed_ms, Some(expected_ms));
        }
    }

    /// It may go on to send messages, as a guest does each second.
    #[test]
    fn after_a_sleep_a_peer_is_pinged_until_it_answers() {
        let quiet = PingPace::WhenQuiet(limits::GUEST_QUIET);
        let mut peer = Liveness::new(at(0));

        peer.restart(at(9_000));
        assert!(!peer.has_answered_since_wake());
        assert_eq!(peer.next_ping(at(9_000), quiet), at(9_000));

        peer.record_ping(1, at(9_000));
        peer.record_message(at(9_400));
        assert_eq!(peer.next_ping(at(9_400), quiet), at(9_000) + limits::PING_RETRY);

        peer.record_ping(2, at(9_500));
        assert_eq!(peer.record_pong(2, at(9_600)), Some(at(9_500)));
        assert!(peer.has_answered_since_wake());
    }

    #[test]
    fn the_pings_that_a_socket_holds_back_for_eight_seconds_are_no_flood() {
        let mut host = Liveness::new(at(0));
        let mut now = at(0);
        let mut sent = 0;

        while now < at(8_000) {
            host.record_ping(sent, now);
            host.record_message(now);
            now = host.next_ping(now, PingPace::ClockBurst);
            sent += 1;
        }

        assert!(sent <= limits::PINGS.burst, "{sent} pings");
        assert_eq!(host.record_pong(0, now), Some(at(0)));
    }

    #[test]
    fn a_late_pong_answers_one_of_the_last_pings() {
        let mut peer = Liveness::new(at(0));
        let last = u32::try_from(MAX_UNANSWERED_PINGS).expect("few");
        for nonce in 0..=last {
            peer.record_ping(nonce, at(nonce.into()));
        }
        assert_eq!(peer.record_pong(0, at(100)), None);
        assert_eq!(peer.record_pong(1, at(100)), Some(at(1)));
    }
}
