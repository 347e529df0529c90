//! Anti-entropy with one peer (Demers et al. 1987): checksums say whether the states differ, digests say in which
//! sections, a pull asks for these, and pushes answer it. It repairs the gaps that lost deltas leave.

use core::time::Duration;

use seesaw_protocol::time::Instant;

use crate::guard::Delivery;
use crate::limits;

/// The progress of the comparison with one peer. A *summary* is a checksum or a digest.
#[derive(Clone, Debug, Default)]
pub(crate) struct AntiEntropy {
    /// When the peer was last sent a checksum or a digest, apart from answers.
    summary_sent_at: Option<Instant>,
    /// Whether that checksum or digest described the present state.
    has_sent_current_summary: bool,
    /// Whether the peer's last checksum or digest is that of the present state.
    peer_has_same_state: bool,
    /// Whether nothing but the counts of the round that runs differed at the last comparison. The next one
    /// then begins with a checksum.
    matches_except_counts: bool,
    /// Whether both states were equal when [`Self::next_comparison`] was last called.
    was_settled: bool,
    /// Whether a pull waits for its last push.
    is_pulling: bool,
    /// As the host: whether the peer's answer to the next pull may bring entries that this host does not know
    /// ([`Delivery::CatchUp`]).
    is_catching_up: bool,
    /// Whether the pending pull is the peer's catch-up. It need not be: a new host may still be waiting for the answer
    /// to a pull that it sent as a guest.
    is_pull_for_catch_up: bool,
    /// As the host: whether the peer may catch up once, as soon as nobody else is connected.
    has_deferred_catch_up: bool,
    /// In a large game: when the counts of the running round were last pulled.
    counts_pulled_at: Option<Instant>,
    /// How many parts of the answer to the present pull have arrived.
    parts_received: u32,
    /// How many digests in a row differed in a section that only hosts write. A pull repairs what this guest lacks, so
    /// a lasting difference means that the host lacks something.
    digests_ahead: u32,
}

/// The time between two comparisons on one link.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Intervals {
    /// While the states may differ.
    pub(crate) unsettled: Duration,
    /// Once both sides know that the states are equal.
    pub(crate) settled: Duration,
}

impl AntiEntropy {
    /// Returns when the next checksum or digest is due. The interval is longer while the link is *settled*, which means
    /// that both sides have reported the same state. The first call after a settled link has seen a change restarts the
    /// interval, shortened by `offset` so that the links of a large game are not all due at once.
    pub(crate) fn next_comparison(
        &mut self,
        now: Instant,
        intervals: Intervals,
        offset: Duration,
    ) -> Instant {
        let is_settled = self.has_sent_current_summary && self.peer_has_same_state;
        if self.was_settled && !is_settled {
            // The change is still on its way as a delta. Comparing now would find a difference, and pull it needlessly.
            // The offset must not bring two comparisons closer than one interval, or a series of changes would exceed
            // the peer's rate limit.
            self.summary_sent_at = self.summary_sent_at.max(Some(now - offset));
        }
        self.was_settled = is_settled;

        let interval = if is_settled { intervals.settled } else { intervals.unsettled };
        self.summary_sent_at.map_or(now, |at| at + interval)
    }

    /// Records that the peer was sent a checksum or a digest of the present state.
    pub(crate) fn record_summary_sent(&mut self, now: Instant) {
        self.summary_sent_at = Some(now);
        self.has_sent_current_summary = true;
    }

    /// Records a checksum or a digest from the peer. `is_equal` says whether it matches this side's state, and
    /// `matches_except_counts` whether it matches apart from the running round's counts.
    pub(crate) fn record_summary_received(&mut self, is_equal: bool, matches_except_counts: bool) {
        self.peer_has_same_state = is_equal;
        let matched_except_counts = self.matches_except_counts;
        self.matches_except_counts = matches_except_counts;
        if matched_except_counts && !matches_except_counts {
            // While only counts differed, the peer was sent checksums, which don't say which sections differ. Make the
            // next comparison due at once, so that the peer gets a digest and can pull what it lacks.
            self.was_settled = false;
            self.summary_sent_at = None;
        }
    }

    /// Whether the peer's last checksum or digest matches the present state.
    pub(crate) const fn peer_has_same_state(&self) -> bool {
        self.peer_has_same_state
    }

    /// Whether the states last matched apart from the running round's counts. If so, a checksum is sent in place of a
    /// digest.
    pub(crate) fn matches_except_counts(&self) -> bool {
        self.matches_except_counts
    }

    /// Records that the peer's state differs in more than the running round's counts, so the next comparison needs a
    /// digest.
    pub(crate) fn record_mismatch(&mut self) {
        self.peer_has_same_state = false;
        self.matches_except_counts = false;
    }

    /// Records a local change, which makes the checksums and digests exchanged so far out of date.
    pub(crate) fn record_change(&mut self) {
        self.has_sent_current_summary = false;
        self.peer_has_same_state = false;
    }

    /// Records whether a comparison found sections to pull. Returns `true` if the caller must now send a pull. Only one
    /// pull is pending at a time.
    pub(crate) fn record_comparison(&mut self, has_sections_to_pull: bool) -> bool {
        if self.is_pulling {
            return false;
        }
        if has_sections_to_pull {
            self.start_pull();
        } else {
            // The peer has nothing new, so its catch-up is complete.
            self.is_catching_up = false;
        }
        has_sections_to_pull
    }

    /// In a large game: whether to pull the running round's counts now. If so, restarts the interval.
    pub(crate) fn try_pull_counts(&mut self, now: Instant) -> bool {
        let is_due = !self.is_pulling
            && self.counts_pulled_at.is_none_or(|at| at + limits::COUNTS_INTERVAL <= now);
        if is_due {
            self.counts_pulled_at = Some(now);
        }
        is_due
    }

    /// Records that a pull is sent, and whether its answer will be the peer's catch-up.
    pub(crate) fn start_pull(&mut self) {
        self.is_pulling = true;
        self.is_pull_for_catch_up = self.is_catching_up;
        self.parts_received = 0;
    }

    /// Records a push. Returns its kind of delivery, or `None` if no pull is pending or there are too many parts. The
    /// last part completes the pull, and with it a catch-up.
    pub(crate) fn record_push(&mut self, is_last: bool, max_parts: u32) -> Option<Delivery> {
        self.parts_received += 1;
        if !self.is_pulling || self.parts_received > max_parts {
            return None;
        }
        let delivery = if self.is_catching_up { Delivery::CatchUp } else { Delivery::Answer };
        if is_last {
            self.is_pulling = false;
            // A new host may still get the answer to a pull that it sent as a guest. That pull did not ask for the
            // peer's catch-up, so its answer must not end the catch-up.
            if self.is_pull_for_catch_up {
                self.is_catching_up = false;
            }
        }
        Some(delivery)
    }

    /// As a guest: records whether the host's digest differed in a section that only hosts write. Pulls repair what
    /// this guest lacks, so a lasting difference means that the guest has entries which the host does not accept.
    /// Returns `true` if the guest must discard its state, after [`limits::DIGESTS_AHEAD`] such digests in a row.
    pub(crate) fn record_host_digest(&mut self, may_be_ahead: bool) -> bool {
        if may_be_ahead && self.is_pulling {
            // The answer may bring what this guest lacks. After a stall, many digests arrive before it.
            return false;
        }
        self.digests_ahead = if may_be_ahead { self.digests_ahead + 1 } else { 0 };
        let must_start_over = self.digests_ahead >= limits::DIGESTS_AHEAD;
        if must_start_over {
            self.digests_ahead = 0;
        }
        must_start_over
    }

    /// As the host: whether the peer has yet to finish its catch-up, and so may know entries that this host lacks.
    pub(crate) fn is_catching_up(&self) -> bool {
        self.is_catching_up
    }

    pub(crate) fn set_catching_up(&mut self, is_catching_up: bool) {
        self.is_catching_up = is_catching_up;
    }

    /// As the host: allows a peer that comes from another group to report that group's stage and members. A returning
    /// member may do so at once. Any newcomer could pretend to come from such a group, so a newcomer's catch-up is
    /// deferred until no other peer is connected.
    pub(crate) fn allow_catch_up(&mut self, was_member: bool) {
        self.is_catching_up = was_member;
        self.has_deferred_catch_up = !was_member;
    }

    /// As the host: starts the catch-up that [`allow_catch_up`](Self::allow_catch_up) has deferred, if there is one.
    /// Called when no other peer is connected.
    pub(crate) fn start_deferred_catch_up(&mut self) {
        if self.has_deferred_catch_up {
            self.has_deferred_catch_up = false;
            self.is_catching_up = true;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: Instant = Instant::from_micros(1_000_000);
    const USUAL: Intervals =
        Intervals { unsettled: limits::DIGEST_INTERVAL, settled: limits::SETTLED_DIGEST_INTERVAL };

    #[test]
    fn equal_peers_compare_less_often_until_something_changes() {
        let next = |peer: &mut AntiEntropy, now| peer.next_comparison(now, USUAL, Duration::ZERO);
        let mut peer = AntiEntropy::default();
        assert_eq!(next(&mut peer, START), START);

        peer.record_summary_sent(START);
        assert_eq!(next(&mut peer, START), START + limits::DIGEST_INTERVAL);

        peer.record_summary_received(true, true);
        assert_eq!(next(&mut peer, START), START + limits::SETTLED_DIGEST_INTERVAL);

        peer.record_change();
        let later = START + 2 * limits::DIGEST_INTERVAL;
        assert_eq!(next(&mut peer, later), later + limits::DIGEST_INTERVAL, "deltas come first");

        peer.record_summary_sent(later);
        assert_eq!(next(&mut peer, later), later + limits::DIGEST_INTERVAL, "it has not answered");
    }

    #[test]
    fn one_pull_at_a_time_has_so_many_parts() {
        let mut peer = AntiEntropy::default();
        peer.set_catching_up(true);
        assert_eq!(peer.record_push(true, 3), None, "nothing was asked for");

        assert!(peer.record_comparison(true));
        assert!(!peer.record_comparison(true));
        let parts = [false, false, true].map(|is_last| peer.record_push(is_last, 3));
        assert_eq!(parts, [Some(Delivery::CatchUp); 3]);

        assert!(peer.record_comparison(true));
        let parts = [false; 4].map(|is_last| peer.record_push(is_last, 3));
        assert_eq!(
            parts,
            [Some(Delivery::Answer), Some(Delivery::Answer), Some(Delivery::Answer), None]
        );
    }

    /// Otherwise a new host would refuse what the former one has sent before it heard of the change.
    #[test]
    fn the_answer_to_an_earlier_pull_does_not_end_the_catching_up() {
        let mut peer = AntiEntropy::default();
        assert!(peer.record_comparison(true));
        peer.set_catching_up(true);
        assert_eq!(peer.record_push(true, 3), Some(Delivery::CatchUp));
        assert!(peer.is_catching_up());
        assert!(peer.record_comparison(true));
        assert_eq!(peer.record_push(true, 3), Some(Delivery::CatchUp));
        assert!(!peer.is_catching_up());
    }

    /// Otherwise a guest could catch up whenever it likes.
    #[test]
    fn equal_states_end_the_catching_up() {
        let mut peer = AntiEntropy::default();
        peer.set_catching_up(true);
        assert!(!peer.record_comparison(false));
        assert!(!peer.is_catching_up());
    }

    #[test]
    fn a_lead_counts_in_digests_in_a_row() {
        let mut peer = AntiEntropy::default();
        let mut digests = |number: u32| (0..number).any(|_| peer.record_host_digest(true));
        assert!(!digests(limits::DIGESTS_AHEAD - 1));
        assert!(digests(1));
        assert!(!digests(limits::DIGESTS_AHEAD - 1), "it begins again");
        peer.record_host_digest(false);
        assert!(!peer.record_host_digest(true));
    }

    #[test]
    fn the_digests_that_a_stall_has_piled_up_do_not_make_a_guest_start_over() {
        let mut peer = AntiEntropy::default();
        peer.start_pull();
        for _ in 0..2 * limits::DIGESTS_AHEAD {
            assert!(!peer.record_host_digest(true));
        }
        peer.record_push(true, 1);

        assert!(!peer.record_host_digest(true));
    }

    #[test]
    fn an_offset_brings_the_first_comparison_after_a_change_forward() {
        let offset = limits::DIGEST_INTERVAL / 4;
        let mut peer = AntiEntropy::default();
        peer.record_summary_sent(START);
        peer.record_summary_received(true, true);
        peer.next_comparison(START, USUAL, offset);
        peer.record_mismatch();
        assert!(!peer.matches_except_counts());
        let later = START + 2 * limits::DIGEST_INTERVAL;
        assert_eq!(peer.next_comparison(later, USUAL, offset), later + 3 * offset);
    }

    /// Otherwise the last guests of a crowd would get a digest for each arrival, and close the link for flooding.
    #[test]
    fn an_offset_does_not_shorten_the_time_between_two_comparisons() {
        let offset = limits::DIGEST_INTERVAL * 9 / 10;
        let mut peer = AntiEntropy::default();
        peer.record_summary_sent(START);
        peer.record_summary_received(true, true);
        peer.next_comparison(START, USUAL, offset);
        peer.record_change();
        assert_eq!(peer.next_comparison(START, USUAL, offset), START + limits::DIGEST_INTERVAL);
    }

    #[test]
    fn counts_are_not_asked_for_while_a_pull_waits() {
        let mut peer = AntiEntropy::default();
        peer.start_pull();
        assert!(!peer.try_pull_counts(START));
    }

    #[test]
    fn a_peer_that_was_equal_and_now_differs_gets_a_digest_at_once() {
        let mut peer = AntiEntropy::default();
        peer.record_summary_sent(START);
        peer.record_summary_received(true, true);
        assert!(peer.next_comparison(START, USUAL, Duration::ZERO) > START);
        peer.record_summary_received(false, false);
        assert_eq!(peer.next_comparison(START, USUAL, Duration::ZERO), START);
    }

    #[test]
    fn a_newcomer_that_is_alone_with_the_host_catches_up_only_once() {
        let mut peer = AntiEntropy::default();
        peer.allow_catch_up(false);
        for is_first in [true, false] {
            peer.start_deferred_catch_up();
            assert_eq!(peer.is_catching_up(), is_first);
            peer.record_comparison(false);
        }
    }
}
