//! Changes of the replicated state that wait to be sent to one peer.
//!
//! The queue holds keys, not values: what changes ten times before it is sent is sent once, with
//! its latest value. It therefore never grows beyond the state itself.

use alloc::vec::Drain;
use core::time::Duration;

use seesaw_protocol::id::PlayerId;
use seesaw_protocol::time::Instant;

use crate::changes::{Changes, EntryKey};
use crate::limits;
use seesaw_room::{Keys, TokenBucket};

/// The keys that a peer has not been sent yet.
#[derive(Clone, Debug)]
pub(crate) struct DeltaQueue {
    keys: Changes,
    /// Whether too much waits on the live channel of the link.
    is_congested: bool,
    /// When something was last sent on the control channel.
    control_sent_at: Option<Instant>,
    /// The rate limit on control messages that are sent before the interval is over.
    urgent_rate_limit: TokenBucket,
    /// When the last live message was sent.
    live_sent_at: Option<Instant>,
}

/// How often a queue sends.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Schedule {
    /// The shortest time between two messages on one channel, unless their changes are urgent.
    pub(crate) interval: Duration,
    /// Whether only a new stage is urgent. The host of a large game forwards all other changes in batches, because each
    /// player makes them, and each guest gets them.
    pub(crate) batches: bool,
    /// Whether commitments wait for the next comparison, or for the first seal. They are most of a large game's bytes.
    pub(crate) holds_commitments: bool,
    /// Whether members and profiles wait for the room's report of who is connected.
    pub(crate) holds_players: bool,
}

impl Schedule {
    /// The schedule of a page with few peers.
    pub(crate) const fn every(interval: Duration) -> Self {
        Self { interval, batches: false, holds_commitments: false, holds_players: false }
    }

    fn is_urgent(self, changes: &Changes) -> bool {
        if self.batches { changes.stage } else { changes.is_urgent() }
    }

    /// Whether the changes are a reason for a control message.
    fn needs_control(self, changes: &Changes) -> bool {
        let has_players = !changes.members.is_empty() || !changes.profiles.is_empty();
        changes.stage
            || !changes.sealed.is_empty()
            || (has_players && !self.holds_players)
            || (!changes.commitments.is_empty() && !self.holds_commitments)
    }
}

/// The changes that are due, and when more will be.
#[derive(Debug, Default)]
pub(crate) struct Due<'a> {
    /// To be sent now on the control channel.
    pub(crate) control: Option<Changes>,
    /// The counts to be sent now on the live channel.
    pub(crate) live: Option<Drain<'a, EntryKey>>,
    /// When the changes that stay in the queue are due.
    pub(crate) next_due_at: Option<Instant>,
}

impl DeltaQueue {
    pub(crate) fn new(now: Instant) -> Self {
        Self {
            keys: Changes::default(),
            is_congested: false,
            control_sent_at: None,
            urgent_rate_limit: TokenBucket::new(limits::URGENT, now),
            live_sent_at: None,
        }
    }

    /// Queues these changes.
    pub(crate) fn extend(&mut self, changes: &Changes) {
        self.keys.extend(changes);
    }

    /// Keeps only the entries that `player` writes.
    pub(crate) fn retain_written_by(&mut self, player: PlayerId) {
        self.keys = self.take_all().of(player);
    }

    pub(crate) fn set_congested(&mut self, is_congested: bool) {
        self.is_congested = is_congested;
    }

    pub(crate) fn is_congested(&self) -> bool {
        self.is_congested
    }

    pub(crate) fn has_seals(&self) -> bool {
        !self.keys.sealed.is_empty()
    }

    /// Whether any change waits for the control channel.
    pub(crate) fn has_control(&self) -> bool {
        self.keys.needs_control()
    }

    /// Removes and returns the changes for the control channel, whether they are due or not. With `holds_commitments`, the
    /// commitments stay in the queue unless a seal needs them.
    pub(crate) fn take_control(&mut self, holds_commitments: bool) -> Option<Changes> {
        let mut held = Keys::default();
        if holds_commitments && !self.has_seals() {
            held = core::mem::take(&mut self.keys.commitments);
        }
        let control = if self.has_control() { Some(self.keys.take_control()) } else { None };
        self.keys.commitments = held;
        control
    }

    /// Removes and returns the changes that are due.
    ///
    /// Each channel sends at most once per interval, and the control channel only if the line `has_capacity`. Urgent
    /// changes skip both waits, within the rate limit [`limits::URGENT`]. Counts also wait while the live channel is
    /// congested.
    pub(crate) fn take_due(
        &mut self,
        now: Instant,
        schedule: Schedule,
        has_capacity: &mut dyn FnMut() -> bool,
    ) -> Due<'_> {
        let mut due = Due::default();
        let next_after = |last: Option<Instant>, interval| last.map_or(now, |at| at + interval);

        if schedule.needs_control(&self.keys) {
            let control_due_at = next_after(self.control_sent_at, schedule.interval);
            let mut may_send = control_due_at <= now && has_capacity();
            if !may_send && schedule.is_urgent(&self.keys) {
                may_send = self.urgent_rate_limit.take(now, 1);
            }
            if may_send {
                due.control = self.take_control(schedule.holds_commitments);
                self.control_sent_at = Some(now);
            } else if control_due_at > now {
                due.next_due_at = Some(control_due_at);
            }
        }

        // A seal that waits takes its count along.
        if self.is_congested
            || self.keys.counts.is_empty()
            || (schedule.batches && self.has_seals())
        {
            return due;
        }
        let live_due_at = next_after(self.live_sent_at, schedule.interval);
        if live_due_at > now {
            due.next_due_at = Some(due.next_due_at.map_or(live_due_at, |at| at.min(live_due_at)));
            return due;
        }
        self.live_sent_at = Some(now);
        due.live = Some(self.keys.counts.drain());
        due
    }

    /// Takes out everything.
    pub(crate) fn take_all(&mut self) -> Changes {
        core::mem::take(&mut self.keys)
    }
}

#[cfg(test)]
mod tests {
    use seesaw_protocol::id::Replica;

    use super::*;
    use crate::stage::RoundId;

    const SCHEDULE: Schedule = Schedule::every(Duration::from_millis(20));

    fn at(ms: u64) -> Instant {
        Instant::from_micros(ms * 1_000)
    }

    fn key(bits: u64) -> (RoundId, Replica) {
        let player = PlayerId::from_random(bits);
        (RoundId { match_no: 1, round_no: 1 }, Replica { player, incarnation: 0 })
    }

    fn count(bits: u64) -> Changes {
        let mut changes = Changes::default();
        changes.counts.insert(key(bits));
        changes
    }

    /// The number of counts in each kind of message that is due, and when more are.
    fn due(queue: &mut DeltaQueue, ms: u64) -> ([usize; 2], Option<Instant>) {
        let due = queue.take_due(at(ms), SCHEDULE, &mut || true);
        let control = due.control.map_or(0, |changes| changes.counts.len());
        ([control, due.live.map_or(0, Iterator::count)], due.next_due_at)
    }

    #[test]
    fn a_seal_that_waits_for_capacity_keeps_its_count_off_the_live_channel() {
        let schedule = Schedule { batches: true, ..SCHEDULE };
        let mut sealed_count = count(1);
        sealed_count.sealed.insert(key(1));
        let mut queue = DeltaQueue::new(at(0));
        queue.extend(&sealed_count);

        assert!(queue.take_due(at(0), schedule, &mut || false).live.is_none());

        let control = queue.take_due(at(1), schedule, &mut || true).control;
        assert_eq!(control.map(|changes| changes.counts.len()), Some(1));
    }

    #[test]
    fn counts_are_sent_once_in_an_interval() {
        let mut queue = DeltaQueue::new(at(0));
        queue.extend(&count(1));
        assert_eq!(due(&mut queue, 0), ([0, 1], None));
        queue.extend(&count(1));
        assert_eq!(due(&mut queue, 5), ([0, 0], Some(at(20))));
        queue.extend(&count(2));
        assert_eq!(due(&mut queue, 20), ([0, 2], None));
        assert_eq!(due(&mut queue, 1_000), ([0, 0], None));
    }

    #[test]
    fn on_a_congested_channel_counts_wait_and_seals_do_not() {
        let mut queue = DeltaQueue::new(at(0));
        queue.set_congested(true);

        queue.extend(&count(1));
        queue.extend(&count(2));
        assert_eq!(due(&mut queue, 0), ([0, 0], None));

        let mut seal = Changes::default();
        seal.sealed.insert(key(1));
        queue.extend(&seal);
        assert_eq!(due(&mut queue, 1), ([1, 0], None), "with the count that it makes final");

        queue.set_congested(false);
        assert_eq!(due(&mut queue, 2), ([0, 1], None));
    }

    #[test]
    fn urgent_changes_keep_to_the_interval_after_a_burst() {
        let mut queue = DeltaQueue::new(at(0));
        let mut is_sent = |ms| {
            queue.extend(&Changes { stage: true, ..Changes::default() });
            queue.take_due(at(ms), SCHEDULE, &mut || true).control.is_some()
        };

        assert!((0..=limits::URGENT.burst).all(|_| is_sent(0)));
        assert!(!is_sent(0));
        assert!(!is_sent(19));
        assert!(is_sent(20));
        assert!(!is_sent(21));

        assert!(queue.take_control(false).is_some());
    }

    #[test]
    fn commitments_keep_to_the_interval() {
        let mut commitment = Changes::default();
        commitment.commitments.insert(key(1));
        let mut queue = DeltaQueue::new(at(0));

        queue.extend(&commitment);
        assert!(queue.take_due(at(0), SCHEDULE, &mut || true).control.is_some());

        queue.extend(&commitment);
        let due = queue.take_due(at(19), SCHEDULE, &mut || true);
        assert!(due.control.is_none());
        assert_eq!(due.next_due_at, Some(at(20)));
        drop(due);

        assert!(queue.take_due(at(20), SCHEDULE, &mut || true).control.is_some());
    }

    #[test]
    fn a_former_host_keeps_only_its_own_entries() {
        let me = PlayerId::from_random(1);
        let other = PlayerId::from_random(2);
        let profiles = |players: &[PlayerId]| Changes {
            profiles: players.iter().copied().collect(),
            ..Changes::default()
        };
        let mut queue = DeltaQueue::new(Instant::from_micros(0));
        queue.extend(&Changes { stage: true, ..profiles(&[me, other]) });

        queue.retain_written_by(me);

        assert_eq!(queue.take_all(), profiles(&[me]));
    }
}
