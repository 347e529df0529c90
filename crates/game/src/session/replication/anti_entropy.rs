//! Anti-entropy with one peer (Demers et al. 1987): checksums say whether the states differ, digests say in which
//! sections, a pull asks for these, and pushes answer it. It repairs the gaps that lost deltas leave.

use core::time::Duration;

use protocol::time::Instant;

use crate::guard::Delivery;
use crate::limits;

/// The progress of the comparison with one peer.
#[derive(Clone, Debug, Default)]
pub(crate) struct AntiEntropy {
    /// When the peer was last sent a checksum or a digest, apart from answers.
    compared_at: Option<Instant>,
    /// Whether that checksum or digest described the present state.
    has_told: bool,
    /// Whether the peer's last checksum or digest is that of the present state.
    has_heard: bool,
    /// Whether nothing but the counts of the round that runs differed at the last comparison. The next one
    /// then begins with a checksum.
    is_near: bool,
    /// Whether both states were equal when [`Self::next_comparison`] was last called.
    was_settled: bool,
    /// Whether a pull waits for its last push.
    is_pulling: bool,
    /// As the host: whether the peer's answer to the next pull may bring entries that this host does not know
    /// ([`Delivery::CatchUp`]).
    is_catching_up: bool,
    /// Whether the pending pull is the peer's catch-up. It need not be: a new host may still be waiting for the answer
    /// to a pull that it sent as a guest.
    pulls_news: bool,
    /// As the host: whether the peer may catch up once, as soon as nobody else is connected.
    may_catch_up_alone: bool,
    /// As a guest in a large game: when the counts of the running round were last pulled.
    counts_at: Option<Instant>,
    /// How many parts of the answer to the present pull have arrived.
    parts: u32,
    /// How many digests in a row differed in a section that only hosts write. A pull repairs what this guest lacks, so
    /// a lasting difference means that the host lacks something.
    ahead: u32,
}

impl AntiEntropy {
    /// Returns when the next checksum or digest is due. The interval is longer while the link is *settled*, which means
    /// that both sides have reported the same state.
    pub(crate) fn next_comparison(&mut self, now: Instant, offset: Duration) -> Instant {
        let is_settled = self.has_told && self.has_heard;
        if self.was_settled && !is_settled {
            // Something has just changed. Restart the interval, shortened by `offset`, so that the deltas arrive first.
            self.compared_at = Some(now - offset);
        }
        self.was_settled = is_settled;

        let interval =
            if is_settled { limits::SETTLED_DIGEST_INTERVAL } else { limits::DIGEST_INTERVAL };
        self.compared_at.map_or(now, |at| at + interval)
    }

    /// Records that the peer was sent a checksum or a digest of the present state.
    pub(crate) fn record_summary_sent(&mut self, now: Instant) {
        self.compared_at = Some(now);
        self.has_told = true;
    }

    /// Records a checksum or a digest from the peer. `is_equal` says whether it matches this side's state, and
    /// `is_near` whether it matches apart from the running round's counts.
    pub(crate) fn record_summary_received(&mut self, is_equal: bool, is_near: bool) {
        self.has_heard = is_equal;
        let was_near = self.is_near;
        self.is_near = is_near;
        if was_near && !is_near {
            // Until now the peer has had only checksums. It needs a digest to find out what it lacks.
            self.was_settled = false;
            self.compared_at = None;
        }
    }

    /// Whether the peer's last checksum or digest matches the present state.
    pub(crate) const fn has_heard(&self) -> bool {
        self.has_heard
    }

    /// Whether to send a checksum in place of a digest.
    pub(crate) fn is_near(&self) -> bool {
        self.is_near
    }

    /// Records that the peer's state differs in more than the running round's counts, so the next comparison needs a
    /// digest.
    pub(crate) fn record_peers_change(&mut self) {
        self.has_heard = false;
        self.is_near = false;
    }

    /// Records a local change, which makes the checksums and digests exchanged so far out of date.
    pub(crate) fn record_change(&mut self) {
        self.has_told = false;
        self.has_heard = false;
    }

    /// Records whether a comparison found sections to pull. Returns `true` if the caller must now send a pull. Only one
    /// pull is pending at a time.
    pub(crate) fn record_comparison(&mut self, differs: bool) -> bool {
        if self.is_pulling {
            return false;
        }
        if differs {
            self.start_pull();
        } else {
            // The peer has nothing new, so its catch-up is complete.
            self.is_catching_up = false;
        }
        differs
    }

    /// As a guest in a large game: whether to pull the running round's counts now. If so, restarts the interval.
    pub(crate) fn try_pull_counts(&mut self, now: Instant) -> bool {
        let is_due =
            !self.is_pulling && self.counts_at.is_none_or(|at| at + limits::COUNTS_INTERVAL <= now);
        if is_due {
            self.counts_at = Some(now);
        }
        is_due
    }

    /// Records that a pull is sent, and whether its answer will be the peer's catch-up.
    pub(crate) fn start_pull(&mut self) {
        self.is_pulling = true;
        self.pulls_news = self.is_catching_up;
        self.parts = 0;
    }

    /// Records a push. Returns its kind of delivery, or `None` if no pull is pending or there are too many parts. The
    /// last part completes the pull, and with it a catch-up.
    pub(crate) fn record_push(&mut self, is_last: bool, max_parts: u32) -> Option<Delivery> {
        self.parts += 1;
        if !self.is_pulling || self.parts > max_parts {
            return None;
        }
        let delivery = if self.is_catching_up { Delivery::CatchUp } else { Delivery::Answer };
        if is_last {
            self.is_pulling = false;
            // The answer to a pull from before the catch-up began does not complete it.
            if self.pulls_news {
                self.is_catching_up = false;
            }
        }
        Some(delivery)
    }

    /// As a guest: records whether the host's digest differed in a section that only hosts write. Returns `true` once
    /// that has lasted for too long.
    pub(crate) fn record_lead(&mut self, is_ahead: bool) -> bool {
        self.ahead = if is_ahead { self.ahead + 1 } else { 0 };
        // The answer to a pull that is under way may bring what this guest lacks.
        let is_too_long = self.ahead >= limits::DIGESTS_AHEAD && !self.is_pulling;
        if is_too_long {
            self.ahead = 0;
        }
        is_too_long
    }

    /// As the host: whether the peer has yet to finish its catch-up, and so may know entries that this host lacks.
    pub(crate) fn is_catching_up(&self) -> bool {
        self.is_catching_up
    }

    pub(crate) fn set_catching_up(&mut self, is_catching_up: bool) {
        self.is_catching_up = is_catching_up;
    }

    /// As the host: lets a peer that knows of a host catch up, since it may have news. Anybody can claim to know of a
    /// host, so a peer that was no member here has to wait until nobody else is connected.
    pub(crate) fn expect_news(&mut self, was_member: bool) {
        self.is_catching_up = was_member;
        self.may_catch_up_alone = !was_member;
    }

    /// As the host: starts the catch-up that [`expect_news`](Self::expect_news) has deferred, if there is one. Called
    /// when no other peer is connected.
    pub(crate) fn catch_up_alone(&mut self) {
        if self.may_catch_up_alone {
            self.may_catch_up_alone = false;
            self.is_catching_up = true;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const START: Instant = Instant::from_micros(1_000_000);

    #[test]
    fn equal_peers_compare_less_often_until_something_changes() {
        let next = |peer: &mut AntiEntropy, now| peer.next_comparison(now, Duration::ZERO);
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
        let mut digests = |number: u32| (0..number).any(|_| peer.record_lead(true));
        assert!(!digests(limits::DIGESTS_AHEAD - 1));
        assert!(digests(1));
        assert!(!digests(limits::DIGESTS_AHEAD - 1), "it begins again");
        peer.record_lead(false);
        assert!(!peer.record_lead(true));
    }

    #[test]
    fn an_offset_brings_the_first_comparison_after_a_change_forward() {
        let offset = limits::DIGEST_INTERVAL / 4;
        let mut peer = AntiEntropy::default();
        peer.record_summary_sent(START);
        peer.record_summary_received(true, true);
        peer.next_comparison(START, offset);
        peer.record_peers_change();
        assert!(!peer.is_near());
        assert_eq!(peer.next_comparison(START, offset), START + 3 * offset);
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
        assert!(peer.next_comparison(START, Duration::ZERO) > START);
        peer.record_summary_received(false, false);
        assert_eq!(peer.next_comparison(START, Duration::ZERO), START);
    }

    #[test]
    fn a_newcomer_that_is_alone_with_the_host_catches_up_only_once() {
        let mut peer = AntiEntropy::default();
        peer.expect_news(false);
        for is_first in [true, false] {
            peer.catch_up_alone();
            assert_eq!(peer.is_catching_up(), is_first);
            peer.record_comparison(false);
        }
    }
}
